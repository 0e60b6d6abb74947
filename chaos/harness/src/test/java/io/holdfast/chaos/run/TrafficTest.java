package io.holdfast.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.history.Value;
import io.holdfast.chaos.report.Figures;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.checker.history.History;
import io.holdfast.checker.input.HistoryReader;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stored runs of 30 s with one workload, whose history and faults each test writes. */
class TrafficTest {
  private static final String LOCK = "fenced-lock/a";

  @TempDir Path root;
  private final StringWriter text = new StringWriter();
  private final AtomicLong millis = new AtomicLong();
  private final Recorder recorder = new Recorder(text, () -> millis.get() * 1_000_000);
  private long token;
  private List<Fact> unsupported = List.of();

  @Test
  void faultsBeforeTheFirstGrantMakeTheRunUnknownAndAreNotTested() throws IOException {
    grants(20_000, 33_000);

    RunRecord run = judged(fault("kill", 5, 9), fault("pause", 8, 12), fault("partition", 25, 28));

    assertThat(run.conclusion()).isEqualTo("unknown");
    assertThat(run.reasons()).singleElement().asString().contains("1 of 3");
    assertThat(run.notTested()).map(Fact::name).containsExactly("fault kill", "fault pause");
    assertThat(root.resolve("report.html")).content().contains("Not tested", "met no traffic");
  }

  @Test
  void faultThatStopsAllGrantsCountsAndSoDoesOneThatOverlapsIt() throws IOException {
    grants(0, 5_000);
    grants(26_000, 33_000);

    RunRecord run = judged(fault("kill-all", 5, 20), fault("pause", 15, 25));

    assertThat(run.conclusion()).isEqualTo("valid");
    assertThat(run.notTested()).isEmpty();
    assertThat(run.outcome().longestGapMillis()).as("to the next grant").isEqualTo(21_100);
  }

  @Test
  void faultThatFollowsAnotherBeforeTheGrantsResumeDoesNotCount() throws IOException {
    grants(0, 5_000);
    grants(12_000, 33_000);

    RunRecord run = judged(fault("kill-all", 5, 7), fault("pause", 8, 11));

    assertThat(run.conclusion()).as("half of the faults").isEqualTo("valid");
    assertThat(run.notTested()).map(Fact::name).containsExactly("fault pause");
  }

  @Test
  void whatASimulationSetsUpAtTimeZeroCounts() throws IOException {
    grants(2_000, 33_000);

    assertThat(judged(fault("large-state", 0, 1)).conclusion()).isEqualTo("valid");
  }

  @Test
  void overlapCountsOnlyWithAFaultThatItselfBeganDuringTraffic() throws IOException {
    grants(0, 5_000);
    List<Fault> chain =
        List.of(
            fault("loss", 0, 30),
            fault("kill", 5, 12),
            fault("pause", 11, 20),
            fault("cut", 19, 25));

    assertThat(new Traffic(history()).judge(chain, 30_000))
        .map(Fault::counts)
        .containsExactly(true, true, true, false);
  }

  @Test
  void onlyAFaultThatBeganDuringTrafficOpensTheGateForOthers() {
    grants(0, 5_000);
    TrafficGate gate = new TrafficGate(recorder, millis::get, 60_000);
    gate.faultBegan("kill");
    millis.set(11_000);
    gate.faultBegan("pause");

    assertThat(gate.isCovered()).isTrue();
    gate.faultEnded("kill", 12_000);
    assertThat(gate.isCovered()).isFalse();
  }

  @Test
  void operationsBeforeTheFirstFaultDoNotCountForAWorkload() throws IOException {
    grants(0, 5_000);
    grants(31_000, 33_000);

    RunRecord run = judged(fault("kill", 5, 9));

    assertThat(run.conclusion()).isEqualTo("unknown");
    assertThat(run.notTested()).map(Fact::name).containsExactly("workload fenced-lock");
  }

  @Test
  void runWhoseFaultsAreAllUnsupportedIsUnknown() throws IOException {
    grants(0, 33_000);
    unsupported = List.of(new Fact("delay", "no netem"));

    RunRecord run = judged();

    assertThat(run.conclusion()).isEqualTo("unknown");
    assertThat(run.reasons()).containsExactly("this host can make none of the faults");
  }

  @Test
  void pageTakesTheGapOfAFaultFromTheHistory() throws IOException {
    grants(0, 5_000);
    grants(12_300, 33_000);

    judged(fault("kill", 5, 9));

    assertThat(root.resolve("report.html")).content().contains(">7.3 s<");
  }

  @Test
  void runWithoutFaultsIsValid() throws IOException {
    grants(0, 33_000);

    assertThat(judged().conclusion()).isEqualTo("valid");
  }

  @Test
  void operationsAfterTheHealingDoNotCountForAWorkload() throws IOException {
    grants(31_000, 60_000);

    RunRecord run = judged();

    assertThat(run.conclusion()).isEqualTo("unknown");
    assertThat(run.notTested()).map(Fact::name).containsExactly("workload fenced-lock");
  }

