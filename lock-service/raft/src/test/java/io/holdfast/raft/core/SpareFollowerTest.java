package io.holdfast.raft.core;

import static io.holdfast.raft.core.CoreBench.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.message.Message.AppendEntries;
import io.holdfast.raft.message.Message.PreVoteRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Peer 1 leads, and peer 2 answers before peer 3. */
class SpareFollowerTest {
  private CoreBench bench;
  private RaftCore leader;

  @BeforeEach
  void start() {
    start(Timing.DEFAULT);
  }

  private void start(Timing timing) {
    bench = CoreBench.ofFresh(3, timing);
    leader = bench.core(1);
    bench.elect(1);
    for (int heartbeat = 0; heartbeat < 7; heartbeat++) {
      bench.tick(1, timing.heartbeatMillis());
      bench.settle();
    }
    commitAfter(1, 2);
  }

  /** Commits one entry with the help of one follower; returns what the other was sent meanwhile. */
  private List<Integer> commitAfter(long millis, int first) {
    bench.tick(1, millis);
    bench.propose(1, 1);
    List<Integer> sent = sentTo(5 - first);
    answer(first);
    assertThat(leader.commitIndex()).isEqualTo(leader.lastEntry().index());
    bench.settle();
    return sent;
  }

  private void answer(int follower) {
    bench.durable(1);
    bench.deliver(envelope -> envelope.to().value() == follower);
    bench.durable(follower);
    bench.deliver(envelope -> envelope.from().value() == follower);
  }

  /** For each message that is under way to a peer, its entries; 0 for a heartbeat. */
  private List<Integer> sentTo(int peer) {
    return bench.underWay().stream()
        .filter(envelope -> envelope.to().value() == peer)
        .map(it -> it.message() instanceof AppendEntries append ? append.entries().size() : 0)
        .toList();
  }

  @Test
  void whileCommitsFollowEachOtherItGetsOneMessageIn25Milliseconds() {
    List<Integer> sent = new ArrayList<>();
    for (int commit = 0; commit < 25; commit++) {
      sent.addAll(commitAfter(1, 2));
    }

    assertThat(sent).containsExactly(24);
  }

  @Test
  void itCatchesUpWhenTheLoadEnds() {
    commitAfter(1, 2);
    bench.tick(1, 4);
    bench.settle();
    assertThat(leader.nextDeadlineNanos() - bench.nowNanos()).isEqualTo(1_000_000);

    bench.tick(1, 1);
    bench.settle();

    assertThat(bench.core(3).commitIndex()).isEqualTo(leader.lastEntry().index());
  }

  @Test
  void itReplacesAFollowerThatStallsAfterFiveMilliseconds() {
    bench.propose(1, 1);
    bench.tick(1, 4);
    assertThat(sentTo(3)).doesNotContain(1);

    bench.tick(1, 1);
    answer(3);
    assertThat(leader.commitIndex()).isEqualTo(leader.lastEntry().index());
    bench.settle();

    assertThat(commitAfter(1, 3)).isEmpty();
  }

  @Test
  void itReplacesAFollowerThatDisconnectsAtOnce() {
    bench.propose(1, 1);
    assertThat(sentTo(3)).doesNotContain(1);

    leader.peerDisconnected(id(2));
    bench.collect(1);

    assertThat(sentTo(3)).contains(1);
  }

  @Test
  void underALightLoadAllGetEachEntryAtOnce() {
    assertThat(commitAfter(5, 2)).contains(1);
    assertThat(commitAfter(5, 2)).contains(1);
  }

  @Test
  void aFollowerThatServesClientsGetsEachEntryAtOnce() {
    leader.servesClients(id(3));

    assertThat(commitAfter(1, 2)).containsExactly(1);
    assertThat(commitAfter(1, 2)).containsExactly(1);
  }

  @Test
  void whileAPeerRunsShortAllStayFitToLead() {
    leader.runsShort(id(2));
    commitAfter(1, 2);

    assertThat(commitAfter(1, 2)).isNotEmpty().doesNotContain(0);
  }

  @Test
  void aTransferToItDoesNotWait() {
    commitAfter(1, 2);

    leader.transferLeadership(id(3));
    bench.settle();

    assertThat(bench.core(3).role()).isEqualTo(Role.LEADER);
  }

  @Test
  void withoutGatheringAllGetEachEntryAtOnce() {
    start(new Timing(50, 300, 600, 2_000, 30, 0));

    assertThat(commitAfter(0, 2)).containsExactly(1);
  }

  @Test
  void itsCampaignMakesTheFollowerWithTheLongerLogCampaignSoon() {
    commitAfter(1, 2);
    bench.tick(2, 300);
    assertThat(bench.core(2).nextDeadlineNanos() - bench.nowNanos()).isGreaterThan(30_000_000);

    bench.step(
        3,
        2,
        new PreVoteRequest(
            leader.currentTerm(), leader.currentTerm() + 1, bench.core(3).lastEntry()));
    bench.tick(2, 30);

    assertThat(bench.core(2).role()).isEqualTo(Role.PRE_CANDIDATE);
  }
}
