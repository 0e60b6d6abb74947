package io.holdfast.cli.job;

import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.text.Durations;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.LossReason;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Runs a command under a granted lease, decides the outcome, and releases the lease with it. */
final class JobAttempt {
  /**
   * Where {@code holdfast lock} and {@code holdfast once} differ.
   *
   * @param childrenWait how long processes may run on after the command has exited
   * @param awaitsDaemons whether that time goes on while only daemons remain
   * @param childrenMustFinish whether the attempt fails if work outlasts that time
   */
  record Rules(
      Duration childrenWait,
      boolean awaitsDaemons,
      boolean childrenMustFinish,
      Duration keepFor,
      boolean keepAfterFailure) {}

  /** What the command line asks for. */
  record Plan(
      List<String> command,
      Duration grace,
      boolean stopsCommandFirst,
      Duration maxHold,
      PeriodOptions period,
      Rules rules) {}

  enum Outcome {
    SUCCEEDED,
    /** The work has finished under the lock, but the service has not confirmed the success. */
    UNCONFIRMED,
    /** The command has failed by itself. */
    FAILED,
    /** The work was terminated at a time limit. */
    TIMED_OUT,
    GIVEN_BACK,
    NOT_STARTED,
    LOST,
    /** An administrator has force-released the lock. */
    REVOKED
  }

  /** How an attempt has ended. Its number is 0 without a period. */
  record Result(Outcome outcome, int exitCode, int number) {}

  private final Lease lease;
  private final Plan plan;
  private final OrderlyExit exit;
  private final JobSignals signals;
  private final JobOutput output;
  private final JobDeadlines deadlines;
  private final CountDownLatch jobIsGone = new CountDownLatch(1);
  private final AtomicBoolean lost = new AtomicBoolean();
  private volatile long startNanos;
  private volatile boolean revoked;

  /** Whether the service has ended the hold or its session. */
  private volatile boolean takenAway;

  private volatile boolean overdue;
  private volatile boolean working = true;

  JobAttempt(Lease lease, Plan plan, OrderlyExit exit, JobSignals signals, JobOutput output) {
    this.lease = lease;
    this.plan = plan;
    this.exit = exit;
    this.signals = signals;
    this.output = output;
    this.deadlines = new JobDeadlines(lease.sessionTtl(), lease.sessionGrace(), lease::remaining);
  }

  Result run() throws InterruptedException {
    if (!awaitTimeToWork()) {
      output.say("the lease on " + lease.lock() + " was lost before the command could start");
      endDelay();
      return result(Outcome.LOST, ExitCodes.LEASE_LOST);
    }
    startNanos = System.nanoTime();
    Job job;
    try {
      Job.Terms terms = new Job.Terms(deadlines, plan.grace());
      job = signals.start(() -> exit.start(plan.command(), variables(), terms, this::stop));
    } catch (IOException e) {
      output.say("the command could not be started: " + e.getMessage());
      release(Duration.ZERO, true);
      return result(Outcome.NOT_STARTED, ExitCodes.COMMAND_NOT_STARTED);
    }
    watch(job);
    int exitCode = job.awaitEnd();
    boolean heldToTheEnd = lease.isValid();
    // The command may have died of a stop signal that its children are still handling.
    exit.stayIfSignalledWhile(signals::isGroupSignalled);
    Duration childrenWait = childrenWait(exitCode);
    boolean failedAfterCtrlC = signals.commandExited(exitCode);
    working = heldToTheEnd && !childrenWait.isZero();
    if (!plan.rules().awaitsDaemons()) {
      job.awaitNoDaemons();
    }
    if (working && failedAfterCtrlC) {
      job.terminateMissedByCtrlC(childrenWait);
    }
    job.endAfter(working ? childrenWait : Duration.ZERO);
    working = false;
    jobIsGone.countDown();
    exit.stayIfSignalled();
    if ((!heldToTheEnd || job.wasEndedByGuard()) && !lost.getAndSet(true)) {
      output.say("the lease on " + lease.lock() + " was lost before the command was seen to exit");
    }
    output.name(job.terminated(), !lost.get() && !overdue);
    if (lost.get()) {
      endDelay();
      return result(revoked ? Outcome.REVOKED : Outcome.LOST, ExitCodes.LEASE_LOST);
    }
    return finish(job, exitCode);
  }

