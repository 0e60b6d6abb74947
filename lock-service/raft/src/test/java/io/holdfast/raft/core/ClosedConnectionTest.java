package io.holdfast.raft.core;

import static io.holdfast.raft.core.CoreBench.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.message.Message.PreVoteReply;
import io.holdfast.raft.message.Message.PreVoteRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Peer 1 leads, and a connection closes. */
class ClosedConnectionTest {
  private CoreBench bench = ledByFirst(3);

  private static CoreBench ledByFirst(int size) {
    CoreBench bench = CoreBench.ofFresh(size);
    bench.elect(1);
    return bench;
  }

  /** The leader's last entry reaches only these followers. */
  private void appendAt(List<Integer> followers) {
    bench.propose(1, 1);
    bench.deliver(envelope -> followers.contains(envelope.to().value()));
    followers.forEach(bench::durable);
    bench.drop(envelope -> true);
  }

  private void notice(int follower) {
    bench.core(follower).peerDisconnected(id(1));
    bench.collect(follower);
  }

  @Test
  void aFollowerForgetsTheLeaderAndCampaignsAtOnce() {
    notice(2);

    assertThat(bench.core(2).leader()).isEmpty();
    assertThat(bench.core(2).role()).isEqualTo(Role.PRE_CANDIDATE);
  }

  @Test
  void aCandidateThatWasIgnoredAsksAgainWhenAShorterLogCampaigns() {
    appendAt(List.of(3));
    bench.remove(1);
    bench.timeOut(3);
    bench.drop(envelope -> true);

    bench.timeOut(2);
    bench.settle();

    assertThat(bench.core(3).isLeaderReady()).isTrue();
  }

  @Test
  void aFalseAlarmAtOneFollowerCausesNoElection() {
    notice(2);
    bench.settle();
    bench.tick(1, Timing.DEFAULT.heartbeatMillis());
    bench.settle();

    assertThat(bench.core(2).leader()).contains(id(1));
    assertThat(bench.ids()).allMatch(id -> bench.core(id).currentTerm() == 1);
  }

  @Test
  void aFollowerThatDisconnectedIsNoSuccessorUntilItAnswers() {
    RaftCore leader = bench.core(1);
    leader.transferLeadership(id(2));
    bench.collect(1);
    bench.drop(envelope -> true);

    leader.peerDisconnected(id(2));
    leader.peerDisconnected(id(3));
    assertThat(leader.transferTarget()).isEmpty();
    assertThat(leader.successor()).isEmpty();

    bench.remove(2);
    bench.tick(1, Timing.DEFAULT.heartbeatMillis());
    bench.settle();
    assertThat(leader.successor()).contains(id(3));
  }

  @Test
  void aNewLeaderDoesNotHandOverToItsDeadPredecessor() {
    bench.remove(1);
    notice(2);
    notice(3);
    bench.settle();
    assertThat(bench.core(2).successor()).contains(id(3));

    bench.core(2).peerDisconnected(id(3));

    assertThat(bench.core(2).successor()).isEmpty();
  }

  @Test
  void theFirstInRankGivesWayIfItsOwnCampaignsFail() {
    PreVoteRequest rival = new PreVoteRequest(1, 2, bench.core(3).lastEntry());
    notice(2);
    bench.step(3, 2, rival);
    assertThat(bench.underWay()).last().hasFieldOrPropertyWithValue("message", answer(false));

    for (int campaign = 0; campaign < 5; campaign++) {
      bench.timeOut(2);
    }
    bench.step(3, 2, rival);

    assertThat(bench.underWay()).last().hasFieldOrPropertyWithValue("message", answer(true));
  }

  private static PreVoteReply answer(boolean granted) {
    return new PreVoteReply(1, 2, granted);
  }

  /** The bench's clock stands still, so no timer can help. */
  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void oneElectionWithoutATimerReplacesTheLeaderInAnyOrderOfEvents(int size) {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      bench = ledByFirst(size);
      List<Integer> followers = IntStream.rangeClosed(2, size).boxed().toList();
      appendAt(followers.stream().filter(id -> random.nextBoolean()).toList());
      bench.remove(1);

      runInRandomOrder(followers, random);

      assertThat(followers).as("seed %s", seed).anyMatch(id -> bench.core(id).isLeaderReady());
      assertThat(followers).allMatch(id -> bench.core(id).currentTerm() == 2);
    }
  }

  /** Only the messages of one connection keep their order. */
  private void runInRandomOrder(List<Integer> followers, Random random) {
    List<Integer> unaware = new ArrayList<>(followers);
    while (!unaware.isEmpty() || !bench.underWay().isEmpty()) {
      int choice = random.nextInt(3);
      if (choice == 0 && !unaware.isEmpty()) {
        notice(unaware.remove(random.nextInt(unaware.size())));
      } else if (choice == 1) {
        bench.durable(followers.get(random.nextInt(followers.size())));
      } else if (!bench.underWay().isEmpty()) {
        bench.deliverOldestLike(bench.underWay().get(random.nextInt(bench.underWay().size())));
      }
    }
    bench.settle();
  }
}
