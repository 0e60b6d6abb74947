package io.holdfast.chaos.sim.faults;

import io.holdfast.api.Limits;
import io.holdfast.chaos.sim.cluster.Backup;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.driver.RaftNodeSettings;
import io.holdfast.raft.sim.Electorate;
import io.holdfast.raft.sim.Majorities;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What operators do to the disks and settings of peers. None of it may cost what was acknowledged,
 * as long as one store at a time is lost and all others together are enough to go on.
 */
final class OperatorMistakes {
  private static final int MILLI = 1_000_000;

  /**
   * Longer than any election timeout: by then a leader refuses changes that need the lost store.
   */
  private static final long NOTICED_NANOS = 1_500L * MILLI;

  /** With this many voters, one lost store and one demotion leave no majority. */
  private static final int VOTERS_WITHOUT_RESERVE = 3;

  private final SimWorld world;
  private final Cluster cluster;
  private final Operator operator;

  /** The peer whose store was lost last, and what it has to hold before another may be lost. */
  private @Nullable ServicePeer incomplete;

  private long incompleteUpTo;
  private boolean awaitsHealing;

  OperatorMistakes(SimWorld world, Cluster cluster, Operator operator) {
    this.operator = operator;
    this.world = world;
    this.cluster = cluster;
  }

  /** While damaged peers do not count again, no further store may be lost. */
  void awaitHealing(boolean awaits) {
    awaitsHealing = awaits;
  }

  /** Whether the stores of the other peers are enough under every later configuration. */
  boolean canBeMissed(ServicePeer victim) {
    List<ServicePeer> others =
        cluster.peers().stream().filter(peer -> peer != victim && !peer.hasDamagedDisk()).toList();
    return isWhole(victim)
        && isIdentified()
        && !victim.image().last().equals(EntryId.NONE)
        && Electorate.electsFromDisk(others)
        && decideWithout(victim, others);
  }

  /**
   * Whether the others decide by every configuration that may be in force, and by the next one too,
   * if a change is on its way. With two voters no store may be missing, and the leader may not know
   * of the loss when it accepts the change.
   */
  private boolean decideWithout(ServicePeer victim, List<ServicePeer> others) {
    Set<PeerId> ids = others.stream().map(ServicePeer::id).collect(Collectors.toSet());
    return cluster.invariants().configurations().inForce(cluster.peers()).stream()
        .allMatch(
            it ->
                Majorities.decides(it, ids)
                    && operator.mayFollow(it).stream()
                        .allMatch(next -> Majorities.decides(next, ids))
                    && (operator.isAtRest()
                        || it.voters().size() > VOTERS_WITHOUT_RESERVE
                        || !it.members().containsKey(victim.id())));
  }

  /** Whether every peer whose store was lost or put back counts again. */
  boolean areStoresWhole() {
    return isWhole(null);
  }

  /** Whether the log says who the members and their stores are. */
  private boolean isIdentified() {
    return cluster.invariants().configurations().newestCommitted().founding() != 0;
  }

  /** Whether the peer that lost its store last counts again; one may lose its store twice. */
  private boolean isWhole(@Nullable ServicePeer victim) {
    if (awaitsHealing) {
      return false;
    }
    ServicePeer last = incomplete;
    if (last == null || last == victim || !cluster.peers().contains(last)) {
      return true;
    }
    return last.isUp()
        && !cluster.invariants().isForeign(last.image())
        && last.core().commitIndex() >= incompleteUpTo
        // Until then a blocked disk may hold back the new identity of a rolled-back store.
        && last.image().holdsUpTo(incompleteUpTo)
        && cluster
            .invariants()
            .configurations()
            .newestCommitted()
            .names(last.id(), last.core().sender().store());
  }

  /**
   * Gives a peer an empty disk. Half of the time the leader crashes while it sends the log again.
   */
  void loseStore(ServicePeer victim, Random choices, long lastsNanos) {
    if (!canBeMissed(victim)) {
      return;
    }
    cluster.crash(victim);
    victim.loseStore();
    operator.rest(NOTICED_NANOS);
    correctPeers(victim);
    incomplete = victim;
    incompleteUpTo = cluster.invariants().committed();
    cluster.later(lastsNanos / 10, () -> cluster.restart(victim));
    if (choices.nextBoolean()) {
      cluster.later(
          lastsNanos / 10 + choices.nextInt(400 * MILLI),
          () ->
              cluster
                  .leader()
                  .ifPresent(
                      leader -> {
                        world.coverage().mark("disk: leader crashed while it refilled a store");
                        cluster.crash(leader);
                        cluster.later(lastsNanos, () -> cluster.restart(leader));
                      }));
    }
  }

  /**
   * A disk as it was some time ago. The peer has forgotten its newer promises, and no other peer
   * can make up for that. So it must have given no vote since, and all others must hold everything
   * that it held. On a disk of a time when it was the only voter, it would lead without asking any
   * of them.
   */
  void rollBack(ServicePeer victim, Random choices, long lastsNanos) {
    if (Electorate.electsFromDisk(List.of(victim))) {
      return;
    }
    HardState then = victim.image().hardState();
    Runnable putBack = victim.copyDisk();
    cluster.later(
        lastsNanos,
        () -> {
          boolean othersAreWhole =
              cluster.peers().stream()
                  .allMatch(it -> it == victim || it.image().holdsUpTo(victim.image().lastIndex()));
          if (canBeMissed(victim)
              && othersAreWhole
              && victim.image().hardState().equals(then)
              && victim.image().lastIndex() <= cluster.invariants().committed()) {
            cluster.crash(victim);
            putBack.run();
            correctPeers(victim);
            incomplete = victim;
            incompleteUpTo = cluster.invariants().committed();
            world.coverage().mark("disk: rolled back");
            cluster.later(choices.nextInt(200 * MILLI), () -> cluster.restart(victim));
          }
        });
  }