  /**
   * After an outage, a grant can arrive before the next keep-alive is acknowledged.
   *
   * @return false if the lease was lost first
   */
  private boolean awaitTimeToWork() throws InterruptedException {
    CountDownLatch loss = new CountDownLatch(1);
    lease.onLost(
        reason -> {
          takenAway = isTakenAway(reason);
          loss.countDown();
        });
    while (deadlines.untilSigterm().isNegative() || !lease.isValid()) {
      if (loss.await(deadlines.tick().toMillis(), TimeUnit.MILLISECONDS)) {
        return false;
      }
    }
    return true;
  }

  /** After a failure, a log filter or a mailer may finish, but the next attempt is waiting. */
  private Duration childrenWait(int exitCode) {
    Duration limit = Durations.shorter(plan.rules().childrenWait(), holdLeft());
    return exitCode == ExitCodes.OK ? limit : Durations.shorter(limit, plan.grace());
  }

  private Duration holdLeft() {
    Duration left = plan.maxHold().minusNanos(System.nanoTime() - startNanos);
    return left.isNegative() ? Duration.ZERO : left;
  }

  private Result finish(Job job, int commandsCode) {
    Outcome outcome = outcome(job, commandsCode);
    int exitCode = outcome == Outcome.TIMED_OUT ? ExitCodes.LEASE_LOST : commandsCode;
    if (outcome == Outcome.TIMED_OUT && holdLeft().isZero()) {
      lease.reportMaxHold();
    }
    if (lease.period().isEmpty()) {
      boolean keeps = outcome == Outcome.SUCCEEDED || plan.rules().keepAfterFailure();
      release(keeps ? plan.rules().keepFor() : Duration.ZERO, false);
    } else if (outcome == Outcome.SUCCEEDED) {
      return recordSuccess();
    } else {
      lease.reportExitCode(exitCode);
      release(Duration.ZERO, outcome == Outcome.GIVEN_BACK || outcome == Outcome.NOT_STARTED);
    }
    return result(outcome, exitCode);
  }

  private Outcome outcome(Job job, int exitCode) {
    if (overdue) {
      return Outcome.TIMED_OUT;
    }
    if (job.failedToStart()) {
      return Outcome.NOT_STARTED;
    }
    if (exitCode != ExitCodes.OK) {
      return plan.period().givesBack(exitCode) ? Outcome.GIVEN_BACK : Outcome.FAILED;
    }
    if (plan.rules().childrenMustFinish() && hasTerminated(job, Job.Role.WORK)) {
      output.say(
          "the work is unfinished: let the command wait for its children or stop them, or raise --children-wait"
              + " (with 'holdfast lock', 0s terminates them without failing)");
      return Outcome.TIMED_OUT;
    }
    if (lease.period().isPresent()) {
      warnOfUnfinishedWork(job);
    }
    return Outcome.SUCCEEDED;
  }

  private static boolean hasTerminated(Job job, Job.Role role) {
    return job.terminated().stream().anyMatch(it -> it.role() == role);
  }

  private void warnOfUnfinishedWork(Job job) {
    String advice =
        "; the run counts as a success. To change the user, put su before holdfast, or use setpriv";
    List<String> strays = job.strays();
    if (!strays.isEmpty()) {
      output.warnOfProcesses(
          "unfinished work may still run as another user (pid "
              + String.join(", ", strays)
              + ")"
              + advice);
    } else if (plan.rules().childrenMustFinish() && hasTerminated(job, Job.Role.UNKNOWN)) {
      output.warnOfProcesses("that was a daemon, or unfinished work under su" + advice);
    }
  }

  /** Releases the lease of a period whose work has finished. */
  Result recordSuccess() {
    try {
      lease.reportExitCode(ExitCodes.OK);
      lease.succeed();
      return result(Outcome.SUCCEEDED, ExitCodes.OK);
    } catch (HoldfastException e) {
      output.say("the command has succeeded, but " + e.getMessage());
      return result(
          Outcome.UNCONFIRMED,
          e instanceof LeaseLostException ? ExitCodes.LEASE_LOST : ExitCodes.OUTCOME_UNKNOWN);
    }
  }

