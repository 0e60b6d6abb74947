package io.holdfast.chaos.sim.checks;

import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.plan.Fleet;
import io.holdfast.chaos.sim.plan.Jobs;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.List;

/**
 * The checks of the attack {@code jobs}. Only a host's crash or an absent service explains a loss.
 * The failure of one peer, a deployment and a burst do not.
 */
public final class FleetChecks {
  /** An election, and a client's longest pause between two dials. */
  private static final long RECOVERY_NANOS = 5_000_000_000L;

  private final SimWorld world;
  private final Calm calm;
  private final SessionCheck sessions;
  private final PeriodCheck periods;
  private final ReleaseCheck releases;
  private final AttemptCheck attempts;
  private final ReportCheck reports;
  private final RepairCheck repairs;
  private final ClockBounds clocks;
  private final List<ClientHost> hosts = new ArrayList<>();
  private final long tryNanos;
  private long recoveredNanos = Long.MIN_VALUE;
  private long peerRecoveredNanos = Long.MIN_VALUE;
  private long allMovedNanos = Long.MIN_VALUE;

  private final class Outages implements Causes {
    @Override
    public boolean explain(ClientHost host, long sinceNanos) {
      return sinceNanos <= recoveredNanos || (host.isDead() && !host.isClosed());
    }

    @Override
    public boolean explainDelay(ClientHost host, long sinceNanos) {
      boolean mayBeMoving = world.now() <= Math.max(allMovedNanos, sinceNanos + tryNanos);
      return (sinceNanos <= peerRecoveredNanos && mayBeMoving) || explain(host, sinceNanos);
    }
  }

  /** Connects the checks to a cluster that has not started. */
  public FleetChecks(SimWorld world, Cluster cluster, Fleet fleet) {
    this.world = world;
    Plan plan = fleet.plan();
    tryNanos = plan.client().requestTimeoutMillis() * 1_000_000 / 3;
    Ledger ledger = cluster.ledger();
    ClientNetwork network = cluster.clientNetwork();
    Causes causes = new Outages();
    clocks = new ClockBounds(world, plan);
    calm = new Calm(world, cluster, plan, clocks);
    sessions = new SessionCheck(world, ledger, causes);
    ProgressCheck progress = new ProgressCheck(world, network, plan, calm, causes);
    periods = new PeriodCheck(world, cluster, calm, causes, sessions, progress);
    releases = new ReleaseCheck(world, ledger, calm, sessions, periods::isUnwanted);
    attempts = new AttemptCheck(world, ledger, periods);
    reports = new ReportCheck(world, cluster, fleet, periods, attempts);
    repairs = new RepairCheck(world, cluster, periods, reports);
    LoadCheck load = new LoadCheck(world, network, fleet.isBurst());
    cluster.listen(new ReplicaCheck(world, false));
    SizeCheck.follow(world, cluster);
    List.of(sessions, releases, attempts, repairs, reports).forEach(ledger::listen);
    List.<ClientNetwork.Tap>of(calm, sessions, progress, releases, attempts, load)
        .forEach(network::tap);
  }

  /** For this time, the hosts reach no majority. */
  public void serviceIsAway(long lastsNanos) {
    recoveredNanos = Math.max(recoveredNanos, world.now() + lastsNanos + RECOVERY_NANOS);
  }

  /**
   * For this time, one peer has failed. Together with another failure, that is an outage.
   *
   * @param notificationMillis the promised time for its waiters to reach another
   */
  public void peerIsAway(long lastsNanos, long notificationMillis) {
    if (world.now() <= Math.max(peerRecoveredNanos, recoveredNanos)) {
      serviceIsAway(lastsNanos);
    }
    allMovedNanos = world.now() + notificationMillis * 1_000_000;
    peerRecoveredNanos = Math.max(peerRecoveredNanos, world.now() + lastsNanos + RECOVERY_NANOS);
  }

  /** The monotonic clocks of all peers have jumped ahead, while no host ran. */
  public void clocksJumped(long nanos) {
    clocks.jumped(nanos);
    Jobs.LOCKS.forEach(lock -> periods.modelOf(lock).shortenDelay(nanos));
  }

  /** Runs the periodic checks, from now on. */
  public void tick() {
    hosts.removeIf(ClientHost::isDead);
    calm.tick(hosts);
    sessions.tick();
    releases.tick();
    periods.tick();
    attempts.tick(Math.max(recoveredNanos, peerRecoveredNanos));
    world.afterMillis(TimedEnds.TICK_MILLIS, this::tick);
  }

  /** Follows a client process from its start. */
  public void follow(ClientHost host) {
    hosts.add(host);
  }

  public SessionCheck sessions() {
    return sessions;
  }

  public PeriodCheck periods() {
    return periods;
  }

  public AttemptCheck attempts() {
    return attempts;
  }

  public RepairCheck repairs() {
    return repairs;
  }

  public ReportCheck reports() {
    return reports;
  }
}
