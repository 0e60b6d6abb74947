package io.holdfast.checker.input;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.Nil;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The ways in which a history is written, each with fields that the checker does not know. */
enum Written {
  JSON_LINES(Format.JSON_LINES),
  JSON_ARRAY(Format.JSON_ARRAY),
  EDN(Format.EDN),
  JEPSEN_TEXT(Format.JEPSEN_TEXT),
  JEPSEN_LOG(Format.JEPSEN_LOG),
  CSV_EVENTS(Format.CSV),
  JSON_RECORDS(Format.JSON_LINES),
  CSV_RECORDS(Format.CSV);

  private static final ObjectMapper JSON = new ObjectMapper();

  final Format format;

  Written(Format format) {
    this.format = format;
  }

  boolean hasTimes() {
    return this != JEPSEN_TEXT && this != JEPSEN_LOG;
  }

  /** The history with a millisecond between its events, since records are ordered by time. */
  static History withDistinctTimes(History history) {
    return recorded(history, UnaryOperator.identity(), () -> {});
  }

  /**
   * The same with each operation as a program records it. As with strict rules, nil is a value.
   *
   * @param afterEvent runs after each event is added
   */
  static History recorded(
      History history, UnaryOperator<Operation> recording, Runnable afterEvent) {
    HistoryBuilder builder = new HistoryBuilder();

    Map<Long, Runnable> events = new TreeMap<>();
    for (Operation original : history.operations()) {
      long call = nanos(original.invokedAt());
      long end = original.isPending() ? call + 1 : nanos(original.returnedAt());
      events.put(
          call,
          () -> {
            Operation it = recording.apply(original);
            builder.invoke(it.process(), it.function(), it.key(), it.input(), call);
          });
      events.put(
          end,
          () -> {
            Operation it = recording.apply(original);
            switch (it.outcome()) {
              case OK -> builder.ok(it.process(), it.output(), end);
              case FAIL -> builder.fail(it.process(), it.output(), end);
              case NOT_DONE -> builder.notDone(it.process(), end);
              case UNKNOWN -> builder.info(it.process(), end);
            }
          });
    }
    for (Runnable event : events.values()) {
      event.run();
      afterEvent.run();
    }
    return builder.build();
  }

  private static long nanos(int position) {
    return 1_000_000L * position;
  }

  /**
   * The text of a history of one key, which has {@linkplain #withDistinctTimes distinct times}.
   *
   * @param pairs whether values are written as {@code [key value]}
   */
  String text(History history, boolean pairs, Random random) {
    boolean records = this == JSON_RECORDS || this == CSV_RECORDS;
    List<Map<String, @Nullable Object>> rows = new ArrayList<>();
    Map<Long, Map<String, @Nullable Object>> events = new TreeMap<>();
    for (Operation operation : history.operations()) {
      Object input = value(operation.input(), pairs);
      Object output = value(operation.output(), pairs);
      Map<String, @Nullable Object> row = row(operation, random);
      long call = operation.invokedNanos();
      if (records) {
        row.put("outcome", type(operation));
        row.put("error", error(operation));
        row.put("input", input);
        row.put("output", output);
        row.put("call", call);
        row.put("return", operation.isPending() ? null : (Object) operation.returnedNanos());
        rows.add(row);
      } else {
        long end = operation.isPending() ? call + 1 : operation.returnedNanos();
        events.put(call, event(row, "invoke", input, null, call));
        events.put(end, event(row, type(operation), output, error(operation), end));
      }
    }
    Collections.shuffle(rows, random);
    rows.addAll(events.values());
    return switch (this) {
      case JSON_LINES, JSON_RECORDS -> join(rows.stream().map(Written::json).toList(), "\n");
      case JSON_ARRAY -> JSON.valueToTree(rows).toPrettyString();
      case EDN -> join(rows.stream().map(Written::edn).toList(), "\n");
      case JEPSEN_TEXT -> columns(rows, "");
      case JEPSEN_LOG ->
          "INFO\t[main] jepsen.core: Running test\n"
              + columns(rows, "2024-03-01 10:00:00,123{GMT}\tINFO\t[worker] jepsen.print: ");
      case CSV_EVENTS, CSV_RECORDS -> table(rows, random.nextBoolean() ? "," : ";");
    };
  }

