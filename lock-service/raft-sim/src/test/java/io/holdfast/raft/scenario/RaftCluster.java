package io.holdfast.raft.scenario;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.driver.MembershipCallback;
import io.holdfast.raft.driver.NodeStatus;
import io.holdfast.raft.driver.ProposalCallback;
import io.holdfast.raft.driver.ProposalFailure;
import io.holdfast.raft.driver.RaftNodeSettings;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.raft.membership.MembershipChange;
import io.holdfast.raft.membership.Quorum;
import io.holdfast.raft.sim.ModelDisk;
import io.holdfast.raft.sim.PeerClock;
import io.holdfast.raft.sim.RaftInvariants;
import io.holdfast.raft.sim.SimPeer;
import io.holdfast.raft.sim.SimStorage;
import io.holdfast.raft.sim.SimWorld;
import io.holdfast.raft.sim.TimingRules;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A cluster of real nodes under virtual time, all drawn from one seed. */
final class RaftCluster {
  /** How a proposal ended, if it did. */
  static final class Outcome implements ProposalCallback<Long> {
    private @Nullable EntryId id;
    private @Nullable ProposalFailure failure;

    @Override
    public void applied(EntryId appliedId, Long result) {
      end();
      id = appliedId;
    }

    @Override
    public void failed(ProposalFailure why) {
      end();
      failure = why;
    }

    private void end() {
      if (isOver()) {
        throw new AssertionError("a proposal ended twice");
      }
    }

    public boolean isOver() {
      return id != null || failure != null;
    }

    Optional<EntryId> applied() {
      return Optional.ofNullable(id);
    }

    Optional<ProposalFailure> failure() {
      return Optional.ofNullable(failure);
    }
  }

  /** How a membership change ended, if it did. */
  static final class Change implements MembershipCallback {
    private @Nullable Configuration configuration;
    private @Nullable ProposalFailure failure;

    @Override
    public void changed(Configuration now) {
      end();
      configuration = now;
    }

    @Override
    public void failed(ProposalFailure why) {
      end();
      failure = why;
    }

    private void end() {
      if (isOver()) {
        throw new AssertionError("a membership change ended twice");
      }
    }

    public boolean isOver() {
      return configuration != null || failure != null;
    }

    Optional<Configuration> changed() {
      return Optional.ofNullable(configuration);
    }

    Optional<ProposalFailure> failure() {
      return Optional.ofNullable(failure);
    }
  }

  /** Members at most, one after another. */
  private static final int PEERS_MAX = 9;

  private final SimWorld world;
  private final Random random;
  private final Map<PeerId, RaftPeer> peers = new TreeMap<>();
  private final TreeMap<Long, Long> chains = new TreeMap<>(Map.of(0L, 0L));
  private final RaftInvariants invariants;
  private final Links links;
  private final long seed;
  private final UnaryOperator<RaftNodeSettings> adjust;
  private final int snapshotPadding;
  private final Configuration founding;

  RaftCluster(int size, long seed) {
    this(size, seed, settings -> settings, 0);
  }

  /**
   * @param snapshotPadding bytes added to every snapshot
   */
  RaftCluster(int size, long seed, UnaryOperator<RaftNodeSettings> adjust, int snapshotPadding) {
    this.seed = seed;
    this.adjust = adjust;
    this.snapshotPadding = snapshotPadding;
    world = new SimWorld(seed, false);
    random = new Random(seed);
    founding =
        Configuration.ofVoters(
            IntStream.rangeClosed(1, size).mapToObj(RaftCluster::member).toList());
    Timing timing = adjust.apply(RaftNodeSettings.defaults(new PeerId(1), founding)).timing();
    invariants =
        new RaftInvariants(world, new TimingRules(world, timing.electionTimeoutMaxNanos()));
    invariants.founded(founding);
    links = new Links(world, PEERS_MAX, invariants);
    founding.members().values().forEach(this::place);
    peers.values().forEach(RaftPeer::start);
  }

  /** How a peer is named in configurations. */
  static Member member(int id) {
    return new Member(new PeerId(id), "peer" + id + ":1", "peer" + id + ":2");
  }