  private Result result(Outcome outcome, int exitCode) {
    return new Result(outcome, exitCode, lease.attempt());
  }

  private void watch(Job job) {
    lease.onAtRisk(
        () ->
            output.progress("keep-alives are not being acknowledged; the lease may be lost soon"));
    lease.onLost(reason -> loseTo(job, reason));
    if (!plan.maxHold().equals(Durations.FOREVER)) {
      inBackground("max-hold", () -> endIfOverdue(job));
    }
    inBackground("sigterm", () -> at(deadlines::untilSigterm, () -> endBeforeLoss(job)));
    inBackground("sigkill", () -> at(deadlines::untilSigkill, job::kill));
  }

  /** After {@code --max-hold} the job has its SIGTERM, and the lease is meant to run out. */
  private void endBeforeLoss(Job job) {
    if (!holdLeft().isZero()) {
      loseTo(job, LossReason.EXPIRED);
    }
  }

  private static void inBackground(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
  }

  /** Waits for a deadline that can move, and then acts, unless the job is gone. */
  private void at(Supplier<Duration> until, Runnable action) {
    try {
      for (Duration left = until.get(); !left.isNegative(); left = until.get()) {
        long nanos = Durations.shorter(left, deadlines.tick()).toNanos();
        if (jobIsGone.await(nanos, TimeUnit.NANOSECONDS)) {
          return;
        }
      }
      action.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void endIfOverdue(Job job) {
    try {
      if (!job.endsWithin(plan.maxHold())) {
        overdue = true;
        output.say(
            "--max-hold "
                + Durations.exact(plan.maxHold().toMillis())
                + " has elapsed; ending the command");
        job.end();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void stop(Job job) throws InterruptedException {
    job.stop(signals.reachOfStop(), signals.isStopBySigint(), plan.stopsCommandFirst(), holdLeft());
    working = false;
    output.name(job.terminated(), false);
    if (plan.rules().keepAfterFailure()) {
      release(plan.rules().keepFor(), false);
    }
  }

  private Map<String, String> variables() {
    Map<String, String> variables = new HashMap<>();
    variables.put("HOLDFAST_TOKEN", Long.toString(lease.token()));
    variables.put("HOLDFAST_LOCK", lease.lock());
    variables.put("HOLDFAST_SESSION", Long.toString(lease.session()));
    if (lease.period().isPresent()) {
      variables.put("HOLDFAST_PERIOD", plan.period().format(lease.period().get()));
      variables.put("HOLDFAST_ATTEMPT", Integer.toString(lease.attempt()));
    }
    return variables;
  }

  private void loseTo(Job job, LossReason reason) {
    if (reason == LossReason.REVOKED) {
      revoked = true;
    }
    if (isTakenAway(reason)) {
      takenAway = true;
    }
    if (working && !lost.getAndSet(true)) {
      boolean mayBeAdded = reason == LossReason.REVOKED || reason == LossReason.HOLD_EXPIRED;
      String why = reason + (mayBeAdded ? ", for it or for a lock that the command added" : "");
      output.say("the lease on " + lease.lock() + " is lost (" + why + "); ending the command");
      end(job);
    }
  }

  private static boolean isTakenAway(LossReason reason) {
    return reason == LossReason.REVOKED || reason == LossReason.SESSION_ENDED;
  }

  /** No process of the job is left, so a revoked hold need not keep the next waiter out. */
  private void endDelay() {
    if (takenAway) {
      try {
        lease.finish(Duration.ZERO);
      } catch (HoldfastException expected) {
        // It reports the loss, which is known.
      }
    }
  }

  private static void end(Job job) {
    try {
      job.end();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void release(Duration keep, boolean didNoWork) {
    try {
      if (didNoWork) {
        lease.giveBack();
      } else {
        lease.release(keep);
      }
    } catch (HoldfastException e) {
      String problem =
          keep.isZero()
              ? "the lock was not released cleanly: "
              : "--keep-for is not confirmed, so it may run again too soon: ";
      output.say((didNoWork ? "" : "the command is done, but ") + problem + e.getMessage());
    }
  }
}
