package io.holdfast.chaos.sim.cluster;

import io.holdfast.api.Limits;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.chaos.sim.plan.Jobs;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.chaos.sim.plan.Sizes;
import io.holdfast.chaos.sim.plan.Tenancy;
import io.holdfast.locks.command.Limit;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.ListedAddresses;
import io.holdfast.raft.driver.RaftNodeSettings;
import io.holdfast.raft.driver.TransferCallback;
import io.holdfast.raft.sim.DiskBackend;
import io.holdfast.raft.sim.ModelDisk;
import io.holdfast.raft.sim.PeerClock;
import io.holdfast.raft.sim.PeerNetwork;
import io.holdfast.raft.sim.RaftInvariants;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimPeer;
import io.holdfast.raft.sim.SimStorage;
import io.holdfast.raft.sim.SimWorld;
import io.holdfast.raft.sim.TimingRules;
import io.holdfast.service.settings.PeerServiceSettings;
import io.holdfast.service.settings.PeriodSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The peers and networks of one cluster, with the operations on them. */
public final class Cluster {
  /** The part of the disks that are slow, if some are. */
  private static final double SLOW_DISKS = 0.5;

  private static final double SNAPSHOTS_WITHOUT_ROOM = 0.5;

  private static final long FEW_LOCKS = 10;

  private final SimWorld world;
  private final Plan plan;
  private final PeerNetwork network;
  private final ClientNetwork clientNetwork;
  private final Ledger ledger;
  private final RaftInvariants invariants;
  private final Tenancy tenancy;
  private final Sizes sizes;
  private final @Nullable Jobs jobs;
  private final WallClocks wallClocks;
  private final List<ServicePeer.Listener> listeners = new ArrayList<>();
  private ListedAddresses listed = ListedAddresses.NONE;
  private final List<ServicePeer> peers = new ArrayList<>();
  private boolean healing;
  private final boolean forgetful;
  private final @Nullable OldStore oldStore;
  private final long overtakePauseMillis;
  private int lastIdentity;

  /**
   * @param limits draws the limits, which a restored cluster has in common with the old one
   */
  public Cluster(SimWorld world, Plan plan, boolean ownClients, SeededRandom limits) {
    this(world, plan, ownClients, limits, true, sizes(plan, ownClients, limits));
  }

  /** A cluster whose limits no client reaches, on a network as in one data centre or region. */
  public static Cluster withDefaultLimits(SimWorld world, Plan plan) {
    return withSizes(world, plan, Sizes.PRODUCTION);
  }

  /** The same with drawn sizes of batches and windows, which change no response. */
  public static Cluster withDrawnSizes(SimWorld world, Plan plan) {
    return withSizes(world, plan, Sizes.draw(world.random().of("sizes", 0), false));
  }

  /** The same with the given sizes. */
  public static Cluster withSizes(SimWorld world, Plan plan, Sizes sizes) {
    return new Cluster(world, plan, false, world.random(), false, sizes);
  }

  private static Sizes sizes(Plan plan, boolean ownClients, SeededRandom limits) {
    return ownClients && !plan.hasLargeState()
        ? Sizes.draw(limits.of("sizes", 0), true)
        : Sizes.PRODUCTION;
  }

