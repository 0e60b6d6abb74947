package io.holdfast.chaos.sim;

import io.holdfast.locks.Limit;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.driver.RaftNodeSettings;
import io.holdfast.raft.driver.TransferCallback;
import io.holdfast.raft.sim.DiskBackend;
import io.holdfast.raft.sim.Majorities;
import io.holdfast.raft.sim.ModelDisk;
import io.holdfast.raft.sim.PeerClock;
import io.holdfast.raft.sim.PeerNetwork;
import io.holdfast.raft.sim.RaftInvariants;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimPeer;
import io.holdfast.raft.sim.SimStorage;
import io.holdfast.raft.sim.SimWorld;
import io.holdfast.raft.sim.TimingRules;
import io.holdfast.service.PeerServiceSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The peers, networks and clients of one run, with the operations on them. */
final class Cluster {
  private static final int LATE_KEEP_ALIVE_PROBES = 3;

  /** The part of the disks that are slow, if some are. */
  private static final double SLOW_DISKS = 0.5;

  private static final double SNAPSHOTS_WITHOUT_ROOM = 0.5;

  private static final long FEW_LOCKS = 10;

  private final SimWorld world;
  private final Plan plan;
  private final PeerNetwork network;
  private final ClientNetwork clientNetwork;
  private final LockTruth truth;
  private final RaftInvariants invariants;
  private final BootstrapCheck bootstrap;
  private final HistoryRecorder history;
  private final Observers observers;
  private final Clients clients;
  private final Tenancy tenancy;
  private final ClientSide clientSide;
  private final ProtocolProbe protocolProbe;
  private final Operator operator;
  private final Moves moves;
  private final StaleReadProbe staleReadProbe;
  private final WatchProbe watchProbe;
  private final List<LateKeepAliveProbe> lateKeepAliveProbes = new ArrayList<>();
  private final List<ServicePeer> peers = new ArrayList<>();
  private boolean healing;
  private final boolean forgetful;
  private int lastIdentity;
  private boolean flipped;

  /**
   * @param limits draws the limits, which a restored cluster has in common with the old one
   */
  Cluster(
      SimWorld world, Plan plan, ScheduleFilter filter, boolean ownClients, SeededRandom limits) {
    this.world = world;
    this.plan = plan;
    lastIdentity = plan.peers();
    moves = new Moves(world, this);
    truth = new LockTruth(world);
    invariants =
        new RaftInvariants(
            world, new TimingRules(world, plan.node().timing().electionTimeoutMaxNanos()));
    network = new PeerNetwork(world, plan.identities(), plan.conditions(), invariants);
    bootstrap = new BootstrapCheck(world, peers);
    // A single founder asks no peer, and after an upgrade a leader draws the identity.
    if (plan.peers() > 1 && !plan.faults().contains(Fault.FORMER_VERSION)) {
      network.watch(bootstrap);
    }
    boolean large = plan.node().snapshots().equals(Plan.LARGE_SNAPSHOTS);
    if (large) {
      truth.expectLargeState();
    }
    forgetful = !large && SeededRandom.chance(limits.of("few-locks", 0), 0.25);
    tenancy =
        ownClients && !large ? Tenancy.draw(limits.of("tenancy", 0), forgetful) : Tenancy.UNLIMITED;
    boolean far = SeededRandom.chance(world.random().of("client-link", 0), 0.12);
    clientNetwork =
        new ClientNetwork(
            world,
            tenancy,
            far ? 10_000_000 : 100_000,
            far ? 75_000_000 : 1_500_000,
            plan.conditions().encoded());
    boolean exact =
        !plan.faults().contains(Fault.CLOCK_RATE) && !plan.faults().contains(Fault.CLOCK);
    history = new HistoryRecorder(world, exact, !forgetful);
    clientNetwork.onAcquire(history::sent);
    clientNetwork.tap(history);
    observers = new Observers(world);
    truth.listen(history);
    truth.listen(observers);
    for (int i = 0; i < plan.client().locks(); i++) {
      truth.follow("lock-" + i);
    }
    List.of("rw-0", "sem-0", Observers.ELECTION).forEach(truth::follow);
    List<Member> members = members(plan.peers());
    Configuration founding = Configuration.ofVoters(members);
    invariants.founded(founding);
    for (Member member : members) {
      ServicePeer founder = addPeer(member, founding);
      if (plan.faults().contains(Fault.FORMER_VERSION)) {
        install(founder, 0);
        founder.foundByFormerProgram();
      }
    }
    clients = new Clients(world, plan, filter, clientNetwork, history, observers, endpoints());
    clientSide = new ClientSide(world, this, plan, tenancy);
    protocolProbe = new ProtocolProbe(world, this);
    operator = new Operator(world, this);
    staleReadProbe = new StaleReadProbe(world, this);
    watchProbe = new WatchProbe(world, this);

    for (int i = 0; exact && i < LATE_KEEP_ALIVE_PROBES; i++) {
      LateKeepAliveProbe probe = new LateKeepAliveProbe(world, this, i);
      lateKeepAliveProbes.add(probe);
      truth.onExpiry(probe::expired);
    }
  }

