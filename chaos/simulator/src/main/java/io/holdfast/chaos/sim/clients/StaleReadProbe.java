package io.holdfast.chaos.sim.clients;

import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.DirectClient;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.raft.core.Role;
import io.holdfast.raft.sim.SimWorld;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Reads a lock from a peer that believes it leads, rightly or not. If there are several, it quickly
 * reads from all of them. An answer must include everything that any peer had applied when the
 * request was sent. The histories of clients show a stale read only if a write happens at the right
 * moment.
 */
final class StaleReadProbe {
  private static final int PAUSE_NANOS_MAX = 80_000_000;
  private static final int HASTE_NANOS = 3_000_000;
  private static final String LOCK = "lock-0";

  private final SimWorld world;
  private final Cluster cluster;
  private final RandomGenerator random;
  private final DirectClient client = new DirectClient("");

  StaleReadProbe(SimWorld world, Cluster cluster) {
    this.world = world;
    this.cluster = cluster;
    this.random = world.random().of("reader", 0);
  }

  void start() {
    world.after(random.nextInt(PAUSE_NANOS_MAX), this::look);
  }

  private void look() {
    if (cluster.isHealing()) {
      return;
    }
    List<ServicePeer> leaders =
        cluster.peers().stream()
            .filter(peer -> peer.isUp() && peer.core().role() == Role.LEADER)
            .toList();
    // The second leader proves nothing before it is ready, and an early request may spoil the test.
    boolean early = leaders.size() > 1 && leaders.stream().anyMatch(it -> !it.isReadyLeader());
    if (!early) {
      leaders.forEach(this::ask);
    }
    if (leaders.size() > 1 && !early) {
      world.coverage().mark("read: several peers believe that they lead");
    }
    world.after(leaders.size() > 1 ? HASTE_NANOS : random.nextInt(PAUSE_NANOS_MAX), this::look);
  }

  private void ask(ServicePeer peer) {
    long known = cluster.ledger().appliedIndex();
    client.send(peer, new Request.GetLock(LOCK, false), reply -> judge(reply, known));
  }

  private void judge(Reply reply, long known) {
    if (reply instanceof Reply.LockState state && state.index() < known) {
      world.violate(
          "read",
          "%s is read as of entry %d, after entry %d was applied"
              .formatted(LOCK, state.index(), known));
    }
  }
}