  private RaftPeer place(Member member) {
    ModelDisk disk = new ModelDisk(world);
    RaftPeer peer =
        new RaftPeer(
            world,
            links.network(),
            invariants,
            new SimPeer.Parts(
                member,
                adjust.apply(RaftNodeSettings.defaults(member.id(), founding)),
                disk,
                new SimStorage.Health(100_000, 800_000),
                new PeerClock(0, 0)),
            disk,
            chains,
            snapshotPadding);
    peers.put(member.id(), peer);
    invariants.add(peer);
    return peer;
  }

  /** Starts a peer that knows the founders' addresses and is no member yet. */
  RaftPeer join(int id) {
    RaftPeer peer = place(member(id));
    peer.start();
    return peer;
  }

  /** Settings that take a snapshot every few entries. */
  static RaftNodeSettings snapshotting(RaftNodeSettings settings, long entries, long retained) {
    return settings.withSnapshots(new SnapshotPolicy(entries, 1L << 30, retained, 1 << 10, 2));
  }

  /** A new peer joins, catches up and votes; with it, {@code running} peers are up. */
  void addVoter(int id, int running) {
    join(id);
    reconfigure(MembershipChange.addLearner(member(id)));
    agree("a learner has it", running);
    reconfigure(MembershipChange.promote(new PeerId(id)));
  }

  long now() {
    return world.now();
  }

  long nowMillis() {
    return world.now() / 1_000_000;
  }

  /** How many events happened so far. */
  long events() {
    return world.events();
  }

  Links network() {
    return links;
  }

  RaftInvariants invariants() {
    return invariants;
  }

  Random random() {
    return random;
  }

  Collection<RaftPeer> peers() {
    return Collections.unmodifiableCollection(peers.values());
  }

  RaftPeer peer(int id) {
    RaftPeer found = peers.get(new PeerId(id));
    if (found == null) {
      throw new AssertionError("no peer " + id);
    }
    return found;
  }

  List<RaftPeer> others(RaftPeer one) {
    return peers.values().stream().filter(peer -> peer != one).toList();
  }

  /** Lets one thing happen, whenever it does. */
  void step() {
    stepUntil(Long.MAX_VALUE);
  }

  /** Lets one thing happen if it is due by then; fails if an invariant is broken. */
  private boolean stepUntil(long untilNanos) {
    boolean stepped = world.stepOnce(untilNanos);
    world
        .violation()
        .ifPresent(
            broken -> {
              throw new AssertionError("seed " + seed + ": " + broken);
            });
    return stepped;
  }

  long timesReached(String path) {
    return world.coverage().marks().getOrDefault(path, 0L);
  }

  void runMillis(long millis) {
    long until = world.now() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (stepUntil(until)) {}
  }

  /** Runs until something holds; fails when it does not within the given virtual time. */
  void runUntil(String what, long millisMax, BooleanSupplier holds) {
    long until = world.now() + TimeUnit.MILLISECONDS.toNanos(millisMax);
    while (!holds.getAsBoolean()) {
      if (!stepUntil(until) && !holds.getAsBoolean()) {
        throw new AssertionError(
            "seed " + seed + ": not within " + millisMax + " ms: " + what + "\n" + describe());
      }
    }
  }

  private String describe() {
    StringBuilder text = new StringBuilder();
    for (RaftPeer peer : peers.values()) {
      text.append(peer.id()).append(' ');
      text.append(peer.isUp() ? describe(peer.node().status()) : "down").append('\n');
    }
    return text.toString();
  }

  private static String describe(NodeStatus status) {
    return "%s term=%d leader=%s commit=%d applied=%d last=%d durable=%d snapshot=%d %s\n  %s"
        .formatted(
            status.role(),
            status.term(),
            status.leader(),
            status.commitIndex(),
            status.appliedIndex(),
            status.lastIndex(),
            status.durableIndex(),
            status.snapshotIndex(),
            status.peers(),
            status.configuration());
  }

  /** The one leader that a majority follows, within 5 virtual seconds. */
  RaftPeer awaitLeader() {
    runUntil("a ready leader that a majority follows", 5_000, () -> steadyLeader().isPresent());
    return steadyLeader().orElseThrow();
  }

