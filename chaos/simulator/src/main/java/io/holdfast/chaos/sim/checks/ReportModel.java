package io.holdfast.chaos.sim.checks;

import io.holdfast.api.JobState;
import io.holdfast.api.PeriodOutcome;
import io.holdfast.api.RunOutcome;
import io.holdfast.chaos.sim.checks.PeriodModel.Try;
import io.holdfast.chaos.sim.plan.Fleet;
import io.holdfast.chaos.sim.plan.JobCalendar;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * What periods.md says must be shown of a job at one instant. It is derived from all attempts and
 * from every period of the calendar since the first of them.
 */
final class ReportModel {
  private static final long DAY_MILLIS = 86_400_000;

  /**
   * @param attempts those that count
   */
  record Period(PeriodOutcome outcome, int attempts) {
    boolean isBad() {
      return outcome == PeriodOutcome.FAILED || outcome == PeriodOutcome.MISSED;
    }
  }

  /** By their beginnings, up to the present one, or the last granted one if its host was early. */
  final NavigableMap<Long, Period> periods = new TreeMap<>();

  private final Fleet.Job job;
  private final JobCalendar calendar;
  private final long nowMillis;
  private final long lastGranted;
  private final long overdueMillis;

  /**
   * @param attempts one or more
   */
  ReportModel(Fleet.Job job, JobCalendar calendar, PeriodModel attempts, long nowMillis) {
    this.job = job;
    this.calendar = calendar;
    this.nowMillis = nowMillis;
    Try first = Objects.requireNonNull(attempts.firstAttempt());
    lastGranted = Objects.requireNonNull(attempts.lastAttempt()).periodMillis();
    long lastGood = Objects.requireNonNullElse(attempts.lastSuccess(), first).periodMillis();
    overdueMillis = calendar.next(calendar.next(lastGood));
    long newest = Math.max(lastGranted, calendar.beginning(nowMillis));
    for (long at = first.periodMillis(); at <= newest; at = calendar.next(at)) {
      Try last = attempts.lastCounted(at);
      periods.put(
          at,
          last == null
              ? new Period(at == newest ? PeriodOutcome.PENDING : PeriodOutcome.MISSED, 0)
              : new Period(outcomeAfter(last.outcome()), last.number()));
    }
  }

  private static PeriodOutcome outcomeAfter(RunOutcome last) {
    return switch (last) {
      case RUNNING -> PeriodOutcome.RUNNING;
      case SUCCEEDED -> PeriodOutcome.SUCCEEDED;
      case FAILED, LOST -> PeriodOutcome.FAILED;
      case GIVEN_BACK -> throw new IllegalArgumentException("such an attempt does not count");
    };
  }

  boolean isOverdue() {
    return overdueMillis <= nowMillis;
  }

  /**
   * @param startedMillis when the last attempt began
   */
  JobState state(boolean hasStandby, long startedMillis) {
    long lateStartMillis = calendar.isDueKnown() ? 0 : Math.max(0, startedMillis - lastGranted);
    PeriodOutcome last = Objects.requireNonNull(periods.get(lastGranted)).outcome();
    boolean runs = last == PeriodOutcome.RUNNING;
    if (last == PeriodOutcome.FAILED && !hasStandby) {
      return JobState.FAILING;
    } else if (isLate()) {
      return JobState.LATE;
    } else if (runs && calendar.next(lastGranted) + lateStartMillis <= nowMillis) {
      return JobState.OVERRUNNING;
    } else if (hasMissed()) {
      return JobState.MISSED;
    }
    return runs ? JobState.RUNNING : last == PeriodOutcome.FAILED ? JobState.RETRYING : JobState.OK;
  }

  private boolean isLate() {
    long graceMillis = job.graceMillis();
    Period last = Objects.requireNonNull(periods.get(lastGranted));
    boolean runs = last.outcome() == PeriodOutcome.RUNNING;
    if (last.outcome() == PeriodOutcome.FAILED || (runs && last.attempts() > 1)) {
      return lastGranted + graceMillis <= nowMillis;
    }
    return !runs
        && calendar.isDueKnown()
        && periods.tailMap(lastGranted).entrySet().stream()
            .anyMatch(
                it -> it.getValue().attempts() == 0 && it.getKey() + graceMillis <= nowMillis);
  }

  /** All periods but the newest have ended. */
  private boolean hasMissed() {
    return periods.headMap(periods.lastKey()).entrySet().stream()
        .filter(it -> it.getValue().isBad())
        .anyMatch(
            it ->
                it.getKey() >= lastGranted || nowMillis < calendar.next(it.getKey()) + DAY_MILLIS);
  }
}
