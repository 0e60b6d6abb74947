package io.holdfast.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.history.Figures;
import io.holdfast.chaos.history.Value;
import io.holdfast.chaos.hold.HoldKind;
import io.holdfast.chaos.report.RunFact;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Exposure;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.run.HtmlPages;
import io.holdfast.checker.history.History;
import io.holdfast.checker.input.HistoryReader;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which faults and workloads count for a verdict. */
class CountingTest extends WrittenRun {
  @Test
  void faultCountsIfTheRivalIsRefusedBeforeAndAfterIt() throws IOException {
    grants(0, 1_000);
    hold("1", 4, 120);
    answer("1", 10);

    RunRecord run = judged(around("kill", "1", 5, 9));

    assertThat(run.conclusion()).isEqualTo("valid");
    assertThat(run.faults().get(0).note()).contains("the hold spanned it");
    assertThat(run.judged()).map(RunRecord.Judged::workload).contains("fault-holds");
  }

  @Test
  void faultWithoutAHoldDoesNotCountHoweverManyLocksWereGranted() throws IOException {
    grants(0, 11_000);
    hold("1", 12, 120);
    answer("1", 16);

    RunRecord run = judged(fault("pause", 5, 9), around("kill", "1", 13, 15));

    assertThat(run.conclusion()).isEqualTo("unknown");
    assertThat(run.reasons()).singleElement().asString().contains("pause never counts");
    assertThat(run.notTested()).map(Fact::name).containsExactly("fault pause");
  }

  @Test
  void refusalAfterAFaultProvesNothingUnlessTheServiceGrantsAnotherLock() throws IOException {
    grants(0, 1_000);
    hold("1", 4, 120);
    millis.set(10_000);
    recorder
        .invoke(3, "tryAcquire", HoldKind.EXCLUSIVE.prefix() + "1.1/held", null)
        .fail("NotInTime");

    assertThat(judged(around("kill", "1", 5, 9)).reasons())
        .containsExactly("no fault counts: the service did not answer the rival after it");
  }

  @Test
  void faultThatOutlastsTheLeaseCountsAndTheReportSaysSo() throws IOException {
    grants(0, 1_000);
    hold("1", 4, 3);
    answer("1", 10);

    assertThat(judged(around("kill", "1", 5, 9)).conclusion()).isEqualTo("valid");
    assertThat(root.resolve("report.html")).content().contains("the hold could not span it");
  }

  @Test
  void faultOfARunWithoutLocksCountsBetweenSuccesses() throws IOException {
    facts = List.of(facts.get(0), RunFact.NO_HOLDS.of("any"));
    grants(2_000, 20_000);

    RunRecord run = judged(fault("kill", 5, 9), fault("kill", 19, 22));

    assertThat(run.faults()).map(Fault::counts).containsExactly(true, false);
    assertThat(run.conclusion()).isEqualTo("valid");
  }

  @Test
  void faultOfAnUnusedDiskIsNotTestedAndAloneAllowsNoVerdict() throws IOException {
    grants(0, 1_000);
    hold("1", 4, 120);
    answer("1", 10);
    Fault cut = exposed("powercut", 5, 7, new Exposure("1", null, "no writes"));

    RunRecord alone = judged(cut);
    RunRecord mixed = judged(cut, around("kill", "1", 8, 9));

    assertThat(alone.conclusion()).isEqualTo("unknown");
    assertThat(alone.appliesNoFault()).isTrue();
    assertThat(mixed.conclusion()).isEqualTo("valid");
    assertThat(mixed.notTested()).containsExactly(new Fact("fault powercut", "no writes"));
  }

  @Test
  void unsupportedFaultMakesTheRunUnknownOnlyIfItIsRequired() throws IOException {
    grants(0, 1_000);
    hold("1", 4, 120);
    answer("1", 10);
    unsupported = List.of(new Fact("clock", "no libfaketime"));
    Fault idle = exposed("powercut", 5, 7, new Exposure("1", null, "no writes"));

    requiredFaults = List.of("kill", "powercut");
    assertThat(judged(idle, around("kill", "1", 8, 9)).conclusion()).isEqualTo("valid");
    requiredFaults = List.of("kill", "powercut", "clock");
    assertThat(judged(idle, around("kill", "1", 8, 9)).reasons())
        .containsExactly("the fault clock tested nothing: no libfaketime");
  }

  @Test
  void releaseThatWasNotSeenToWorkMakesTheRunUnknown() throws IOException {
    grants(0, 1_000);
    hold("0", 2, 3);
    facts = List.of(facts.get(0), RunFact.UNPROVEN.of("no release was seen to work"));

    assertThat(judged().conclusion()).isEqualTo("unknown");
    assertThat(judged().reasons()).containsExactly("no release was seen to work");
  }

  @Test
  void unexplainedExitMakesTheRunUnknown() throws IOException {
    grants(0, 1_000);
    hold("0", 2, 3);
    facts = List.of(facts.get(0), RunFact.UNEXPLAINED_EXITS.of("a server ended"));

    assertThat(judged().conclusion()).isEqualTo("unknown");
    assertThat(judged().reasons()).containsExactly("a server ended");
  }

