package io.holdfast.api;

import java.time.DateTimeException;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/**
 * A job's schedule, as the request for one of its periods stated it. Instants are milliseconds
 * since the epoch.
 *
 * @param cron the expression of a {@link CronCalendar}; otherwise empty
 * @param everyMillis the length of a {@link PeriodCalendar}; otherwise 0, like the offset
 * @param label as {@link JobOptions#schedule}
 * @param nextMillis when that period ends; 0 if that is unknown
 * @param followingEndMillis when the period after it ends; 0 without a calendar
 * @param lateAfterMillis as in {@link JobOptions}
 */
public record JobTiming(
    String cron,
    long everyMillis,
    long offsetMillis,
    String label,
    long nextMillis,
    long followingEndMillis,
    long lateAfterMillis) {
  public static final JobTiming UNKNOWN = new JobTiming("", 0, 0, "", 0, 0, 0);

  public static final long LATE_AFTER_MILLIS_DEFAULT = 300_000;

  public static JobTiming of(PeriodRequest request) {
    CronCalendar cron = request.cron();
    PeriodCalendar every = request.calendar();
    return new JobTiming(
        cron == null ? "" : cron.expression(),
        every == null ? 0 : every.everyMillis(),
        every == null ? 0 : every.offsetMillis(),
        request.options().schedule(),
        request.endMillis(),
        request.schedule() == null ? 0 : request.followingEndMillis(),
        request.options().lateAfterMillis());
  }

  /** Whether the job is due when a period begins. A length alone does not say so. */
  public boolean isDueKnown() {
    return everyMillis == 0 || offsetMillis != 0 || lateAfterMillis != 0;
  }

  /** How long after its due time the job is late. */
  public long graceMillis() {
    return lateAfterMillis == 0 ? LATE_AFTER_MILLIS_DEFAULT : lateAfterMillis;
  }

  /** Whether a run that is due when this period begins has used up its grace; never for 0. */
  public boolean isLate(long periodMillis, long nowMillis) {
    return isDueKnown() && periodMillis != 0 && periodMillis + graceMillis() <= nowMillis;
  }

  /** Null if the caller's scheduler names the periods, or if this JDK does not know the zone. */
  public @Nullable Schedule calendar(String zone) {
    try {
      if (!cron.isEmpty()) {
        return CronCalendar.parse(cron, ZoneId.of(zone));
      }
      return everyMillis == 0
          ? null
          : new PeriodCalendar(everyMillis, offsetMillis, ZoneId.of(zone));
    } catch (DateTimeException unknownZone) {
      return null;
    }
  }

  /** The same schedule, seen from another period. */
  public JobTiming endingAt(long next, long followingEnd) {
    return new JobTiming(
        cron, everyMillis, offsetMillis, label, next, followingEnd, lateAfterMillis);
  }

  /** The same without its texts, which take the most space. */
  public JobTiming withoutTexts() {
    return new JobTiming(
        "", everyMillis, offsetMillis, "", nextMillis, followingEndMillis, lateAfterMillis);
  }
}
