package io.holdfast.chaos.sim.faults;

import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Publisher;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Failover;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.raft.sim.SimWorld;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * The outage of one peer in the attack {@code failover}, and its relapse. Both heal by themselves.
 */
public final class PeerOutage {
  private static final long MILLI = 1_000_000;
  private static final long PUBLISHER_TTL_MILLIS = 3_600_000;

  private final SimWorld world;
  private final Cluster cluster;
  private final Failover failover;
  private final Publisher publisher = new Publisher("publisher");
  private final PeerFaults faults;
  private final Random choices;

  public PeerOutage(SimWorld world, Cluster cluster, Failover failover) {
    this.world = world;
    this.cluster = cluster;
    this.failover = failover;
    faults = new PeerFaults(world, cluster, failover.plan().clients(), publisher);
    choices = new Random(world.random().of("failover-victim", 0).nextLong());
  }

  /** Plans the faults. The cluster has just become ready. */
  public void plan() {
    long lastsMillis = failover.lastsMillis();
    if (lastsMillis <= 0 || failover.outage().isEmpty()) {
      return;
    }
    if (failover.plan().faults().contains(Fault.CLOG)) {
      publisher.acquire(cluster.leader().orElseThrow(), PUBLISHER_TTL_MILLIS);
    }
    world.afterMillis(
        failover.beginMillis(),
        () -> begin(failover.outage().get(), lastsMillis * MILLI).ifPresent(this::planRelapse));
  }

  private void planRelapse(ServicePeer victim) {
    failover
        .relapse()
        .ifPresent(
            it ->
                world.afterMillis(
                    failover.lastsMillis() + it.afterMillis(),
                    () -> {
                      world.coverage().mark("failover: second fault at the recovery");
                      fail(it.outage(), victim, it.lastsMillis() * MILLI);
                    }));
  }

  /** Returns the peer that fails. */
  Optional<ServicePeer> begin(Failover.Outage outage, long lastsNanos) {
    ServicePeer leader = cluster.leader().orElse(null);
    if (leader == null) {
      world.violate("liveness", "the cluster has lost its leader without a fault");
      return Optional.empty();
    }
    List<ServicePeer> followers =
        cluster.peers().stream().filter(it -> it != leader && it.isUp()).toList();
    ServicePeer victim =
        (failover.ofLeader() || followers.isEmpty())
            ? leader
            : followers.get(choices.nextInt(followers.size()));
    String title = Failover.title(outage);
    world.coverage().mark("failover: " + (victim == leader ? "leader, " : "follower, ") + title);
    if (failover.unannounced()) {
      world.coverage().mark("failover: peer sends no client away");
      cluster.clientNetwork().dropGoingAway();
    }
    fail(outage, victim, lastsNanos);
    return Optional.of(victim);
  }

  private void fail(Failover.Outage outage, ServicePeer victim, long lastsNanos) {
    cluster.clientNetwork().entrance().failed(victim, lastsNanos);
    faults.inflict(outage, victim, lastsNanos, choices);
  }
}
