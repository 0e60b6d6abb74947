package io.holdfast.chaos.sim.faults;

import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Failover;
import io.holdfast.raft.sim.SimWorld;
import java.util.List;
import java.util.Random;

/** The one fault of the attack {@code failover}. It heals by itself. */
public final class PeerOutage {
  private final SimWorld world;
  private final Cluster cluster;
  private final Failover failover;

  public PeerOutage(SimWorld world, Cluster cluster, Failover failover) {
    this.world = world;
    this.cluster = cluster;
    this.failover = failover;
  }

  /** Plans the fault. The cluster has just become ready. */
  public void plan() {
    long lastsMillis = failover.plan().faultMillis() - failover.beginMillis();
    if (lastsMillis > 0) {
      failover
          .outage()
          .ifPresent(
              it ->
                  world.afterMillis(
                      failover.beginMillis(), () -> begin(it, lastsMillis * 1_000_000)));
    }
  }

  void begin(Failover.Outage outage, long lastsNanos) {
    Random choices = new Random(world.random().of("failover-victim", 0).nextLong());
    ServicePeer leader = cluster.leader().orElse(null);
    if (leader == null) {
      world.violate("liveness", "the cluster has lost its leader without a fault");
      return;
    }
    List<ServicePeer> followers =
        cluster.peers().stream().filter(it -> it != leader && it.isUp()).toList();
    ServicePeer victim =
        (failover.ofLeader() || followers.isEmpty())
            ? leader
            : followers.get(choices.nextInt(followers.size()));
    String title = Failover.title(outage);
    world.note("nemesis", () -> title + " of " + victim.id());
    world.coverage().mark("failover: " + (victim == leader ? "leader, " : "follower, ") + title);
    cluster.clientNetwork().entrance().failed(victim, lastsNanos);
    if (failover.unannounced()) {
      world.coverage().mark("failover: peer sends no client away");
      cluster.clientNetwork().dropGoingAway();
    }
    strike(outage, victim, lastsNanos, choices).run();
    world.after(
        lastsNanos,
        () -> {
          world.note("nemesis", () -> "heals");
          cluster.healLinks();
          cluster.clientNetwork().healAll();
          cluster.restart(victim);
        });
  }

  private Runnable strike(
      Failover.Outage outage, ServicePeer victim, long lastsNanos, Random choices) {
    List<ServicePeer> others = cluster.peers().stream().filter(it -> it != victim).toList();
    return switch (outage) {
      case KILL -> () -> cluster.crash(victim);
      case SIGTERM -> () -> new GracefulStop(world, cluster, victim, lastsNanos).begin(choices);
      case PAUSE -> () -> victim.pauseUntil(world.now() + lastsNanos);
      case CUT_FROM_PEERS -> () -> cluster.cutOff(victim);
      case CUT_FROM_PEERS_AND_CLIENTS -> () -> isolate(victim);
      case CUT_INBOUND -> () -> others.forEach(it -> cluster.network().cut(it.id(), victim.id()));
      case CUT_OUTBOUND -> () -> others.forEach(it -> cluster.network().cut(victim.id(), it.id()));
      case DISK_HANG -> () -> victim.health().stallUntil(world.now() + lastsNanos);
    };
  }

  private void isolate(ServicePeer victim) {
    cluster.cutOff(victim);
    for (int client = 0; client < failover.plan().clients(); client++) {
      cluster.clientNetwork().cut(client, victim);
    }
  }
}
