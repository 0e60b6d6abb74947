package io.holdfast.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.history.Value;
import io.holdfast.chaos.hold.HoldKind;
import io.holdfast.chaos.report.Figures;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Cell;
import io.holdfast.chaos.report.RunRecord.Exposure;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Stored runs of 30 s with one workload, whose history and faults each test writes. */
class CountingTest {
  private static final String LOCK = "fenced-lock/a";

  @TempDir Path root;
  private final StringWriter text = new StringWriter();
  private final AtomicLong millis = new AtomicLong();
  private final Recorder recorder = new Recorder(text, () -> millis.get() * 1_000_000);
  private long token;
  private List<Fact> unsupported = List.of();
  private List<Fact> facts =
      List.of(new Fact(RunRecord.COUNTING, "any"), new Fact(RunRecord.EXITS, "none"));
  private List<String> storedReasons = List.of();
  private String on = "processes";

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
  void holdThatEndedAtACapOfTheTtlIsNoViolationAndTestsNothing() throws IOException {
    grants(0, 1_000);
    hold("1", 4, 120);
    millis.set(10_000);
    probe("1");
    recorder.invoke(3, "tryAcquire", "fault-holds/1.1/held", null).ok(Value.lease(++token, 3_000));
    assertThat(judged(around("kill", "1", 5, 9)).conclusion()).isEqualTo("invalid");

    recorder.mark("harness", "ttl-capped", "fault-holds/1.1/held");
    RunRecord run = judged(around("kill", "1", 5, 9));

    assertThat(run.conclusion()).isEqualTo("valid");
    assertThat(cell(run, "exclusion", "kill")).startsWith("not tested").contains("caps the TTL");
  }

  @Test
  void errorThatSaysNothingOfTheLockIsNoRefusal() throws IOException {
    grants(0, 1_000);
    hold("1", 4, 120);
    millis.set(10_000);
    probe("1");
    recorder.invoke(3, "tryAcquire", "fault-holds/1.1/held", null).fail("unsupported");

    assertThat(cell(judged(around("kill", "1", 5, 9)), "exclusion", "kill"))
        .startsWith("not tested");
  }

  @Test
  void faultOfARunWithoutLocksCountsBetweenSuccesses() throws IOException {
    facts = List.of(facts.get(0), new Fact(Counting.NO_HOLDS, "any"));
    grants(2_000, 20_000);

    RunRecord run = judged(fault("kill", 5, 9), fault("kill", 19, 22));

    assertThat(run.faults()).map(Fault::counts).containsExactly(true, false);
    assertThat(run.conclusion()).isEqualTo("valid");
  }

  @Test
  void lossOfAHoldBelongsToItsFaultAlthoughTheHolderClaimedItAgainAfterwards() throws IOException {
    grants(0, 1_000);
    hold("1", 4, 120);
    millis.set(10_000);
    recorder
        .invoke(2, "keepAlive", "fault-holds/1.1/held", Value.token(token))
        .ok(Value.lease(token, 114_000));
    millis.set(11_000);
    probe("1");
    recorder.invoke(3, "tryAcquire", "fault-holds/1.1/held", null).ok(Value.lease(++token, 3_000));

    RunRecord run = judged(around("kill", "1", 5, 9));

    assertThat(cell(run, "leases", "kill")).startsWith("broken");
    assertThat(cell(run, "leases", Cell.NO_FAULT)).doesNotStartWith("broken");
  }

  @Test
  void longLeaseShowsExclusionButNotThatLeasesHeld() throws IOException {
    grants(0, 1_000);
    hold("1", 4, 120);
    answer("1", 10);

    RunRecord run = judged(around("kill", "1", 5, 9));

    assertThat(cell(run, "exclusion", "kill")).startsWith("held");
    assertThat(cell(run, "leases", "kill")).startsWith("not tested: no holder with the ordinary");

    facts = List.of(facts.get(0));
    RunRecord earlier = judged(around("kill", "1", 5, 9));
    assertThat(cell(earlier, "leases", "kill")).startsWith("held");
    assertThat(run.judged()).map(RunRecord.Judged::workload).contains(StuckLocks.NAME);
    assertThat(earlier.judged()).map(RunRecord.Judged::workload).doesNotContain(StuckLocks.NAME);
  }

