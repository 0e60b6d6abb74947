package io.holdfast.chaos.sim.clients;

import io.holdfast.api.Request;
import io.holdfast.api.RunOutcome;
import io.holdfast.chaos.sim.checks.FleetChecks;
import io.holdfast.chaos.sim.checks.JobStart;
import io.holdfast.chaos.sim.checks.ReportCheck;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.plan.Fleet;
import io.holdfast.chaos.sim.plan.JobCalendar;
import io.holdfast.chaos.sim.plan.ScheduleFilter;
import io.holdfast.client.ClientListener;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.JobPeriod;
import io.holdfast.client.Lease;
import io.holdfast.client.PeriodLock;
import io.holdfast.raft.sim.PeerClock;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * The hosts of the attack {@code jobs}. As under cron, each start is a new process, which asks for
 * the jobs and closes its client when it is done.
 */
public final class JobHosts implements ClientNetwork.Tap {
  /** Long enough for all standbys to queue, and for a fault or the next period to meet the work. */
  public static final long LONG_WORK_MILLIS = 1_000;

  private static final long WORK_MILLIS_MAX = 60;
  private static final long DAY_MILLIS = 86_400_000;
  private static final long STANDBY_MILLIS = 60_000;

  private final SimWorld world;
  private final Cluster cluster;
  private final Fleet fleet;
  private final FleetChecks checks;
  private final List<JobProcess> processes = new ArrayList<>();
  private int planned;
  private long leases;

  /** The latest round in which work has begun. */
  private int workedIn = -1;

  public JobHosts(SimWorld world, Cluster cluster, Fleet fleet, FleetChecks checks) {
    this.world = world;
    this.cluster = cluster;
    this.fleet = fleet;
    this.checks = checks;
  }

  /** A host starts its process for this round, after a delay. */
  public void start(Fleet.Round round, int number, long delayNanos) {
    RandomGenerator random =
        world.random().of("job-host", ScheduleFilter.operation(round.number(), number));
    start(round, number, delayNanos, random);
  }

  private void start(Fleet.Round round, int number, long delayNanos, RandomGenerator random) {
    planned++;
    world.after(
        delayNanos,
        () -> {
          planned--;
          JobProcess process = new JobProcess(round, number, random);
          processes.add(process);
          checks.follow(process.host);
          process.host.execute(() -> fleet.jobs().forEach(process::ask));
        });
  }

  /** Whether no process runs or is about to start. */
  public boolean isIdle() {
    return planned == 0 && processes.isEmpty();
  }

  /** The processes that are running, for a message. */
  public List<String> running() {
    return processes.stream().map(it -> it.host.name() + " of round " + it.round.number()).toList();
  }

  public long leases() {
    return leases;
  }

  /** Kills the processes that are working, and half of the others. */
  public void crash(RandomGenerator choices) {
    for (JobProcess process : List.copyOf(processes)) {
      if (!process.host.isClosed() && (!process.works.isEmpty() || choices.nextBoolean())) {
        world.note(process.host.name(), () -> "crashes");
        process.end();
      }
    }
  }

  /**
   * Stops most processes in an orderly way within that time, and starts half of them again. Those
   * that work go first, and some standbys stop only as they confirm their start.
   */
  public void deploy(long nanos, RandomGenerator choices) {
    for (JobProcess process : processes) {
      if (process.works.isEmpty() && choices.nextInt(3) == 0) {
        process.stopsAtItsConfirmation = true;
      } else if (choices.nextInt(8) != 0) {
        long delayNanos = process.works.isEmpty() ? choices.nextLong(nanos) : 0;
        world.after(delayNanos, () -> process.host.execute(process::stop));
      }
    }
  }

  @Override
  public void sent(ClientNetwork.Exchange exchange) {
    if (exchange.request() instanceof Request.Start) {
      processes.stream()
          .filter(it -> it.host == exchange.client() && it.stopsAtItsConfirmation)
          .forEach(it -> it.host.execute(it::stop));
    }
  }

  /** Ends the threads of all clients. The run is over. */
  public void exit() {
    processes.forEach(it -> it.host.exit());
  }

  private final class JobProcess implements ClientListener {
    private final Fleet.Round round;
    private final RandomGenerator random;
    private final ClientHost host;
    private final List<CompletableFuture<RunOutcome>> works = new ArrayList<>();
    private int calls;
    private boolean stopsAtItsConfirmation;

    private JobProcess(Fleet.Round round, int number, RandomGenerator random) {
      this.round = round;
      this.random = random;
      long skewMillis = 1 + fleet.calendar().earlyMillis() / 10;
      this.host =
          new ClientHost(
              world,
              cluster.clientNetwork(),
              new ClientHost.Settings(
                  number,
                  cluster.endpoints(),
                  Duration.ofMillis(fleet.plan().client().ttlMillis()),
                  Duration.ofMillis(fleet.plan().client().requestTimeoutMillis()),
                  new PeerClock(0, 0),
                  cluster.wallClocks().aheadOfClient(number)
                      + random.nextLong(-skewMillis, skewMillis),
                  cluster.sizes().windows(),
                  fleet.callerOf(world.random(), number)),
              random,
              this);
    }

    @Override
    public void sessionLost(long session, String reason) {
      world.note(host.name(), () -> "lost session " + session + ": " + reason);
      checks.sessions().lost(session, reason);
    }

