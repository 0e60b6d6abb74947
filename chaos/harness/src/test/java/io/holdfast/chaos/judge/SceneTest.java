package io.holdfast.chaos.judge;

import static io.holdfast.chaos.judge.VirtualPeers.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.history.Value;
import io.holdfast.chaos.hold.Scene;
import io.holdfast.chaos.hold.Scenes;
import io.holdfast.chaos.judge.VirtualPeers.Defect;
import io.holdfast.chaos.plan.Schedule;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.chaos.report.RunRecord.LeaderChange;
import io.holdfast.chaos.report.RunRecord.Violation;
import io.holdfast.chaos.workload.Problems;
import io.holdfast.chaos.workload.WorkloadContext;
import io.holdfast.chaos.workload.WorkloadContext.Load;
import io.holdfast.checker.history.History;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A scene at the partition of a leader, for each kind of driver, and the cell that it fills. */
class SceneTest extends WrittenRun {
  private static final int SEEDS = 12;
  private static final String ALL = "TOKENS LEASES READS";

  private static Set<Capability> capabilities(String names) {
    return Arrays.stream(names.split(" ", -1))
        .filter(it -> !it.isEmpty())
        .map(Capability::valueOf)
        .collect(Collectors.toSet());
  }

  /** Cuts the leader off at 5 s of the run. */
  private void play(VirtualPeers peers, long faultMillis) {
    text.getBuffer().setLength(0);
    Problems problems = new Problems();
    Recorder timed = new Recorder(text, peers::nowNanos);
    Scenes scenes =
        new Scenes(
            new WorkloadContext(peers, timed, Load.DEFAULT, Scenes.PREFIX, problems),
            peers::pinnedTo);
    peers.time.pass(4_900 * MILLI);
    Scene scene = scenes.open(1);
    peers.time.pass(100 * MILLI);
    assertThat(scene.prepared()).isCompletedWithValue(true);
    scene.faultBegins();
    peers.time.pass(peers.random().nextLong(30 * MILLI));
    peers.cutOffLeader();
    scene.faultIsInPlace();
    peers.time.pass(faultMillis * MILLI);
    peers.heal();
    scene.faultEnded();
    peers.time.runUntil(scene.closed()::isDone);
    assertThat(scenes.played()).isOne();
    assertThat(peers.openClients).isZero();
    assertThat(problems.all()).isEmpty();
  }

  private Judged verdict(VirtualPeers peers) throws IOException {
    RunFolder folder = new RunFolder(root);
    Files.writeString(folder.history(), text.toString());
    return new Judge(folder, history(), List.of(), peers.capabilities, List.of()).judgeScenes();
  }

  @ParameterizedTest
  @CsvSource({
    "TOKENS LEASES READS, true",
    "TOKENS LEASES READS, false",
    "TOKENS LEASES, false",
    "LEASES, false",
    "TOKENS READS, false",
    "TOKENS, false",
    "'', false"
  })
  void correctServiceIsValidHoweverLongTheFaultLasts(String promises, boolean isPortable)
      throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      VirtualPeers peers = new VirtualPeers(seed, capabilities(promises), isPortable, Defect.NONE);

      play(peers, 4L << seed);

