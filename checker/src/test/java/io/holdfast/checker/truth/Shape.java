package io.holdfast.checker.truth;

import io.holdfast.checker.truth.Run.Exchange;
import io.holdfast.checker.truth.Style.Answer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The kinds of files to which a program writes a run. */
enum Shape {
  JSONL_EVENTS,
  JSONL_RECORDS,
  CSV_EVENTS,
  CSV_RECORDS,
  JSON,
  EDN,
  KV_LOG,
  JEPSEN_TXT,
  JEPSEN_LOG,
  /** EDN in which refusals and missing keys are errors. */
  MAELSTROM,
  /** Records with the token in a column of its own. */
  CSV_TOKENS;

  /** Where the key of an operation is written. */
  enum Keys {
    NOWHERE,
    COLUMN,
    PAIRS
  }

  boolean allows(Keys keys, Run run) {
    return switch (keys) {
      case NOWHERE -> run.keys.size() == 1 && this != KV_LOG;
      case COLUMN -> this != JEPSEN_TXT && this != JEPSEN_LOG && this != EDN;
      case PAIRS -> this != KV_LOG && this != CSV_TOKENS;
    };
  }

  String text(Run run, Style style, Keys keys) {
    List<Map<String, @Nullable Object>> rows =
        this == JSONL_RECORDS || this == CSV_RECORDS || this == CSV_TOKENS
            ? records(run, style, keys)
            : events(run, style, keys);
    rows.forEach(
        this == MAELSTROM
            ? row -> withError(row, keys)
            : this == CSV_TOKENS ? Shape::withTokenColumn : row -> {});
    return switch (this) {
      case JSONL_EVENTS, JSONL_RECORDS -> lines(rows, Shape::json);
      case CSV_EVENTS, CSV_RECORDS, CSV_TOKENS ->
          String.join(",", rows.get(0).keySet())
              + "\n"
              + lines(rows, row -> joined(row.values(), Shape::cell, ","));
      case JSON -> "[" + joined(rows, Shape::json, ",\n") + "]\n";
      case EDN, KV_LOG, MAELSTROM -> lines(rows, Shape::edn);
      case JEPSEN_TXT -> lines(rows, Shape::columns);
      case JEPSEN_LOG ->
          lines(
              rows,
              row -> "2024-03-01 10:00:00,123{GMT}\tINFO\t[worker] jepsen.print: " + columns(row));
    };
  }

  private static void withError(Map<String, @Nullable Object> event, Keys keys) {
    Object value =
        keys == Keys.PAIRS && event.get("value") instanceof List<?> pair
            ? pair.get(1)
            : event.get("value");
    String error =
        switch (event.get("type") + " " + event.get("f")) {
          case "ok read", "ok get" -> value == null ? "key-does-not-exist" : null;
          case "fail cas" -> "precondition-failed";
          case "fail dequeue" -> "empty";
          case "fail tryAcquire" -> "busy";
          default -> null;
        };
    if (error != null) {
      event.put("type", "fail");
      event.put("error", List.of(error, "the service's words"));
    }
  }

  private static void withTokenColumn(Map<String, @Nullable Object> record) {
    record.put("token", null);
    for (String field : List.of("input", "output")) {
      if (record.get(field) instanceof Map<?, ?> lock && lock.keySet().equals(Set.of("token"))) {
        record.put("token", lock.get("token"));
        record.put(field, null);
      }
    }
  }

  static List<Map<String, @Nullable Object>> events(Run run, Style style, Keys keys) {
    Map<Integer, Map<String, @Nullable Object>> events = new TreeMap<>();
    for (Exchange exchange : run.exchanges) {
      Call call = exchange.call;
      Object input = style.input(run.model, call);
      events.put(2 * exchange.invoked, event(call, "invoke", input, keys));
      if (exchange.result == null) {
        Object value = style == Style.ECHOES ? input : null;
        events.put(2 * exchange.invoked + 1, event(call, "info", value, keys));
      } else {
        Answer answer = style.recorded(run.model, exchange, exchange.result);
        String type = answer.isFailure() ? "fail" : "ok";
        events.put(2 * exchange.returned, event(call, type, answer.value(), keys));
      }
    }
    events.forEach((time, event) -> event.put("time", 1_000L * time));
    return List.copyOf(events.values());
  }

