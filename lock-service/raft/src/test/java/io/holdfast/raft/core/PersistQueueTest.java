package io.holdfast.raft.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.COLLECTION;

import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.log.RaftLog;
import io.holdfast.raft.message.MatchResult.Matched;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Message.AppendEntriesReply;
import io.holdfast.raft.message.Message.VoteReply;
import io.holdfast.raft.spi.LogStorage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a peer holds back while its disk does not answer. */
class PersistQueueTest {
  private static final PeerId LEADER = new PeerId(1);
  private static final PeerId OTHER = new PeerId(3);
  private static final long TERM = 2;

  private final PersistQueue queue = new PersistQueue(new RaftLog(EntryId.NONE, List.of()), 0);

  @Test
  void aMillionRepeatedRequestsLeaveOneAnswerOfEachKindForEachReceiver() {
    long batch = write();
    for (int round = 1; round <= 1_000_000; round++) {
      queue.hold(TERM, LEADER, matched(TERM, 7, round));
      queue.hold(TERM, LEADER, new VoteReply(TERM, true));
      queue.hold(TERM, OTHER, matched(TERM, 7, 1));
    }

    List<Outbound> released = queue.durable(batch, TERM);

    assertThat(released.size()).isEqualTo(3);
    assertThat(released)
        .containsExactly(
            to(LEADER, matched(TERM, 7, 1_000_000)),
            to(LEADER, new VoteReply(TERM, true)),
            to(OTHER, matched(TERM, 7, 1)));
  }

  @Test
  void theAnswerToALateRequestDoesNotReplaceOneThatAttestsMore() {
    long batch = write();
    queue.hold(TERM, LEADER, matched(TERM, 7, 1));
    queue.hold(TERM, LEADER, matched(TERM, 3, 1));

    assertThat(queue.durable(batch, TERM)).containsExactly(to(LEADER, matched(TERM, 7, 1)));
  }

  @Test
  void anAnswerOfAnEarlierTermGivesWayEvenIfItAttestsMore() {
    queue.hardState(new HardState(TERM, null));
    queue.hold(TERM - 1, LEADER, matched(TERM - 1, 7, 1));
    queue.hold(TERM, LEADER, matched(TERM, 3, 1));

    assertThat(queue.durable(write(), TERM)).containsExactly(to(LEADER, matched(TERM, 3, 1)));
  }

  /** Otherwise a follower under constant load would never answer. */
  @Test
  void anAnswerDoesNotWaitForALaterBatch() {
    long first = write();
    queue.hold(TERM, LEADER, matched(TERM, 7, 1));
    write();
    queue.hold(TERM, LEADER, matched(TERM, 8, 1));

    assertThat(queue.durable(first, TERM)).containsExactly(to(LEADER, matched(TERM, 7, 1)));
  }

  /** Elections fail again and again if they need the vote of a peer whose disk hangs. */
  @Test
  void aHundredThousandTermsLeaveFewBatchesAndOnlyTheLastVote() {
    long lastTerm = 100_000;
    long batches = 0;
    for (long term = 1; term <= lastTerm; term++) {
      queue.hardState(new HardState(term, OTHER));
      queue.hold(term, OTHER, new VoteReply(term, true));
      batches += queue.takeBatch(0) == null ? 0 : 1;
    }

    assertThat(batches).isEqualTo(PersistQueue.HARD_STATE_BATCHES_MAX);
    assertThat(queue).extracting("held", COLLECTION).hasSize(1);
    assertThat(queue.durable(batches, lastTerm)).as("the last vote is not written yet").isEmpty();
    LogStorage.Batch last = queue.takeBatch(0);
    assertThat(last.hardState()).isEqualTo(new HardState(lastTerm, OTHER));
    assertThat(queue.durable(last.number(), lastTerm))
        .containsExactly(to(OTHER, new VoteReply(lastTerm, true)));
  }

  private long write() {
    queue.hardState(new HardState(TERM, null));
    queue.takeBatch(0);
    return queue.coveringBatch();
  }

  private static Message matched(long term, long index, long round) {
    return new AppendEntriesReply(term, EntryId.NONE, new Matched(index), round);
  }

  private static Outbound to(PeerId receiver, Message message) {
    return new Outbound(List.of(receiver), message);
  }
}
