package io.holdfast.checker.input.format;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The fields that the checker understands, and their names. */
public enum Field {
  PROCESS("process", "process", "clientid", "client", "processid", "thread", "threadid", "worker"),
  TYPE("type", "type"),
  FUNCTION("f", "f", "op", "operation", "function", "method", "action", "kind"),
  KEY("key", "key", "lock", "object", "resource"),
  VALUE("value", "value"),
  ERROR("error", "error", "err"),
  TIME("time"),
  INDEX("index"),
  INPUT("", "input", "arg", "args", "argument"),
  OUTPUT("", "output", "result"),
  OUTCOME("", "outcome", "status", "ok", "success"),
  CALL("", "call", "invoke", "invoked", "invocation", "start", "begin", "started"),
  RETURN(
      "",
      "return",
      "returned",
      "ret",
      "end",
      "finish",
      "complete",
      "completed",
      "finished",
      "ended",
      "response");

  private static final Pattern SEPARATORS = Pattern.compile("[\\s\\h_()\\[\\]-]");

  /** What may follow the name of a time. */
  private static final Pattern TIME_SUFFIX =
      Pattern.compile("(?:timestamp|time|ts|at)?(ns|nanos|us|micros|ms|millis|s|seconds)?");

  private final String inEvents;

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
  private final List<String> inRecords;

  /**
   * A name's field.
   *
   * @param rank of several names for one field in a row, the lowest rank counts
   * @param unitNanos the unit that the name of a time gives, or 0
   */
  public record Match(Field field, int rank, long unitNanos) {}

  /**
   * Makes a field.
   *
   * @param inEvents its name in an event; empty if events do not have it
   * @param inRecords its names in a record of a whole operation
   */
  Field(String inEvents, String... inRecords) {
    this.inEvents = inEvents;
    this.inRecords = List.of(inRecords);
  }

  /** The field of an event with this name, in any case. */
  public static Optional<Match> ofEvent(String name) {
    for (Field field : values()) {
      if (!field.inEvents.isEmpty() && field.inEvents.equalsIgnoreCase(name.strip())) {
        return Optional.of(new Match(field, field.inEvents.equals(name) ? 0 : 1, 0));
      }
    }
    return Optional.empty();
  }

  /** The field of a record with this name, such as {@code ClientId} or {@code call_time_ms}. */
  public static Optional<Match> ofRecord(String name) {
    String plain = SEPARATORS.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
    for (Field field : values()) {
      int place = field.inRecords.indexOf(plain);
      if (place >= 0) {
        return Optional.of(new Match(field, 4 * place + (plain.equals(name) ? 0 : 1), 0));
      }
    }
    for (Field field : List.of(CALL, RETURN)) {
      for (int place = 0; place < field.inRecords.size(); place++) {
        String stem = field.inRecords.get(place);
        Matcher time =
            plain.startsWith(stem) ? TIME_SUFFIX.matcher(plain.substring(stem.length())) : null;
        if (time != null && time.matches()) {
          String unit = time.group(1);
          return Optional.of(new Match(field, 4 * place + 2, unit == null ? 0 : nanos(unit)));
        }
      }
    }
    return Optional.empty();
  }

  private static long nanos(String unit) {
    return switch (unit) {
      case "ns", "nanos" -> 1;
      case "us", "micros" -> 1_000;
      case "ms", "millis" -> 1_000_000;
      default -> 1_000_000_000;
    };
  }
}