  @Test
  void checkThatThrowsIsUnknownBesideTheOthersResults() throws IOException {
    hold("0", 1, 3);
    grants(2_000, 3_000);
    Files.writeString(root.resolve(HealthyLog.FILE), "{");

    RunRecord run = judged();

    assertThat(run.conclusion()).isEqualTo("unknown");
    assertThat(run.reasons())
        .singleElement()
        .asString()
        .contains("failovers is unknown", "the check failed with");
    assertThat(run.judged().get(0).conclusion()).isEqualTo("valid");
    token--;
    grants(3_000, 3_100);
    assertThat(judged().conclusion()).isEqualTo("invalid");
  }

  @Test
  void violationStandsIfItsPageCannotBeWritten() throws IOException {
    grants(2_000, 3_000);
    token--;
    grants(3_000, 3_100);
    Files.createDirectories(root.resolve("judged/fenced-lock.html"));

    assertThat(judged().conclusion()).isEqualTo("invalid");
  }

  @Test
  void simulatedFaultCountsBetweenGrantsAndSoDoesWhatIsSetUpAtTimeZero() throws IOException {
    on = RunRecord.SIMULATION;
    grants(2_000, 20_000);

    RunRecord run =
        judged(fault("large", 0, 1), fault("a", 1, 3), fault("b", 5, 9), fault("c", 19, 22));

    assertThat(run.faults()).map(Fault::counts).containsExactly(true, false, true, false);
    assertThat(run.conclusion()).isEqualTo("valid");
  }

  @Test
  void runOfAnEarlierVersionKeepsWhatThatVersionCounted() throws IOException {
    facts = List.of();
    grants(0, 33_000);
    assertThat(judged(fault("kill", 5, 9)).conclusion()).isEqualTo("valid");
    assertThat(root.resolve("report.html")).content().contains("has no table of promises");

    storedReasons = List.of("too few faults met traffic for a verdict: 0 of 1");
    assertThat(judged(fault("kill", 5, 9).withTraffic(false)).reasons()).isEqualTo(storedReasons);
  }

  @Test
  void runWithoutCountsIsJudgedByTheTrafficThatItsFaultsMet() throws IOException {
    facts = List.of();
    grants(20_000, 33_000);

    RunRecord run = judged(fault("kill", 5, 9), fault("pause", 8, 12), fault("partition", 25, 28));

    assertThat(run.conclusion()).isEqualTo("unknown");
    assertThat(run.reasons()).singleElement().asString().contains("1 of 3");
    assertThat(run.notTested()).map(Fact::name).containsExactly("fault kill", "fault pause");
    assertThat(Assessment.again(new RunFolder(root), new HtmlPages())).isEqualTo(run);
  }

  @Test
  void runWithoutCountsNeedsASuccessOfEachWorkload() throws IOException {
    facts = List.of();
    grants(31_000, 33_000);

    assertThat(judged().conclusion()).isEqualTo("unknown");
  }

  @Test
  void lostEvidenceImprovesNoVerdict() throws IOException {
    hold("0", 1, 3);
    grants(2_000, 3_000);
    String clean = text.toString();
    token--;
    grants(3_000, 3_100);
    RunFolder folder = new RunFolder(root);
    RunRecord run = judged();
    RunRecord.Outcome counted =
        new RunRecord.Outcome(
            0, 30_000, 60_000, history().size(), 0, 0, 0, 0, 0, 0, List.of(), "", 1L);
    RunFolder.writeJson(folder.record(), run.with(counted, run.faults(), run.notTested()));

    Files.writeString(folder.history(), clean);

    RunRecord again = Assessment.again(folder, new HtmlPages());
    assertThat(again.conclusion()).isEqualTo("invalid");
    assertThat(again.reasons())
        .contains(run.reasons().get(0))
        .anyMatch(it -> it.startsWith("the history has only"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"cluster", "healthy-clients"})
  void violationStandsIfItsCheckCannotBeRepeated(String check) throws IOException {
    hold("0", 1, 3);
    grants(2_000, 3_000);
    RunFolder folder = new RunFolder(root);
    RunRecord.Judged lost =
        new RunRecord.Judged(check, "rule", true, "invalid", 1, "gone", null, List.of("wrong"));
    RunFolder.writeJson(folder.record(), judged().concluded("invalid", List.of(), List.of(lost)));

    assertThat(Assessment.again(folder, new HtmlPages()).reasons())
        .containsExactly(check + " is invalid (rule): wrong");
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
  void runWithoutFaultsIsValidOnlyWithAContendedHold() throws IOException {
    grants(0, 20_000);
    assertThat(judged().reasons()).singleElement().asString().contains("no hold was contended");

    hold("0", 21, 3);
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
    assertThat(Figures.trafficMillis(history())).isEmpty();
  }

  @Test
  void withoutLocksEverySuccessIsTraffic() throws IOException {
    millis.set(4_900);
    recorder.invoke(1, "write", "register/a", 1).ok(null);

    assertThat(recorder.lastTrafficMillis()).isEqualTo(4_900);
    assertThat(Figures.trafficMillis(history())).containsExactly(4_900);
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

    HistoryPart part =
        new HistoryPart(
            history(), key -> key.startsWith("w/"), mark -> !mark.process().equals("store"));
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
}
