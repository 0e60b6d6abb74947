package io.holdfast.api;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The fields of periods and runs, in requests, replies and events. Instants are RFC 3339. */
final class PeriodJson {
  private static final int TEXT_BYTES_MAX = 64;

  private PeriodJson() {}

  static void write(JsonGenerator json, @Nullable PeriodRequest period) throws IOException {
    if (period == null) {
      return;
    }
    PeriodCalendar calendar = period.calendar();
    if (calendar == null) {
      instant(json, "period", period.atMillis());
      instant(json, "next", period.nextMillis());
    } else {
      json.writeStringField("every", calendar.everyMillis() + "ms");
      json.writeStringField("offset", calendar.offsetMillis() + "ms");
      json.writeStringField("zone", period.zone());
      instant(json, "at", period.atMillis());
    }
    RequestJson.optional(json, "maxAttempts", period.maxAttempts());
  }

  /** Null if the acquire names no period. */
  static @Nullable PeriodRequest takeRequest(JsonFields fields) {
    long period = instant(fields, "period");
    String every = fields.optionalLabel("every", TEXT_BYTES_MAX);
    if (every == null) {
      refuse(fields, "applies only with 'every'; remove it", "at", "zone", "offset");
    } else {
      refuse(fields, "cannot be combined with 'every'; remove it", "period", "next");
    }
    if (every == null && !fields.has("period")) {
      refuse(fields, "applies only with 'period' or 'every'; remove it", "next", "maxAttempts");
      return null;
    }
    int maxAttempts = fields.optionalInt("maxAttempts", 0, Integer.MAX_VALUE, 0);
    try {
      return every == null
          ? new PeriodRequest(period, null, instant(fields, "next"), maxAttempts)
          : new PeriodRequest(startOfJob(fields), calendar(fields, every), 0, maxAttempts);
    } catch (IllegalArgumentException invalid) {
      String[] fieldAndFix = Objects.requireNonNull(invalid.getMessage()).split(" ", 2);
      String value = fields.optionalLabel(fieldAndFix[0], TEXT_BYTES_MAX);
      throw fields.wrong(
          fieldAndFix[0], value == null ? null : ShownText.of(value), fieldAndFix[1]);
    }
  }

  private static void refuse(JsonFields fields, String fix, String... names) {
    for (String name : names) {
      if (fields.isGiven(name)) {
        throw fields.wrong(name, null, fix);
      }
    }
  }

  /** The leader's clock does not stand in: if it were ahead, nothing would check it. */
  private static long startOfJob(JsonFields fields) {
    if (!fields.has("at")) {
      throw fields.wrong(
          "at", null, "is missing; add the time at which the job was started, by your own clock");
    }
    return instant(fields, "at");
  }

  private static PeriodCalendar calendar(JsonFields fields, String every) {
    long everyMillis = PeriodCalendar.millisOf("every", every);
    String offset = fields.optionalName("offset", TEXT_BYTES_MAX, "0s");
    String zone = fields.optionalLabel("zone", TEXT_BYTES_MAX);
    if (zone == null && PeriodCalendar.needsZone(everyMillis)) {
      throw fields.wrong(
          "zone", null, "is missing; a period of over an hour needs one, such as Europe/Berlin");
    }
    try {
      return new PeriodCalendar(
          everyMillis,
          PeriodCalendar.millisOf("offset", offset),
          ZoneId.of(zone == null ? "UTC" : zone));
    } catch (DateTimeException unknown) {
      throw new IllegalArgumentException(
          "zone must name a time zone, such as Europe/Berlin or UTC", unknown);
    }
  }

  static @Nullable RunOutcome takeReported(JsonFields fields) {
    return fields.isGiven("outcome") ? fields.requiredOneOf("outcome", WireNames.REPORTED) : null;
  }

  static void write(JsonGenerator json, @Nullable Attempt attempt) throws IOException {
    if (attempt != null) {
      instant(json, "period", attempt.periodMillis());
      json.writeNumberField("attempt", attempt.number());
    }
  }

  static @Nullable Attempt takeAttempt(JsonFields fields) {
    return fields.has("period")
        ? new Attempt(instant(fields, "period"), ReplyJson.count(fields, "attempt"))
        : null;
  }

  static void skip(JsonGenerator json, Skip skip) throws IOException {
    json.writeStringField("reason", skip.reason().wireName());
    instant(json, "period", skip.periodMillis());
    run(json, "run", skip.run());
  }

  static Skip takeSkip(JsonFields fields) {
    return new Skip(
        fields.requiredOneOf("reason", WireNames.SKIP_REASONS),
        instant(fields, "period"),
        ReplyJson.takeOptional(fields.optionalObject("run"), PeriodJson::takeRun));
  }

