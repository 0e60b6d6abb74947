package io.holdfast.service.call;

import io.holdfast.api.JobTiming;
import io.holdfast.api.PeriodEntry;
import io.holdfast.api.PeriodOutcome;
import io.holdfast.api.Request;
import io.holdfast.api.Run;
import io.holdfast.api.Schedule;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.PeriodClaim;
import io.holdfast.locks.view.JobView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which periods a repair means. That takes the calendar and the clock, so the leader does
 * it, and the log gets instants.
 */
final class Repairs {
  private Repairs() {}

  static Command.RepairJob command(
      String nonce, Request.RepairJob ask, LockStateMachine machine, long nowMillis) {
    LockName lock = LockName.of(ask.lock());
    JobTimeline timeline =
        machine.jobs().find(lock).map(job -> JobTimeline.of(job, nowMillis)).orElse(null);
    PeriodEntry entry =
        timeline == null
            ? null
            : ask.periodMillis() == 0
                ? newestBad(timeline)
                : containing(timeline, ask.periodMillis());
    return timeline == null || entry == null
        ? new Command.RepairJob(nonce, lock, 0, null)
        : new Command.RepairJob(
            nonce, lock, entry.periodMillis(), lastOf(entry, timeline.job(), timeline.calendar()));
  }

  /** The present period counts only once it is late, so that no repair cancels a run by chance. */
  private static @Nullable PeriodEntry newestBad(JobTimeline timeline) {
    JobTiming timing = timeline.job().timing();
    PeriodEntry found = null;
    for (PeriodEntry entry : timeline.entries()) {
      boolean isLate =
          entry.outcome() == PeriodOutcome.PENDING
              && timing.isLate(entry.periodMillis(), timeline.nowMillis());
      // Its repair is refused, but an older period must not take its place.
      boolean isLateRetry =
          entry.outcome() == PeriodOutcome.RUNNING
              && entry.attempts() > 1
              && entry.periodMillis() + timing.graceMillis() <= timeline.nowMillis();
      found = isLate || isLateRetry || entry.outcome().isBad() ? entry : found;
    }
    return found;
  }

  /**
   * Beyond the periods that the service knows, an instant in the past names a period of its own.
   */
  private static @Nullable PeriodEntry containing(JobTimeline timeline, long millis) {
    List<PeriodEntry> entries = timeline.entries();
    boolean isBeyond =
        entries.get(entries.size() - 1).periodMillis() < millis && millis <= timeline.nowMillis();
    return entries.stream()
        .filter(entry -> entry.contains(millis))
        .findFirst()
        .orElse(isBeyond ? PeriodEntry.missed(millis, 0) : null);
  }

  private static PeriodClaim lastOf(PeriodEntry entry, JobView job, @Nullable Schedule calendar) {
    Run last = job.record().lastAttempt();
    long period = entry.periodMillis();
    long end = entry.endMillis();
    long followingEnd = 0;
    // Without a calendar, periods count as equally long, so that the job can still be overdue.
    long next = job.timing().nextMillis();
    long length =
        next == 0
            ? (job.record().overdueMillis() - last.periodMillis()) / 2
            : next - last.periodMillis();
    long overdue = length > 0 ? period + 2 * length : 0;
    if (calendar != null && end != 0) {
      period =
          period > last.periodMillis() ? Math.max(period, calendar.beginning(end - 1)) : period;
      followingEnd = calendar.next(end);
      overdue = followingEnd;
    }
    return new PeriodClaim(
        period,
        overdue,
        last.zone(),
        0,
        new PeriodClaim.Terms(job.timing().endingAt(end, followingEnd), 0, false, 0));
  }
}
