package io.holdfast.spring;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.zone.ZoneOffsetTransition;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.util.StringUtils;

/**
 * The ticks of one cron expression, and what daylight saving does to them.
 *
 * <p>A tick is <em>at a fixed hour</em> unless the expression also matches the hour before and the
 * hour after it. Only such ticks count once when their hour repeats: an hourly job has work to do
 * in both halves.
 */
final class CronSchedule {
  private static final int FIELDS = 6;
  private static final Duration LOOK_AHEAD = Duration.ofDays(366);

  private final CronExpression expression;
  private final CronExpression timesOfDay;
  private final CronTrigger trigger;
  private final @Nullable ZoneId namedZone;

  /**
   * @param zone empty for that of the scheduler's clock
   * @throws IllegalArgumentException if the expression or the zone is invalid
   */
  CronSchedule(String cron, String zone) {
    String[] fields = StringUtils.tokenizeToStringArray(cron, " ");
    this.expression = CronExpression.parse(cron);
    this.timesOfDay =
        fields.length == FIELDS
            ? CronExpression.parse(String.join(" ", fields[0], fields[1], fields[2], "* * *"))
            : expression;
    this.namedZone = zone.isBlank() ? null : StringUtils.parseTimeZoneString(zone).toZoneId();
    this.trigger = namedZone == null ? new CronTrigger(cron) : new CronTrigger(cron, namedZone);
  }

  /** Equal to the trigger that Spring makes of the same annotation. */
  CronTrigger trigger() {
    return trigger;
  }

  /** Whether it restricts hours or days, but names no zone. */
  boolean lacksZone() {
    String[] fields = StringUtils.tokenizeToStringArray(expression.toString(), " ");
    return namedZone == null
        && !expression.equals(CronExpression.parse(fields[0] + " " + fields[1] + " * * * *"));
  }

  ZoneId zone(ZoneId ofScheduler) {
    return namedZone == null ? ofScheduler : namedZone;
  }

  /** The earlier tick with the same local time, if this one repeats it; otherwise the tick. */
  Instant firstOccurrence(Instant tick, ZoneId ofScheduler) {
    ZonedDateTime local = tick.atZone(zone(ofScheduler));
    Instant first = local.withEarlierOffsetAtOverlap().toInstant();
    return first.equals(tick) || !isAtFixedHour(local.toLocalDateTime()) ? tick : first;
  }

  /** The next tick that repeats no other. */
  Optional<Instant> next(Instant after, ZoneId ofScheduler) {
    ZonedDateTime tick = expression.next(after.atZone(zone(ofScheduler)));
    while (tick != null
        && firstOccurrence(tick.toInstant(), ofScheduler).isBefore(tick.toInstant())) {
      tick = expression.next(tick);
    }
    return Optional.ofNullable(tick).map(ZonedDateTime::toInstant);
  }

  /** The first tick at a fixed hour, within a year, whose local time does not exist. */
  Optional<LocalDateTime> firstSkipped(Instant now, ZoneId ofScheduler) {
    var rules = zone(ofScheduler).getRules();
    Instant end = now.plus(LOOK_AHEAD);
    for (ZoneOffsetTransition change = rules.nextTransition(now);
        change != null && change.getInstant().isBefore(end);
        change = rules.nextTransition(change.getInstant())) {
      LocalDateTime tick = expression.next(change.getDateTimeBefore().minusNanos(1));
      if (tick != null && tick.isBefore(change.getDateTimeAfter()) && isAtFixedHour(tick)) {
        return Optional.of(tick);
      }
    }
    return Optional.empty();
  }

  private boolean isAtFixedHour(LocalDateTime tick) {
    return !Stream.of(tick.minusHours(1), tick.plusHours(1))
        .allMatch(time -> time.equals(timesOfDay.next(time.minusNanos(1))));
  }

  /** The expression, and its zone if it names one. */
  String describe() {
    return namedZone == null ? toString() : describe(namedZone);
  }

  String describe(ZoneId ofScheduler) {
    return expression + " (" + zone(ofScheduler) + ")";
  }

  @Override
  public String toString() {
    return expression.toString();
  }
}
