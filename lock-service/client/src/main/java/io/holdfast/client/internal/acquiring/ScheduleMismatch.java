package io.holdfast.client.internal.acquiring;

import io.holdfast.api.CronCalendar;
import io.holdfast.api.JobTiming;
import io.holdfast.api.PeriodRequest;
import io.holdfast.client.internal.common.ClientLog;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;

/**
 * Warns of a start that is further than the grace from its period's firing. The scheduler and the
 * cron expression then disagree, and the starts that the expression lacks are skipped as done.
 */
public final class ScheduleMismatch {
  private static final System.Logger LOGGER = System.getLogger("io.holdfast.client.schedule");

  private ScheduleMismatch() {}

  /**
   * @param period as the service has named it, whose zone rules may differ from those of this JVM
   */
  public static void warnOf(String lock, PeriodRequest request, Instant period) {
    CronCalendar cron = request.cron();
    long distance = Math.abs(request.atMillis() - period.toEpochMilli());
    if (cron == null || distance <= JobTiming.of(request).graceMillis()) {
      return;
    }
    DateTimeFormatter local = DateTimeFormatter.ISO_OFFSET_DATE_TIME.withZone(cron.zone());
    Instant start = Instant.ofEpochMilli(request.atMillis()).truncatedTo(ChronoUnit.SECONDS);
    String warning =
        ("'%s' was started at %s, which counts as the firing of '%s' at %s; the start is late, the"
                + " scheduler has another schedule or zone, or the peers' time zone rules differ"
                + " from this host's")
            .formatted(lock, local.format(start), cron.expression(), local.format(period));
    ClientLog.log(LOGGER, Level.WARNING, warning, null);
  }
}
