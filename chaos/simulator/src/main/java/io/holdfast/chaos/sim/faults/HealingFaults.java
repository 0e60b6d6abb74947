package io.holdfast.chaos.sim.faults;

import io.holdfast.chaos.sim.checks.HealingCheck;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.sim.SimWorld;
import io.holdfast.server.storage.testing.SimulatedDisk;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;

/**
 * Damages peers that have {@code data.heal}. A cluster cannot survive damage to a majority, so all
 * victims but the last get their intact disk back, one after the other, unless they have begun to
 * heal. That is no rollback: they have promised nothing in the meantime. The last one must heal.
 */
final class HealingFaults {
  private static final int MILLI = 1_000_000;
  private static final long LOOK_NANOS = 2L * MILLI;

  /** Longer than any election timeout: by then a leader refuses changes that need a victim. */
  private static final long NOTICED_NANOS = 1_500L * MILLI;

  private enum Attack {
    ONE,
    ONE_WHILE_ANOTHER_IS_DOWN,
    TWO,
    ALL
  }

  /** The steps of a healing, at one of which the last victim crashes. */
  private enum Step {
    WAITING,
    SETTING_ASIDE,
    EMPTY,
    CATCHING_UP,
    LEARNING,
    PROMOTION,
    NONE
  }

  private record Victim(ServicePeer peer, Runnable intactDisk) {}

  private final SimWorld world;
  private final Cluster cluster;
  private final Operator operator;
  private final OperatorMistakes mistakes;
  private final List<Victim> victims = new ArrayList<>();
  private Step crashAt = Step.NONE;
  private long committedBefore;

  HealingFaults(SimWorld world, Cluster cluster, OperatorMistakes mistakes, Operator operator) {
    this.operator = operator;
    this.world = world;
    this.cluster = cluster;
    this.mistakes = mistakes;
  }

  void strike(ServicePeer target, Random choices, long lastsNanos) {
    ServicePeer drawn = cluster.peers().get(choices.nextInt(cluster.peers().size()));
    replaceFiles(drawn);
    List<ServicePeer> members = new ArrayList<>(cluster.peers());
    members.removeIf(peer -> !isMember(peer));
    if (!members.remove(target)
        || !mistakes.areStoresWhole()
        || !mistakes.canBeMissed(target)
        || !operator.isAtRest()
        || cluster.peers().stream().anyMatch(ServicePeer::hasDamagedDisk)) {
      return;
    }
    Collections.shuffle(members, choices);
    Attack attack = Attack.values()[choices.nextInt(Attack.values().length)];
    List<ServicePeer> struck =
        new ArrayList<>(
            switch (attack) {
              case ONE, ONE_WHILE_ANOTHER_IS_DOWN -> List.of();
              case TWO -> members.subList(0, 1);
              case ALL -> members;
            });
    struck.removeIf(peer -> !mistakes.canBeMissed(peer));
    struck.add(target);
    for (ServicePeer peer : struck) {
      damage(peer, choices);
      cluster.later(choices.nextInt(60 * MILLI), () -> cluster.restart(peer));
    }
    if (victims.isEmpty()) {
      return;
    }
    if (attack == Attack.ONE_WHILE_ANOTHER_IS_DOWN) {
      cluster.crash(members.get(0));
      cluster.later(lastsNanos / 2, () -> cluster.restart(members.get(0)));
      world.coverage().mark("healing: damage while another peer is down");
    }
    if (victims.size() > 1) {
      boolean all = victims.size() > members.size();
      world.coverage().mark("healing: damage on " + (all ? "all peers" : "several peers"));
    }
    follow(choices, lastsNanos);
  }

  /** The steps with which a running peer replaces damaged files; here none may be damaged. */
  private void replaceFiles(ServicePeer peer) {
    if (!peer.isUp()
        || peer.needsRestart()
        || peer.isStopping()
        || peer.hasDamagedDisk()
        || peer.node().isInQuarantine()) {
      return;
    }
    List<String> found = peer.volume().scrub();
    if (!found.isEmpty()) {
      world.violate("storage", peer.id() + " finds damage in intact data: " + found);
    }
    peer.volume().beginSegment();
    if (peer.node().execute(peer.node()::compactLog)) {
      world.coverage().mark("healing: files replaced from memory");
    }
  }

