package io.holdfast.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.history.Suspension;
import io.holdfast.chaos.history.Value;
import io.holdfast.chaos.judge.HealthyLog.Lease;
import io.holdfast.chaos.judge.HealthyLog.PeerFault;
import io.holdfast.chaos.judge.HealthyLog.Terms;
import io.holdfast.chaos.judge.HealthyLog.Try;
import io.holdfast.chaos.report.FailoverTable;
import io.holdfast.chaos.report.RunFact;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Failover;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.run.HtmlPages;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stored runs in which peer 1 is paused from 10 s to 16 s, and a lease is lost at 14 s. */
class FailoversTest {
  private static final String FOLLOWER = ",\"role\":\"follower\"";

  @TempDir Path root;
  private @Nullable Terms terms = new Terms(5_000, List.of("pause"), null);
  private int peers = 3;
  private long suspendedSeconds = -1;
  private boolean allReady = true;
  private @Nullable Boolean renewed;
  private Lease lease = lostAt(14_000, 5_000);
  private final List<Fault> faults = new ArrayList<>(List.of(fault("pause", 10_000, 16_000)));
  private final List<Span> stalls = new ArrayList<>();
  private final StringBuilder samples = new StringBuilder(sample(0, 2, FOLLOWER));

  @Test
  void lostLeaseIsAViolationInEveryFormOfTheReport() throws IOException {
    RunRecord run = judged();

    assertThat(run.conclusion()).isEqualTo("invalid");
    assertThat(run.reasons()).singleElement().asString().contains("lost its lease of lost");
    assertThat(new RunFolder(root).read().failovers())
        .containsExactly(new Failover("pause", 10_000, 2, 1, 1, 2, 1, 3_300, List.of()));
    assertThat(FailoverTable.lines(run))
        .containsExactly(
            "pause of one peer (1 time): healthy clients lost 1 of 2 leases; 1 of 2 tries failed");
    assertThat(root.resolve("report.html"))
        .content()
        .contains("Healthy clients when one peer failed", "1 of 2", "id=\"violation-1\"");
  }

  @Test
  void failedTryIsOnlyCounted() throws IOException {
    lease = new Lease("kept-too", 5_000, new Span(1_000, 30_000), false, renewed);

    RunRecord run = judged();

    assertThat(run.conclusion()).isEqualTo("valid");
    assertThat(run.judged()).last().extracting(RunRecord.Judged::rule).isEqualTo("no lost lease");
    assertThat(run.failovers()).map(Failover::triesFailed).containsExactly(1);
  }

  @Test
  void lossSoonAfterTheFaultBelongsToIt() throws IOException {
    lease = lostAt(20_000, 5_000);
    assertThat(judged().conclusion()).isEqualTo("invalid");

    lease = lostAt(22_000, 5_000);
    assertThat(judged().failovers()).map(Failover::leasesLost).containsExactly(0);
  }

  @Test
  void runOfAnEarlierVersionKeepsItsVerdict() throws IOException {
    RunRecord lost = judged();
    RunFolder folder = new RunFolder(root);
    Files.delete(root.resolve(HealthyLog.FILE));
    assertThat(Assessment.again(folder, new HtmlPages()).reasons())
        .as("not this one")
        .isEqualTo(lost.reasons());
    RunFolder.writeJson(folder.record(), lost.concluded("valid", List.of(), List.of()));

    RunRecord run = Assessment.again(new RunFolder(root), new HtmlPages());

    assertThat(run.conclusion()).isEqualTo("valid");
    assertThat(run.failovers()).isEmpty();
  }

  @Test
  void systemWithoutThePromiseGetsACount() throws IOException {
    terms = null;
    assertOnlyCounted("does not promise");
  }

  @Test
  void suspensionExcusesOnlyALossWithinItsTtl() throws IOException {
    suspendedSeconds = 15;
    assertThat(judged().conclusion()).isEqualTo("invalid");

    suspendedSeconds = 14;
    assertOnlyCounted("machine stalled");
  }

  @Test
  void leasesThatNobodyRenewsAreNotCounted() throws IOException {
    terms = null;
    renewed = false;
    lease = lostAt(14_000, 13_000);

    assertThat(FailoverTable.lines(judged()))
        .containsExactly("pause of one peer (1 time): 1 of 2 tries failed");
  }

  @Test
  void voidPromiseBlamesNothing() throws IOException {
    terms = new Terms(5_000, List.of("pause"), "other timeouts");
    assertOnlyCounted("other timeouts");
  }

  @Test
  void faultOutsideThePromiseIsNotBlamed() throws IOException {
    terms = new Terms(5_000, List.of("kill"), null);
    assertOnlyCounted("does not cover pause");
  }

  @Test
  void twoPeersPromiseNothing() throws IOException {
    peers = 2;
    assertOnlyCounted("at least 3 peers");
  }

  @Test
  void shorterTtlIsNotBlamed() throws IOException {
    lease = lostAt(14_000, 4_000);
    assertOnlyCounted("its TTL of 4.0 s is below the promise's least TTL of 5.0 s");
  }

  @Test
  void peerThatWasNotReadyExcuses() throws IOException {
    allReady = false;
    assertOnlyCounted("not ready");
  }

