package io.holdfast.chaos.sim.checks;

import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.sim.SimWorld;
import java.util.List;
import java.util.Set;

/**
 * Nothing stays stuck until the next disturbance: once all members have been running and connected
 * for ten seconds, each has applied what was committed after five, and more unless a leader was
 * idle then.
 */
final class CatchUpCheck {
  private static final long QUIET_NANOS = 10_000_000_000L;

  private final SimWorld world;
  private final Cluster cluster;
  private Set<PeerId> members = Set.of();
  private int lives;
  private long quietSinceNanos;
  private long dueIndex;

  CatchUpCheck(SimWorld world, Cluster cluster) {
    this.world = world;
    this.cluster = cluster;
  }

  void tick() {
    Set<PeerId> ids = cluster.configuration().members().keySet();
    List<ServicePeer> peers = cluster.peers().stream().filter(it -> ids.contains(it.id())).toList();
    int starts = peers.stream().mapToInt(ServicePeer::lives).sum();
    if (!ids.equals(members) || starts != lives || !areConnected(peers)) {
      members = ids;
      lives = starts;
      quietSinceNanos = world.now();
    }
    long quietNanos = world.now() - quietSinceNanos;
    if (quietNanos < QUIET_NANOS / 2) {
      long committed = cluster.invariants().committed();
      boolean isIdle =
          cluster.leader().filter(it -> it.core().lastEntry().index() == committed).isPresent();
      dueIndex = isIdle ? committed : committed + 1;
    } else if (quietNanos >= QUIET_NANOS && !cluster.isHealing()) {
      world.coverage().mark("liveness: ten quiet seconds");
      peers.forEach(this::check);
      quietSinceNanos = world.now();
    }
  }

  private boolean areConnected(List<ServicePeer> peers) {
    return peers.size() == members.size()
        && peers.stream().allMatch(from -> runs(from) && reachesAll(from));
  }

  private boolean runs(ServicePeer peer) {
    return peer.isUp()
        && !peer.isPaused()
        && !peer.needsRestart()
        && peer.health().isWorking(world.now());
  }

  private boolean reachesAll(ServicePeer from) {
    return members.stream().allMatch(to -> cluster.network().isClear(from.id(), to));
  }

  private void check(ServicePeer peer) {
    long applied = peer.core().appliedIndex();
    if (applied < dueIndex) {
      world.violate(
          "liveness",
          "after 10 s without a fault, %s has applied %d entries; entry %d was due 5 s ago"
              .formatted(peer.id(), applied, dueIndex));
    }
  }
}