  /** A lease from 4 s to 7 s, which its holder claims again at 5.1 s and at 6.2 s. */
  @ParameterizedTest
  @CsvSource({
    "6, 800, 'not tested: it ended before the lease was renewed or expired'",
    "6, 850, 'not tested: it ended before the lease was renewed or expired'",
    "6, 2900, 'not tested: it ended before the lease was renewed or expired'",
    "6, 2500, 'held: the lease of fault-holds/1-lease.1.1/held was renewed during the kill'",
    "9, 800, 'held: the lease of fault-holds/1-lease.1.1/held expired during the kill'"
  })
  void leasesHeldOnlyIfAnOrdinaryLeaseWasRenewedOrExpiredDuringTheFault(
      long stopSeconds, long lastClaimMillis, String cell) throws IOException {
    String lock = "fault-holds/1-lease.1.1/held";
    grants(0, 1_000);
    hold("1", 4, 120);
    hold("1-lease.1", 4, 3);
    millis.set(5_100);
    recorder.invoke(2, "keepAlive", lock, Value.token(token)).ok(Value.lease(token, 1_900));
    millis.set(6_200);
    recorder
        .invoke(2, "keepAlive", lock, Value.token(token))
        .ok(Value.lease(token, lastClaimMillis));
    answer("1", stopSeconds + 1);
    assertThat(cell(judged(around("kill", "1", 5, stopSeconds)), "leases", "kill"))
        .startsWith("not tested: the service did not answer");
    millis.addAndGet(3_000);
    recorder.invoke(3, "tryAcquire", lock, null).ok(Value.lease(++token, 3_000));

    assertThat(cell(judged(around("kill", "1", 5, stopSeconds)), "leases", "kill"))
        .startsWith(cell);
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
    assertThat(Conductor.judgeAgain(new RunFolder(root))).isEqualTo(run);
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

    RunRecord again = Conductor.judgeAgain(folder);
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

    assertThat(Conductor.judgeAgain(folder).reasons())
        .containsExactly(check + " is invalid (rule): wrong");
  }

  @Test
  void faultsOfMillisecondsCountOrAreLeftOutAndTheReportNamesTheShapes() throws IOException {
    grants(0, 1_000);
    hold("1", 4, 120);
    answer("1", 10);
    Exposure held = new Exposure("1", null, null);

    RunRecord run =
        judged(
            new Fault(
                "kill", 1, 5_000, 5_001, "", "seen", null, 0, 0, null, held, null, "first-of-pair"),
            new Fault(
                "kill", 2, 5_002, 5_002, "", "seen", null, 0, 0, null, held, null, "same-peer"),
            new Fault(
                "partition",
                3,
                6_000,
                6_001,
                "",
                null,
                null,
                0,
                0,
                null,
                new Exposure("1", null, "not seen"),
                null,
                "brief"));

    assertThat(run.conclusion()).isEqualTo("valid");
    assertThat(root.resolve("report.html"))
        .content()
        .contains("shapes met: 1 same-peer; not met: spaced, brief, long, new-leader, all-peers");
  }

  @ParameterizedTest
  @CsvSource({"5100, '1 brief;'", "9000, '1 brief (1 took more than 2 s);'"})
  void reportSaysIfABriefFaultTookLong(long stopMillis, String line) throws IOException {
    grants(0, 1_000);
    hold("1", 4, 120);
    answer("1", 10);
    Exposure held = new Exposure("1", null, null);

    judged(
        new Fault("kill", 1, 5_000, stopMillis, "", "seen", null, 0, 0, null, held, null, "brief"));

    assertThat(root.resolve("report.html")).content().contains("shapes met: " + line);
  }

  @Test
  void tableSaysHeldOnlyOfWhatWasTriedAcrossThatFault() throws IOException {
    grants(0, 1_000);
    hold("1", 4, 120);
    answer("1", 10);
    hold("2", 11, 3);
    answer("2", 20);
    unsupported = List.of(new Fact("delay", "no netem"));

    RunRecord run = judged(around("kill", "1", 5, 9), around("pause", "2", 12, 19));

    assertThat(cell(run, "exclusion", "kill"))
        .startsWith("held")
        .contains("fault-holds/1.1/held")
        .endsWith("judged/fault-holds.html");
    assertThat(cell(run, "exclusion", "pause")).startsWith("not tested: the hold could not span");
    assertThat(cell(run, "tokens", "pause")).startsWith("held");
    assertThat(cell(run, "reads", "kill")).startsWith("not tested: no read succeeded");
    assertThat(cell(run, "shared", "kill")).contains("needs the workload shared-exclusive");
    assertThat(cell(run, "tokens", "delay")).startsWith("not tested: no netem");
    assertThat(new RunFolder(root).read().promises()).isEqualTo(run.promises());
  }