  Optional<RaftPeer> steadyLeader() {
    for (RaftPeer peer : peers.values()) {
      if (peer.isLeader() && peer.core().isLeaderReady()) {
        if (Quorum.isQuorum(peer.core().configuration(), voter -> follows(voter, peer))) {
          return Optional.of(peer);
        }
      }
    }
    return Optional.empty();
  }

  private boolean follows(PeerId voter, RaftPeer leader) {
    RaftPeer peer = peer(voter.value());
    return peer.isUp()
        && peer.core().currentTerm() == leader.core().currentTerm()
        && peer.core().leader().equals(Optional.of(leader.id()));
  }

  /** Asks a peer to change the members. */
  Change change(RaftPeer leader, MembershipChange wanted) {
    Change change = new Change();
    if (!leader.node().execute(() -> leader.node().changeMembership(wanted, change))) {
      change.failed(new ProposalFailure.Busy("mailbox"));
    }
    return change;
  }

  /** Makes a change of members, under any leader, within 20 virtual seconds. */
  Configuration reconfigure(MembershipChange wanted) {
    long until = world.now() + TimeUnit.SECONDS.toNanos(20);
    String last = "no leader";
    while (world.now() < until) {
      Optional<RaftPeer> leader = steadyLeader();
      if (leader.isEmpty()) {
        runMillis(20);
        continue;
      }
      Change change = change(leader.get(), wanted);
      long giveUp = world.now() + TimeUnit.SECONDS.toNanos(5);
      while (!change.isOver() && world.now() < giveUp) {
        stepUntil(Math.min(giveUp, world.now() + 1_000_000));
      }
      if (change.changed().isPresent()) {
        return change.changed().get();
      }
      last = String.valueOf(change.failure());
      runMillis(50);
    }
    throw new AssertionError(
        "seed " + seed + ": " + wanted + " fails: " + last + "\n" + describe());
  }

  Outcome propose(RaftPeer to, String command) {
    return propose(to, command.getBytes(StandardCharsets.UTF_8));
  }

  Outcome propose(RaftPeer to, byte[] command) {
    Outcome outcome = new Outcome();
    if (!to.node().execute(() -> to.node().propose(command, outcome))) {
      outcome.failed(new ProposalFailure.Busy("mailbox"));
    }
    return outcome;
  }

  /**
   * Gets a command committed, at the current leader, within 10 virtual seconds.
   *
   * @param appliedOn how many peers must have applied it
   */
  EntryId agree(String command, int appliedOn) {
    long until = world.now() + TimeUnit.SECONDS.toNanos(10);
    while (world.now() < until) {
      Optional<RaftPeer> leader = steadyLeader();
      if (leader.isEmpty()) {
        runMillis(20);
        continue;
      }
      Outcome outcome = propose(leader.get(), command);
      long giveUp = world.now() + TimeUnit.SECONDS.toNanos(2);
      while (!outcome.isOver() && world.now() < giveUp) {
        stepUntil(Math.min(giveUp, world.now() + 1_000_000));
      }
      if (outcome.applied().isPresent()) {
        EntryId id = outcome.applied().get();
        runUntil(
            command + " applied on " + appliedOn,
            10_000,
            () ->
                peers.values().stream()
                        .filter(RaftPeer::isUp)
                        .filter(peer -> peer.core().appliedIndex() >= id.index())
                        .count()
                    >= appliedOn);
        return id;
      }
    }
    throw new AssertionError("seed " + seed + ": no agreement on " + command + "\n" + describe());
  }

  /** Cuts a peer off from all others. */
  void isolate(RaftPeer one) {
    others(one).forEach(other -> links.cut(one.id(), other.id()));
  }

  void reconnect(RaftPeer one) {
    others(one).forEach(other -> links.heal(one.id(), other.id()));
  }

  /** Keeps only the links inside each group. */
  void partition(List<List<RaftPeer>> groups) {
    links.healAll();
    for (List<RaftPeer> group : groups) {
      for (RaftPeer inside : group) {
        for (RaftPeer outside : peers.values()) {
          if (!group.contains(outside)) {
            links.cut(inside.id(), outside.id());
          }
        }
      }
    }
  }
}
