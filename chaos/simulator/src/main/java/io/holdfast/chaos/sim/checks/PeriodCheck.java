package io.holdfast.chaos.sim.checks;

import io.holdfast.api.RunOutcome;
import io.holdfast.api.Skip;
import io.holdfast.chaos.sim.checks.PeriodModel.Refusal;
import io.holdfast.chaos.sim.checks.PeriodModel.Try;
import io.holdfast.chaos.sim.cluster.Backup;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger.Asked;
import io.holdfast.chaos.sim.cluster.Ledger.Stake;
import io.holdfast.chaos.sim.plan.Jobs;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.InvalidRequestException;
import io.holdfast.client.JobRun;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.OutcomeUnknownException;
import io.holdfast.client.PeriodResult;
import io.holdfast.client.SessionLostException;
import io.holdfast.client.UnavailableException;
import io.holdfast.locks.command.Limit;
import io.holdfast.raft.sim.SimWorld;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * Judges what the starts of jobs are told, against what {@link PeriodLog} saw in the log. Every
 * answer is true, and a {@linkplain Calm steady} standby gets one. As no period is skipped without
 * a cause, an open period runs if such a standby waits for it.
 */
public final class PeriodCheck {
  private static final String CHECK = "period-answer";
  private static final long ANSWER_MILLIS_MAX = 3_000;

  /** A standby's longest pause between two tries, and a request timeout for the next one. */
  private static final long RETRY_NANOS_MAX = 15_000_000_000L;

  private final SimWorld world;
  private final Cluster cluster;
  private final Calm calm;
  private final Causes causes;
  private final LostRuns losses;
  private final SessionCheck sessions;
  private final ProgressCheck progress;
  private final PeriodLog log;
  private final Map<String, JobStart> byOwner = new HashMap<>();
  private final List<JobStart> unanswered = new ArrayList<>();

  PeriodCheck(
      SimWorld world,
      Cluster cluster,
      Calm calm,
      Causes causes,
      SessionCheck sessions,
      ProgressCheck progress) {
    this.world = world;
    this.cluster = cluster;
    this.calm = calm;
    this.causes = causes;
    this.losses = new LostRuns(world, sessions, causes);
    this.sessions = sessions;
    this.progress = progress;
    this.log = new PeriodLog(world, cluster, losses, this::startOf);
    Jobs.LOCKS.forEach(cluster.ledger()::follow);
    cluster.ledger().listen(log);
  }

  PeriodModel modelOf(String lock) {
    return log.modelOf(lock);
  }

  /** The cluster begins with this state of another. */
  public void restoredFrom(Backup backup) {
    log.restoredFrom(backup);
  }

  JobStart startOf(Asked asked) {
    return Objects.requireNonNull(byOwner.get(asked.owner()), asked.owner());
  }

  /**
   * A host starts a job.
   *
   * @param waitMillis negative without a limit
   */
  public JobStart asks(
      ClientHost host, String lock, long periodMillis, long waitMillis, boolean standsBy) {
    JobStart start =
        new JobStart("start-" + byOwner.size(), host, lock, periodMillis, waitMillis, world.now());
    start.standsBy = standsBy;
    start.refusable =
        periodMillis > cluster.wallClocks().earliestMillis() + cluster.aheadMillisMax();
    byOwner.put(start.owner, start);
    unanswered.add(start);
    world.note(host.name(), () -> "asks as " + start);
    return start;
  }

  /** The work begins. */
  public void granted(JobStart start, Lease lease) {
    Try grant = start.grants.get(lease.token());
    if (start.answered
        || grant == null
        || grant.number() != lease.attempt()
        || grant.periodMillis() != millis(lease.period().orElse(null))) {
      world.violate(
          CHECK,
          "%s runs attempt %d of %s under %s, but the log granted %s"
              .formatted(start, lease.attempt(), lease.period(), lease, start.grants));
    }
    start.answered = true;
    start.hold = cluster.ledger().hold(start.lock, lease.token()).orElse(null);
    if (start.hold != null && start.hold.isUnconfirmed()) {
      world.violate(CHECK, start + " begins its work before the log has confirmed its start");
    }
  }