  /**
   * A new disk gets the present list of members. An empty peer that is cut off and has a list of
   * only itself would found a cluster of its own.
   */
  private void correctPeers(ServicePeer peer) {
    cluster.configure(peer, Configuration.ofVoters(cluster.configuration().members().values()));
  }

  /** What a peer refuses is replaced by an empty disk. */
  void replaceRefused(ServicePeer victim, Random choices, long lastsNanos) {
    if (victim.damaged().isPresent()) {
      loseStore(victim, choices, lastsNanos);
    }
  }

  /** The data of another peer, which must be refused, takes the place of a peer's own. */
  void copyDirectory(ServicePeer victim, Random choices, long lastsNanos) {
    List<ServicePeer> others = cluster.peers().stream().filter(peer -> peer != victim).toList();
    if (others.isEmpty() || !canBeMissed(victim)) {
      return;
    }
    cluster.crash(victim);
    if (victim.copyDiskOf(others.get(choices.nextInt(others.size())))) {
      world.coverage().mark("operator: copied directory");
    }
    cluster.restart(victim);
    replaceRefused(victim, choices, lastsNanos);
  }

  /**
   * A cluster that goes on without the peer must not become the backup's. The peer stays out until
   * the operator empties its directory.
   */
  void restoreBackup(ServicePeer victim, Random choices, long lastsNanos) {
    Optional<ServicePeer> leader = cluster.leader();
    if (leader.isEmpty() || !canBeMissed(victim)) {
      return;
    }
    Backup backup = new Backup(world, cluster.ledger(), leader.get());
    cluster.crash(victim);
    victim.loseStore();
    correctPeers(victim);
    if (backup.restoreTo(victim, choices.nextLong(1, Long.MAX_VALUE)).isPresent()) {
      world.coverage().mark("operator: restored backup");
      operator.rest(NOTICED_NANOS);
      incomplete = victim;
      incompleteUpTo = cluster.invariants().committed();
    }
    cluster.later(choices.nextInt(200 * MILLI), () -> cluster.restart(victim));
    cluster.later(NOTICED_NANOS + lastsNanos, () -> cluster.discardForeignBackup(victim));
  }

  /**
   * One peer is upgraded, or taken back as long as that is promised to work. Half of the time the
   * operator goes on to the next peer of the earlier release.
   */
  void changeVersion(ServicePeer peer, Random choices, long lastsNanos) {
    if (choices.nextBoolean()) {
      cluster.later(
          lastsNanos / 2,
          () ->
              cluster.peers().stream()
                  .filter(this::isFormer)
                  .findFirst()
                  .ifPresent(next -> changeVersion(next, choices, lastsNanos)));
    }
    boolean isFormer = isFormer(peer);
    Set<PeerId> members = cluster.configuration().members().keySet();
    boolean anotherHoldsTheLevelDown =
        cluster.peers().stream()
            .anyMatch(it -> it != peer && isFormer(it) && members.contains(it.id()));
    if (!isFormer && !(anotherHoldsTheLevelDown && members.contains(peer.id()))) {
      return;
    }
    world.coverage().mark(isFormer ? "operator: upgraded peer" : "operator: peer taken back");
    cluster.crash(peer);
    cluster.install(peer, isFormer ? RaftNodeSettings.FEATURE_LEVEL : Limits.FEATURE_LEVEL_MIN);
    cluster.later(choices.nextBoolean() ? 0 : lastsNanos, () -> cluster.restart(peer));
  }

  private boolean isFormer(ServicePeer peer) {
    return peer.featureLevel() < RaftNodeSettings.FEATURE_LEVEL;
  }

  /** Some peers start with a shorter list, and are cut off from the others. */
  void editPeers(Random choices, long lastsNanos) {
    List<ServicePeer> peers = new ArrayList<>(cluster.peers());
    Collections.shuffle(peers, choices);
    List<ServicePeer> some = peers.subList(0, peers.size() / 2);
    List<Member> listed = some.stream().map(ServicePeer::member).toList();
    // Before there is a cluster the lists say who founds it, and one that the former version
    // founded goes by them until it has an identity.
    if (listed.isEmpty()
        || !isIdentified()
        || some.stream().anyMatch(peer -> peer.image().last().equals(EntryId.NONE))) {
      return;
    }
    world.coverage().mark("operator: edited list of peers");
    for (ServicePeer peer : some) {
      cluster.crash(peer);
      cluster.configure(peer, Configuration.ofVoters(listed));
      cluster.later(choices.nextInt(100 * MILLI), () -> cluster.restart(peer));
    }
    for (ServicePeer inside : some) {
      for (ServicePeer outside : peers.subList(some.size(), peers.size())) {
        cluster.network().cut(inside.id(), outside.id());
        cluster.network().cut(outside.id(), inside.id());
      }
    }
    cluster.later(lastsNanos, cluster::healLinks);
  }

  /**
   * Starts more new peers than there are members, with a list that names all of them, and stops
   * them when the operator notices the mistake.
   */
  void forgetJoin(long lastsNanos) {
    List<ServicePeer> newcomers = cluster.startWithoutJoin();
    if (!newcomers.isEmpty()) {
      world.coverage().mark("operator: forgotten join");
      cluster.later(
          2_000L * MILLI + lastsNanos,
          () ->
              newcomers.stream()
                  .filter(
                      newcomer ->
                          operator.isAtRest()
                              && !Cluster.isMember(
                                  newcomer,
                                  cluster.invariants().configurations().inForce(cluster.peers())))
                  .forEach(newcomer -> cluster.shutDown(newcomer.id())));
    }
  }
}