  /** For messages that have a reason of their own. */
  static void nestedSkip(JsonGenerator json, @Nullable Skip skip) throws IOException {
    if (skip != null) {
      json.writeObjectFieldStart("skipped");
      skip(json, skip);
      json.writeEndObject();
    }
  }

  static @Nullable Skip takeNestedSkip(JsonFields fields) {
    return ReplyJson.takeOptional(fields.optionalObject("skipped"), PeriodJson::takeSkip);
  }

  private static void run(JsonGenerator json, String name, @Nullable Run run) throws IOException {
    if (run == null) {
      return;
    }
    json.writeObjectFieldStart(name);
    instant(json, "period", run.periodMillis());
    text(json, "zone", run.zone());
    RequestJson.optional(json, "attempt", run.attempt());
    RequestJson.optional(json, "token", run.token());
    text(json, "client", run.client());
    text(json, "owner", run.owner());
    instant(json, "startedAt", run.startedMillis());
    instant(json, "endedAt", run.endedMillis());
    json.writeStringField("outcome", run.outcome().wireName());
    json.writeEndObject();
  }

  private static Run takeRun(JsonFields run) {
    return new Run(
        instant(run, "period"),
        run.optionalName("zone", TEXT_BYTES_MAX, ""),
        run.optionalInt("attempt", 0, Integer.MAX_VALUE, 0),
        run.optionalLong("token", 0, Long.MAX_VALUE, 0),
        run.optionalName("client", Limits.SESSION_OWNER_BYTES_MAX, ""),
        run.optionalName("owner", Limits.OWNER_BYTES_MAX, ""),
        instant(run, "startedAt"),
        instant(run, "endedAt"),
        run.requiredOneOf("outcome", WireNames.RUN_OUTCOMES));
  }

  static void job(JsonGenerator json, @Nullable JobRecord job) throws IOException {
    if (job != null) {
      run(json, "lastAttempt", job.lastAttempt());
      run(json, "lastSuccess", job.lastSuccess());
      instant(json, "overdueAt", job.overdueMillis());
    }
  }

  static JobRecord takeJob(JsonFields job) {
    return new JobRecord(
        takeRun(job.requiredObject("lastAttempt")),
        ReplyJson.takeOptional(job.optionalObject("lastSuccess"), PeriodJson::takeRun),
        instant(job, "overdueAt"));
  }

  static void write(JsonGenerator json, Reply.JobPage page) throws IOException {
    json.writeArrayFieldStart("jobs");
    for (JobRow row : page.jobs()) {
      json.writeStartObject();
      json.writeStringField("lock", row.lock());
      job(json, row.job());
      json.writeBooleanField("overdue", row.overdue());
      if (row.holder() != null) {
        ReplyJson.holder(json, "holder", row.holder());
      }
      ReplyJson.waiters(json, row.waiters());
      json.writeNumberField("waiting", row.waiting());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeBooleanField("more", page.more());
    json.writeNumberField("index", page.index());
  }

  static Reply.JobPage takePage(JsonFields fields) {
    List<JobRow> rows =
        fields.requiredObjects("jobs", Limits.PAGE_ROWS_MAX).stream()
            .map(PeriodJson::takeRow)
            .toList();
    return new Reply.JobPage(rows, fields.requiredBoolean("more"), ReplyJson.index(fields));
  }

  private static JobRow takeRow(JsonFields row) {
    return new JobRow(
        row.requiredLock("lock"),
        takeJob(row),
        row.requiredBoolean("overdue"),
        ReplyJson.takeOptional(row.optionalObject("holder"), ReplyJson::takeHolder),
        ReplyJson.takeWaiters(row),
        ReplyJson.count(row, "waiting"));
  }

  private static void text(JsonGenerator json, String name, String text) throws IOException {
    RequestJson.optional(json, name, text.isEmpty() ? null : text);
  }

  private static void instant(JsonGenerator json, String name, long millis) throws IOException {
    text(json, name, millis == 0 ? "" : Instant.ofEpochMilli(millis).toString());
  }

  /** 0 if the field is missing. */
  private static long instant(JsonFields fields, String name) {
    String text = fields.optionalLabel(name, TEXT_BYTES_MAX);
    try {
      return text == null
          ? 0
          : OffsetDateTime.parse(text.replace(' ', 'T')).toInstant().toEpochMilli();
    } catch (DateTimeException | ArithmeticException invalid) {
      throw fields.wrong(
          name,
          ShownText.of(String.valueOf(text)),
          "must be a time with its offset, such as 2026-03-29T03:00:00+02:00 or"
              + " 2026-03-29T01:00:00Z");
    }
  }
}
