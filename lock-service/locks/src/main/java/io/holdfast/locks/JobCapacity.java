package io.holdfast.locks;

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

  /** The records' share of the tighter of the two limits. */
  static double fill(State state) {
    return Math.max(
        (double) state.jobs.bytes() / state.limits.get(Limit.STATE_BYTES),
        (double) state.jobs.size() / state.limits.get(Limit.LOCKS));
  }

  static @Nullable CommandResult refusalOfNew(State state, PeriodClaim claim) {
    int reserve = claim.termsOrNone().reservePercent();
    int jobs = state.jobs.size();
    boolean isFull =
        100 * state.jobs.bytes() >= (100 - reserve) * state.limits.get(Limit.STATE_BYTES)
            || 100L * jobs >= (100 - reserve) * state.limits.get(Limit.LOCKS);
    return reserve > 0 && isFull
        ? new CommandResult.LimitExceeded(CommandResult.LimitExceeded.JOBS, jobs + 1L, jobs)
        : null;
  }

  /** The lock's next record, with as much of its history as there is space for. */
  static Job fitted(State state, LockRecord lock, Job next) {
    long max = state.limits.get(Limit.STATE_BYTES);
    long allowed =
        Weight.ofHistory(lock.job) + Math.max(0, max - max / PARTS_PER_STATE - state.bytes);
    PackedHistory history = next.packed();
    return history == null || Weight.ofHistory(next) <= allowed
        ? next
        : next.with(history.within(Weight.HISTORY_INCLUDED + allowed));
  }
}
