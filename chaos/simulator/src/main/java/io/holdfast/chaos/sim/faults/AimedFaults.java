package io.holdfast.chaos.sim.faults;

import io.holdfast.chaos.sim.checks.BootstrapCheck;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Message.AppendEntries;
import io.holdfast.raft.message.Message.AppendEntriesReply;
import io.holdfast.raft.message.Message.FoundingReply;
import io.holdfast.raft.message.Message.FoundingRequest;
import io.holdfast.raft.message.Message.InstallSnapshot;
import io.holdfast.raft.message.Message.InstallSnapshotReply;
import io.holdfast.raft.message.Message.VoteReply;
import io.holdfast.raft.message.Message.VoteRequest;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Faults that wait for an event that is too short for chance to hit, and strike at that moment. */
final class AimedFaults {
  private static final long WAIT_NANOS_MAX = 6_000_000_000L;
  private static final int SOON_NANOS_MAX = 3_000_000;
  private static final int FAILED_TRANSFERS = 3;

  private final SimWorld world;
  private final Cluster cluster;
  private final BootstrapCheck bootstrap;
  private final Plan plan;
  private final OperatorMistakes mistakes;

  AimedFaults(
      SimWorld world,
      Cluster cluster,
      Plan plan,
      OperatorMistakes mistakes,
      BootstrapCheck bootstrap) {
    this.bootstrap = bootstrap;
    this.world = world;
    this.cluster = cluster;
    this.plan = plan;
    this.mistakes = mistakes;
  }

  /** Strikes the sender of one step of the bootstrap, or starts a founder late. */
  void bootstrap(Random choices, long lastsNanos) {
    Consumer<ServicePeer> strike = peer -> strike("bootstrap", peer, choices, lastsNanos);
    switch (choices.nextInt(8)) {
      case 0 ->
          onNext(
              FoundingReply.class::isInstance,
              answered ->
                  onNext(it -> it instanceof FoundingRequest asks && asks.founds(), strike));
      case 1 -> onNext(FoundingReply.class::isInstance, strike);
      case 2 -> onNext(FoundingReply.class::isInstance, this::loseEmptyStore);
      case 3 -> onNext(VoteRequest.class::isInstance, strike);
      case 4 -> onNext(AppendEntries.class::isInstance, strike);
      case 5 -> onNext(AppendEntriesReply.class::isInstance, strike);
      default -> startLate(choices, lastsNanos);
    }
  }

  /** The others wait for one founder for longer than any of their timeouts. */
  private void startLate(Random choices, long lastsNanos) {
    ServicePeer late = cluster.peers().get(choices.nextInt(cluster.peers().size()));
    world.coverage().mark("aimed: founder starts late");
    cluster.crash(late);
    long timeoutNanos = plan.node().timing().electionTimeoutMaxNanos();
    cluster.later(2 * timeoutNanos + lastsNanos / 2, () -> cluster.restart(late));
  }

  /** The first entry may then name a store that is gone, so all other founders must be there. */
  private void loseEmptyStore(ServicePeer founder) {
    if (plan.peers() >= 3
        && !plan.faults().contains(Fault.FOUND)
        && founder.image().last().equals(EntryId.NONE)) {
      world.coverage().mark("aimed: store lost during bootstrap");
      cluster.crash(founder);
      founder.loseStore();
      cluster.restart(founder);
    }
  }

  /** One founder starts with {@code --found}, and another one starts late or never. */
  void found(Random choices, long lastsNanos) {
    if (plan.peers() < 3 || plan.faults().contains(Fault.FORMER_VERSION)) {
      return;
    }
    List<ServicePeer> peers = new ArrayList<>(cluster.peers());
    Collections.shuffle(peers, choices);
    ServicePeer founder = peers.get(0);
    ServicePeer absent = peers.get(1);
    cluster.crash(founder);
    bootstrap.orderedToFound(founder.id());
    cluster.orderToFound(founder);
    cluster.restart(founder);
    cluster.crash(absent);
    if (choices.nextBoolean() && !plan.faults().contains(Fault.MEMBERSHIP)) {
      world.coverage().mark("aimed: founder that never runs");
      cluster.shutDown(absent.id());
    } else {
      cluster.later(lastsNanos, () -> cluster.restart(absent));
    }
  }