  @Test
  void cachedAcquiresAreNoTraffic() throws IOException {
    millis.set(4_900);
    recorder.invoke(1, "acquire", LOCK, Map.of("mode", "shared", "owner", 1)).ok(Value.token(1));

    assertThat(recorder.lastTrafficMillis()).isEqualTo(-1);
    assertThat(new Figures(history()).gapMillis(0, 6_000)).isEqualTo(6_000);
    assertThat(new Traffic(history()).judge(List.of(fault("kill", 5, 7)), 30_000))
        .noneMatch(Fault::counts);
  }

  @Test
  void withoutLocksEverySuccessIsTraffic() throws IOException {
    millis.set(4_900);
    recorder.invoke(1, "write", "register/a", 1).ok(null);

    assertThat(recorder.lastTrafficMillis()).isEqualTo(4_900);
    assertThat(new Traffic(history()).judge(List.of(fault("kill", 5, 7)), 30_000))
        .allMatch(Fault::counts);
  }

  @Test
  void lateFaultWaitsForAGrantAndPostponesTheSchedule() throws InterruptedException {
    grants(0, 1_000);
    millis.set(5_000);
    TrafficGate gate = new TrafficGate(recorder, millis::get, 60_000);
    gate.faultEnded("kill", 5_000);

    gate.await(
        () -> {
          if (millis.addAndGet(1_000) == 8_000) {
            grants(8_000, 8_100);
          }
          return false;
        });

    assertThat(millis).as("a second after the grant").hasValue(9_000);
    assertThat(gate.scheduleMillis()).isEqualTo(5_000);
  }

  @Test
  void faultDoesNotWaitIfItOverlapsOrAnEarlierWaitTimedOut() throws InterruptedException {
    grants(0, 1_000);
    millis.set(5_000);
    TrafficGate gate = new TrafficGate(recorder, millis::get, 2_000);

    gate.await(() -> millis.addAndGet(1_000) > 0);
    assertThat(millis).hasValue(6_000);
    gate.await(() -> millis.addAndGet(1_000) < 0);
    gate.await(() -> millis.addAndGet(1_000) < 0);
    assertThat(millis).hasValue(8_000);
  }

  @Test
  void partOfAHistoryEqualsWhatTheCheckerReadsFromItsFile() throws IOException {
    var open = recorder.invoke(7, "acquire", "w/a", null).answeredBy(() -> Optional.of(2));
    grants(0, 200);
    text.write("\n");
    recorder.mark("nemesis", "kill-start", "peer 1");
    text.write(" \n");
    recorder.mark("store", "late-write", null);
    recorder.invoke(8, "tryAcquire", "w/a", null).fail();
    recorder.invoke(8, "acquire", "w/a", null).fail("NotInTime");
    recorder.invoke(8, "read", "w/set", null).ok(List.of(1, 2, 3));
    recorder.invoke(8, "release", "w/a", Value.token(1)).info("gone");
    open.ok(Value.lease(1, 500));
    text.write("\n");
    recorder.invoke(9, "acquire", "w/a", null);
    recorder.mark("nemesis", "kill-stop", null);

    HistoryPart part = new HistoryPart(history(), "w/", mark -> !mark.process().equals("store"));
    part.write(root.resolve("history.jsonl"), root.resolve("part.jsonl"));
    History read = HistoryReader.read(root.resolve("part.jsonl"), Optional.empty()).history();

    assertThat(part.history().operations()).hasSize(6).isEqualTo(read.operations());
    assertThat(part.history().marks()).hasSize(3).isEqualTo(read.marks());
    assertThat(annotations(part.history())).isEqualTo(annotations(read));
  }

  private static List<String> annotations(History it) {
    return IntStream.range(0, it.size())
        .mapToObj(
            id -> it.invokedLine(id) + " " + it.returnedLine(id) + it.error(id) + it.details(id))
        .toList();
  }

  /** Ten grants a second. */
  private void grants(long fromMillis, long toMillis) {
    for (long at = fromMillis; at < toMillis; at += 100) {
      millis.set(at);
      recorder.invoke(1, "acquire", LOCK, null).ok(Value.lease(++token, 3_000));
      recorder.invoke(1, "release", LOCK, Value.token(token)).ok(null);
    }
  }

  private static Fault fault(String name, long fromSeconds, long toSeconds) {
    return new Fault(name, 1, fromSeconds * 1_000, toSeconds * 1_000, name, "seen", null, 0, 0);
  }

  private History history() throws IOException {
    Path file = Files.writeString(root.resolve("history.jsonl"), text.toString());
    return HistoryReader.read(file, Optional.empty()).history();
  }

  private RunRecord judged(Fault... faults) throws IOException {
    RunFolder folder = new RunFolder(root);
    Files.writeString(folder.history(), text.toString());
    List<String> names = Stream.of(faults).map(Fault::nemesis).toList();
    RunFolder.writeJson(
        folder.record(),
        new RunRecord(
            "id",
            "t",
            "c",
            "valid",
            List.of(),
            List.of(),
            new RunRecord.Settings(
                "processes",
                3,
                List.of("fenced-lock"),
                names,
                unsupported,
                1,
                30_000,
                20,
                1,
                1,
                List.of()),
            new RunRecord.Outcome(0, 30_000, 60_000, 0, 0, 0, 0, 0, 0, 0, List.of(), "equal", 1L),
            List.of(faults),
            List.of()));
    return Conductor.judgeAgain(folder);
  }
}
