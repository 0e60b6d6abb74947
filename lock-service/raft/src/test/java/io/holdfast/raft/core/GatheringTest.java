package io.holdfast.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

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
  void elect() {
    bench.elect(1);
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
    proposeInOneTurn(8);
    proposeInOneTurn(1);

    bench.tick(1, 2);
    assertThat(sent()).containsExactly(8);
    bench.tick(1, 1);
    assertThat(sent()).containsExactly(8, 1);
  }

  @Test
  void theLeaderAsksToBeWokenForAnEntryThatWaits() {
    bench.tick(1, 10); // The followers learn of the first commit.
    long began = bench.nowNanos();

    proposeInOneTurn(8);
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
  void aReadDoesNotWaitForGatheredEntries() {
    commit(8, 1);
    proposeInOneTurn(1);

    leader.readIndex(7);
    bench.settle();

    assertThat(bench.reads()).containsExactly(new Ready.ConfirmedRead(7, 9));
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

  @ParameterizedTest(name = "at most {0}, a commit of {1}: the next batch leaves at {2}")
  @CsvSource({"3000, 200, 600", "3000, 2000, 3000", "3000, 5000, 5000", "0, 200, 200"})
  void theWaitFollowsTheTimeOfACommit(long nanosMax, long commitNanos, long leavesNanos) {
    long began = Long.MAX_VALUE - 300; // The clock wraps meanwhile.
    Gathering gathering = new Gathering(nanosMax, 0);
    gathering.decide(8, 0, began);

    for (long nanos = commitNanos; nanos <= leavesNanos; nanos++) {
      gathering.decide(9, 8, began + nanos);
      assertThat(gathering.isWaiting()).as("at %d", nanos).isEqualTo(nanos < leavesNanos);
    }
  }
}
