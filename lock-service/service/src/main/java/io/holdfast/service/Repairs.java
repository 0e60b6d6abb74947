package io.holdfast.service;

import io.holdfast.api.JobTiming;
import io.holdfast.api.PeriodEntry;
import io.holdfast.api.Request;
import io.holdfast.api.Run;
import io.holdfast.api.Schedule;
import io.holdfast.locks.Command;
import io.holdfast.locks.JobView;
import io.holdfast.locks.LockName;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.PeriodClaim;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which periods a repair means. That takes the calendar and the clock, so the leader does
 * it, and the log gets instants.
 */
final class Repairs {
  private final JobView job;
  private final @Nullable Schedule calendar;
  private final long nowMillis;

  private Repairs(JobView job, long nowMillis) {
    this.job = job;
    this.calendar = job.timing().calendar(job.record().lastAttempt().zone());
    this.nowMillis = nowMillis;
  }

  static Command.RepairJob command(
      String nonce, Request.RepairJob ask, LockStateMachine machine, long nowMillis) {
    LockName lock = LockName.of(ask.lock());
    Repairs repairs = machine.job(lock).map(job -> new Repairs(job, nowMillis)).orElse(null);
    PeriodEntry entry = repairs == null ? null : repairs.find(ask.periodMillis());
    return repairs == null || entry == null
        ? new Command.RepairJob(nonce, lock, 0, null)
        : new Command.RepairJob(nonce, lock, entry.periodMillis(), repairs.lastOf(entry));
  }

  /** The entry with this instant; for 0, the newest bad one. */
  private @Nullable PeriodEntry find(long millis) {
    List<PeriodEntry> entries = new ArrayList<>(job.periods());
    entries.addAll(sinceLastGrant(millis));
    PeriodEntry found = null;
    for (PeriodEntry entry : entries) {
      if (millis == 0 ? entry.outcome().isBad() : entry.contains(millis)) {
        found = entry;
      }
    }
    return found;
  }

  /**
   * The present period counts only if it is named or late, so that no repair cancels a run by
   * chance.
   */
  private List<PeriodEntry> sinceLastGrant(long named) {
    JobTiming timing = job.timing();
    long next = timing.nextMillis();
    long present = calendar == null ? Math.max(next, named) : calendar.beginning(nowMillis);
    if (present < next
        || present > nowMillis
        || present <= job.record().lastAttempt().periodMillis()) {
      return List.of();
    }
    List<PeriodEntry> entries = new ArrayList<>();
    if (next != 0 && next < present) {
      entries.add(PeriodEntry.missed(next, present));
    }
    if (named != 0 || (timing.isDueKnown() && present + timing.graceMillis() <= nowMillis)) {
      entries.add(PeriodEntry.missed(present, calendar == null ? 0 : calendar.next(present)));
    }
    return entries;
  }

  private PeriodClaim lastOf(PeriodEntry entry) {
    Run last = job.record().lastAttempt();
    long period = entry.periodMillis();
    long end = entry.endMillis();
    long followingEnd = 0;
    long overdue = end == 0 ? 0 : end + (end - period);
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
