package io.holdfast.locks;

import io.holdfast.api.JobState;
import io.holdfast.api.JobTiming;
import io.holdfast.api.Run;
import io.holdfast.api.RunOutcome;
import io.holdfast.locks.command.LockName;
import java.util.Objects;

/**
 * Judges a job's record by a wall clock. It only reads, so that clock stays out of the replicated
 * state. It needs no calendar, so it is cheap enough for all jobs. Instants are milliseconds since
 * the epoch.
 *
 * @param hasMissed whether {@link JobState#MISSED} applies, even if another state comes first
 * @param dueMillis as in {@link io.holdfast.api.JobStatus}
 */
public record JobHealth(LockName lock, JobState state, boolean hasMissed, long dueMillis) {
  /** How long after its end a bad period is reported, once a later one has been granted. */
  private static final long REPORTED_MILLIS = 86_400_000;

  static JobHealth of(LockRecord lock, long now) {
    Job job = Objects.requireNonNull(lock.job);
    JobTiming timing = job.timing();
    Run last = job.record().lastAttempt();
    boolean isRunning = job.running() != null;
    boolean isUndone = !isRunning && last.outcome() != RunOutcome.SUCCEEDED;
    boolean hasFailed = isUndone && job.attemptsOf(last.periodMillis()) > 0;
    boolean isRetry = isRunning && last.attempt() > 1;
    long unstarted = isUndone && !hasFailed ? last.periodMillis() : timing.nextMillis();
    long due = timing.isDueKnown() ? unstarted : 0;
    // A record of feature level 8 has no timing, and gets none if its job never runs again. If it
    // is overdue, a run is late, but only a calendar (which has a zone) says that a period ended.
    boolean isOldAndOverdue = job.packed() == null && job.record().isOverdue(now);
    boolean hasCalendar = !last.zone().isEmpty();
    // A failure shows that the period is due, even if the schedule does not say since when.
    boolean isLate =
        (hasFailed || isRetry)
            ? hasPassed(last.periodMillis() + timing.graceMillis(), now)
            : !isRunning && (timing.isLate(due, now) || (isOldAndOverdue && !hasCalendar));
    boolean hasMissed =
        hasPassed(isUndone ? timing.nextMillis() : timing.followingEndMillis(), now)
            || (isOldAndOverdue && hasCalendar)
            || (job.lastBadEndMillis() != 0 && now < job.lastBadEndMillis() + REPORTED_MILLIS);
    JobState state;
    if (hasFailed && !hasStandby(lock)) {
      state = JobState.FAILING;
    } else if (isRunning && hasPassed(timing.nextMillis(), now - allowedDelay(timing, last))) {
      state = JobState.OVERRUNNING;
    } else if (isLate) {
      state = JobState.LATE;
    } else if (hasMissed) {
      state = JobState.MISSED;
    } else {
      state = isRunning ? JobState.RUNNING : hasFailed ? JobState.RETRYING : JobState.OK;
    }
    return new JobHealth(lock.name, state, hasMissed, due);
  }

  /** An instant of 0 is unknown, and never passes. */
  private static boolean hasPassed(long instant, long now) {
    return instant != 0 && instant <= now;
  }

  /** A job without a due time may start late in its period, and still gets a period's length. */
  private static long allowedDelay(JobTiming timing, Run run) {
    return timing.isDueKnown() ? 0 : Math.max(0, run.startedMillis() - run.periodMillis());
  }

  private static boolean hasStandby(LockRecord lock) {
    for (QueueEntry entry = lock.firstWaiter; entry != null; entry = entry.next) {
      if (entry.wait.period != null) {
        return true;
      }
    }
    return false;
  }
}
