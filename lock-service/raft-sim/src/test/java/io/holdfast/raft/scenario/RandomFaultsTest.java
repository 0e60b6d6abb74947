package io.holdfast.raft.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.EntryId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Everything at once, drawn from a seed: first anything may fail, then all must converge. */
class RandomFaultsTest {
  private static final int SEEDS = 40;

  static List<Long> seeds() {
    List<Long> seeds = new ArrayList<>();
    for (long seed = Long.getLong("soak.from", 1);
        seed <= Long.getLong("soak.seeds", SEEDS);
        seed++) {
      seeds.add(seed);
    }
    return seeds;
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @DisplayName("S084 S175 safe under any faults, live when a majority is healed")
  void safeUnderFaultsAndLiveAfterwards(long seed) {
    run(seed, false);
  }

  /**
   * Besides the first ones, seeds of mended faults. 556, 1036, 1479: the only copy of the entry
   * that ends a joint configuration lay on a peer that was no voter by it and did not campaign.
   * Among the first ones, 32: one change promoted and removed a peer, and the leader stepped aside.
   */
  static List<Long> membershipSeeds() {
    List<Long> seeds = new ArrayList<>(seeds());
    seeds.addAll(List.of(556L, 1036L, 1479L));
    return seeds;
  }

  @ParameterizedTest
  @MethodSource("membershipSeeds")
  @DisplayName("S132 I13 safe and live while members come, are promoted, demoted and removed")
  void safeAndLiveWhileMembersChange(long seed) {
    run(seed, true);
  }

  @Test
  @DisplayName("I18 the same seed gives the same run")
  void theSameSeedGivesTheSameRun() {
    assertThat(run(7, false)).isEqualTo(run(7, false));
    assertThat(run(8, true)).isEqualTo(run(8, true));
  }

  private static String run(long seed, boolean changingMembers) {
    Random chaos = new Random(seed * 7919);
    int size = chaos.nextBoolean() ? 3 : 5;
    int padding = chaos.nextInt(3) * 4_000;
    RaftCluster cluster =
        new RaftCluster(
            size, seed, s -> RaftCluster.snapshotting(s, 5 + chaos.nextInt(40), 3), padding);
    cluster.network().delayMillis(0, 1 + chaos.nextInt(20));
    cluster
        .network()
        .unreliable(chaos.nextDouble() * 0.2, chaos.nextDouble() * 0.2, chaos.nextDouble() * 0.1);
    List<RaftCluster.Outcome> outcomes = new ArrayList<>();
    for (int step = 0; step < 150; step++) {
      act(cluster, chaos, outcomes, step);
      if (changingMembers && chaos.nextInt(4) == 0) {
        RandomMembership.act(cluster, chaos);
      }
      cluster.runMillis(chaos.nextInt(120));
    }
    cluster.network().healAll();
    cluster.network().reliable();
    for (RaftPeer peer : cluster.peers()) {
      if (!peer.isUp()) {
        peer.start();
      }
    }
    cluster.runMillis(4_000);
    List<RaftPeer> members = settledMembers(cluster);
    EntryId last = cluster.agree("after all", 1);
    cluster.runUntil(
        "all members applied " + last,
        10_000,
        () -> members.stream().allMatch(p -> p.core().appliedIndex() >= last.index()));
    long acknowledged = outcomes.stream().filter(o -> o.applied().isPresent()).count();
    for (RaftCluster.Outcome outcome : outcomes) {
      outcome.applied().ifPresent(id -> assertThat(cluster.invariants().isCommitted(id)).isTrue());
    }
    RaftPeer one = members.get(0);
    assertThat(members).allMatch(p -> p.machine().chain() == one.machine().chain());
    return acknowledged + " " + one.machine().chain() + " " + cluster.events();
  }

  private static List<RaftPeer> settledMembers(RaftCluster cluster) {
    cluster.runUntil(
        "a configuration that is not joint",
        5_000,
        () -> cluster.steadyLeader().filter(p -> !p.core().configuration().isJoint()).isPresent());
    return cluster.awaitLeader().core().configuration().members().keySet().stream()
        .map(id -> cluster.peer(id.value()))
        .toList();
  }

  static void act(RaftCluster cluster, Random chaos, List<RaftCluster.Outcome> outcomes, int step) {
    List<RaftPeer> all = new ArrayList<>(cluster.peers());
    RaftPeer some = all.get(chaos.nextInt(all.size()));
    RaftPeer other = all.get(chaos.nextInt(all.size()));
    long down = all.stream().filter(peer -> !peer.isUp()).count();
    switch (chaos.nextInt(12)) {
      case 0 -> {
        if (some.isUp() && down < all.size()) {
          some.crash();
        }
      }
      case 1, 2 -> all.stream().filter(p -> !p.isUp()).findFirst().ifPresent(RaftPeer::start);
      case 3 -> cluster.isolate(some);
      case 4, 5 -> cluster.reconnect(some);
      case 6 -> cluster.network().cutOneWay(some.id(), other.id());
      case 7 -> {
        if (some.isUp()) {
          some.pauseMillis(chaos.nextInt(1_500));
        }
      }
      case 8 -> some.health().stallUntil(cluster.now() + chaos.nextInt(800) * 1_000_000L);
      default -> {}
    }
    for (RaftPeer peer : all) {
      if (peer.isUp() && (peer.isLeader() || chaos.nextInt(10) == 0)) {
        for (int i = 0; i <= chaos.nextInt(5); i++) {
          outcomes.add(cluster.propose(peer, "step " + step + "/" + i));
        }
      }
    }
  }
}
