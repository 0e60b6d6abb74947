package io.holdfast.chaos.sim.faults;

import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Failover;
import io.holdfast.chaos.sim.plan.SlowDisks;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.util.List;
import java.util.random.RandomGenerator;

/** Slows the disks of all peers, in the {@link SlowDisks.Pattern} that the seed has drawn. */
public final class DiskTrouble {
  private static final long MILLI = 1_000_000;
  private static final long FSYNC_MILLIS_MIN = 50;
  private static final long BETWEEN_STALLS_MILLIS_MAX = 7_000;

  private final SimWorld world;
  private final List<ServicePeer> peers;
  private final SlowDisks disks;
  private final RandomGenerator random;
  private boolean ended;

  public DiskTrouble(SimWorld world, List<ServicePeer> peers, SlowDisks disks) {
    this.world = world;
    this.peers = peers;
    this.disks = disks;
    random = world.random().of("disk-trouble", 0);
  }

  public void begin() {
    world.note("nemesis", () -> "slows all disks");
    world.coverage().mark("slow disks: " + Failover.title(disks.pattern()));
    long maxMillis = disks.fsyncMillisMax();
    switch (disks.pattern()) {
      case STEADY -> syncMillis(maxMillis * 3 / 4, maxMillis);
      case ERRATIC -> syncMillis(FSYNC_MILLIS_MIN, maxMillis);
      case SEPARATE_STALLS -> peers.forEach(peer -> stallNowAndThen(List.of(peer)));
      case COMMON_STALLS -> stallNowAndThen(peers);
    }
  }

  public void end() {
    world.note("nemesis", () -> "restores all disks");
    ended = true;
    syncMillis(0, 1);
  }

  private void syncMillis(long min, long max) {
    peers.forEach(peer -> peer.health().syncMillis(min, max));
  }

  private void stallNowAndThen(List<ServicePeer> together) {
    syncMillis(FSYNC_MILLIS_MIN - 1, FSYNC_MILLIS_MIN);
    long stallMillis = disks.fsyncMillisMax() - FSYNC_MILLIS_MIN;
    long pauseMillis = SeededRandom.between(random, FSYNC_MILLIS_MIN, BETWEEN_STALLS_MILLIS_MAX);
    world.afterMillis(
        stallMillis + pauseMillis,
        () -> {
          if (!ended) {
            together.forEach(
                it -> it.health().stallAtLeastUntil(world.now() + stallMillis * MILLI));
            stallNowAndThen(together);
          }
        });
  }
}
