package io.holdfast.chaos.sim.checks;

import io.holdfast.api.JobRecord;
import io.holdfast.api.Run;
import io.holdfast.api.RunOutcome;
import io.holdfast.api.Skip;
import io.holdfast.locks.command.PeriodClaim;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rules of periods for one lock, decided from all attempts since its last reset. The state
 * machine keeps only two of them.
 */
final class PeriodModel {
  /** An attempt at one moment. */
  record Try(long periodMillis, int number, long token, RunOutcome outcome) {
    static @Nullable Try of(@Nullable Run run) {
      return run == null
          ? null
          : new Try(run.periodMillis(), run.attempt(), run.token(), run.outcome());
    }

    Try ended(RunOutcome how) {
      return new Try(periodMillis, number, token, how);
    }
  }

  /**
   * Why a period is not granted.
   *
   * @param cause null if the lock is taken without a period
   */
  record Refusal(Skip.Reason reason, @Nullable Try cause) {
    Refusal anonymous() {
      return cause == null
          ? this
          : new Refusal(reason, new Try(cause.periodMillis(), cause.number(), 0, cause.outcome()));
    }
  }

  private final List<Try> tries = new ArrayList<>();
  private final NavigableMap<Long, Long> repairs = new TreeMap<>();
  private long delayedUntilNanos;

  /** Earlier periods had left the history at the last repair. */
  long recordedFromMillis;

  /**
   * Begins with the record of a backup. A run that was in progress then is lost, or given back if
   * it was unconfirmed.
   */
  void restore(JobRecord record, boolean unconfirmed) {
    Try success = Try.of(record.lastSuccess());
    Run last = record.lastAttempt();
    if (success != null && last.outcome() != RunOutcome.SUCCEEDED) {
      tries.add(success);
    }
    for (int number = 1; number < last.attempt(); number++) {
      tries.add(new Try(last.periodMillis(), number, 0, RunOutcome.FAILED));
    }
    RunOutcome cut = unconfirmed ? RunOutcome.GIVEN_BACK : RunOutcome.LOST;
    RunOutcome outcome = last.outcome() == RunOutcome.RUNNING ? cut : last.outcome();
    tries.add(new Try(last.periodMillis(), last.attempt(), last.token(), outcome));
  }

  void reset() {
    tries.clear();
    repairs.clear();
    recordedFromMillis = 0;
  }

  void repair(long beginMillis, long endMillis, long oldestRecordedMillis) {
    repairs.put(beginMillis, endMillis);
    recordedFromMillis = oldestRecordedMillis;
  }

  /** The ends of the repaired periods and gaps, by their beginnings. */
  NavigableMap<Long, Long> repairs() {
    return repairs;
  }

  /** Unless a later period has been granted, a repair counts as a grant that has succeeded. */
  void succeedByHand(long periodMillis) {
    if (latest(it -> it.periodMillis() > periodMillis) == null) {
      tries.add(new Try(periodMillis, Math.max(1, counted(periodMillis)), 0, RunOutcome.SUCCEEDED));
      delayedUntilNanos = 0;
    }
  }

  /** The attempts of hosts, without repairs. */
  List<Try> grants() {
    return tries.stream().filter(it -> it.token() != 0).toList();
  }

  Try lastGrant() {
    return Objects.requireNonNull(latest(it -> it.token() != 0));
  }

  void shortenDelay(long nanos) {
    delayedUntilNanos = Math.max(0, delayedUntilNanos - nanos);
  }

  private @Nullable Try latest(Predicate<Try> which) {
    for (int at = tries.size() - 1; at >= 0; at--) {
      if (which.test(tries.get(at))) {
        return tries.get(at);
      }
    }
    return null;
  }

  @Nullable Try lastAttempt() {
    return latest(any -> true);
  }

  @Nullable Try lastSuccess() {
    return latest(it -> it.outcome() == RunOutcome.SUCCEEDED);
  }

  @Nullable Try running() {
    return latest(it -> it.outcome() == RunOutcome.RUNNING);
  }

  RunOutcome outcomeOf(long token) {
    return Objects.requireNonNull(latest(it -> it.token() == token)).outcome();
  }

  /** The last attempt of a period that counts; null if it has had none. */
  @Nullable Try lastCounted(long periodMillis) {
    return latest(
        it ->
            it.periodMillis() == periodMillis
                && it.token() != 0
                && it.outcome() != RunOutcome.GIVEN_BACK);
  }

  /**
   * The attempt of this claim has just ended. A failure that is not the last delays the next.
   *
   * @return the delay in milliseconds
   */
  long delayAfter(PeriodClaim claim, long nowNanos) {
    Try last = Objects.requireNonNull(lastAttempt());
    long millis = claim.terms() == null ? 0 : claim.terms().retryDelayMillis();
    boolean delays =
        millis > 0 && last.outcome() == RunOutcome.FAILED && last.number() != claim.maxAttempts();
    // Peers count in whole milliseconds.
    delayedUntilNanos = delays ? nowNanos + (millis - 1) * 1_000_000 : 0;
    return delays ? millis : 0;
  }

  /** The end of the retry delay after the last attempt, if that was of this period; otherwise 0. */
  long delayedUntilNanos(long periodMillis) {
    Try last = lastAttempt();
    return last != null && last.periodMillis() == periodMillis ? delayedUntilNanos : 0;
  }

  private int counted(long periodMillis) {
    return (int)
        tries.stream()
            .filter(it -> it.periodMillis() == periodMillis)
            .filter(it -> it.outcome() != RunOutcome.GIVEN_BACK)
            .count();
  }

  /** Null if the period may be granted once the lock is free. */
  @Nullable Refusal refusal(PeriodClaim claim) {
    long period = claim.periodMillis();
    Try success = lastSuccess();
    if (success != null && success.periodMillis() == period) {
      return new Refusal(Skip.Reason.DONE, success);
    }
    Try later = latest(it -> it.periodMillis() > period);
    if (later != null) {
      return new Refusal(Skip.Reason.SUPERSEDED, later);
    }

    // A running attempt may yet be given back.
    return claim.maxAttempts() > 0 && counted(period) >= claim.maxAttempts() && running() == null
        ? new Refusal(Skip.Reason.DONE, lastAttempt())
        : null;
  }

  Try begin(long periodMillis, long token) {
    Try begun = new Try(periodMillis, counted(periodMillis) + 1, token, RunOutcome.RUNNING);
    tries.add(begun);
    delayedUntilNanos = 0;
    return begun;
  }

  void end(long token, RunOutcome outcome) {
    tries.replaceAll(it -> it.token() == token ? it.ended(outcome) : it);
  }
}