  /** Strikes a peer that writes, sends, receives or has just installed a snapshot. */
  void atSnapshot(Random choices, long lastsNanos) {
    ServicePeer drawn = cluster.peers().get(choices.nextInt(cluster.peers().size()));
    int moment = choices.nextInt(4);
    if (moment == 0) {
      drawn
          .health()
          .onNextSnapshot(
              () ->
                  cluster.later(
                      choices.nextInt(SOON_NANOS_MAX),
                      () -> strike("snapshot written", drawn, choices, lastsNanos)));
      return;
    }
    if (!drawn.isReadyLeader()) {
      // It falls behind the leader's log, so that there is a transfer.
      cluster.crash(drawn);
      cluster.later(lastsNanos, () -> cluster.restart(drawn));
    }
    if (moment == 1) {
      onNext(
          InstallSnapshot.class::isInstance,
          sender -> strike("snapshot sent", sender, choices, lastsNanos));
    } else {
      boolean installed = moment == 2;
      String what = installed ? "snapshot installed" : "snapshot partly received";
      onNext(
          it -> it instanceof InstallSnapshotReply reply && reply.installed() == installed,
          receiver -> strike(what, receiver, choices, lastsNanos));
    }
  }

  /** A peer loses its store just after it gave a vote or acknowledged entries. */
  void losePromise(Random choices, long lastsNanos) {
    boolean vote = choices.nextBoolean();
    onNext(
        it ->
            vote
                ? it instanceof VoteReply reply && reply.granted()
                : it instanceof AppendEntriesReply,
        peer -> {
          if (mistakes.canBeMissed(peer)) {
            world.coverage().mark("aimed: store lost after " + (vote ? "a vote" : "an append"));
            mistakes.loseStore(peer, choices, lastsNanos / 10);
          }
        });
    if (vote) {
      cluster.transferLeadership(choices);
    }
  }

  /**
   * The leader is cut off, and often paused, just after it sent entries. It comes back when its
   * successor campaigns or first appends; half of the time the successor is struck at that moment.
   */
  void depose(Random choices, long lastsNanos) {
    onNext(
        it -> it instanceof AppendEntries append && !append.entries().isEmpty(),
        leader -> {
          long term = leader.core().currentTerm();
          long awayNanosMax = 4 * plan.node().timing().electionTimeoutMaxNanos();
          cluster.cutOff(leader);
          cluster.later(awayNanosMax, cluster::healLinks);
          if (choices.nextBoolean()) {
            leader.pauseUntil(world.now() + awayNanosMax);
          }
          Class<?> step = choices.nextBoolean() ? VoteRequest.class : AppendEntries.class;
          onNext(
              it -> step.isInstance(it) && it.term() > term,
              successor -> {
                world.coverage().mark("aimed: deposed leader returns");
                cluster.healLinks();
                leader.resume();
                if (choices.nextBoolean()) {
                  strike("successor", successor, choices, lastsNanos);
                }
              });
        });
  }

  /**
   * The leader hands over to a peer that does not hear it, several times. Each time it refuses all
   * proposals for an election timeout, its own too, and then leads on: what became due meanwhile
   * must be proposed again.
   */
  void failTransfers(Random choices) {
    long timeoutNanos = plan.node().timing().electionTimeoutMaxNanos();
    for (int i = 0; i < FAILED_TRANSFERS; i++) {
      cluster.later(
          2L * i * timeoutNanos,
          () -> cluster.leader().ifPresent(leader -> failTransfer(leader, choices, timeoutNanos)));
    }
  }

  private void failTransfer(ServicePeer leader, Random choices, long timeoutNanos) {
    List<ServicePeer> others = cluster.peers().stream().filter(it -> it != leader).toList();
    if (!others.isEmpty()) {
      ServicePeer deaf = others.get(choices.nextInt(others.size()));
      world.coverage().mark("aimed: transfer to a peer that does not hear");
      cluster.network().cut(leader.id(), deaf.id());
      cluster.later(timeoutNanos * 11 / 10, () -> cluster.network().heal(leader.id(), deaf.id()));
      cluster.transferLeadership(leader, deaf);
    }
  }

  private void onNext(Predicate<Message> awaited, Consumer<ServicePeer> then) {
    cluster
        .network()
        .onNext(
            awaited,
            world.now() + WAIT_NANOS_MAX,
            sender ->
                cluster.peers().stream()
                    .filter(peer -> peer.id().equals(sender) && peer.isUp() && !cluster.isHealing())
                    .findFirst()
                    .ifPresent(then));
  }

  /** Kills a peer, for a moment or for long, cuts it off, or pauses it. */
  private void strike(String moment, ServicePeer peer, Random choices, long lastsNanos) {
    world.coverage().mark("aimed: " + moment);
    world.note("nemesis", () -> "strikes " + peer.id() + ": " + moment);
    switch (choices.nextInt(4)) {
      case 0 -> {
        cluster.cutOff(peer);
        cluster.later(lastsNanos, cluster::healLinks);
      }
      case 1 -> peer.pauseUntil(world.now() + lastsNanos);
      default -> {
        cluster.crash(peer);
        long downNanos = choices.nextBoolean() ? lastsNanos : choices.nextInt(SOON_NANOS_MAX);
        cluster.later(downNanos, () -> cluster.restart(peer));
      }
    }
  }
}
