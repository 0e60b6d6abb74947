package io.holdfast.api;

import static io.holdfast.api.PeriodJson.instant;
import static io.holdfast.api.PeriodJson.text;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The list of jobs: its filter, its pages and their rows. */
final class JobListJson {
  private JobListJson() {}

  static void write(JsonGenerator json, @Nullable JobFilter filter) throws IOException {
    if (filter != null) {
      text(json, "state", filter.state());
      text(json, "search", filter.search());
      json.writeBooleanField("counts", filter.counts());
    }
  }

  static @Nullable JobFilter takeFilter(JsonFields fields) {
    String state = fields.optionalLabel("state", PeriodJson.TEXT_BYTES_MAX);
    String search = name(fields, "search");
    boolean counts = fields.optionalBoolean("counts", false);
    try {
      return state == null && search.isEmpty() && !counts
          ? null
          : new JobFilter(state == null ? JobFilter.ALL : state, search, counts);
    } catch (IllegalArgumentException invalid) {
      throw PeriodJson.wrong(fields, invalid);
    }
  }

  static void write(JsonGenerator json, Reply.JobPage page) throws IOException {
    json.writeArrayFieldStart("jobs");
    for (JobRow row : page.jobs()) {
      json.writeStartObject();
      json.writeStringField("lock", row.lock());
      PeriodJson.job(json, row.job());
      json.writeBooleanField("overdue", row.overdue());
      if (row.holder() != null) {
        ReplyJson.holder(json, "holder", row.holder());
      }
      ReplyJson.waiters(json, row.waiters());
      json.writeNumberField("waiting", row.waiting());
      status(json, row.status());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeBooleanField("more", page.more());
    json.writeNumberField("index", page.index());
    scan(json, page.scan());
  }

  static Reply.JobPage takePage(JsonFields fields) {
    List<JobRow> rows =
        fields.requiredObjects("jobs", Limits.PAGE_ROWS_MAX).stream()
            .map(JobListJson::takeRow)
            .toList();
    return new Reply.JobPage(
        rows, fields.requiredBoolean("more"), ReplyJson.index(fields), takeScan(fields));
  }

  private static JobRow takeRow(JsonFields row) {
    return new JobRow(
        row.requiredLock("lock"),
        PeriodJson.takeJob(row),
        row.requiredBoolean("overdue"),
        ReplyJson.takeOptional(row.optionalObject("holder"), ReplyJson::takeHolder),
        ReplyJson.takeWaiters(row),
        ReplyJson.count(row, "waiting"),
        takeStatus(row));
  }

  private static void status(JsonGenerator json, @Nullable JobStatus status) throws IOException {
    if (status == null) {
      return;
    }
    text(json, "state", status.state().wireName());
    json.writeBooleanField("trouble", status.state().isTrouble());
    text(json, "schedule", status.schedule());
    instant(json, "nextAt", status.nextMillis());
    instant(json, "dueAt", status.dueMillis());
    instant(json, "lateAt", status.lateMillis());
    if (!status.periods().isEmpty()) {
      json.writeArrayFieldStart("periods");
      for (JobStatus.Period period : status.periods()) {
        period(json, period.entry(), period.count());
      }
      json.writeEndArray();
    }
  }

  private static @Nullable JobStatus takeStatus(JsonFields row) {
    if (!row.has("state")) {
      return null;
    }
    return new JobStatus(
        row.requiredOneOf("state", WireNames.JOB_STATES),
        Objects.requireNonNullElse(row.optionalText("schedule", JobOptions.SCHEDULE_BYTES_MAX), ""),
        instant(row, "nextAt"),
        instant(row, "dueAt"),
        instant(row, "lateAt"),
        row.optionalObjects("periods", Limits.PAGE_ROWS_MAX).stream()
            .map(JobListJson::takePeriod)
            .toList());
  }

  private static void period(JsonGenerator json, PeriodEntry entry, long count) throws IOException {
    json.writeStartObject();
    instant(json, "period", entry.periodMillis());
    instant(json, "end", entry.endMillis());
    text(json, "outcome", entry.outcome().wireName());
    RequestJson.optional(json, "count", count);
    json.writeNumberField("attempts", entry.attempts());
    RequestJson.optional(json, "durationMillis", entry.durationMillis());
    if (entry.exitCode() != null) {
      json.writeNumberField("exitCode", entry.exitCode());
    }
    json.writeEndObject();
  }

  private static JobStatus.Period takePeriod(JsonFields fields) {
    return new JobStatus.Period(
        new PeriodEntry(
            instant(fields, "period"),
            instant(fields, "end"),
            fields.requiredOneOf("outcome", WireNames.PERIOD_OUTCOMES),
            ReplyJson.count(fields, "attempts"),
            fields.optionalLong("durationMillis", 0, Long.MAX_VALUE, 0),
            PeriodJson.takeExitCode(fields)),
        fields.optionalLong("count", 0, Long.MAX_VALUE, 0));
  }

  private static void scan(JsonGenerator json, @Nullable JobScan scan) throws IOException {
    if (scan == null) {
      return;
    }
    instant(json, "now", scan.nowMillis());
    text(json, "after", scan.after());
    text(json, "countAfter", scan.countAfter());
    if (!scan.counts().isEmpty()) {
      json.writeObjectFieldStart("counts");
      for (JobState state : JobState.values()) {
        json.writeNumberField(state.wireName(), scan.counts().getOrDefault(state, 0));
      }
      json.writeEndObject();
    }
  }

  private static @Nullable JobScan takeScan(JsonFields fields) {
    if (!fields.has("now")) {
      return null;
    }
    Map<JobState, Integer> counts = new EnumMap<>(JobState.class);
    JsonFields counted = fields.optionalObject("counts");
    if (counted != null) {
      for (JobState state : JobState.values()) {
        counts.put(state, ReplyJson.count(counted, state.wireName()));
      }
    }
    return new JobScan(
        instant(fields, "now"), name(fields, "after"), counts, name(fields, "countAfter"));
  }

  private static String name(JsonFields fields, String field) {
    return fields.optionalName(field, Limits.LOCK_NAME_BYTES_MAX, "");
  }
}
