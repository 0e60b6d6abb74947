package io.holdfast.server.gateway.http;

import com.fasterxml.jackson.core.JsonGenerator;
import io.holdfast.api.Names;
import io.holdfast.locks.command.LockName;
import io.holdfast.service.history.HistoryPage;
import io.holdfast.service.history.HistoryQuery;
import io.holdfast.service.history.HoldRow;
import io.holdfast.service.history.HoldRow.Position;
import io.holdfast.service.history.Missing;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The request and the response of {@code GET /v1/history/{lock}}. */
final class HistoryJson {
  private static final Pattern CURSOR = Pattern.compile("(\\d{1,19})-(\\d{1,10})");

  private HistoryJson() {}

  /**
   * @throws HttpProblem that names the invalid field
   */
  static HistoryQuery query(Map<String, String> given) {
    String lock = given.getOrDefault("lock", "");
    String problem = Names.lockProblem(lock);
    if (problem != null) {
      throw HttpProblem.invalid("lock", lock, problem);
    }
    long since = millis("since", given.get("since"), Long.MIN_VALUE);
    long until = millis("until", given.get("until"), Long.MAX_VALUE);
    if (since > until) {
      throw HttpProblem.invalid("since", given.get("since"), "must not be later than until");
    }
    return new HistoryQuery(
        LockName.of(lock), since, until, max(given.get("max")), cursor(given.get("cursor")));
  }

  static Buffer page(HistoryQuery query, HistoryPage page) {
    return JsonBody.of(
        json -> {
          json.writeStringField("lock", query.lock().value());
          json.writeNumberField("index", page.index());
          json.writeArrayFieldStart("holds");
          for (HoldRow hold : page.holds()) {
            write(json, hold);
          }
          json.writeEndArray();
          Position next = page.next();
          if (next != null) {
            json.writeStringField("next", next.index() + "-" + next.ordinal());
          }
          json.writeArrayFieldStart("missing");
          for (Missing missing : page.missing()) {
            write(json, missing);
          }
          json.writeEndArray();
        });
  }

  private static long millis(String field, @Nullable String text, long unset) {
    try {
      return text == null ? unset : Instant.parse(text).toEpochMilli();
    } catch (DateTimeException | ArithmeticException e) {
      throw HttpProblem.invalid(field, text, "must be a time such as 2030-01-31T22:00:00Z");
    }
  }

  private static int max(@Nullable String text) {
    if (text == null) {
      return HistoryQuery.HOLDS_DEFAULT;
    }
    int max = text.matches("\\d{1,9}") ? Integer.parseInt(text) : 0;
    if (max < 1 || max > HistoryQuery.HOLDS_MAX) {
      throw HttpProblem.invalid("max", text, "must be 1 to " + HistoryQuery.HOLDS_MAX);
    }
    return max;
  }

  private static Position cursor(@Nullable String text) {
    if (text == null) {
      return HistoryQuery.FIRST;
    }
    Matcher parts = CURSOR.matcher(text);
    try {
      if (parts.matches()) {
        return new Position(Long.parseLong(parts.group(1)), Integer.parseInt(parts.group(2)));
      }
    } catch (NumberFormatException tooLarge) {
      // It is refused like any other text that no peer has sent.
    }
    throw HttpProblem.invalid("cursor", text, "must be the field next of the previous page");
  }

  private static void write(JsonGenerator json, HoldRow hold) throws IOException {
    json.writeStartObject();
    json.writeNumberField("token", hold.token());
    json.writeNumberField("session", hold.session());
    json.writeStringField("owner", hold.owner());
    if (!hold.client().isEmpty()) {
      json.writeStringField("client", hold.client());
    }
    json.writeStringField("mode", hold.mode().wireName());
    if (hold.cached()) {
      json.writeBooleanField("cached", true);
    }
    if (hold.kept()) {
      json.writeBooleanField("kept", true);
    }
    json.writeNumberField("grantedIndex", hold.start().index());
    JsonBody.time(json, "grantedAt", hold.start().millis());
    if (hold.start().waitedMillis() != HoldRow.Start.WAIT_UNKNOWN) {
      json.writeNumberField("waitedMillis", hold.start().waitedMillis());
    }
    HoldRow.End end = hold.end();
    if (end != null) {
      json.writeNumberField("endedIndex", end.position().index());
      JsonBody.time(json, "endedAt", end.millis());
      json.writeStringField("cause", end.cause().wireName());
    }
    json.writeEndObject();
  }

  private static void write(JsonGenerator json, Missing missing) throws IOException {
    json.writeStartObject();
    json.writeStringField("reason", missing.reason().wireName());
    JsonBody.time(json, "from", missing.fromMillis());
    JsonBody.time(json, "until", missing.untilMillis());
    json.writeStringField("message", missing.message());
    json.writeEndObject();
  }
}
