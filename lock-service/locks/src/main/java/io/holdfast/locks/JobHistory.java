package io.holdfast.locks;

import io.holdfast.api.JobRecord;
import io.holdfast.api.JobTiming;
import io.holdfast.api.PeriodEntry;
import io.holdfast.api.PeriodOutcome;
import io.holdfast.api.Run;
import io.holdfast.api.RunOutcome;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A job's schedule and its recent periods, oldest first. The rule: <b>a period enters as missed,
 * and only an attempt that counts or a repair changes that.</b> Periods between two grants enter as
 * one gap, so no clock is needed.
 *
 * <p>The last entry is that of the last granted period, without the attempt that may be running.
 */
record JobHistory(JobTiming timing, List<PeriodEntry> entries) {
  /** The entries that are kept: 14 before the last. The newest bad one stays beyond that. */
  static final int RECENT = 15;

  /** All that a record of feature level 8 knows. */
  static JobHistory of(JobRecord record) {
    Run last = record.lastAttempt();
    Run success = record.lastSuccess();
    List<PeriodEntry> entries = new ArrayList<>();
    if (success != null && success.periodMillis() < last.periodMillis()) {
      entries.add(entry(success, 0, null));
    }
    if (last.outcome() == RunOutcome.RUNNING || last.outcome() == RunOutcome.GIVEN_BACK) {
      PeriodOutcome before = last.attempt() > 1 ? PeriodOutcome.FAILED : PeriodOutcome.MISSED;
      entries.add(new PeriodEntry(last.periodMillis(), 0, before, last.attempt() - 1, 0, null));
    } else {
      entries.add(entry(last, 0, null));
    }
    return new JobHistory(JobTiming.UNKNOWN, entries);
  }

  static JobHistory beginningWith(long period, JobTiming stated) {
    return new JobHistory(stated, List.of(PeriodEntry.missed(period, stated.nextMillis())));
  }

  PeriodEntry last() {
    return entries.get(entries.size() - 1);
  }

  /** The history once this period is the last. It is not earlier than the present last one. */
  JobHistory reaching(long period, JobTiming stated) {
    if (period <= last().periodMillis()) {
      return new JobHistory(stated, entries).with(last().endingAt(stated.nextMillis()));
    }
    long end = last().endMillis() == 0 ? period : Math.min(last().endMillis(), period);
    List<PeriodEntry> more = new ArrayList<>(with(last().endingAt(end)).entries);
    // Less than a whole period lies in between if the schedule was moved to a later hour.
    if (end < period && timing.followingEndMillis() <= period) {
      more.add(PeriodEntry.missed(end, period));
    }
    more.add(PeriodEntry.missed(period, stated.nextMillis()));
    return new JobHistory(stated, more).recent(RECENT);
  }

  /** The history with this attempt of the last period, unless it does not count. */
  JobHistory with(Run run, @Nullable Integer exitCode) {
    return run.outcome() == RunOutcome.GIVEN_BACK
        ? this
        : with(entry(run, last().endMillis(), exitCode));
  }

  /** Replaces the entry that begins at the same instant. */
  JobHistory with(PeriodEntry changed) {
    List<PeriodEntry> all = new ArrayList<>(entries);
    all.replaceAll(entry -> entry.periodMillis() == changed.periodMillis() ? changed : entry);
    return new JobHistory(timing, all);
  }

  private static PeriodEntry entry(Run run, long endMillis, @Nullable Integer exitCode) {
    PeriodOutcome outcome =
        switch (run.outcome()) {
          case RUNNING -> PeriodOutcome.RUNNING;
          case SUCCEEDED -> PeriodOutcome.SUCCEEDED;
          case FAILED, LOST -> PeriodOutcome.FAILED;
          case GIVEN_BACK -> PeriodOutcome.MISSED;
        };
    long duration =
        run.startedMillis() == 0 ? 0 : Math.max(0, run.endedMillis() - run.startedMillis());
    return new PeriodEntry(
        run.periodMillis(), endMillis, outcome, run.attempt(), duration, exitCode);
  }

  /** The newest entries, and the newest bad one before them, which no success may push out. */
  JobHistory recent(int count) {
    int from = Math.max(0, entries.size() - count);
    List<PeriodEntry> kept = new ArrayList<>(entries.subList(from, entries.size()));
    PeriodEntry bad = newestBadBefore(from);
    if (bad != null) {
      kept.add(0, bad);
    }
    return new JobHistory(timing, kept);
  }

  @Nullable PeriodEntry newestBadBefore(int position) {
    for (int at = position - 1; at >= 0; at--) {
      if (entries.get(at).outcome().isBad()) {
        return entries.get(at);
      }
    }
    return null;
  }
}