    /** Usually now; otherwise on either side of the margin for early starts, or in the past. */
    private long startMillis(long nowMillis) {
      JobCalendar calendar = fleet.calendar();
      return switch (random.nextInt(20)) {
        case 0, 1 -> calendar.periodOf(nowMillis) - calendar.earlyMillis() - random.nextInt(2);
        case 2 -> nowMillis - Fleet.anyMillis(random, 1_000, 366 * DAY_MILLIS);
        default -> nowMillis;
      };
    }

    /**
     * Negative without a limit. No host waits out a long retry delay, which passes between rounds.
     */
    private long waitMillis(Fleet.Job job, boolean standsBy) {
      if (job.hasLongDelay()) {
        return Fleet.anyMillis(random, 300, 3 * LONG_WORK_MILLIS);
      }
      long shortMillis = standsBy ? 1 + random.nextLong(STANDBY_MILLIS / 6) : 0;
      return SeededRandom.oneOf(
          random,
          -1L,
          Fleet.anyMillis(random, STANDBY_MILLIS, DAY_MILLIS),
          STANDBY_MILLIS,
          fleet.isBurst() ? STANDBY_MILLIS : shortMillis);
    }

    /** Most hosts stand by, and a few only try. */
    private void ask(Fleet.Job shared) {
      Fleet.Job job =
          host.caller().optionsOf(random.nextInt(12) == 0 ? shared.edited(random) : shared);
      long startMillis = startMillis(host.wallClockMillis());
      JobPeriod name = fleet.calendar().name(random, startMillis, host.wallClockMillis());
      boolean standsBy = fleet.isBurst() || random.nextInt(6) != 0;
      long waitMillis = waitMillis(shared, standsBy);
      JobStart start =
          checks
              .periods()
              .asks(host, job.lock(), fleet.calendar().periodOf(startMillis), waitMillis, standsBy);
      checks.attempts().asks(start, job);
      PeriodLock lock = withOptions(job, host.client().lock(job.lock()).owner(start.owner), name);
      calls++;
      new JobCall(
              world,
              checks.periods(),
              start,
              this::work,
              skip -> {
                skip.ifPresent(answer -> checks.attempts().skipped(start, answer));
                if (--calls == 0) {
                  close();
                }
              })
          .ask(
              standsBy ? lock.standBy() : lock,
              waitMillis < 0 ? ChronoUnit.FOREVER.getDuration() : Duration.ofMillis(waitMillis),
              random.nextBoolean());
    }

    private static PeriodLock withOptions(Fleet.Job job, DistributedLock plain, JobPeriod name) {
      DistributedLock bounded =
          job.maxHoldMillis() == 0 ? plain : plain.maxHold(Duration.ofMillis(job.maxHoldMillis()));
      PeriodLock lock = bounded.oncePer(name).retryDelay(Duration.ofMillis(job.retryDelayMillis()));
      lock = job.maxAttempts() == 0 ? lock : lock.maxAttempts(job.maxAttempts());
      return job.lateAfterMillis() == 0
          ? lock
          : lock.lateAfter(Duration.ofMillis(job.lateAfterMillis()));
    }

    private CompletableFuture<RunOutcome> work(Lease lease) {
      leases++;
      lease.reportExitCode(ReportCheck.exitCodeOf(lease.token()));
      checks.attempts().works(lease);
      boolean isFirst = workedIn < round.number();
      workedIn = Math.max(workedIn, round.number());
      boolean isLong = isFirst && (round.overlaps() || !round.faults().isEmpty());
      CompletableFuture<RunOutcome> work = new CompletableFuture<>();
      works.add(work);
      world.afterMillis(
          isLong ? random.nextLong(LONG_WORK_MILLIS) : random.nextLong(WORK_MILLIS_MAX),
          () -> host.execute(() -> finish(work, drawOutcome())));
      return work;
    }

    private RunOutcome drawOutcome() {
      if (random.nextInt(100) < round.successPercent()) {
        return RunOutcome.SUCCEEDED;
      }
      return random.nextInt(4) == 0 ? RunOutcome.GIVEN_BACK : RunOutcome.FAILED;
    }

    private void finish(CompletableFuture<RunOutcome> work, RunOutcome outcome) {
      if (works.removeIf(it -> it == work)) {
        work.complete(outcome);
      }
    }

    /** The work ends just in time, is interrupted or ends after the close. No answer is awaited. */
    private void stop() {
      if (host.isClosed()) {
        return;
      }
      world.coverage().mark("jobs: " + (works.isEmpty() ? "standby" : "worker") + " stopped");
      for (CompletableFuture<RunOutcome> work : List.copyOf(works)) {
        if (random.nextInt(4) != 0) {
          finish(work, SeededRandom.oneOf(random, RunOutcome.SUCCEEDED, RunOutcome.FAILED));
        }
      }
      close();
      if (random.nextBoolean()) {
        start(round, host.number(), random.nextLong(LONG_WORK_MILLIS * 100_000), random);
      }
    }

    private void close() {
      if (host.isClosed()) {
        return;
      }
      world.note(host.name(), () -> "is closed");
      long beganNanos = world.now();
      var unused =
          host.closeClient()
              .thenRun(
                  () -> {
                    checks.sessions().closed(host, beganNanos);
                    world.afterMillis(1, this::end);
                  });
    }

    private void end() {
      host.crash();
      processes.remove(this);
    }
  }
}
