package io.holdfast.locks;

import io.holdfast.api.Attempt;
import io.holdfast.api.JobRecord;
import io.holdfast.api.JobTiming;
import io.holdfast.api.PeriodEntry;
import io.holdfast.api.Run;
import io.holdfast.api.RunOutcome;
import io.holdfast.api.Skip;
import io.holdfast.locks.command.PeriodClaim;
import io.holdfast.locks.command.ShortText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A lock's record of periods, and its rule: <b>the periods that a lock grants never go back, and
 * none is granted after its success.</b> So two runs decide, and no clock does. The {@link
 * JobHistory} only reports.
 *
 * @param overdueIfSucceeded what {@link JobRecord#overdueMillis} becomes if the running attempt
 *     succeeds; 0 if none runs
 * @param packed null until a period is granted with the {@link PeriodClaim.Terms} of level 9
 * @param unconfirmed whether the running attempt has yet to confirm that its work begins
 * @param retryDelayMillis how long the lock is kept after the last attempt, if that fails
 */
record Job(
    JobRecord record,
    long overdueIfSucceeded,
    @Nullable PackedHistory packed,
    boolean unconfirmed,
    long retryDelayMillis) {
  /** In place of a client, in the success that a repair records. */
  private static final String REPAIRED = "repaired by hand";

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

  int attemptsOf(long period) {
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

  /**
   * The record after this hold was granted for the period.
   *
   * @param waited whether the grant comes from the queue. A caller that confirms only such grants
   *     starts its work at once after any other, so that one must count
   */
  static Job started(Hold hold, PeriodClaim claim, boolean waited, long wallMillis) {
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
    if (claim.terms() == null && (before == null || before.packed == null)) {
      return new Job(record, claim.followingEndMillis(), null, false, 0);
    }
    PeriodClaim.Terms terms = claim.termsOrNone();
    JobHistory history =
        before == null
            ? JobHistory.beginningWith(claim.periodMillis(), terms.timing())
            : before.history().reaching(claim.periodMillis(), terms.timing());
    return new Job(
        record,
        claim.followingEndMillis(),
        new PackedHistory(history),
        waited ? terms.confirmsStart() : terms.confirmsEveryStart(),
        run.attempt() == claim.maxAttempts() ? 0 : terms.retryDelayMillis());
  }

  Job confirmed() {
    return new Job(record, overdueIfSucceeded, packed, false, retryDelayMillis);
  }

  /** An attempt counts only if its work may have begun: the outcome if its holder reports none. */
  RunOutcome unreported(RunOutcome ifBegun) {
    return unconfirmed ? RunOutcome.GIVEN_BACK : ifBegun;
  }

  /**
   * The record after the running attempt has ended.
   *
   * @param delayMillis how long the lock is kept to delay the next attempt
   */
  Job ended(RunOutcome outcome, @Nullable Integer exitCode, long delayMillis, long wallMillis) {
    Run run = record.lastAttempt().ended(outcome, wallMillis);
    return new Job(
        outcome == RunOutcome.SUCCEEDED
            ? new JobRecord(run, run, overdueIfSucceeded)
            : new JobRecord(run, record.lastSuccess(), record.overdueMillis()),
        0,
        packed == null ? null : new PackedHistory(history().with(run, exitCode)),
        false,
        delayMillis);
  }

  /** The record whose last period is this one, with a success that no host has run. */
  Job repaired(PeriodClaim claim, JobHistory history, long wallMillis) {
    int attempt = Math.max(1, attemptsOf(claim.periodMillis()));
    Run run =
        new Run(
            claim.periodMillis(),
            claim.zone(),
            attempt,
            0,
            REPAIRED,
            "",
            wallMillis,
            wallMillis,
            RunOutcome.SUCCEEDED);
    return new Job(
        new JobRecord(run, run, claim.followingEndMillis()),
        0,
        new PackedHistory(history),
        false,
        0);
  }

  Job with(PackedHistory other) {
    return new Job(record, overdueIfSucceeded, other, unconfirmed, retryDelayMillis);
  }

  JobHistory history() {
    return packed == null ? JobHistory.of(record) : packed.unpack();
  }

  JobTiming timing() {
    return packed == null ? JobTiming.UNKNOWN : packed.timing();
  }

  /** The entries of the history, with the attempt that is running. */
  List<PeriodEntry> periods() {
    Run run = running();
    return (run == null ? history() : history().with(run, null)).entries();
  }

  long lastBadEndMillis() {
    return packed == null ? 0 : packed.lastBadEndMillis();
  }

  /** What the hold was granted for, until it is released; null if it has no period. */
  static @Nullable Attempt attemptOf(Hold hold) {
    Job job = hold.lock.job;
    Run run = job == null ? null : job.running();
    return job == null || run == null
        ? null
        : new Attempt(run.periodMillis(), run.attempt(), job.unconfirmed);
  }
}