  private static List<Member> members(int count) {
    List<Member> members = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      members.add(new Member(new PeerId(i), "p" + i + ":7800", "p" + i + ":7070"));
    }
    return members;
  }

  /** The addresses of all possible peers, which clients know. */
  private List<String> endpoints() {
    return members(plan.identities()).stream().map(Member::clientAddress).toList();
  }

  private RaftNodeSettings settings(Member member, Configuration initial) {
    return RaftNodeSettings.defaults(member.id(), initial)
        .withListed(moves.listed())
        .withTiming(plan.node().timing())
        .withSnapshots(plan.node().snapshots())
        .withReplication(plan.node().replication())
        .withLimits(plan.node().limits());
  }

  /** Changes the list of peers that a peer finds in its configuration when it starts. */
  void configure(ServicePeer peer, Configuration listed) {
    peer.configure(settings(peer.member(), listed).withFeatureLevel(peer.featureLevel()));
  }

  /** Changes which version of the program a peer finds when it starts. */
  void install(ServicePeer peer, int featureLevel) {
    Configuration listed = peer.initialConfiguration();
    peer.configure(settings(peer.member(), listed).withFeatureLevel(featureLevel));
  }

  /** The peer has {@code --found} from its next start on, until it is configured again. */
  void orderToFound(ServicePeer peer) {
    bootstrap.orderedToFound(peer.id());
    peer.configure(
        settings(peer.member(), peer.initialConfiguration()).foundingWithoutSilentOnes());
  }

  /** Empties the directory of a peer on which a backup was restored beside this cluster. */
  void discardForeignBackup(ServicePeer peer) {
    if (invariants.isForeign(peer.image())) {
      crash(peer);
      peer.loseStore();
      configure(peer, Configuration.ofVoters(configuration().members().values()));
      restart(peer);
    }
  }

  private SimStorage.Health health(RandomGenerator random) {
    boolean slow =
        plan.faults().contains(Fault.SLOW_DISK) && SeededRandom.chance(random, SLOW_DISKS);
    long timeoutNanos = plan.node().timing().electionTimeoutMinNanos();
    SimStorage.Health health =
        slow
            ? new SimStorage.Health(timeoutNanos / 20, timeoutNanos / 4)
            : new SimStorage.Health(plan.syncNanosMin(), plan.syncNanosMax());
    if (plan.faults().contains(Fault.TIGHT_DISK)) {
      health.refuseSnapshots(SNAPSHOTS_WITHOUT_ROOM);
    }
    return health;
  }

  private ServicePeer addPeer(Member member, Configuration initial) {
    RandomGenerator random = world.random().of("machine", member.id().value());
    RaftNodeSettings node = settings(member, initial);
    PeerServiceSettings service =
        PeerServiceSettings.DEFAULT.withTimes(
            PeerServiceSettings.Times.forElectionTimeout(
                plan.node().timing().electionTimeoutMaxMillis()));
    if (SeededRandom.chance(random, 0.2)) {
      service = service.withWindow(new PeerServiceSettings.Window(32, 1 << 16));
    }
    if (forgetful) {
      service = service.withLimits(Map.of(Limit.LOCKS, FEW_LOCKS)); // idle ones are forgotten
    }
    service = tenancy.applyTo(service);
    boolean wrong = plan.faults().contains(Fault.CLOCK_RATE);
    long rate = SeededRandom.between(random, -plan.clockMillionths(), plan.clockMillionths());
    boolean fills = plan.faults().contains(Fault.FULL_SEGMENT) && peers.isEmpty();
    DiskBackend disk =
        plan.volume() ? new VolumeDisk(world, member.id(), fills) : new ModelDisk(world);
    ServicePeer peer =
        new ServicePeer(
            world,
            network,
            invariants,
            truth,
            new SimPeer.Parts(
                member,
                node,
                disk,
                health(random),
                new PeerClock(random.nextInt(1_000_000_000), wrong ? rate : 0)),
            service);
    if (plan.faults().contains(Fault.LONG_TURNS)) {
      peer.endTurnsEarly();
    }
    peers.add(peer);
    invariants.add(peer);
    clientNetwork.add(peer);
    return peer;
  }

  /**
   * Starts the peers and the clients.
   *
   * @param external replaces the clients; null for none
   */
  void start(@Nullable ExternalWorkload external) {
    peers.forEach(ServicePeer::start);
    if (external == null) {
      clients.start(clientSide.leases(), clientSide.cache());
      clientSide.start();
    } else {
      external.begin(new SimEnvironment(world, clientNetwork, endpoints()));
    }
    protocolProbe.start();
    staleReadProbe.start();
    watchProbe.start();
    lateKeepAliveProbes.forEach(LateKeepAliveProbe::start);
  }

  List<ServicePeer> peers() {
    return peers;
  }

  PeerNetwork network() {
    return network;
  }

  ClientNetwork clientNetwork() {
    return clientNetwork;
  }

  Clients clients() {
    return clients;
  }

  ClientSide clientSide() {
    return clientSide;
  }

  Operator operator() {
    return operator;
  }

  Moves moves() {
    return moves;
  }

  HistoryRecorder history() {
    return history;
  }

  Observers observers() {
    return observers;
  }

  RaftInvariants invariants() {
    return invariants;
  }

  LockTruth truth() {
    return truth;
  }

  /** Whether all faults end. From then on the probes send nothing more. */
  boolean isHealing() {
    return healing;
  }

  boolean hasFlipped() {
    return flipped;
  }

  void noteFlip() {
    flipped = true;
  }

  /** The peer that leads the highest term and is ready. */
  Optional<ServicePeer> leader() {
    ServicePeer best = null;
    for (ServicePeer peer : peers) {
      if (peer.isReadyLeader()
          && (best == null || peer.core().currentTerm() > best.core().currentTerm())) {
        best = peer;
      }
    }
    return Optional.ofNullable(best);
  }

  /** The configuration of the leader; without a leader the newest committed one. */
  Configuration configuration() {
    return leader()
        .map(leads -> leads.core().configuration())
        .orElseGet(invariants.configurations()::newestCommitted);
  }

  /**
   * A running peer that is no member yet: one that was never added, or a new one.
   *
   * @return empty if all identities are used
   */
  Optional<Member> newcomer(Configuration now) {
    for (ServicePeer peer : peers) {
      boolean known = now.members().containsKey(peer.id()) || now.retired().contains(peer.id());
      if (peer.id().value() > plan.peers() && !known) {
        return Optional.of(peer.member());
      }
    }
    if (lastIdentity == plan.identities()) {
      return Optional.empty();
    }
    Member member = members(++lastIdentity).get(lastIdentity - 1);
    addPeer(member, Configuration.ofVoters(now.members().values())).start();
    return Optional.of(member);
  }

  /** Starts new peers as if they founded a cluster together with the current members. */
  List<ServicePeer> startWithoutJoin() {
    Collection<Member> members = configuration().members().values();
    int wanted = members.size() + 1;
    if (lastIdentity + wanted > plan.identities()) {
      return List.of();
    }
    List<Member> listed = new ArrayList<>(members);
    List<Member> newcomers =
        members(lastIdentity + wanted).subList(lastIdentity, lastIdentity + wanted);
    listed.addAll(newcomers);
    lastIdentity += wanted;
    List<ServicePeer> started = new ArrayList<>();
    for (Member newcomer : newcomers) {
      ServicePeer peer = addPeer(newcomer, Configuration.ofVoters(listed));
      peer.start();
      started.add(peer);
    }
    return started;
  }

  /** Whether a peer is a member, or may become one by a change that is on its way. */
  boolean mayBeMember(ServicePeer peer) {
    return !operator.isAtRest() || isMember(peer, invariants.configurations().inForce(peers));
  }

  /** Ends the process of a peer for good. */
  void shutDown(PeerId gone) {
    for (ServicePeer peer : List.copyOf(peers)) {
      if (peer.id().equals(gone)) {
        crash(peer);
        peers.remove(peer);
      }
    }
  }

  /** Does something later, unless everything is healed by then. */
  void later(long nanos, Runnable step) {
    world.after(
        nanos,
        () -> {
          if (!healing) {
            step.run();
          }
        });
  }

  void cutOff(ServicePeer one) {
    for (ServicePeer other : peers) {
      if (other != one) {
        network.cut(one.id(), other.id());
        network.cut(other.id(), one.id());
      }
    }
  }

  void crash(ServicePeer peer) {
    if (peer.isUp()) {
      peer.crash();
      clientNetwork.died(peer);
    }
  }

  void restart(ServicePeer peer) {
    if (!peer.isUp() && peer.damaged().isEmpty() && peers.contains(peer)) {
      peer.start();
    }
  }

  void healLinks() {
    network.healAll();
  }

  void transferLeadership(Random choices) {
    leader().ifPresent(from -> transferLeadership(from, peers.get(choices.nextInt(peers.size()))));
  }

  void transferLeadership(ServicePeer from, ServicePeer to) {
    boolean unused =
        from.node().execute(() -> from.node().transferLeadership(to.id(), new Transferred()));
  }

  /** Counts how transfers end. */
  private final class Transferred implements TransferCallback {
    @Override
    public void handedOver() {
      world.coverage().mark("transfer: handed over");
    }

    @Override
    public void failed(String reason) {
      world.coverage().mark("transfer: failed");
    }
  }

  /**
   * Ends all faults for at least as many peers as can elect a leader. The others keep their faults.
   *
   * @return the peers that must work from now on
   */
  Set<ServicePeer> heal(boolean storesAreWhole) {
    healing = true;

    Random choices = new Random(world.random().of("heal", 0).nextLong());
    moves.abandon();
    peers.forEach(this::restore);
    List<ServicePeer> order = new ArrayList<>(peers);
    Collections.shuffle(order, choices);
    Set<Configuration> inForce = invariants.configurations().inForce(peers);
    order.removeIf(peer -> peer.hasDamagedDisk() || !isMember(peer, inForce));
    // A change in progress, or a lost store, could take votes from the remaining peers.
    boolean all =
        choices.nextBoolean() || !operator.isAtRest() || !invariants.hasBegun() || !storesAreWhole;
    Set<ServicePeer> core = all ? new LinkedHashSet<>(order) : Majorities.first(order, inForce);
    network.setConditions(network.conditions().healed());
    network.healAll();
    clientNetwork.healAll();
    for (ServicePeer peer : peers) {
      boolean outsider = !isMember(peer, inForce);
      if (!core.contains(peer) && !(outsider && choices.nextBoolean())) {
        loseForGood(peer, choices);
      }
    }
    return core;
  }

  private static boolean isMember(ServicePeer peer, Set<Configuration> configurations) {
    return configurations.stream().anyMatch(it -> it.members().containsKey(peer.id()));
  }

  /**
   * Those of them that are members now. The others need not be up to date. If a late change has
   * removed them all, the leader stands for them.
   */
  Set<ServicePeer> members(Set<ServicePeer> some) {
    Configuration now = configuration();
    Set<ServicePeer> members = new LinkedHashSet<>(some);
    members.removeIf(peer -> !now.members().containsKey(peer.id()));
    if (members.isEmpty()) {
      leader().ifPresent(members::add);
    }
    return members;
  }

  private void restore(ServicePeer peer) {
    peer.health().stallUntil(0);
    peer.health().refuseSnapshots(0);
    peer.health().fail(false);
    discardForeignBackup(peer);
    if (peer.needsRestart() || peer.isStopping()) {
      crash(peer);
    }
    if (peer.isUp()) {
      peer.resume();
    } else {
      restart(peer);
    }
  }

  private void loseForGood(ServicePeer peer, Random choices) {
    if (choices.nextBoolean()) {
      crash(peer);
      return;
    }
    world.note("nemesis", () -> peer.id() + " is permanently partitioned");
    cutOff(peer);
    peer.resume();
  }
}
