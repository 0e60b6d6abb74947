package io.holdfast.chaos.sim.faults;

import io.holdfast.chaos.sim.checks.MemoryCheck;
import io.holdfast.chaos.sim.clients.UnheardGrantProbe;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.raft.message.Message.AppendEntries;
import io.holdfast.raft.message.Message.InstallSnapshot;
import io.holdfast.raft.sim.SimWorld;
import java.util.List;
import java.util.Random;

/**
 * Faults of one peer that last until all faults end, longer than any timeout of the service. Other
 * faults heal links and disks meanwhile, so these are renewed regularly.
 */
final class LongFaults {
  /** Each happens once in a run, near its beginning. */
  static final List<Fault> KINDS = List.of(Fault.FULL_DISK, Fault.LONG_OUTAGE);

  private static final long RENEW_MILLIS = 200;
  private static final long MEASURE_MILLIS = 2_000;

  private final SimWorld world;
  private final Cluster cluster;
  private int probes;

  LongFaults(SimWorld world, Cluster cluster) {
    this.world = world;
    this.cluster = cluster;
  }

  /** The log waits and snapshots are rejected, while a client waits for a lock at this peer. */
  void fillDisk(Random choices) {
    ServicePeer victim = victim(choices);
    withWaiter(
        victim,
        () ->
            keepUp(
                () -> {
                  victim.health().stallUntil(Long.MAX_VALUE);
                  victim.health().refuseSnapshots(1);
                  victim.setDiskFull(true);
                },
                () -> victim.setDiskFull(false)));
  }

  /** A peer is down, is cut off, has a disk that hangs, or gets heartbeats but no entries. */
  void outage(Random choices) {
    ServicePeer victim = victim(choices);
    Runnable fault =
        switch (choices.nextInt(4)) {
          case 0 -> () -> cluster.crash(victim);
          case 1 -> () -> cluster.cutOff(victim);
          case 2 -> () -> victim.health().stallUntil(Long.MAX_VALUE);
          default -> () -> dropEntriesTo(victim, Long.MAX_VALUE);
        };
    withWaiter(victim, () -> keepUp(fault, () -> {}));
  }

  /** For a time, a peer gets heartbeats but no entries. */
  void starve(Random choices, long lastsNanos) {
    dropEntriesTo(victim(choices), world.now() + lastsNanos);
  }

  /** Mostly a follower: a leader gives way, and its clients follow the next one. */
  private ServicePeer victim(Random choices) {
    List<ServicePeer> peers = cluster.peers();
    ServicePeer drawn = peers.get(choices.nextInt(peers.size()));
    return drawn.isReadyLeader() ? peers.get(choices.nextInt(peers.size())) : drawn;
  }

  private void withWaiter(ServicePeer victim, Runnable begin) {
    if (probes++ == 0) {
      measureMemory();
    }
    new UnheardGrantProbe(world, cluster, victim, "unheard-" + probes, begin).start();
  }

  private void dropEntriesTo(ServicePeer victim, long untilNanos) {
    cluster
        .network()
        .dropWhen(
            (to, message) ->
                to.equals(victim.id())
                    && !cluster.isHealing()
                    && world.now() < untilNanos
                    && (message instanceof AppendEntries || message instanceof InstallSnapshot));
  }

  private void keepUp(Runnable fault, Runnable end) {
    if (cluster.isHealing()) {
      end.run();
    } else {
      fault.run();
      world.afterMillis(RENEW_MILLIS, () -> keepUp(fault, end));
    }
  }

  private void measureMemory() {
    cluster.later(
        MEASURE_MILLIS * 1_000_000,
        () -> {
          for (ServicePeer peer : cluster.peers()) {
            if (peer.isUp() && !peer.isPaused()) {
              MemoryCheck.excess(peer).ifPresent(excess -> world.violate("memory", excess));
            }
          }
          measureMemory();
        });
  }
}
