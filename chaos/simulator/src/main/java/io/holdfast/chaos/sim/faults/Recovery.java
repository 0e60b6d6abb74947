package io.holdfast.chaos.sim.faults;

import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.sim.Majorities;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** The end of the faults, after which the cluster must come to rest. */
final class Recovery {
  private final SimWorld world;
  private final Cluster cluster;
  private final Operator operator;

  Recovery(SimWorld world, Cluster cluster, Operator operator) {
    this.world = world;
    this.cluster = cluster;
    this.operator = operator;
  }

  /**
   * Ends all faults for at least as many peers as can elect a leader. The others keep their faults.
   *
   * @return the peers that must work from now on
   */
  Set<ServicePeer> heal(boolean storesAreWhole) {
    Random choices = new Random(world.random().of("heal", 0).nextLong());
    cluster.peers().forEach(this::restore);
    List<ServicePeer> order = new ArrayList<>(cluster.peers());
    Collections.shuffle(order, choices);
    Set<Configuration> inForce = cluster.invariants().configurations().inForce(cluster.peers());
    order.removeIf(peer -> peer.hasDamagedDisk() || !Cluster.isMember(peer, inForce));
    // A change in progress, or a lost store, could take votes from the remaining peers.
    boolean all =
        choices.nextBoolean()
            || !operator.isAtRest()
            || !cluster.invariants().hasBegun()
            || !storesAreWhole;
    Set<ServicePeer> core = all ? new LinkedHashSet<>(order) : Majorities.first(order, inForce);
    cluster.network().setConditions(cluster.network().conditions().healed());
    cluster.network().healAll();
    cluster.clientNetwork().healAll();
    for (ServicePeer peer : cluster.peers()) {
      boolean outsider = !Cluster.isMember(peer, inForce);
      if (!core.contains(peer) && !(outsider && choices.nextBoolean())) {
        loseForGood(peer, choices);
      }
    }
    return core;
  }

  private void restore(ServicePeer peer) {
    peer.health().stallUntil(0);
    peer.health().refuseSnapshots(0);
    peer.health().fail(false);
    cluster.discardForeignBackup(peer);
    if (peer.needsRestart() || peer.isStopping()) {
      cluster.crash(peer);
    }
    if (peer.isUp()) {
      peer.resume();
    } else {
      cluster.restart(peer);
    }
  }

  private void loseForGood(ServicePeer peer, Random choices) {
    if (choices.nextBoolean()) {
      cluster.crash(peer);
      return;
    }
    world.note("nemesis", () -> peer.id() + " is permanently partitioned");
    cluster.cutOff(peer);
    peer.resume();
  }
}