  private static Map<String, @Nullable Object> row(Operation operation, Random random) {
    Map<String, @Nullable Object> row = new LinkedHashMap<>();
    row.put("node", "n" + random.nextInt(5));
    row.put("f", operation.function());
    row.put("process", operation.process());
    row.put("trace", List.of(Map.of("type", "ok", "at", "jepsen.util - 1"), 0.5));
    return row;
  }

  private static Map<String, @Nullable Object> event(
      Map<String, @Nullable Object> row,
      String type,
      @Nullable Object value,
      @Nullable String error,
      long time) {
    Map<String, @Nullable Object> event = new LinkedHashMap<>(row);
    event.put("type", type);
    event.put("value", value);
    event.put("error", error);
    event.put("time", time);
    return event;
  }

  private static String type(Operation operation) {
    return switch (operation.outcome()) {
      case OK -> "ok";
      case FAIL, NOT_DONE -> "fail";
      case UNKNOWN -> "info";
    };
  }

  private static @Nullable String error(Operation operation) {
    return operation.outcome() == Outcome.NOT_DONE ? "connection refused" : null;
  }

  static @Nullable Object value(@Nullable Object value, boolean pairs) {
    Object plain = value == Nil.OBSERVED ? null : value;
    if (value instanceof List<?> list) {
      plain = list.stream().<@Nullable Object>map(element -> value(element, false)).toList();
    }
    if (value instanceof LockValue lock) {
      Map<String, Object> map = new TreeMap<>(Map.of("waitMillis", 500));
      map.putAll(Map.of("token", lock.token(), "owner", lock.owner(), "ttl", lock.ttlMillis()));
      map.putAll(Map.of("permits", lock.permits(), "limit", lock.limit()));
      map.values().removeIf(number -> number.equals(LockValue.NONE));
      if (lock.mode() != null) {
        map.put("mode", lock.mode());
      }
      plain = map;
    }
    return pairs ? Arrays.asList(7, plain) : plain;
  }

  private static String json(@Nullable Object value) {
    return value == null ? "null" : JSON.valueToTree(value).toString();
  }

  private static String edn(@Nullable Object value) {
    if (value instanceof Map<?, ?> map) {
      return map.entrySet().stream()
          .map(field -> ":" + field.getKey() + " " + edn(field.getValue()))
          .collect(Collectors.joining(", ", "{", "}"));
    }
    if (value instanceof List<?> list) {
      return list.stream().map(Written::edn).collect(Collectors.joining(" ", "[", "]"));
    }
    return value == null ? "nil" : json(value);
  }

  private static String columns(List<Map<String, @Nullable Object>> rows, String prefix) {
    StringBuilder text = new StringBuilder();
    for (Map<String, @Nullable Object> row : rows) {
      text.append(
          "%s%s\t:%s\t:%s\t%s%s\n"
              .formatted(
                  prefix,
                  row.get("process"),
                  row.get("type"),
                  row.get("f"),
                  edn(row.get("value")),
                  row.get("error") == null
                      ? ""
                      : "\t" + row.get("error") + "\n  at a second line"));
    }
    return text.toString();
  }

  private static String table(List<Map<String, @Nullable Object>> rows, String separator) {
    List<String> lines = new ArrayList<>(List.of(String.join(separator, rows.get(0).keySet())));
    for (Map<String, @Nullable Object> row : rows) {
      lines.add(row.values().stream().map(Written::cell).collect(Collectors.joining(separator)));
    }
    return join(lines, "\r\n");
  }

  private static String cell(@Nullable Object value) {
    if (value == null) {
      return "";
    }
    String text = value instanceof String word && !word.isEmpty() ? word : json(value);
    return '"' + text.replace("\"", "\"\"") + '"';
  }

  private static String join(List<String> lines, String ending) {
    return String.join(ending, lines) + ending;
  }
}
