package io.holdfast.chaos.sim;

import io.holdfast.api.Limits;
import io.holdfast.chaos.sim.checks.CalendarCheck;
import io.holdfast.chaos.sim.checks.FleetChecks;
import io.holdfast.chaos.sim.checks.ReportCheck;
import io.holdfast.chaos.sim.clients.JobHosts;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.cluster.WallClocks;
import io.holdfast.chaos.sim.faults.FleetFaults;
import io.holdfast.chaos.sim.faults.JobOperator;
import io.holdfast.chaos.sim.plan.Fleet;
import io.holdfast.chaos.sim.plan.JobCalendar;
import io.holdfast.chaos.sim.plan.ScheduleFilter;
import io.holdfast.chaos.sim.plan.SimOptions;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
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

  /** From the end of a round's last fault on. */
  private static final long ROUND_MILLIS_MAX = 80_000;

  private static final long LIST_MILLIS_MAX = 5_000;
  private static final long DAY_MILLIS = 86_400_000;

  /**
   * What is left of a retry delay after its idle time is skipped: an election, and a little more.
   */
  private static final long DELAY_REST_MILLIS = 4_000;

  /**
   * Faults and the operator are operations of a round, so that the minimiser can leave them out.
   */
  private static final int FAULT_OPERATION = 96;

  private static final int OPERATOR_OPERATION = 95;

  private final SimWorld world;
  private final SimOptions options;
  private final Stepper time;
  private final Fleet fleet;
  private final Cluster cluster;
  private final WallClocks clocks;
  private final FleetChecks checks;
  private final JobHosts hosts;
  private final FleetFaults faults;
  private final JobOperator operator;
  private final Set<Integer> begun = new TreeSet<>();

  private JobsRun(long seed, SimOptions options) {
    this.options = options;
    world = new SimWorld(seed, options.tracing());
    time = new Stepper(world);
    fleet = Fleet.draw(world.random(), options);
    cluster = Cluster.withDrawnSizes(world, fleet.plan());
    cluster.clientNetwork().entrance().limitSpeed(fleet.handshakeMillis(), fleet.requestMillis());
    clocks = cluster.wallClocks();
    checks = new FleetChecks(world, cluster, fleet);
    hosts = new JobHosts(world, cluster, fleet, checks);
    cluster.clientNetwork().tap(hosts);
    faults = new FleetFaults(world, cluster, fleet.plan(), checks, hosts);
    operator = new JobOperator(world, cluster, fleet, checks);
    cluster.ledger().listen(faults);
  }

  static SimOutcome run(long seed, SimOptions options) {
    JobsRun run = new JobsRun(seed, options);
    SimRun.play(run.world, run::live, run.hosts::exit);
    return run.outcome(seed);
  }

  private void live() {
    CalendarCheck.run(world);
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
    long period = calendar.beginning(calendar.firstMillis() - 1);
    clocks.skipTo(period);
    for (Fleet.Round round : fleet.rounds()) {
      period = Math.max(period, calendar.beginning(clocks.trueMillis()));
      for (int left = round.advance(); left > 0; left--) {
        period = calendar.next(period);
      }
      if (clean && world.now() < fleet.plan().faultMillis() * MILLI) {
        RandomGenerator random = world.random().of("round-times", round.number());
        int actions =
            round.actions() > 0 && begins(round, OPERATOR_OPERATION) ? round.actions() : 0;
        long lateMillis = random.nextLong(calendar.next(period) - period);
        long startMillis =
            period + SeededRandom.oneOf(random, 0L, 0L, -calendar.earlyMillis() / 2, lateMillis);
        clean =
            ((round.advance() > 0 && random.nextInt(4) != 0) || skipsRetryDelay())
                && reportsUntil(startMillis, actions > 0, random);
        clocks.skipTo(startMillis);
        clean = clean && plays(round, actions, random);
      }
    }
    if (clean && comesToRest() && skipsRetryDelay()) {
      reportsUntil(Long.MAX_VALUE, false, world.random().of("last-reports", 0));
    }
  }

  /** While no host runs, all clocks jump to shortly before the end of a long retry delay. */
  private boolean skipsRetryDelay() {
    long millis = checks.attempts().delayLeftMillis() - DELAY_REST_MILLIS;
    if (millis <= 0 || !hosts.isIdle() || !faults.areOver()) {
      return true;
    }
    world.coverage().mark("jobs: long retry delay passes");
    cluster.peers().forEach(it -> it.clock().jump(world.now(), millis * MILLI));
    clocks.skipTo(clocks.trueMillis() + millis);
    checks.clocksJumped(millis * MILLI);
    return time.pass(DELAY_REST_MILLIS - 500) && everyPeerServes();
  }

  private boolean plays(Fleet.Round round, int actions, RandomGenerator random) {
    world.note("cron", round::toString);
    world.coverage().mark(fleet.isBurst() ? "jobs: burst" : "jobs: round");
    long spreadNanos = SeededRandom.oneOf(random, 2 * MILLI, 100 * MILLI);
    for (int host = 0; host < round.hosts(); host++) {
      boolean startsInFault = !round.faults().isEmpty() && host > 0 && random.nextInt(4) == 0;
      long delayNanos = random.nextLong(startsInFault ? 2_000 * MILLI : spreadNanos);
      if (begins(round, host)) {
        hosts.start(round, host, delayNanos);
      }
    }
    for (int number = 0; number < round.faults().size(); number++) {
      if (begins(round, FAULT_OPERATION + number)) {
        int operation = ScheduleFilter.operation(round.number(), number);
        faults.plan(round.faults().get(number), number > 0, operation);
      }
    }
    long longMillis = JobHosts.LONG_WORK_MILLIS;
    boolean clean = true;
    for (int left = actions; left > 0; left--) {
      clean = clean && time.pass(Fleet.anyMillis(random, 10, longMillis)) && operates(random);
    }
    if (round.overlaps()) {
      return clean && time.pass(SeededRandom.between(random, longMillis / 5, longMillis / 2));
    }
    return clean && comesToRest();
  }

  /** No clock is skipped before the leader has read the request. */
  private boolean operates(RandomGenerator random) {
    operator.act(random);
    return time.pass(5);
  }

  private boolean begins(Fleet.Round round, int number) {
    int operation = ScheduleFilter.operation(round.number(), number);
    return options.kept().keepsOperation(operation) && begun.add(operation);
  }

  /** Every start has its answer, and no run is left. A retry delay may go on. */
  private boolean comesToRest() {
    boolean wasFaulty = !faults.areOver();
    return time.isMet(DAY_MILLIS, faults::areOver)
        && time.await(
            "job-run",
            ROUND_MILLIS_MAX,
            () -> hosts.isIdle() && cluster.ledger().open().stream().allMatch(Ledger.Stake::isKept),
            () -> "still running: " + hosts.running() + " with " + cluster.ledger().open())
        && (!wasFaulty || everyPeerServes());
  }

  private boolean everyPeerServes() {
    return Liveness.everyPeerServes(world, time, cluster::peers);
  }

  /** Lists the jobs at some of the instants before this one at which their state may change. */
  private boolean reportsUntil(long untilMillis, boolean operated, RandomGenerator random) {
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
            .flatMap(it -> LongStream.of(it - 200, it))
            .filter(it -> now < it && it <= untilMillis && random.nextBoolean())
            .sorted()
            .toArray();
    boolean clean = reportsAt(now);
    for (long instant : instants) {
      clean = clean && reportsAt(instant);
      if (clean && operated && random.nextInt(3) == 0) {
        clean = operates(random);
      }
    }
    return clean;
  }

  /** While hosts run, the jobs may change before a list arrives. During a fault, none may. */
  private boolean reportsAt(long millis) {
    clocks.skipTo(millis);
    ReportCheck reports = checks.reports();
    if (!faults.areOver()) {
      reports.look();
      return time.pass(5);
    }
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
    return SimOutcome.withoutHistories(
        seed, options, world, cluster, hosts.leases(), begun, fleet.lines());
  }
}