  private static long millis(@Nullable Instant instant) {
    return instant == null ? 0 : instant.toEpochMilli();
  }

  /** The start is told that its period is running, done or superseded. */
  public void skipped(JobStart start, PeriodResult result) {
    start.answered = true;
    Try cause =
        result.run().filter(it -> it.period().isPresent()).map(PeriodCheck::tryOf).orElse(null);
    Refusal told = new Refusal(Skip.Reason.valueOf(result.status().name()), cause);
    if (millis(result.period()) != start.periodMillis) {
      world.violate(CHECK, start + " is told: " + result);
    } else if (start.refusals.stream().anyMatch(it -> isShownAs(it, told))) {
      world.coverage().mark("period: told " + told.reason().wireName());
    } else if (namesALaterHolder(start, told)) {
      world.coverage().mark("period: told of an attempt that began after the skip");
    } else if (told.equals(new Refusal(Skip.Reason.RUNNING, null)) && mayBeWithdrawn(start)) {
      world.coverage().exempt("period-answer: overdue wait withdrawn by its client");
    } else {
      world.violate(
          CHECK, "%s is told: %s; the log says %s".formatted(start, result, start.refusals));
    }
  }

  /** If no attempt ran when the wait ended, the response names one that runs when it is sent. */
  private boolean namesALaterHolder(JobStart start, Refusal told) {
    return start.refusals.contains(new Refusal(Skip.Reason.RUNNING, null))
        && modelOf(start.lock).grants().stream()
            .filter(it -> it.token() > start.tokenAtRefusal)
            .map(it -> new Refusal(Skip.Reason.RUNNING, it.ended(RunOutcome.RUNNING)))
            .anyMatch(it -> isShownAs(it, told));
  }

  /** The response to a withdrawal names no holder to a principal. */
  private boolean isShownAs(Refusal decided, Refusal told) {
    return decided.equals(told)
        || (cluster.tenancy().principals() && decided.anonymous().equals(told));
  }

  private static boolean mayBeWithdrawn(JobStart start) {
    return start.stake != null
        && start.waitMillis >= 0
        && start.host.nanoTime() - start.askedAtHostNanos > start.waitMillis * 1_000_000;
  }

  private static Try tryOf(JobRun run) {
    return new Try(
        millis(run.period().orElse(null)),
        run.attempt(),
        run.token(),
        RunOutcome.valueOf(run.outcome().name()));
  }

  /** The acquire fails or is cancelled, and no work has begun. */
  public void failed(JobStart start, Throwable failure) {
    start.answered = true;
    if (failure instanceof InvalidRequestException invalid
        && start.refusable
        && invalid.field().orElse("").equals("period")) {
      world.coverage().mark("period: refused as ahead");
    } else if (failure instanceof InvalidRequestException
        || !(failure instanceof HoldfastException || failure instanceof CancellationException)) {
      world.violate(CHECK, start + " fails without a cause: " + failure);
    } else if (start.standsBy && isTransient(failure) && hasTimeLeft(start)) {
      world.violate(CHECK, start + " stops standing by before its time is up: " + failure);
    } else if (start.waitMillis < 0) {
      progress.ended(start.host, "unbounded standby", start.askedNanos, failure);
    } else if (!(failure instanceof LeaseLostException)) {
      progress.waited(start.host, start.askedNanos, start.waitMillis);
      long lastTryNanos = start.standsBy ? world.now() - RETRY_NANOS_MAX : 0;
      long sinceNanos = Math.max(start.askedNanos, lastTryNanos);
      progress.tried(start.host, start.askedNanos, sinceNanos, start.waitMillis, failure);
    }
  }

  private static boolean isTransient(Throwable failure) {
    return failure instanceof UnavailableException
        || failure instanceof OutcomeUnknownException
        || failure instanceof SessionLostException;
  }

