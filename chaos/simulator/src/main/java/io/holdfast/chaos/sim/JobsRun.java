package io.holdfast.chaos.sim;

import io.holdfast.api.Limits;
import io.holdfast.chaos.sim.checks.FleetChecks;
import io.holdfast.chaos.sim.checks.ReportCheck;
import io.holdfast.chaos.sim.clients.JobHosts;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.cluster.WallClocks;
import io.holdfast.chaos.sim.faults.FleetFaults;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.chaos.sim.plan.Fleet;
import io.holdfast.chaos.sim.plan.JobCalendar;
import io.holdfast.chaos.sim.plan.ScheduleFilter;
import io.holdfast.chaos.sim.plan.SimOptions;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/**
 * One run of the attack {@code jobs}. In each round, hosts start the jobs of one period. Between
 * rounds the wall clocks skip ahead, and stop where a job's state should change.
 */
final class JobsRun {
  private static final long MILLI = 1_000_000;
  private static final long BOOTSTRAP_MILLIS_MAX = 5_000;
  private static final long ROUND_MILLIS_MAX = 120_000;
  private static final long LIST_MILLIS_MAX = 5_000;
  private static final long DAY_MILLIS = 86_400_000;

  /** A fault is an operation of its round, so that the minimiser can leave it out. */
  private static final int FAULT_OPERATION = 99;

  private final SimWorld world;
  private final SimOptions options;
  private final Stepper time;
  private final Fleet fleet;
  private final Cluster cluster;
  private final WallClocks clocks;
  private final FleetChecks checks;
  private final JobHosts hosts;
  private final FleetFaults faults;
  private final Set<Integer> begun = new TreeSet<>();

  private JobsRun(long seed, SimOptions options) {
    this.options = options;
    world = new SimWorld(seed, options.tracing());
    time = new Stepper(world);
    fleet = Fleet.draw(world.random(), options);
    cluster = Cluster.withDefaultLimits(world, fleet.plan());
    cluster.clientNetwork().entrance().limitSpeed(fleet.handshakeMillis(), fleet.requestMillis());
    clocks = cluster.wallClocks();
    checks = new FleetChecks(world, cluster, fleet);
    hosts = new JobHosts(world, cluster, fleet, checks);
    cluster.clientNetwork().tap(hosts);
    faults = new FleetFaults(world, cluster, fleet.plan(), checks, hosts);
  }

  static SimOutcome run(long seed, SimOptions options) {
    JobsRun run = new JobsRun(seed, options);
    SimRun.play(run.world, run::live, run.hosts::exit);
    return run.outcome(seed);
  }

  private void live() {
    cluster.peers().forEach(ServicePeer::start);
    checks.tick();
    boolean clean =
        time.await(
                "versions",
                BOOTSTRAP_MILLIS_MAX,
                () -> cluster.ledger().level() == Limits.FEATURE_LEVEL,
                () -> "the cluster is at feature level " + cluster.ledger().level())
            && everyPeerServes();
    JobCalendar calendar = fleet.calendar();
    long period = calendar.firstMillis();
    clocks.skipTo(calendar.beginning(period - 1));
    for (Fleet.Round round : fleet.rounds()) {
      for (int left = round.skipped(); left > 0; left--) {
        period = calendar.next(period);
      }
      if (clean && world.now() < fleet.plan().faultMillis() * MILLI) {
        RandomGenerator random = world.random().of("round-times", round.number());
        clean = reportsUntil(period, random) && plays(round, period, random);
      }
      period = calendar.next(period);
    }
    if (clean && comesToRest()) {
      reportsUntil(calendar.next(period) + 2 * DAY_MILLIS, world.random().of("last-reports", 0));
    }
  }

