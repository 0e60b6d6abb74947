package io.holdfast.chaos.sim.checks;

import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.client.Lease;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The checks that follow a cluster and its clients throughout a run. */
public final class Checks {
  /** Jobs take this lock in the sessions of clients, and may leave it to end with those. */
  public static final String JOB_LOCK = "job";

  private final SimWorld world;
  private final Cluster cluster;
  private final ReplicaCheck replicas;
  private final BootstrapCheck bootstrap;
  private final HistoryRecorder history;
  private final Observers observers;
  private final ClockBounds clocks;
  private final TimedEnds ends;
  private final LeaseCheck leases;
  private final ShareCheck shares;
  private final CacheCheck cache;
  private final Calm calm;
  private final SessionCheck sessions;
  private final ProgressCheck progress;
  private final ReleaseCheck releases;
  private final WorkCheck work;
  private final @Nullable CatchUpCheck catchUp;
  private final @Nullable PeriodCheck periods;
  private final List<ClientHost> hosts = new ArrayList<>();

  /** Connects the checks to a cluster that has not started. */
  public Checks(SimWorld world, Cluster cluster, Plan plan) {
    this.world = world;
    this.cluster = cluster;
    Ledger ledger = cluster.ledger();
    List<String> recorded = new ArrayList<>();
    for (int i = 0; i < plan.client().locks(); i++) {
      recorded.add("lock-" + i);
    }
    recorded.addAll(List.of("rw-0", "sem-0", Observers.ELECTION));
    recorded.forEach(ledger::follow);
    ledger.follow(JOB_LOCK);

    replicas = new ReplicaCheck(world, plan.hasLargeState());
    bootstrap =
        new BootstrapCheck(world, cluster.peers(), plan.node().timing().electionTimeoutMaxNanos());
    clocks = new ClockBounds(world, plan);
    calm = new Calm(world, cluster, plan, clocks);
    sessions = new SessionCheck(world, ledger, calm);
    progress = new ProgressCheck(world, cluster.clientNetwork(), plan, calm, calm);
    history = new HistoryRecorder(world, recorded, plan.hasExactClocks(), !cluster.isForgetful());
    observers = new Observers(world, cluster, plan, calm);

    ends = new TimedEnds(world, clocks, cluster.sizes());
    leases = new LeaseCheck(world, ledger, clocks, sessions);
    shares = new ShareCheck(world, cluster, cluster.tenancy(), ledger);
    cache = new CacheCheck(world, ledger, clocks, sessions, calm);
    work = new WorkCheck(world, ledger, plan, calm, cache, sessions);
    periods =
        cluster
            .jobs()
            .map(jobs -> new PeriodCheck(world, cluster, calm, calm, sessions, progress))
            .orElse(null);
    releases = new ReleaseCheck(world, ledger, calm, sessions, this::isUnwanted);
    catchUp = plan.quiet() ? new CatchUpCheck(world, cluster) : null;
    QuorumCheck quorum = new QuorumCheck(world, cluster);

    cluster.listen(replicas);
    cluster.listen(observers);
    // A single founder asks no peer, and after an upgrade a leader draws the identity.
    if (plan.peers() > 1 && !plan.faults().contains(Fault.FORMER_VERSION)) {
      cluster.network().watch(bootstrap);
    }
    cluster.network().watch(quorum);
    TimerPaths.follow(world, cluster, plan);
    SizeCheck.follow(world, cluster);
    List.of(
            new GrantCheck(world, ledger),
            history,
            observers,
            ends,
            leases,
            cache,
            shares,
            sessions,
            releases,
            new DeadlockCheck(world, ledger))
        .forEach(ledger::listen);
    cluster.clientNetwork().onAcquire(history::sent);
    List.<ClientNetwork.Tap>of(
            calm, sessions, progress, releases, observers, history, leases, cache, shares, quorum)
        .forEach(cluster.clientNetwork()::tap);
  }

  private boolean isUnwanted(Ledger.Stake stake) {
    return history.isUnwanted(stake)
        || leases.isUnwanted(stake)
        || cache.isUnwanted(stake)
        || (periods != null && periods.isUnwanted(stake));
  }

  /** Runs the periodic checks, from now on. */
  public void tick() {
    ends.tick(cluster.peers());
    shares.tick();
    hosts.removeIf(ClientHost::isDead);
    calm.tick(hosts);
    sessions.tick();
    releases.tick();
    work.tick();
    periods().ifPresent(PeriodCheck::tick);
    if (catchUp != null) {
      catchUp.tick();
    }
    world.afterMillis(TimedEnds.TICK_MILLIS, this::tick);
  }

  /** Follows a client process from its start. */
  public void follow(ClientHost host) {
    hosts.add(host);
    calm.started(host);
    observers.begin(host);
  }

  /** An application has got a lease. */
  public void leased(Lease lease) {
    cluster
        .ledger()
        .hold(lease.lock(), lease.token())
        .ifPresent(hold -> sessions.leased(lease, hold));
  }

  public SessionCheck sessions() {
    return sessions;
  }

  public ProgressCheck progress() {
    return progress;
  }

  public WorkCheck work() {
    return work;
  }

  /** Empty in a run without jobs that have periods. */
  public Optional<PeriodCheck> periods() {
    return Optional.ofNullable(periods);
  }

  public ReplicaCheck replicas() {
    return replicas;
  }

  public BootstrapCheck bootstrap() {
    return bootstrap;
  }

  public HistoryRecorder history() {
    return history;
  }

  public Observers observers() {
    return observers;
  }

  public ClockBounds clocks() {
    return clocks;
  }

  public LeaseCheck leases() {
    return leases;
  }

  public ShareCheck shares() {
    return shares;
  }

  public CacheCheck cache() {
    return cache;
  }

  /**
   * The holds and waits that are left, but for kept locks and those of jobs. Once all calls have
   * ended, no client knows of them: they were refused, withdrawn, released or never heard of.
   */
  public List<Ledger.Stake> abandoned() {
    return cluster.ledger().open().stream()
        .filter(stake -> !stake.isKept() && !stake.lock.value().equals(JOB_LOCK))
        .toList();
  }
}
