package io.holdfast.chaos.sim.clients;

import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.DirectClient;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.raft.sim.SimWorld;

/**
 * Reads through every peer, which the Java client avoids. A follower that has not applied the log
 * for long refuses that, and one that has applied all of it must not.
 */
public final class LagProbe {
  private static final long PAUSE_NANOS = 2_000_000_000L;

  private final SimWorld world;
  private final Cluster cluster;
  private final DirectClient client = new DirectClient("");

  public LagProbe(SimWorld world, Cluster cluster) {
    this.world = world;
    this.cluster = cluster;
  }

  public void start() {
    for (ServicePeer peer : cluster.peers()) {
      client.send(peer, new Request.GetLock("lock-0", false), reply -> judge(peer, reply));
    }
    cluster.later(PAUSE_NANOS, this::start);
  }

  private void judge(ServicePeer peer, Reply reply) {
    if (reply instanceof Reply.Failed failed && Reply.Failed.LAGGING.equals(failed.reason())) {
      world.coverage().mark("timer: behind the leader");
      if (peer.core().appliedIndex() >= cluster.invariants().committed()) {
        world.violate("liveness", peer.id() + " has applied the whole log, but answers " + reply);
      }
    }
  }
}
