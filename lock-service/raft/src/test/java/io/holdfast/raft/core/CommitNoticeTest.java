package io.holdfast.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Message.AppendEntries;
import io.holdfast.raft.message.Message.Heartbeat;
import io.holdfast.raft.message.Message.HeartbeatReply;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CommitNoticeTest {
  private final CoreBench bench = CoreBench.ofFresh(3);
  private final RaftCore leader = bench.core(1);

  @BeforeEach
  void commitOneEntry() {
    bench.elect(1);
    bench.propose(1, 1);
    bench.settle();
  }

  private List<Message> underWay() {
    return bench.underWay().stream().map(CoreBench.Envelope::message).toList();
  }

  @Test
  void followersLearnOfALoneCommitWithoutReplying() {
    assertThat(bench.core(2).commitIndex()).isLessThan(leader.commitIndex());

    bench.tick(1, 5);
    bench.deliver(envelope -> envelope.message() instanceof Heartbeat);

    assertThat(bench.core(2).commitIndex()).isEqualTo(leader.commitIndex());
    assertThat(bench.core(3).commitIndex()).isEqualTo(leader.commitIndex());
    assertThat(underWay()).isEmpty();
  }

  @Test
  void aFollowerThatLacksTheCommittedEntryRepliesAtOnce() {
    long term = leader.currentTerm();

    bench.step(1, 2, new Heartbeat(term, leader.commitIndex() + 1, Heartbeat.COMMIT_NOTICE));

    assertThat(underWay()).containsExactly(new HeartbeatReply(term, 0));
  }

  /** A follower of the previous release replies so to every notice. */
  @Test
  void aReplyMakesTheLeaderCompareTheLogsOnce() {
    bench.step(2, 1, new HeartbeatReply(leader.currentTerm(), 0));
    assertThat(underWay()).singleElement().isInstanceOf(AppendEntries.class);

    bench.deliver(envelope -> envelope.to().value() == 2);
    bench.deliver(envelope -> envelope.to().value() == 1);

    assertThat(underWay()).isEmpty();
  }
}