      Judged verdict = verdict(peers);
      assertThat(verdict.conclusion()).as("%d: %s", seed, verdict.sentences()).isEqualTo("valid");
    }
  }

  @ParameterizedTest
  @CsvSource({"TOKENS LEASES", "LEASES", "TOKENS", "''"})
  void aMinuteOfTriesWithUnknownOutcomesIsStillDecided(String promises) throws IOException {
    VirtualPeers peers = new VirtualPeers(1, capabilities(promises), false, Defect.NONE);

    play(peers, 60_000);

    assertThat(verdict(peers).conclusion()).isEqualTo("valid");
  }

  /** Tries show less than reads, because another peer's try may explain a refusal. */
  @ParameterizedTest
  @CsvSource({
    "STALE_SUCCESSOR, TOKENS LEASES READS, true, newest, 1000, 7",
    "STALE_SUCCESSOR, TOKENS LEASES, false, newest, 1000, 1",
    "DEPOSED_SERVES, TOKENS LEASES READS, true, first, 1500, 7",
    "DEPOSED_SERVES, TOKENS LEASES, false, first, 1500, 7",
    "DEPOSED_SERVES, '', false, first, 1500, 7",
    "RESUMED_SERVES, TOKENS LEASES READS, true, first, 8000, 12",
    "DEPOSED_RENEWS, TOKENS LEASES READS, true, kept, 1500, 7",
    "DEPOSED_RENEWS, TOKENS LEASES, false, kept, 6000, 7"
  })
  void scenesFindADefectOnTheLockThatAimsAtIt(
      Defect defect, String promises, boolean isPortable, String lock, long faultMillis, int least)
      throws IOException {
    List<String> broken = new ArrayList<>();
    for (int seed = 0; seed < SEEDS; seed++) {
      VirtualPeers peers = new VirtualPeers(seed, capabilities(promises), isPortable, defect);
      play(peers, faultMillis);
      verdict(peers).violations().stream().map(Violation::key).forEach(broken::add);
    }

    assertThat(broken)
        .filteredOn(it -> it.startsWith("fault-scenes/1/" + lock))
        .hasSizeGreaterThanOrEqualTo(least);
  }

  private void recordScenes(String count) {
    facts = new ArrayList<>(facts);
    facts.add(new Fact(RunRecord.SCENES, count));
  }

  private void readAcrossTheFault() {
    hold("1", 4, 120);
    answer("1", 10);
    recorder.invoke(3, "read", "fault-holds/1.1/held", null).ok(Value.holder(token - 1, 2));
  }

  @Test
  void readsHoldUnderAChangeOfLeaderThatHadAScene() throws IOException {
    play(new VirtualPeers(1, capabilities(ALL), true, Defect.NONE), 1_000);
    recordScenes("1 played");
    leaders = List.of(new LeaderChange(0, 1, 1), new LeaderChange(5_400, 2, 2));

    RunRecord run = judged(scenes("partition", 5, 6));

    assertThat(cell(run, "reads", "partition"))
        .startsWith("held")
        .contains("fault-scenes/1/newest", "fault-scenes/1/first")
        .endsWith("judged/fault-scenes.html");
    assertThat(cell(run, "exclusion", "partition")).startsWith("not tested");
    assertThat(run.reasons()).anyMatch(it -> it.startsWith("no fault counts"));
  }

  /** Without leases, the successor's lock is released before a long fault ends. */
  @ParameterizedTest
  @CsvSource({
    "NONE, TOKENS LEASES READS, held",
    "NEVER_RETURNS, TOKENS LEASES READS, not tested: the old leader",
    "NONE, TOKENS READS, not tested: the old leader"
  })
  void readsHoldOnlyIfTheOldLeaderAnswersAboutAHeldLock(Defect defect, String promises, String cell)
      throws IOException {
    play(new VirtualPeers(1, capabilities(promises), true, defect), 8_000);
    recordScenes("1 played");
    leaders = List.of(new LeaderChange(0, 1, 1), new LeaderChange(5_400, 2, 2));

    assertThat(cell(judged(scenes("partition", 5, 13)), "reads", "partition")).startsWith(cell);
  }

  @Test
  void sceneThatAskedTheOldLeaderOnlyAfterTheFaultDoesNotTestReads() throws IOException {
    play(new VirtualPeers(1, capabilities(ALL), true, Defect.NONE), 1_000);
    recordScenes("1 played");
    leaders = List.of(new LeaderChange(5_000, 2, 2));
    assertThat(firstReadMillis("fault-scenes/1/first")).isGreaterThan(5_250);

    assertThat(cell(judged(scenes("partition", 5, 5)), "reads", "partition"))
        .startsWith("not tested: no scene was played");
  }

  private long firstReadMillis(String lock) throws IOException {
    History history = history();
    return history.invokedNanos(history.operationsOfKey(history.keys().indexOf(lock))[1]) / MILLI;
  }

  private static RunRecord.Fault scenes(String name, long fromSeconds, long toSeconds) {
    return new RunRecord.Fault(
        name,
        1,
        fromSeconds * 1_000,
        toSeconds * 1_000,
        name,
        "seen",
        null,
        0,
        0,
        null,
        RunRecord.Exposure.NONE,
        null,
        "scenes");
  }

  @ParameterizedTest
  @CsvSource({
    "true, 6000, not tested",
    "true, -1, not tested",
    "true, 100, held",
    "false, 6000, held"
  })
  void withoutASceneReadsAreNotTestedUnderAChangeOfLeaderAndTheVerdictStays(
      boolean knowsScenes, long electedMillis, String cell) throws IOException {
    grants(0, 1_000);
    readAcrossTheFault();
    if (knowsScenes) {
      recordScenes("none, because " + Schedule.NOT_PINNED);
    }
    leaders = electedMillis < 0 ? List.of() : List.of(new LeaderChange(electedMillis, 2, 2));

    RunRecord run = judged(around("kill", "1", 5, 9));

    assertThat(cell(run, "reads", "kill")).startsWith(cell);
    assertThat(cell(run, "reads", "kill").contains("cannot stay at one peer"))
        .isEqualTo(cell.equals("not tested"));
    assertThat(run.conclusion()).as("%s", run.reasons()).isEqualTo("valid");
  }
}
