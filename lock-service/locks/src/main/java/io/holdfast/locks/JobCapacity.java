package io.holdfast.locks;

import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.PeriodClaim;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the records of jobs, which are never evicted, from filling the state. The rule: <b>a new
 * job must leave the reserve free, and an existing one is never refused for its record.</b> Its
 * history gets shorter instead.
 */
final class JobCapacity {
  /** Histories do not grow into this last part of the state. */
  private static final int PARTS_PER_STATE = 16;

  private JobCapacity() {}

  /** How much the records take of what the reserve leaves them, by the tighter limit. */
  static long percentUsed(State state, int reservePercent) {
    return Math.max(
        percent(state.jobs.bytes(), state.bytesMax(), reservePercent),
        percent(state.jobs.size(), state.limits.get(Limit.LOCKS), reservePercent));
  }

  private static long percent(long used, long limit, int reservePercent) {
    long hundredths = (100 - reservePercent) * limit;
    return hundredths == 0 ? 100 : 100 * 100 * used / hundredths;
  }

  static @Nullable CommandResult refusalOfNew(State state, PeriodClaim claim) {
    int reserve = claim.termsOrNone().reservePercent();
    int jobs = state.jobs.size();
    return reserve > 0 && percentUsed(state, reserve) >= 100
        ? new CommandResult.LimitExceeded(CommandResult.LimitExceeded.JOBS, jobs + 1L, jobs)
        : null;
  }

  /** The lock's next record, with as much of its history as there is space for. */
  static Job fitted(State state, LockRecord lock, Job next) {
    long max = state.bytesMax();
    long allowed =
        Weight.ofHistory(lock.job)
            + Math.max(0, max - max / PARTS_PER_STATE - state.chargedBytes());
    PackedHistory history = next.packed();
    return history == null || Weight.ofHistory(next) <= allowed
        ? next
        : next.with(history.within(Weight.HISTORY_INCLUDED + allowed));
  }
}
