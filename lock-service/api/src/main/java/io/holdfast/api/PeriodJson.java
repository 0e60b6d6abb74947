package io.holdfast.api;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The fields of periods and runs, in releases, replies and events. Instants are RFC 3339. */
final class PeriodJson {
  static final int TEXT_BYTES_MAX = 64;

  private PeriodJson() {}

  static @Nullable RunOutcome takeReported(JsonFields fields) {
    return fields.isGiven("outcome") ? fields.requiredOneOf("outcome", WireNames.REPORTED) : null;
  }

  /** 0 if a repair names no period. */
  static long takeRepaired(JsonFields fields) {
    long period = instant(fields, "period");
    if (fields.has("period")
        && (period < PeriodRequest.MILLIS_MIN || period > PeriodRequest.MILLIS_MAX)) {
      throw fields.wrong("period", null, "must be in the years 1972 to 3999");
    }
    return period;
  }

  static @Nullable Integer takeExitCode(JsonFields fields) {
    if (!fields.isGiven("exitCode")) {
      return null;
    }
    if (!fields.has("outcome")) {
      throw fields.wrong("exitCode", null, "applies only with 'outcome'; add that");
    }
    return fields.requiredInt("exitCode", Integer.MIN_VALUE, Integer.MAX_VALUE);
  }

  static void write(JsonGenerator json, @Nullable Attempt attempt) throws IOException {
    if (attempt != null) {
      instant(json, "period", attempt.periodMillis());
      json.writeNumberField("attempt", attempt.number());
      if (attempt.unconfirmed()) {
        json.writeBooleanField("unconfirmed", true);
      }
    }
  }

  static @Nullable Attempt takeAttempt(JsonFields fields) {
    return fields.has("period")
        ? new Attempt(
            instant(fields, "period"),
            ReplyJson.count(fields, "attempt"),
            fields.optionalBoolean("unconfirmed", false))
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

  static void text(JsonGenerator json, String name, String text) throws IOException {
    RequestJson.optional(json, name, text.isEmpty() ? null : text);
  }

  static void instant(JsonGenerator json, String name, long millis) throws IOException {
    text(json, name, millis == 0 ? "" : Instant.ofEpochMilli(millis).toString());
  }

  /** 0 if the field is missing. */
  static long instant(JsonFields fields, String name) {
    String text = fields.optionalLabel(name, TEXT_BYTES_MAX);
    try {
      return text == null ? 0 : Times.instantMillis(name, text);
    } catch (IllegalArgumentException invalid) {
      throw wrong(fields, invalid);
    }
  }

  /** The protocol's error for an invalid argument. */
  static ProtocolException wrong(JsonFields fields, IllegalArgumentException invalid) {
    if (invalid instanceof InvalidFieldException named) {
      String value = fields.optionalText(named.field, CronCalendar.EXPRESSION_BYTES_MAX);
      return fields.wrong(named.field, value == null ? null : ShownText.of(value), named.fix);
    }
    return new ProtocolException(
        Reply.Failed.of(ErrorCode.INVALID_REQUEST, String.valueOf(invalid.getMessage())));
  }
}
