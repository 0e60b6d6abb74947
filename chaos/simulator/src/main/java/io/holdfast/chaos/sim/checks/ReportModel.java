package io.holdfast.chaos.sim.checks;

import io.holdfast.api.JobState;
import io.holdfast.api.PeriodOutcome;
import io.holdfast.api.RunOutcome;
import io.holdfast.chaos.sim.checks.PeriodModel.Try;
import io.holdfast.chaos.sim.plan.Fleet;
import io.holdfast.chaos.sim.plan.JobCalendar;
import io.holdfast.chaos.sim.plan.JobCalendar.Naming;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What "Seeing jobs" in periods.md says of a job at one instant, from all its attempts and repairs.
 * Each rule is a sentence of that page. Change one only together with its sentence.
 */
final class ReportModel {
  /** The end of a period for which no host has named the next. */
  static final long UNKNOWN = Long.MAX_VALUE;

  private static final long DAY_MILLIS = 86_400_000;
  private static final int RECENT_ENTRIES = 15;

  /**
   * A period, or a gap of periods without a grant.
   *
   * @param last the last attempt that counts
   */
  record Span(long beginMillis, long endMillis, PeriodOutcome outcome, @Nullable Try last) {
    boolean isBad() {
      return outcome == PeriodOutcome.FAILED || outcome == PeriodOutcome.MISSED;
    }

    boolean isSettled() {
      return outcome == PeriodOutcome.SUCCEEDED || outcome == PeriodOutcome.REPAIRED;
    }

    boolean contains(long millis) {
      return millis == beginMillis
          || (beginMillis < millis && millis < endMillis && endMillis != UNKNOWN);
    }

    int attempts() {
      return last == null ? 0 : last.number();
    }
  }

  /** From the first run to the present period, or to the last granted one if its host was early. */
  final List<Span> spans = new ArrayList<>();

  private final Fleet.Job job;
  private final JobCalendar calendar;
  private final PeriodModel attempts;
  private final long nowMillis;
  private final long lastGranted;

  /**
   * @param job the options of the last run
   * @param attempts one or more
   */
  ReportModel(Fleet.Job job, JobCalendar calendar, PeriodModel attempts, long nowMillis) {
    this.job = job;
    this.calendar = calendar;
    this.attempts = attempts;
    this.nowMillis = nowMillis;
    lastGranted = Objects.requireNonNull(attempts.lastAttempt()).periodMillis();
    NavigableMap<Long, Long> ends = new TreeMap<>(attempts.repairs());
    attempts.grants().forEach(it -> ends.computeIfAbsent(it.periodMillis(), this::endOf));
    long reached = ends.lastEntry().getValue();
    if (reached <= nowMillis && calendar.naming() == Naming.CALENDAR) {
      ends.put(calendar.beginning(nowMillis), calendar.next(nowMillis));
    } else if (reached <= nowMillis) {
      ends.put(reached, UNKNOWN);
    }
    ends.forEach(
        (begin, end) -> {
          Long following = ends.higherKey(begin);
          add(begin, following == null ? end : Math.min(end, following), following != null);
          if (following != null && end < following) {
            add(end, following, true);
          }
        });
  }

  private long endOf(long periodMillis) {
    return calendar.naming() == Naming.PERIOD ? UNKNOWN : calendar.next(periodMillis);
  }

  private void add(long beginMillis, long endMillis, boolean hasEnded) {
    Try last = attempts.lastCounted(beginMillis);
    PeriodOutcome outcome =
        switch (last == null ? RunOutcome.GIVEN_BACK : last.outcome()) {
          case RUNNING -> PeriodOutcome.RUNNING;
          case SUCCEEDED -> PeriodOutcome.SUCCEEDED;
          case FAILED, LOST -> PeriodOutcome.FAILED;
          case GIVEN_BACK -> hasEnded ? PeriodOutcome.MISSED : PeriodOutcome.PENDING;
        };
    boolean repaired = attempts.repairs().containsKey(beginMillis);
    spans.add(new Span(beginMillis, endMillis, repaired ? PeriodOutcome.REPAIRED : outcome, last));
  }

  Span newest() {
    return spans.get(spans.size() - 1);
  }

  Optional<Span> newest(Predicate<Span> which) {
    return spans.stream().filter(which).reduce((older, newer) -> newer);
  }