  private Cluster(
      SimWorld world,
      Plan plan,
      boolean ownClients,
      SeededRandom limits,
      boolean extreme,
      Sizes sizes) {
    this.sizes = sizes;
    this.world = world;
    this.plan = plan;
    lastIdentity = plan.peers();
    ledger = new Ledger(world);
    listeners.add(ledger);
    invariants =
        new RaftInvariants(
            world, new TimingRules(world, plan.node().timing().electionTimeoutMaxNanos()));
    network = new PeerNetwork(world, plan.identities(), plan.conditions(), invariants);
    boolean large = plan.hasLargeState();
    forgetful = extreme && !large && SeededRandom.chance(limits.of("few-locks", 0), 0.25);
    Tenancy drawn =
        ownClients && !large ? Tenancy.draw(limits.of("tenancy", 0), forgetful) : Tenancy.UNLIMITED;
    tenancy =
        plan.client().ttlMillis() > Tenancy.TTL_CEILING_MILLIS ? drawn.withoutTtlCeiling() : drawn;
    jobs = ownClients ? Jobs.draw(limits.of("jobs", 0), plan).orElse(null) : null;
    wallClocks = new WallClocks(world, plan.peers(), jobs);
    boolean far = SeededRandom.chance(world.random().of("client-link", 0), 0.12);
    long farNanos =
        Math.max(
            10_000_000, Math.min(extreme ? 75_000_000 : 25_000_000, plan.tolerableDelayNanos()));
    clientNetwork =
        new ClientNetwork(
            world,
            tenancy,
            far ? 10_000_000 : 100_000,
            far ? farNanos : 1_500_000,
            plan.conditions().encoded());
    boolean upgrades = plan.faults().contains(Fault.FORMER_VERSION);
    oldStore = upgrades ? OldStore.draw(world.random().of("former-level", 0)).orElse(null) : null;
    long usualPause = PeerServiceSettings.Times.DEFAULT.overtakePauseMillis();
    overtakePauseMillis =
        SeededRandom.oneOf(
            world.random().of("overtake-pause", 0), usualPause, usualPause, 2_000L, 0L);
    List<Member> members = members(plan.peers());
    Configuration founding = Configuration.ofVoters(members);
    invariants.founded(founding);
    for (Member member : members) {
      ServicePeer founder = addPeer(member, founding);
      if (upgrades) {
        install(founder, Limits.FEATURE_LEVEL_MIN);
      }
      if (oldStore != null) {
        founder.prepareDisk(oldStore.batch());
      }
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
  public List<String> endpoints() {
    return members(plan.identities()).stream().map(Member::clientAddress).toList();
  }

  private RaftNodeSettings settings(Member member, Configuration initial) {
    return RaftNodeSettings.defaults(member.id(), initial)
        .withListed(listed)
        .withTiming(plan.node().timing())
        .withSnapshots(plan.node().snapshots())
        .withReplication(plan.node().replication())
        .withLimits(plan.node().limits());
  }

  /** Changes the list of peers that a peer finds in its configuration when it starts. */
  public void configure(ServicePeer peer, Configuration listed) {
    peer.configure(settings(peer.member(), listed).withFeatureLevel(peer.featureLevel()));
  }

  /** What the founders' disks held at the start; empty if they were new. */
  public Optional<OldStore> oldStore() {
    return Optional.ofNullable(oldStore);
  }

  /** The {@code lock.overtake-pause-millis} of all peers. */
  public long overtakePauseMillis() {
    return overtakePauseMillis;
  }

  /** Changes which version of the program a peer finds when it starts. */
  public void install(ServicePeer peer, int featureLevel) {
    Configuration listed = peer.initialConfiguration();
    peer.configure(settings(peer.member(), listed).withFeatureLevel(featureLevel));
  }

  /** The peer has {@code --found} from its next start on, until it is configured again. */
  public void orderToFound(ServicePeer peer) {
    peer.configure(
        settings(peer.member(), peer.initialConfiguration()).foundingWithoutSilentOnes());
  }

  /** Empties the directory of a peer on which a backup was restored beside this cluster. */
  public void discardForeignBackup(ServicePeer peer) {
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
    service =
        tenancy
            .applyTo(service)
            .withTold(
                new PeerServiceSettings.Told(
                    sizes.requestsInFlightMax(), service.told().frameBytesMax()))
            .withPeriods(
                new PeriodSettings(
                    wallClocks.of(member.id()), aheadMillisMax(), (lock, skip) -> {}));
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
            listeners,
            new SimPeer.Parts(
                member,
                node,
                disk,
                health(random),
                new PeerClock(random.nextInt(1_000_000_000), wrong ? rate : 0)),
            service);
    peer.setOvertakePause(overtakePauseMillis);
    peer.setSizes(sizes);
    if (plan.faults().contains(Fault.LONG_TURNS)) {
      peer.endTurnsEarly();
    }
    peers.add(peer);
    invariants.add(peer);
    clientNetwork.add(peer);
    return peer;
  }

  public void listen(ServicePeer.Listener listener) {
    listeners.add(listener);
  }

  /** The addresses that every peer has in its settings. */
  public ListedAddresses listed() {
    return listed;
  }

  /** For peers that are configured or added from now on. */
  public void list(ListedAddresses addresses) {
    listed = addresses;
  }

  /** Empty if the clients of this run start no jobs with periods. */
  public Optional<Jobs> jobs() {
    return Optional.ofNullable(jobs);
  }

  /** The peers' {@code period.ahead-max-millis}. */
  public long aheadMillisMax() {
    return jobs == null ? PeriodSettings.AHEAD_MILLIS_DEFAULT : jobs.aheadMillisMax();
  }

  public WallClocks wallClocks() {
    return wallClocks;
  }

  public Tenancy tenancy() {
    return tenancy;
  }

  public Sizes sizes() {
    return sizes;
  }

  /** Whether the peers keep so few locks or bytes that they forget idle locks. */
  public boolean isForgetful() {
    return forgetful || sizes.hasSmallState();
  }

  public List<ServicePeer> peers() {
    return peers;
  }

  public PeerNetwork network() {
    return network;
  }

  public ClientNetwork clientNetwork() {
    return clientNetwork;
  }

  public RaftInvariants invariants() {
    return invariants;
  }

  public Ledger ledger() {
    return ledger;
  }

  /** Whether all faults end. From then on the probes send nothing more. */
  public boolean isHealing() {
    return healing;
  }

  public void beginHealing() {
    healing = true;
    wallClocks.correctPeers();
  }

  /** The peer that leads the highest term and is ready. */
  public Optional<ServicePeer> leader() {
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
  public Configuration configuration() {
    return leader()
        .map(leads -> leads.core().configuration())
        .orElseGet(invariants.configurations()::newestCommitted);
  }

  /**
   * A running peer that is no member yet: one that was never added, or a new one.
   *
   * @return empty if all identities are used
   */
  public Optional<Member> newcomer(Configuration now) {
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
  public List<ServicePeer> startWithoutJoin() {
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

  /** Ends the process of a peer for good. */
  public void shutDown(PeerId gone) {
    for (ServicePeer peer : List.copyOf(peers)) {
      if (peer.id().equals(gone)) {
        crash(peer);
        peers.remove(peer);
      }
    }
  }

  /** Does something later, unless everything is healed by then. */
  public void later(long nanos, Runnable step) {
    world.after(
        nanos,
        () -> {
          if (!healing) {
            step.run();
          }
        });
  }

  public void cutOff(ServicePeer one) {
    for (ServicePeer other : peers) {
      if (other != one) {
        network.cut(one.id(), other.id());
        network.cut(other.id(), one.id());
      }
    }
  }

  public void crash(ServicePeer peer) {
    if (peer.isUp()) {
      peer.crash();
      clientNetwork.died(peer);
    }
  }

  public void restart(ServicePeer peer) {
    if (!peer.isUp() && peer.damaged().isEmpty() && peers.contains(peer)) {
      peer.start();
    }
  }

  public void healLinks() {
    network.healAll();
  }

  public void transferLeadership(Random choices) {
    leader().ifPresent(from -> transferLeadership(from, peers.get(choices.nextInt(peers.size()))));
  }

  public void transferLeadership(ServicePeer from, ServicePeer to) {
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

  public static boolean isMember(ServicePeer peer, Set<Configuration> configurations) {
    return configurations.stream().anyMatch(it -> it.members().containsKey(peer.id()));
  }

  /**
   * Those of them that are members now. The others need not be up to date. If a late change has
   * removed them all, the leader stands for them.
   */
  public Set<ServicePeer> members(Set<ServicePeer> some) {
    Configuration now = configuration();
    Set<ServicePeer> members = new LinkedHashSet<>(some);
    members.removeIf(peer -> !now.members().containsKey(peer.id()));
    if (members.isEmpty()) {
      leader().ifPresent(members::add);
    }
    return members;
  }
}
