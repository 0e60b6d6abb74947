package io.holdfast.raft.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.holdfast.raft.message.Message.AppendEntries;
import io.holdfast.raft.message.Message.HeartbeatReply;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GatheringTest {
  /** The bench ticks in milliseconds, so the bound must span several. */
  private static final Timing TIMING = new Timing(50, 300, 600, 2_000, 30, 3_000);

  private final CoreBench bench = CoreBench.ofFresh(3, TIMING);
  private final RaftCore leader = bench.core(1);

  @BeforeEach
  void electAndMeasureSlowCommits() {
    bench.elect(1);
    for (int i = 0; i < 4; i++) {
      commit(1, 3);
    }
  }

  private void proposeInOneTurn(int entries) {
    for (int entry = 0; entry < entries; entry++) {
      leader.propose(new byte[1]);
    }
    bench.collect(1);
  }

  private void commit(int entries, long millis) {
    proposeInOneTurn(entries);
    bench.tick(1, millis);
    bench.settle();
  }

  /** How many entries each append has that is on its way to one follower. */
  private List<Integer> sent() {
    return bench.underWay().stream()
        .filter(envelope -> envelope.to().value() == 2)
        .map(CoreBench.Envelope::message)
        .filter(AppendEntries.class::isInstance)
        .map(append -> ((AppendEntries) append).entries().size())
        .toList();
  }

  @Test
  void withThreeEntriesUnderWayNothingWaits() {
    commit(3, 1);

    proposeInOneTurn(1);
    proposeInOneTurn(2);

    assertThat(sent()).containsExactly(1, 2);
  }

  @Test
  void aTransferOfLeadershipEndsTheWait() {
    commit(4, 1);
    proposeInOneTurn(1);
    assertThat(sent()).isEmpty();

    leader.transferLeadership(CoreBench.id(2));
    bench.collect(1);

    assertThat(sent()).containsExactly(1);
  }

  @Test
  void clientsThatWereAnsweredTogetherShareTheNextAppendAndTheNextWrite() {
    commit(4, 1);
    bench.batches().clear();

    for (int client = 0; client < 4; client++) {
      proposeInOneTurn(1);
    }

    assertThat(sent()).containsExactly(4);
    assertThat(bench.batches()).extracting(batch -> batch.entries().size()).containsExactly(4);
  }

  @Test
  void entriesThatCameDuringACommitWaitForTheClientsThatItAnswers() {
    proposeInOneTurn(3);
    commit(2, 1);

    proposeInOneTurn(2);
    proposeInOneTurn(1);

    assertThat(sent()).containsExactly(5);
  }

  @Test
  void aFullBatchLeavesWhileTheLastIsUnderWay() {
    proposeInOneTurn(100);

    proposeInOneTurn(63);
    proposeInOneTurn(1);

    assertThat(sent()).containsExactly(100, 64);
  }

  @Test
  void aSlowCommitHoldsTheNextBatchForThreeMillisecondsAtMost() {
    proposeInOneTurn(12);
    proposeInOneTurn(1);

    bench.tick(1, 2);
    assertThat(sent()).containsExactly(12);
    bench.tick(1, 1);
    assertThat(sent()).containsExactly(12, 1);
  }

  @Test
  void theLeaderAsksToBeWokenForAnEntryThatWaits() {
    bench.tick(1, 10); // The followers learn of the first commit.
    long began = bench.nowNanos();

    proposeInOneTurn(12);
    proposeInOneTurn(1);

    assertThat(leader.nextDeadlineNanos()).isEqualTo(began + TIMING.gatherNanosMax());
  }

  @Test
  void aClientThatIsLeftAloneWaitsOnlyOnce() {
    commit(8, 1);
    proposeInOneTurn(1);
    bench.tick(1, 2);
    commit(0, 1);

    proposeInOneTurn(1);

    assertThat(sent()).containsExactly(1);
  }

  @Test
  void noHeartbeatTellsACommitThatGatheredEntriesWillCarry() {
    commit(8, 1);
    proposeInOneTurn(1);

    bench.tick(1, 1);

    assertThat(bench.underWay()).isEmpty();
    assertThat(leader.nextDeadlineNanos()).isGreaterThan(bench.nowNanos());
  }

  @Test
  void noTimerStaysForACommitThatAnAppendHasCarried() {
    commit(1, 0);

    proposeInOneTurn(1);

    assertThat(leader.nextDeadlineNanos() - bench.nowNanos())
        .isGreaterThan(TIMING.commitNotifyNanos());
  }

  @Test
  void aReadDoesNotWaitForGatheredEntries() {
    commit(8, 1);
    proposeInOneTurn(1);

    leader.readIndex(7);
    bench.settle();

    assertThat(bench.reads()).containsExactly(new Ready.ConfirmedRead(7, 13));
  }

  @Test
  void aDeposedLeaderStoresItsNewTermAndWhatItGatheredAtOnce() {
    commit(8, 1);
    proposeInOneTurn(1);
    bench.batches().clear();

    bench.step(2, 1, new HeartbeatReply(leader.currentTerm() + 1, 0));

    assertThat(bench.batches()).hasSize(1);
    assertThat(bench.batches().get(0).hardState()).isNotNull();
    assertThat(bench.batches().get(0).entries()).hasSize(1);
  }

  @ParameterizedTest(name = "latency {0}, work {1}, {2} entries, at most {3}: waits {4} µs")
  @CsvSource({
    "500, 500, 16, 5000, 3000", // loopback
    "2500, 500, 16, 5000, 1000", // a network
    "2500, 0, 64, 5000, 0",
    "500, 1500, 64, 5000, 5000",
    "500, 1500, 4, 5000, 1200",
    "500, 1500, 64, 1000, 1000",
    "500, 1500, 64, 0, 0"
  })
  void theWaitFollowsTheWorkInACommit(long latency, long work, int entries, long max, long waits) {
    Leader timed = new Leader(max);
    timed.commit(1, latency);
    for (int i = 0; i < 60; i++) {
      timed.commit(1, latency + work);
    }

    assertThat(timed.microsOfWaitBehind(entries)).isCloseTo(waits, within(20L));
  }

  @ParameterizedTest(name = "after a commit of {0} µs: waits {1} µs")
  @CsvSource({"1000, 1200", "2000, 1200", "4500, 500", "6000, 0"})
  void theWaitForAnsweredClientsBeginsAtTheirCommitAndKeepsTheBound(long commit, long waits) {
    Leader timed = new Leader(5_000);
    timed.commit(1, 500);
    for (int i = 0; i < 60; i++) {
      timed.commit(1, 1_000);
    }

    timed.commit(4, commit);

    assertThat(timed.microsOfWaitForNextEntry()).isEqualTo(waits);
  }

  @Test
  void theWaitBehindABatchInFlightEndsBeforeItsCommit() {
    Leader timed = new Leader(5_000);
    timed.commit(1, 2_500);
    for (int i = 0; i < 60; i++) {
      timed.commit(1, 3_000);
    }
    long waits = timed.microsOfWaitBehind(16);

    timed.nanos += 400_000;
    timed.gathering.decide(timed.index + 16, timed.index, timed.nanos);

    assertThat(timed.microsOfWait()).isEqualTo(waits - 400);
  }

  @Test
  void aNetworkThatBecameSlowerIsNotTakenForWorkAfterTwentySeconds() {
    Leader timed = new Leader(5_000);
    timed.commit(1, 500);
    for (int i = 0; i < 8_100; i++) {
      timed.commit(1, 2_500);
    }

    assertThat(timed.microsOfWaitBehind(64)).isZero();
  }

  @Test
  void aNetworkThatBecameSlowerWhileTheLeaderWasIdleIsNotTakenForWork() {
    Leader timed = new Leader(5_000);
    timed.commit(1, 500);
    timed.nanos += 21_000_000_000L;
    for (int i = 0; i < 20; i++) {
      timed.commit(1, 2_500);
    }

    assertThat(timed.microsOfWaitBehind(64)).isZero();
  }

  @ParameterizedTest(name = "commits of {0} and {1} µs in turn: waits {2} µs")
  @CsvSource({
    "20500, 21500, 0", // a far follower has replaced the near one
    "8000, 14000, 5000" // overload
  })
  void muchSlowerCommitsAreLatencyIfTheyAreAlike(long one, long other, long waits) {
    Leader timed = new Leader(5_000);
    timed.commit(1, 2_500);
    for (int i = 0; i < 4; i++) {
      timed.commit(1, one);
      timed.commit(1, other);
    }

    assertThat(timed.microsOfWaitBehind(64)).isEqualTo(waits);
  }

  @Test
  void theDefaultBoundIsCutToAShortHeartbeat() {
    Timing timing = new Timing(2, 10, 20, 0, 1, Timing.DEFAULT.gatherMicrosMax());

    assertThat(timing.gatherNanosMax()).isEqualTo(timing.heartbeatNanos());
  }

  @Test
  void batchesThatOverlapAreTimedToo() {
    CommitTime time = new CommitTime(5_000);
    time.left(1, 0);
    time.committed(1, 1_000);
    for (long index = 2; index < 200; index++) {
      time.committed(index - 3, index * 1_000);
      time.left(index, index * 1_000);
    }

    assertThat(time.workNanos()).isCloseTo(2_000, within(20L));
  }

  private static final class Leader {
    private final Gathering gathering;
    private long nanos = Long.MAX_VALUE - 1_000_000; // The clock wraps meanwhile.
    private long index;

    Leader(long microsMax) {
      gathering = new Gathering(microsMax * 1_000, 0);
    }

    void commit(int entries, long micros) {
      gathering.decide(index + entries, index, nanos);
      index += entries;
      nanos += micros * 1_000;
      gathering.decide(index, index, nanos);
    }

    long microsOfWaitBehind(int entries) {
      gathering.decide(index + entries - 1, index, nanos);
      gathering.decide(index + entries, index, nanos);
      return microsOfWait();
    }

    long microsOfWaitForNextEntry() {
      gathering.decide(index + 1, index, nanos);
      return microsOfWait();
    }

    long microsOfWait() {
      return gathering.isWaiting() ? (gathering.deadlineNanos() - nanos) / 1_000 : 0;
    }
  }
}
