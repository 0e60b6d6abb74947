package io.holdfast.locks;

import io.holdfast.api.WaitEnd;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.PeriodClaim;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The delay after a failed attempt. The lock is kept for it, as after a release with {@code
 * keepMillis}, so the leader's timer ends it. The rule: <b>it never holds up a later period.</b>
 */
final class RetryDelay {
  private RetryDelay() {}

  /** Call it when a delay may have begun. */
  static void endIfLaterPeriodWaits(ApplyStep step, LockRecord lock) {
    for (QueueEntry entry = isActive(lock) ? lock.firstWaiter : null;
        entry != null;
        entry = entry.next) {
      if (holdsUp(lock, entry.wait.period)) {
        end(step, lock);
        return;
      }
    }
  }

  static boolean isActive(LockRecord lock) {
    Job job = lock.job;
    Hold hold = lock.firstHold;
    return job != null
        && job.retryDelayMillis() > 0
        && hold != null
        && hold.session.isKeeper()
        && hold.token == job.record().lastAttempt().token();
  }

  static boolean holdsUp(LockRecord lock, @Nullable PeriodClaim claim) {
    return lock.job != null && isLater(claim, lock.job) && isActive(lock);
  }

  private static boolean isLater(@Nullable PeriodClaim claim, Job job) {
    return claim != null && claim.periodMillis() > job.record().lastAttempt().periodMillis();
  }

  /** Ends an active delay for a later period. Its standbys must not start early, so they leave. */
  static void end(ApplyStep step, LockRecord lock) {
    QueueEntry entry = lock.firstWaiter;
    while (entry != null) {
      Wait wait = entry.wait;
      entry = entry.next;
      if (wait.period != null && !isLater(wait.period, Objects.requireNonNull(lock.job))) {
        step.withdraw(wait, WaitEnd.TIMEOUT);
      }
    }
    lift(step, lock);
  }

  /** Ends a delay whose failure is no longer on record. Whoever still waits gets the lock. */
  static void lift(ApplyStep step, LockRecord lock) {
    step.free(Objects.requireNonNull(lock.firstHold), LockEvent.FreeCause.RELEASED);
    step.handOver(lock);
  }
}
