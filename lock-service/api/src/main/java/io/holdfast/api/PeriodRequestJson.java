package io.holdfast.api;

import static io.holdfast.api.PeriodJson.TEXT_BYTES_MAX;
import static io.holdfast.api.PeriodJson.instant;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/** The fields with which an acquire names its period. */
final class PeriodRequestJson {
  private PeriodRequestJson() {}

  static void write(JsonGenerator json, @Nullable PeriodRequest period) throws IOException {
    if (period == null) {
      return;
    }
    if (period.schedule() instanceof PeriodCalendar calendar) {
      json.writeStringField("every", calendar.everyMillis() + "ms");
      json.writeStringField("offset", calendar.offsetMillis() + "ms");
    } else if (period.schedule() instanceof CronCalendar cron) {
      json.writeStringField("cron", cron.expression());
    }
    PeriodJson.text(json, "zone", period.zone());
    instant(json, period.schedule() == null ? "period" : "at", period.atMillis());
    instant(json, "next", period.nextMillis());
    RequestJson.optional(json, "maxAttempts", period.maxAttempts());
    JobOptions options = period.options();
    RequestJson.optional(json, "retryDelayMillis", options.retryDelayMillis());
    RequestJson.optional(json, "lateAfterMillis", options.lateAfterMillis());
    PeriodJson.text(json, "schedule", options.schedule());
    if (options.confirmsStart()) {
      json.writeBooleanField("confirmsStart", true);
    }
    if (options.confirmsEveryStart()) {
      json.writeBooleanField("confirmsEveryStart", true);
    }
  }

  /** Null if the acquire names no period. */
  static @Nullable PeriodRequest take(JsonFields fields) {
    long period = instant(fields, "period");
    String every = fields.optionalLabel("every", TEXT_BYTES_MAX);
    String cron = fields.optionalText("cron", CronCalendar.EXPRESSION_BYTES_MAX);
    try {
      if (cron != null) {
        refuse(fields, "cannot be combined with 'cron'", "every", "offset", "period", "next");
        ZoneId zone = zone(fields, CronCalendar.needsZone(cron));
        return request(fields, startOfJob(fields), null, CronCalendar.parse(cron, zone));
      }
      if (every != null) {
        refuse(fields, "cannot be combined with 'every'", "period", "next");
        return request(fields, startOfJob(fields), calendar(fields, every), null);
      }
      refuse(fields, "applies only with 'every' or 'cron'", "at", "zone");
      refuse(fields, "applies only with 'every'", "offset");
      if (fields.has("period")) {
        return request(fields, period, null, null);
      }
    } catch (IllegalArgumentException invalid) {
      throw PeriodJson.wrong(fields, invalid);
    }
    refuse(
        fields,
        "applies only with 'period' or 'every' or 'cron'",
        "next",
        "maxAttempts",
        "retryDelayMillis",
        "lateAfterMillis",
        "schedule",
        "confirmsStart",
        "confirmsEveryStart");
    return null;
  }

  private static PeriodRequest request(
      JsonFields fields,
      long atMillis,
      @Nullable PeriodCalendar every,
      @Nullable CronCalendar cron) {
    return new PeriodRequest(
        atMillis,
        every,
        instant(fields, "next"),
        fields.optionalInt("maxAttempts", 0, Integer.MAX_VALUE, 0),
        cron,
        new JobOptions(
            fields.optionalLong("retryDelayMillis", 0, Limits.KEEP_MILLIS_MAX, 0),
            fields.optionalLong("lateAfterMillis", 0, JobOptions.LATE_AFTER_MILLIS_MAX, 0),
            fields.optionalName("schedule", JobOptions.SCHEDULE_BYTES_MAX, ""),
            fields.optionalBoolean("confirmsStart", false),
            fields.optionalBoolean("confirmsEveryStart", false)));
  }

  private static void refuse(JsonFields fields, String why, String... names) {
    for (String name : names) {
      if (fields.isGiven(name)) {
        throw fields.wrong(name, null, why + "; remove it");
      }
    }
  }

  /** The leader's clock is no substitute: if it were ahead, nothing would check it. */
  private static long startOfJob(JsonFields fields) {
    if (!fields.has("at")) {
      throw fields.wrong(
          "at", null, "is missing; add the time at which the job was started, by your own clock");
    }
    return instant(fields, "at");
  }

  private static PeriodCalendar calendar(JsonFields fields, String every) {
    long everyMillis = PeriodCalendar.millisOf("every", every);
    long offsetMillis = Times.offsetMillis(fields.optionalName("offset", TEXT_BYTES_MAX, "0s"));
    return new PeriodCalendar(
        everyMillis, offsetMillis, zone(fields, PeriodCalendar.needsZone(everyMillis)));
  }

  private static ZoneId zone(JsonFields fields, boolean isNeeded) {
    String zone = fields.optionalLabel("zone", TEXT_BYTES_MAX);
    if (zone == null && isNeeded) {
      throw fields.wrong(
          "zone", null, "is missing; a period of over an hour needs one, such as Europe/Berlin");
    }
    return Times.zone(zone == null ? "UTC" : zone);
  }
}