  private boolean plays(Fleet.Round round, long periodMillis, RandomGenerator random) {
    // A host whose clock is ahead starts early.
    clocks.skipTo(periodMillis - SeededRandom.oneOf(random, 0L, 0L, 2_000L));
    world.note("cron", round::toString);
    world.coverage().mark(fleet.isBurst() ? "jobs: burst" : "jobs: round");
    long spreadNanos = SeededRandom.oneOf(random, 2 * MILLI, 100 * MILLI);
    for (int host = 0; host < round.hosts(); host++) {
      boolean startsInFault = round.fault().isPresent() && host > 0 && random.nextInt(4) == 0;
      long delayNanos = random.nextLong(startsInFault ? 2_000 * MILLI : spreadNanos);
      if (begins(round, host)) {
        hosts.start(round, host, delayNanos);
      }
    }
    world.afterMillis(random.nextLong(150), checks.reports()::look);
    long longMillis = JobHosts.LONG_WORK_MILLIS;
    if (round.overlaps()) {
      return time.pass(SeededRandom.between(random, longMillis / 5, longMillis / 2));
    }
    Fault fault = round.fault().orElse(null);
    if (fault == null || !begins(round, FAULT_OPERATION)) {
      return comesToRest();
    }
    // The fault meets the first requests, the queue, or the end of the first attempt.
    return time.pass(random.nextLong(SeededRandom.oneOf(random, 20L, 200L, longMillis / 2)))
        && time.pass(faults.strike(fault, random) / MILLI + 1)
        && comesToRest()
        && everyPeerServes();
  }

  private boolean begins(Fleet.Round round, int number) {
    int operation = ScheduleFilter.operation(round.number(), number);
    return options.kept().keepsOperation(operation) && begun.add(operation);
  }

  /** Every start has its answer, and no run is left. A retry delay may go on. */
  private boolean comesToRest() {
    return time.await(
        "job-run",
        ROUND_MILLIS_MAX,
        () -> hosts.isIdle() && cluster.ledger().open().stream().allMatch(Ledger.Stake::isKept),
        () -> "still running: " + hosts.running() + " with " + cluster.ledger().open());
  }

  private boolean everyPeerServes() {
    return Liveness.everyPeerServes(world, time, cluster::peers);
  }

  /** Lists the jobs at some of the instants before this one at which their state may change. */
  private boolean reportsUntil(long untilMillis, RandomGenerator random) {
    long now = clocks.trueMillis();
    long present = fleet.calendar().beginning(now);
    long next = fleet.calendar().next(now);
    Fleet.Job job = fleet.jobs().get(random.nextInt(fleet.jobs().size()));
    long[] instants =
        LongStream.of(
                present + job.graceMillis(),
                present + DAY_MILLIS,
                next,
                next + job.graceMillis(),
                next + DAY_MILLIS,
                fleet.calendar().next(next))
            .flatMap(it -> LongStream.of(it - 5_000, it))
            .filter(it -> now < it && it <= untilMillis - 5_000 && random.nextBoolean())
            .sorted()
            .toArray();
    boolean clean = reportsAt(now);
    for (long instant : instants) {
      clean = clean && reportsAt(instant);
    }
    return clean;
  }

  /** While hosts run, the jobs may change before a list arrives. */
  private boolean reportsAt(long millis) {
    clocks.skipTo(millis);
    ReportCheck reports = checks.reports();
    long giveUpNanos = world.now() + LIST_MILLIS_MAX * MILLI;
    do {
      reports.look();
    } while (!time.isMet(100, () -> reports.judgedMillis() >= millis)
        && world.violation().isEmpty()
        && world.now() < giveUpNanos);
    if (reports.judgedMillis() < millis) {
      world.violate("job-report", "no peer lists the jobs within " + LIST_MILLIS_MAX + " ms");
    }
    return world.violation().isEmpty();
  }

  private SimOutcome outcome(long seed) {
    return new SimOutcome(
        seed,
        options,
        world.violation().orElse(null),
        false,
        world.hash(),
        world.events(),
        world.now(),
        0,
        hosts.leases(),
        cluster.invariants().committed(),
        world.coverage(),
        begun,
        fleet.lines(),
        List.copyOf(world.trace()),
        Map.of());
  }
}