  /** The entry of an instant. Without a calendar, a past one beyond all entries is a period. */
  Optional<Span> spanOf(long millis) {
    boolean isBeyond =
        newest().endMillis == UNKNOWN && newest().beginMillis < millis && millis <= nowMillis;
    return isBeyond
        ? Optional.of(new Span(millis, UNKNOWN, PeriodOutcome.PENDING, null))
        : newest(it -> it.contains(millis));
  }

  long lastPeriodOf(Span span) {
    return calendar.naming() == Naming.CALENDAR
        ? calendar.beginning(span.endMillis - 1)
        : span.beginMillis;
  }

  boolean isRecent(Span span) {
    return span.beginMillis >= spans.get(Math.max(0, spans.size() - RECENT_ENTRIES)).beginMillis;
  }

  /** The last 15 entries, and the newest bad one before them. What has left does not return. */
  List<Span> onRecord() {
    Span kept =
        newest(it -> it.isBad() && !isRecent(it) && it.beginMillis >= attempts.recordedFromMillis)
            .orElse(null);
    return spans.stream().filter(it -> isRecent(it) || it.equals(kept)).toList();
  }

  /** The period after the last success has ended, or else that after the first attempt. */
  boolean isOverdue() {
    Try good = Objects.requireNonNullElse(attempts.lastSuccess(), attempts.grants().get(0));
    long named =
        attempts.grants().stream()
            .mapToLong(Try::periodMillis)
            .filter(it -> it <= good.periodMillis())
            .max()
            .orElseThrow();
    return switch (calendar.naming()) {
      case CALENDAR -> calendar.next(calendar.next(good.periodMillis())) <= nowMillis;
      case PERIOD_AND_NEXT -> good.periodMillis() + 2 * (endOf(named) - named) <= nowMillis;
      case PERIOD -> false;
    };
  }

  /**
   * The first row of the table of states that applies.
   *
   * @param history the entries to consider for <em>missed</em>
   * @param startedMillis when the last attempt began
   */
  JobState state(List<Span> history, boolean hasStandby, long startedMillis) {
    Try running = attempts.running();
    boolean failed =
        newest(it -> it.last != null && it.beginMillis == lastGranted)
            .filter(Span::isBad)
            .isPresent();
    if (failed && !hasStandby) {
      return JobState.FAILING;
    } else if (running != null && hasOutlastedItsPeriod(startedMillis)) {
      return JobState.OVERRUNNING;
    } else if (spans.stream().anyMatch(this::isLate) && (running == null || running.number() > 1)) {
      return JobState.LATE;
    } else if (history.stream().anyMatch(this::isMissed)) {
      return JobState.MISSED;
    }
    return running != null ? JobState.RUNNING : failed ? JobState.RETRYING : JobState.OK;
  }

  boolean isDueKnown() {
    return calendar.isDueKnown() || job.lateAfterMillis() != 0;
  }

  /** When the next first attempt is due; {@link #UNKNOWN} if nobody has said so. */
  long dueMillis() {
    return isDueKnown()
        ? spans.stream()
            .filter(it -> isExpected(it) && it.attempts() == 0)
            .map(Span::beginMillis)
            .findFirst()
            .orElse(newest().endMillis)
        : UNKNOWN;
  }

  /** A period is due from its beginning until it succeeds or is repaired. */
  private boolean isExpected(Span span) {
    return span.beginMillis >= lastGranted
        && !span.isSettled()
        && !(span.outcome == PeriodOutcome.RUNNING && span.attempts() == 1);
  }

  boolean isLate(Span span) {
    return isExpected(span)
        && span.beginMillis + job.graceMillis() <= nowMillis
        && (isDueKnown() || span.outcome == PeriodOutcome.FAILED || span.attempts() > 1);
  }

  private boolean hasOutlastedItsPeriod(long startedMillis) {
    long sinceMillis = isDueKnown() ? lastGranted : Math.max(lastGranted, startedMillis);
    return nowMillis - sinceMillis >= endOf(lastGranted) - lastGranted;
  }

  private boolean isMissed(Span span) {
    return span.isBad()
        && !span.equals(newest())
        && (nowMillis - span.endMillis < DAY_MILLIS || span.beginMillis >= lastGranted);
  }
}