  @Test
  void learnerExcusesUntilItVotes() throws IOException {
    samples.append(sample(8_000, 3, ",\"role\":\"learner\""));
    assertOnlyCounted("no voter");

    samples.append(sample(9_500, 3, FOLLOWER));
    assertThat(judged().conclusion()).isEqualTo("invalid");
  }

  @Test
  void lossWithAnotherFaultWithinItsTtlIsNotListedUnderOnePeer() throws IOException {
    faults.add(fault("client-pause", 4_000, 8_900));
    assertThat(judged().conclusion()).isEqualTo("invalid");

    faults.set(1, fault("client-pause", 4_000, 9_100));
    RunRecord run = judged();

    assertThat(run.conclusion()).isEqualTo("valid");
    assertThat(FailoverTable.lines(run))
        .containsExactly(
            "pause of one peer (1 time): healthy clients lost 0 of 1 lease; 1 of 2 tries failed",
            "  leases that were lost during two faults are left out (pause)");
  }

  @Test
  void secondFaultAlsoLeavesOutTriesAndLossesThatAreOnlyCounted() throws IOException {
    terms = null;
    faults.add(fault("kill-all", 12_000, 13_000));

    Failover count = judged().failovers().get(0);

    assertThat(List.of(count.leasesLost(), count.triesFailed(), count.tries()))
        .containsExactly(0, 0, 1);
  }

  @Test
  void runSaysWhetherItEnforcedThePromise() throws IOException {
    lease = new Lease("kept-too", 5_000, new Span(1_000, 30_000), false, renewed);
    assertThat(FailoverTable.isEnforced(judged())).isTrue();

    terms = new Terms(5_000, List.of("pause"), "other timeouts");
    assertThat(FailoverTable.isEnforced(judged())).isFalse();
    assertThat(FailoverTable.unenforcedWhy(judged())).contains("other timeouts");
  }

  @Test
  void onlyASecondSilentPeerExcuses() throws IOException {
    samples.append(sample(11_000, 1, "")).append(sample(14_500, 3, ""));
    assertThat(judged().conclusion()).isEqualTo("invalid");

    samples.append(sample(12_000, 2, ""));
    assertOnlyCounted("a second peer");
  }

  @Test
  void onlyALongStallWithinTheTtlExcuses() throws IOException {
    stalls.addAll(List.of(new Span(2_000, 8_000), new Span(11_000, 11_300)));
    assertThat(judged().conclusion()).isEqualTo("invalid");

    stalls.add(new Span(12_000, 12_300));
    assertOnlyCounted("stalled");
  }

  private void assertOnlyCounted(String why) throws IOException {
    RunRecord run = judged();
    Failover count = run.failovers().get(0);

    assertThat(run.conclusion()).isEqualTo("valid");
    assertThat(count.leasesLost()).isEqualTo(1);
    assertThat(count.violations()).isZero();
    assertThat(count.notes()).singleElement().asString().contains(why);
    assertThat(FailoverTable.lines(run)).last().asString().contains(why);
  }

  private static Lease lostAt(long millis, long ttlMillis) {
    return new Lease("lost", ttlMillis, new Span(1_000, millis), true, null);
  }

  private static Fault fault(String name, long fromMillis, long toMillis) {
    return new Fault(name, 1, fromMillis, toMillis, name, "seen", null, 0, 0);
  }

  private static String sample(long millis, int peer, String status) {
    return "{\"atMillis\":%s,\"peer\":%s,\"condition\":\"RUNNING\"%s}\n"
        .formatted(millis, peer, status);
  }

  private RunRecord judged() throws IOException {
    RunFolder folder = new RunFolder(root);
    try (Writer history = Files.newBufferedWriter(folder.history())) {
      AtomicLong seconds = new AtomicLong();
      Recorder recorder = new Recorder(history, () -> seconds.get() * 1_000_000_000);
      while (seconds.incrementAndGet() < 30) {
        recorder.invoke(1, "acquire", "fenced-lock/a", null).ok(Value.lease(seconds.get(), 3_000));
        recorder.invoke(1, "release", "fenced-lock/a", Value.token(seconds.get())).ok(null);
        if (seconds.get() == suspendedSeconds) {
          Suspension.mark(recorder, suspendedSeconds * 1_000 - 100, true);
        }
      }
    }
    Files.writeString(folder.samples(), samples);
    new HealthyLog(
            terms,
            List.of(new PeerFault("pause", 10_000, 1, allReady)),
            List.of(lease, new Lease("kept", 5_000, new Span(1_000, 30_000), false, renewed)),
            List.of(
                new Try(new Span(2_000, 6_000), "before"),
                new Try(new Span(9_900, 13_200), "unavailable"),
                new Try(new Span(14_000, 14_010), null)),
            stalls)
        .write(folder);
    List<Fact> facts = List.of(new Fact(RunRecord.COUNTING, "any"), RunFact.NO_HOLDS.of("any"));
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
                peers,
                List.of("fenced-lock"),
                List.of("pause"),
                List.of(),
                1,
                30_000,
                20,
                1,
                1,
                facts),
            new RunRecord.Outcome(0, 30_000, 60_000, 0, 0, 0, 0, 0, 0, 0, List.of(), "equal", 1L),
            faults,
            List.of(),
            null,
            null,
            List.of(),
            List.of(),
            List.of(),
            null));
    return Assessment.again(folder, new HtmlPages());
  }
}
