package io.holdfast.service.call;

import io.holdfast.api.JobState;
import io.holdfast.api.JobStatus;
import io.holdfast.api.JobTiming;
import io.holdfast.api.Lengths;
import io.holdfast.api.PeriodEntry;
import io.holdfast.api.PeriodOutcome;
import io.holdfast.api.Run;
import io.holdfast.api.RunOutcome;
import io.holdfast.api.Schedule;
import io.holdfast.locks.JobHealth;
import io.holdfast.locks.view.JobView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Continues a job's recorded periods up to the present, by its calendar and a wall clock. */
record JobTimeline(JobView job, @Nullable Schedule calendar, long nowMillis) {
  static JobTimeline of(JobView job, long nowMillis) {
    return new JobTimeline(
        job, job.timing().calendar(job.record().lastAttempt().zone()), nowMillis);
  }

  /** The recorded entries, the gap since them, and the present period. */
  List<PeriodEntry> entries() {
    List<PeriodEntry> entries = new ArrayList<>(job.periods());
    long next = job.timing().nextMillis();
    if (next != 0 && next <= nowMillis) {
      long present = calendar == null ? next : Math.max(next, calendar.beginning(nowMillis));
      if (next < present) {
        entries.add(PeriodEntry.missed(next, present));
      }
      entries.add(PeriodEntry.missed(present, nextMillis()));
    }
    int last = entries.size() - 1;
    if (entries.get(last).outcome() == PeriodOutcome.MISSED) {
      entries.set(last, entries.get(last).as(PeriodOutcome.PENDING));
    }
    return entries;
  }

  private long nextMillis() {
    long next = job.timing().nextMillis();
    if (next > nowMillis) {
      return next;
    }
    return calendar == null ? 0 : calendar.next(nowMillis);
  }

  JobStatus status(JobHealth health, boolean withPeriods) {
    long due = health.dueMillis();
    Run last = job.record().lastAttempt();
    // A late retry is late for its own period, however far off the next one is.
    boolean isLateRetry = health.state() == JobState.LATE && last.outcome() != RunOutcome.SUCCEEDED;
    long graceFrom = isLateRetry ? last.periodMillis() : due;
    return new JobStatus(
        health.state(),
        schedule(job.timing()),
        nextMillis(),
        due,
        graceFrom == 0 ? 0 : graceFrom + job.timing().graceMillis(),
        withPeriods
            ? entries().stream().map(it -> new JobStatus.Period(it, count(it))).toList()
            : List.of());
  }

  private long count(PeriodEntry entry) {
    if (entry.attempts() > 0 || entry.outcome() == PeriodOutcome.PENDING) {
      return 1;
    }
    return calendar == null ? 0 : calendar.count(entry.periodMillis(), entry.endMillis());
  }

  private static String schedule(JobTiming timing) {
    if (!timing.label().isEmpty()) {
      return timing.label();
    }
    if (timing.everyMillis() == 0) {
      return timing.cron();
    }
    return "every "
        + Lengths.format(timing.everyMillis())
        + (timing.offsetMillis() == 0 ? "" : ", offset " + Lengths.format(timing.offsetMillis()));
  }
}