  private static boolean hasTimeLeft(JobStart start) {
    return start.waitMillis < 0
        || start.host.nanoTime() - start.askedAtHostNanos < start.waitMillis * 1_000_000;
  }

  /** The work is over, and the application reports this. */
  public void reports(JobStart start, RunOutcome outcome) {
    start.reported = outcome;
  }

  /**
   * The call that reports a success has ended.
   *
   * @param failure null if it returned
   */
  public void succeeded(JobStart start, @Nullable Throwable failure) {
    Stake hold = Objects.requireNonNull(start.hold);
    boolean recorded = start.recorded == RunOutcome.SUCCEEDED;
    if (failure == null && recorded) {
      world.coverage().mark("period: success confirmed");
    } else if (failure instanceof LeaseLostException && !recorded && mayBeLost(start, hold)) {
      start.toldUnrecorded = true;
      world.coverage().mark("period: success reported as unrecorded");
    } else if (failure instanceof OutcomeUnknownException && mayBeUnknown(start, hold, failure)) {
      world.coverage().mark("period: success reported as unknown");
    } else {
      world.violate(
          CHECK,
          "the success of %s ends with %s, and the log has its run as %s"
              .formatted(
                  start,
                  Objects.requireNonNullElse(failure, "a confirmation"),
                  Objects.requireNonNullElse(start.recorded, RunOutcome.RUNNING)));
    }
  }

  private boolean mayBeLost(JobStart start, Stake hold) {
    return start.mayHaveReachedMaximum(hold)
        || losses.mayBeRefused(start, hold)
        || ((hold.end != null || mayGiveUp(start, hold)) && losses.hasCause(start, hold));
  }

  /**
   * A closing client ends the call, and {@link LostRuns} requires that it still records the run.
   */
  private boolean mayBeUnknown(JobStart start, Stake hold, Throwable failure) {
    return start.host.isClosed()
        || lostItsResponse(failure)
        || losses.mayBeRefused(start, hold)
        || (mayGiveUp(start, hold) && losses.hasCause(start, hold));
  }

  /** The exception has its own code, and keeps the field of {@code request-too-old}. */
  private boolean lostItsResponse(Throwable failure) {
    return (cluster.sizes().windows().requests() > cluster.tenancy().limit(Limit.CACHED_ANSWERS)
            || cluster.sizes().hasSmallState())
        && failure instanceof HoldfastException unknown
        && unknown.field().orElse("").equals("requestId")
        && unknown.value().isPresent();
  }

  /** Besides a refusal, only the end of the session ends the retries of a success. */
  private boolean mayGiveUp(JobStart start, Stake hold) {
    return sessions.mayBeGivenUp(hold.session.id(), start.host);
  }

  boolean isUnwanted(Stake stake) {
    JobStart start = byOwner.get(stake.asked.owner());
    return start != null && start.answered && (start.hold != stake || start.reported != null);
  }

  void tick() {
    unanswered.removeIf(it -> it.answered || it.host.isDead());
    for (JobStart start : unanswered) {
      if (start.refusedNanos != 0
          && world.now() - start.refusedNanos > ANSWER_MILLIS_MAX * 1_000_000
          && calm.isSteady(start.host, start.askedNanos)) {
        world.violate(
            CHECK,
            "%s has not learned %s in %d ms".formatted(start, start.refusals, ANSWER_MILLIS_MAX));
      }
      long dueNanos = world.now() - RETRY_NANOS_MAX;
      if (outOfQueueSince(start) < dueNanos && !causes.explain(start.host, dueNanos)) {
        world.violate(CHECK, start + " can reach a healthy majority, but neither waits nor runs");
      }
    }
  }

  private long outOfQueueSince(JobStart start) {
    Stake stake = start.stake;
    if (stake == null) {
      return start.askedNanos;
    }
    return stake.isHold() ? stake.beganNanos : stake.end == null ? world.now() : stake.endedNanos;
  }
}
