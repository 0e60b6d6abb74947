package io.holdfast.locks;

import io.holdfast.api.Attempt;
import io.holdfast.api.JobRecord;
import io.holdfast.api.Run;
import io.holdfast.api.RunOutcome;
import io.holdfast.api.Skip;
import org.jspecify.annotations.Nullable;

/**
 * A lock's record of periods, and its rule: <b>the periods that a lock grants never go back, and
 * none is granted after its success.</b> So two runs are enough to remember, and no clock decides.
 *
 * @param overdueIfSucceeded what {@link JobRecord#overdueMillis} becomes if the running attempt
 *     succeeds; 0 if none runs
 */
record Job(JobRecord record, long overdueIfSucceeded) {
  /** Why the period cannot be granted, now or after a wait; null if it can. */
  @Nullable Skip refusal(PeriodClaim claim) {
    long period = claim.periodMillis();
    Run success = record.lastSuccess();
    if (success != null && success.periodMillis() == period) {
      return new Skip(Skip.Reason.DONE, period, success);
    }
    Run last = record.lastAttempt();
    if (period < last.periodMillis()) {
      return new Skip(Skip.Reason.SUPERSEDED, period, last);
    }
    boolean isUsedUp =
        running() == null && claim.maxAttempts() > 0 && attemptsOf(period) >= claim.maxAttempts();
    return isUsedUp ? new Skip(Skip.Reason.DONE, period, last) : null;
  }

  private int attemptsOf(long period) {
    Run last = record.lastAttempt();
    if (period != last.periodMillis()) {
      return 0;
    }
    return last.outcome() == RunOutcome.GIVEN_BACK ? last.attempt() - 1 : last.attempt();
  }

  /** The attempt that holds the lock, if any does. */
  @Nullable Run running() {
    return record.lastAttempt().outcome() == RunOutcome.RUNNING ? record.lastAttempt() : null;
  }

  /** The answer to a request whose time to wait is over. */
  static Skip taken(LockRecord lock, PeriodClaim claim) {
    return new Skip(
        Skip.Reason.RUNNING, claim.periodMillis(), lock.job == null ? null : lock.job.running());
  }

  /** The record after this hold was granted for the period. */
  static Job started(Hold hold, PeriodClaim claim, long wallMillis) {
    Job before = hold.lock.job;
    int made = before == null ? 0 : before.attemptsOf(claim.periodMillis());
    Run run =
        new Run(
            claim.periodMillis(),
            claim.zone(),
            Math.min(made, Integer.MAX_VALUE - 1) + 1,
            hold.token,
            ShortText.of(hold.session.metadata),
            ShortText.of(hold.owner),
            wallMillis,
            0,
            RunOutcome.RUNNING);
    JobRecord record =
        before == null
            ? new JobRecord(run, null, claim.followingEndMillis())
            : new JobRecord(run, before.record.lastSuccess(), before.record.overdueMillis());
    return new Job(record, claim.followingEndMillis());
  }

  /** The record after the running attempt has ended. */
  Job ended(RunOutcome outcome, long wallMillis) {
    Run run = record.lastAttempt().ended(outcome, wallMillis);
    return new Job(
        outcome == RunOutcome.SUCCEEDED
            ? new JobRecord(run, run, overdueIfSucceeded)
            : new JobRecord(run, record.lastSuccess(), record.overdueMillis()),
        0);
  }

  /** What the hold was granted for, until it is released; null if it has no period. */
  static @Nullable Attempt attemptOf(Hold hold) {
    Run run = hold.lock.job == null ? null : hold.lock.job.running();
    return run == null ? null : new Attempt(run.periodMillis(), run.attempt());
  }
}