  @Test
  void tablePutsAViolationUnderItsPromiseAndItsFaultOrUnderNoFault() throws IOException {
    hold("1", 4, 120);
    answer("1", 10);
    hold("2", 11, 120);
    millis.set(20_000);
    probe("2");
    recorder.invoke(3, "tryAcquire", "fault-holds/2.1/held", null).ok(Value.lease(++token, 3_000));
    grants(22_000, 22_100);
    token--;
    grants(22_100, 22_200);

    RunRecord run = judged(around("pause", "1", 5, 9), around("kill", "2", 12, 19));

    assertThat(cell(run, "exclusion", "kill")).startsWith("broken").endsWith("#violation-1");
    assertThat(cell(run, "exclusion", "pause")).startsWith("held");
    assertThat(cell(run, "tokens", "kill")).startsWith("held");
    assertThat(cell(run, "tokens", "no fault"))
        .startsWith("broken")
        .contains("3.1 s after the end of kill");
    assertThat(root.resolve("report.html"))
        .content()
        .contains("href=\"#violation-1\"", "id=\"violation-1\"");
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

  /** Ten grants a second. */
  private void grants(long fromMillis, long toMillis) {
    for (long at = fromMillis; at < toMillis; at += 100) {
      millis.set(at);
      recorder.invoke(1, "acquire", LOCK, null).ok(Value.lease(++token, 3_000));
      recorder.invoke(1, "release", LOCK, Value.token(token)).ok(null);
    }
  }

  /** A grant to the holder, and a refusal of the rival. */
  private void hold(String name, long atSeconds, long ttlSeconds) {
    millis.set(atSeconds * 1_000);
    String lock = HoldKind.EXCLUSIVE.prefix() + name + ".1/held";
    probe(name);
    recorder.invoke(2, "acquire", lock, null).ok(Value.lease(++token, ttlSeconds * 1_000));
    recorder.invoke(3, "tryAcquire", lock, null).fail();
  }

  /** The rival gets another lock, and is refused the holder's. */
  private void answer(String name, long atSeconds) {
    millis.set(atSeconds * 1_000);
    String prefix = HoldKind.EXCLUSIVE.prefix() + name + ".1/";
    probe(name);
    recorder.invoke(3, "tryAcquire", prefix + "held", null).fail();
  }

  private void probe(String name) {
    String lock = HoldKind.EXCLUSIVE.prefix() + name + ".1/probe";
    recorder.invoke(3, "acquire", lock, null).ok(Value.lease(++token, 3_000));
    recorder.invoke(3, "release", lock, Value.token(token)).ok(null);
  }

  private static String cell(RunRecord run, String promise, String fault) {
    return run.promises().stream()
        .filter(it -> it.promise().equals(promise) && it.fault().equals(fault))
        .map(it -> it.result() + ": " + it.why() + " -> " + it.evidence())
        .findFirst()
        .orElseThrow();
  }

  private static Fault fault(String name, long fromSeconds, long toSeconds) {
    return exposed(name, fromSeconds, toSeconds, Exposure.NONE);
  }

  private static Fault around(String name, String hold, long fromSeconds, long toSeconds) {
    return exposed(name, fromSeconds, toSeconds, new Exposure(hold, null, null));
  }

  private static Fault exposed(String name, long fromSeconds, long toSeconds, Exposure exposure) {
    return new Fault(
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
        exposure,
        null);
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
            storedReasons,
            List.of(),
            new RunRecord.Settings(
                on, 3, List.of("fenced-lock"), names, unsupported, 1, 30_000, 20, 1, 1, facts),
            new RunRecord.Outcome(0, 30_000, 60_000, 0, 0, 0, 0, 0, 0, 0, List.of(), "equal", 1L),
            List.of(faults),
            List.of()));
    return Conductor.judgeAgain(folder);
  }
}