  private boolean isMember(ServicePeer peer) {
    return cluster.peers().contains(peer) && committed().members().containsKey(peer.id());
  }

  private Configuration committed() {
    return cluster.invariants().configurations().newestCommitted();
  }

  private void damage(ServicePeer peer, Random choices) {
    cluster.crash(peer);
    Optional<SimulatedDisk> damaged = peer.volume().rejectedCopy(choices);
    if (damaged.isPresent()) {
      victims.add(new Victim(peer, peer.copyDisk()));
      HealingCheck check = new HealingCheck(world, cluster.peers(), peer.id(), damaged.get());
      cluster.network().watch(check);
      peer.loseStore();
      peer.volume().mount(damaged.get(), check);
    }
  }

  private void follow(Random choices, long lastsNanos) {
    mistakes.awaitHealing(true);
    operator.rest(lastsNanos + NOTICED_NANOS);
    committedBefore = cluster.invariants().committed();
    int step = choices.nextInt(Step.values().length + 2);
    crashAt = step < Step.values().length ? Step.values()[step] : Step.SETTING_ASIDE;
    for (int i = 0; i < victims.size(); i++) {
      Victim victim = victims.get(i);
      cluster.later(100L * MILLI + lastsNanos / 2 * (i + 1) / victims.size(), () -> spare(victim));
    }
    look(choices);
  }

  /** The faults end. */
  void end() {
    victims.forEach(this::spare);
  }

  private void spare(Victim victim) {
    ServicePeer peer = victim.peer();
    boolean isWornOut = peer.hasDamagedDisk();
    if (!victims.contains(victim)
        || !peer.volume().awaitsHealing()
        || (victim.equals(last()) && !isWornOut)) {
      return;
    }
    cluster.crash(peer);
    if (peer.volume().awaitsHealing()) {
      world.coverage().mark(peer.damaged().isPresent() ? "healing: given up" : "healing: waited");
      peer.loseStore();
      victim.intactDisk().run();
    }
    cluster.restart(peer);
  }

  private Victim last() {
    return victims.get(victims.size() - 1);
  }

  private void look(Random choices) {
    ServicePeer peer = last().peer();
    if (peer.isUp() && hasReached(peer)) {
      String step = crashAt.name().toLowerCase(Locale.ROOT).replace('_', ' ');
      world.coverage().mark("healing: crash at step " + step);
      crashAt = Step.NONE;
      cluster.crash(peer);
      cluster.later(choices.nextInt(100 * MILLI), () -> cluster.restart(peer));
    } else if (crashAt == Step.SETTING_ASIDE && peer.volume().awaitsHealing()) {
      peer.health().stallAtLeastUntil(world.now() + 2 * LOOK_NANOS); // until the next look
    }
    if (victims.stream().allMatch(victim -> countsAgain(victim.peer()))) {
      world.coverage().mark("healing: all peers count again");
      victims.clear();
      mistakes.awaitHealing(false);
    } else {
      cluster.later(LOOK_NANOS, () -> look(choices));
    }
  }

  private boolean hasReached(ServicePeer peer) {
    boolean isQuarantined = peer.node().isInQuarantine();
    Configuration known = peer.core().configuration();
    return switch (crashAt) {
      case WAITING -> isQuarantined && cluster.leader().isPresent();
      case SETTING_ASIDE -> isQuarantined && peer.core().diskWaitNanos() > 0;
      case EMPTY -> !isQuarantined && peer.image().lastIndex() == 0;
      case CATCHING_UP -> peer.core().lastEntry().index() > 0;
      case LEARNING -> known.isLearner(peer.id());
      case PROMOTION -> known.isJoint() && known.names(peer.id(), peer.core().sender().store());
      case NONE -> false;
    };
  }

  private boolean countsAgain(ServicePeer peer) {
    return !isMember(peer)
        || (peer.isUp()
            && peer.image().holdsUpTo(committedBefore)
            && !committed().isJoint()
            && committed().names(peer.id(), peer.core().sender().store()));
  }
}