  private static Map<String, @Nullable Object> event(
      Call call, String type, @Nullable Object value, Keys keys) {
    Map<String, @Nullable Object> event = new LinkedHashMap<>();
    event.put("process", (long) call.process());
    event.put("type", type);
    event.put("f", call.function());
    if (keys == Keys.COLUMN) {
      event.put("key", call.key());
    }
    event.put("value", keyed(call, value, keys));
    return event;
  }

  /** The outcome has a field only if the output does not always tell it. */
  private static List<Map<String, @Nullable Object>> records(Run run, Style style, Keys keys) {
    List<Map<String, @Nullable Object>> records = new ArrayList<>();
    for (Exchange exchange : run.exchanges) {
      Call call = exchange.call;
      Answer answer =
          exchange.result == null ? null : style.recorded(run.model, exchange, exchange.result);
      Map<String, @Nullable Object> record = new LinkedHashMap<>();
      record.put("client", call.process());
      record.put("op", call.function());
      if (keys == Keys.COLUMN) {
        record.put("key", call.key());
      }
      record.put("input", keyed(call, style.input(run.model, call), keys));
      record.put("output", answer == null ? null : keyed(call, answer.value(), keys));
      record.put("call_ms", exchange.invoked);
      record.put("return_ms", answer == null ? null : (Object) exchange.returned);
      record.put("outcome", answer == null ? "info" : answer.isFailure() ? "fail" : "ok");
      records.add(record);
    }
    if (style != Style.STATUS
        && records.stream().noneMatch(it -> "fail".equals(it.get("outcome")))) {
      records.forEach(record -> record.remove("outcome"));
    }
    return records;
  }

  private static @Nullable Object keyed(Call call, @Nullable Object value, Keys keys) {
    return keys == Keys.PAIRS ? Arrays.asList(call.key(), value) : value;
  }

  static String json(@Nullable Object value) {
    if (value instanceof Map<?, ?> map) {
      return "{"
          + joined(map.entrySet(), it -> json(it.getKey()) + ":" + json(it.getValue()), ",")
          + "}";
    }
    if (value instanceof List<?> list) {
      return "[" + joined(list, Shape::json, ",") + "]";
    }
    return value instanceof String ? "\"" + value + "\"" : String.valueOf(value);
  }

  private static String edn(@Nullable Object value) {
    if (value instanceof Map<?, ?> map) {
      return "{" + joined(map.entrySet(), Shape::ednField, ", ") + "}";
    }
    if (value instanceof List<?> list) {
      return "[" + joined(list, Shape::edn, " ") + "]";
    }
    return value == null ? "nil" : json(value);
  }

  private static String ednField(Map.Entry<?, ?> field) {
    boolean isKeyword = List.of("type", "f", "mode").contains(field.getKey());
    return ":"
        + field.getKey()
        + " "
        + (isKeyword ? ":" + field.getValue() : edn(field.getValue()));
  }

  private static String columns(Map<String, @Nullable Object> event) {
    return "%s\t:%s\t:%s\t%s"
        .formatted(
            event.get("process"), event.get("type"), event.get("f"), edn(event.get("value")));
  }

  private static String cell(@Nullable Object value) {
    if (value instanceof Map || value instanceof List) {
      return "\"" + json(value).replace("\"", "\"\"") + "\"";
    }
    return value == null ? "" : value.toString();
  }

  static <T> String lines(List<T> rows, Function<T, String> line) {
    return joined(rows, line, "\n") + "\n";
  }

  private static <T extends @Nullable Object> String joined(
      Collection<T> items, Function<T, String> text, String separator) {
    return items.stream().map(text).collect(Collectors.joining(separator));
  }
}
