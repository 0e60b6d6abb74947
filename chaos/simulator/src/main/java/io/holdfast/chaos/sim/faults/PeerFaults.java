package io.holdfast.chaos.sim.faults;

import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Publisher;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Failover;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.util.List;
import java.util.Random;

/** Makes a peer fail in one of the ways of {@link Failover.Outage}, for a given time. */
public final class PeerFaults {
  private static final long BURST_MILLIS_MAX = 30_000;
  private static final int BURST_WRITES_MAX = 400;
  private static final int STREAM_WRITE_BYTES = 4_000;

  private final SimWorld world;
  private final Cluster cluster;
  private final int clients;
  private final Publisher publisher;

  /**
   * @param publisher fills the links that are slowed, if it holds its lock
   */
  public PeerFaults(SimWorld world, Cluster cluster, int clients, Publisher publisher) {
    this.world = world;
    this.cluster = cluster;
    this.clients = clients;
    this.publisher = publisher;
  }

  /** The end of the fault also heals the cuts of other peers. */
  public void inflict(Failover.Outage outage, ServicePeer victim, long lastsNanos, Random choices) {
    world.note("nemesis", () -> Failover.title(outage) + " of " + victim.id());
    strike(outage, victim, lastsNanos, choices).run();
    world.after(
        lastsNanos,
        () -> {
          world.note("nemesis", () -> "heals");
          cluster.healLinks();
          limit(victim, 0, 0);
          cluster.clientNetwork().healAll();
          cluster.restart(victim);
        });
  }

  private Runnable strike(
      Failover.Outage outage, ServicePeer victim, long lastsNanos, Random choices) {
    List<ServicePeer> others = others(victim);
    long endNanos = world.now() + lastsNanos;
    return switch (outage) {
      case KILL -> () -> cluster.crash(victim);
      case SIGTERM ->
          () ->
              new GracefulStop(world, cluster, victim, () -> Math.max(0, endNanos - world.now()))
                  .begin(choices);
      case PAUSE -> () -> victim.pauseUntil(world.now() + lastsNanos);
      case CUT_FROM_PEERS -> () -> cluster.cutOff(victim);
      case CUT_FROM_PEERS_AND_CLIENTS -> () -> isolate(victim);
      case CUT_INBOUND -> () -> others.forEach(it -> cluster.network().cut(it.id(), victim.id()));
      case CUT_OUTBOUND -> () -> others.forEach(it -> cluster.network().cut(victim.id(), it.id()));
      case DISK_HANG -> () -> victim.health().stallUntil(world.now() + lastsNanos);
      case SLOW_INBOUND -> () -> slow(victim, true, false, choices);
      case SLOW_OUTBOUND -> () -> slow(victim, false, true, choices);
      case SLOW_BOTH_WAYS -> () -> slow(victim, true, true, choices);
    };
  }

  /**
   * Narrows a peer's uplink to between 256 kbit/s and 4 Mbit/s. For the whole time, writes arrive
   * at 1.2 to 2.5 times that rate, so a backlog grows gradually, and no message takes long.
   */
  public void overloadUplink(ServicePeer victim, long lastsNanos, Random choices) {
    long bits = 1_000 * (SeededRandom.between(choices, 256, 512) << choices.nextInt(4));
    long bytesPerSecond = bits / 8 * SeededRandom.between(choices, 12, 25) / 10;
    long everyNanos = 1_000_000_000L * STREAM_WRITE_BYTES / bytesPerSecond;
    world.note(
        "nemesis",
        () ->
            "%s sends %d bit/s, under %d B/s of writes"
                .formatted(victim.id(), bits, bytesPerSecond));
    limit(victim, 0, bits);
    for (long at = 0; at < lastsNanos; at += everyNanos) {
      world.after(at, () -> publisher.publish(cluster.leader().orElse(victim), STREAM_WRITE_BYTES));
    }
    world.after(lastsNanos, () -> limit(victim, 0, 0));
  }

  private List<ServicePeer> others(ServicePeer victim) {
    return cluster.peers().stream().filter(it -> it != victim).toList();
  }

  private void isolate(ServicePeer victim) {
    cluster.cutOff(victim);
    for (int client = 0; client < clients; client++) {
      cluster.clientNetwork().cut(client, victim);
    }
  }

  /** 32 kbit/s to 2 Mbit/s, and a burst of writes that would take up to 30 s at that rate. */
  private void slow(ServicePeer victim, boolean inbound, boolean outbound, Random choices) {
    long kilobits = SeededRandom.between(choices, 32, 64) << choices.nextInt(6);
    limit(victim, inbound ? 1_000 * kilobits : 0, outbound ? 1_000 * kilobits : 0);
    int bytes = SeededRandom.oneOf(choices, 300, 4_000, 4_000, 60_000);
    long writes =
        Math.min(BURST_WRITES_MAX, choices.nextLong(BURST_MILLIS_MAX) * kilobits / 8 / bytes);
    long spreadNanos = SeededRandom.oneOf(choices, 0L, 100_000_000L, 1_000_000_000L);
    List<ServicePeer> entrances = SeededRandom.oneOf(choices, List.of(victim), cluster.peers());
    world.note(
        "nemesis",
        () ->
            "%d kbit/s, and %d writes of %d bytes within %d ms"
                .formatted(kilobits, writes, bytes, spreadNanos / 1_000_000));
    for (int write = 0; write < writes && publisher.wasGranted(); write++) {
      ServicePeer at = entrances.get(write % entrances.size());
      world.after(spreadNanos * write / writes, () -> publisher.publish(at, bytes));
    }
  }

  private void limit(ServicePeer victim, long inboundBits, long outboundBits) {
    for (ServicePeer other : others(victim)) {
      cluster.network().setBandwidthOneWay(other.id(), victim.id(), inboundBits);
      cluster.network().setBandwidthOneWay(victim.id(), other.id(), outboundBits);
    }
  }
}
