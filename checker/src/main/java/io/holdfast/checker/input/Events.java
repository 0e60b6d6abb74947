package io.holdfast.checker.input;

import static io.holdfast.checker.history.LockValue.NONE;

import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Literal;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.ValueSlot;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.input.format.Field;
import io.holdfast.checker.input.format.Row;
import io.holdfast.checker.model.Functions;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Adds rows that are events: invocations and completions, in the order of their recording. */
final class Events {
  private static final Pattern NUMBER = Pattern.compile("\\s*-?\\d+\\s*");
  private static final int ERRORS_MAX = 10_000;

  private final HistoryBuilder builder;
  private final Recording recording;
  private final Notes notes;
  private final boolean jepsen;
  private final Fields fields = new Fields(Field::ofEvent);
  private final ValueSlot slot = new ValueSlot();

  /** Errors repeat, so each text is stored once. */
  private final Map<String, String> errors = new HashMap<>();

  private long lastIndex = -1;

  /**
   * Makes it for one file.
   *
   * @param jepsen whether Jepsen recorded it, which stamps an event before it appends it, and
   *     writes -1 for a missing time or index
   */
  Events(HistoryBuilder builder, Recording recording, boolean jepsen) {
    this.builder = builder;
    this.recording = recording;
    notes = recording.notes;
    this.jepsen = jepsen;
    if (jepsen) {
      builder.tolerateDisorder();
    }
  }

  void add(Row row) {
    fields.load(row);
    builder.atLine(row.line);
    long time = nanos(fields, recording.options, jepsen);
    Object process = fields.get(Field.PROCESS);
    if (process instanceof String name) {
      mark(name, time, row.line);
      return;
    }
    if (process == null) {
      throw new HistoryException(
          "an event without process (its fields: "
              + fields.names()
              + "); expected \"process\", an"
              + " integer, or a whole operation with \"call\" and \"return\" times");
    }
    if (!(process instanceof Long client)) {
      throw fields.unexpected(Field.PROCESS, "an integer, or a name such as \"nemesis\"");
    }
    checkIndex();
    String type = type();
    String open = builder.openFunction(client);
    String function = Objects.requireNonNullElse(open == null ? function() : open, "");
    ExtraFields.Alias alias = recording.extraFields.add(fields, type, function, row.line);
    slot.setParsed(alias == null ? fields.recorded(Field.VALUE) : alias.value());
    int id =
        switch (type) {
          case "invoke" -> invoke(client, time);
          case "ok" -> complete(client, Outcome.OK, time, row.line);
          case "fail" -> complete(client, Outcome.FAIL, time, row.line);
          case "info" -> complete(client, Outcome.UNKNOWN, time, row.line);
          default ->
              throw new HistoryException(
                  "an event without type (its fields: "
                      + fields.names()
                      + "); expected \"type\" invoke, ok, fail or info, or a whole"
                      + " operation with \"call\" and \"return\" times");
        };
    String further = fields.further(notes, name -> alias != null && alias.name().equals(name));
    if (further != null) {
      builder.detail(id, further);
      recording.keepLockFields(id, recording.lockFieldsOf(fields));
    }
  }

  /** The time of an event; {@code NONE} if it has none, for which -1 may stand. */
  static long nanos(Fields fields, ReadOptions options, boolean minusOneIsNone) {
    Object time = fields.get(Field.TIME);
    if (time == null || (minusOneIsNone && time.equals(-1L))) {
      return NONE;
    }
    long unitNanos = options.timeUnit().orElse(TimeUnit.NANOSECONDS).toNanos(1);
    try {
      if (time instanceof Long whole) {
        return Math.multiplyExact(whole, unitNanos);
      }
      if (options.timeUnit().isPresent()
          && fields.recorded(Field.TIME) instanceof Literal literal
          && literal.value() instanceof BigDecimal exact
          && Math.abs(exact.scale()) <= RecordTimes.SCALE_MAX) {
        return exact.multiply(BigDecimal.valueOf(unitNanos)).toBigInteger().longValueExact();
      }
    } catch (ArithmeticException e) {
      throw fields.unexpected(Field.TIME, "less than 290 years; check --time-unit");
    }
    throw fields.unexpected(
        Field.TIME, "time in nanoseconds as an integer, or any number with --time-unit");
  }

  private int invoke(long process, long time) {
    String function = function();
    if (function == null) {
      // Elle's histories may have no function, because each operation is a transaction.
      boolean hasSteps =
          fields.get(Field.VALUE) instanceof List<?> steps
              && steps.stream().anyMatch(List.class::isInstance);
      throw new HistoryException(
          "an invocation without \"f\"; expected the function's name"
              + (hasSteps ? ", such as txn; check list-append transactions with Elle" : ""));
    }
    int key = builder.keyId(Objects.toString(fields.get(Field.KEY), ""));
    return builder.invoke(process, builder.functionId(function), key, slot, time);
  }

  private int complete(long process, Outcome told, long time, int line) {
    Object key = fields.get(Field.KEY);
    String openKey = builder.openKey(process);
    if (key != null && openKey != null && !openKey.equals(key.toString())) {
      throw new HistoryException(
          "process %s completes an operation of key \"%s\", but its open one is of key \"%s\""
              .formatted(process, key, openKey));
    }
    String function = function();
    String error = Values.error(fields.get(Field.ERROR));
    String open = builder.openFunction(process);
    boolean fits = function == null || open == null || Functions.areSynonyms(function, open);
    int named = function == null || fits ? -1 : builder.functionId(function);
    int id = builder.complete(process, told, named, slot, time);

    if (error != null) {
      builder.error(
          id, errors.size() < ERRORS_MAX ? errors.computeIfAbsent(error, same -> same) : error);
      if (told == Outcome.OK) {
        notes.add(Note.Kind.OK_WITH_ERROR, line);
      }
    }
    return id;
  }

  private void mark(String process, long time, int line) {
    if (NUMBER.matcher(process).matches()) {
      throw new HistoryException(
          "process \"" + process + "\" as text; expected a number without quotes");
    }
    String type = type();
    if ((type.equals("ok") || type.equals("fail")) && !process.equals("nemesis")) {
      throw new HistoryException(
          "process "
              + Values.shown(process)
              + " completes an operation; expected a number for each client, since"
              + " named processes only annotate the history");
    }
    builder.mark(
        process,
        Objects.toString(fields.get(Field.FUNCTION), ""),
        Objects.toString(fields.get(Field.VALUE), ""),
        time);
    notes.add(Note.Kind.MARKS, line, Values.brief(process));
  }

  /** The type; empty if there is none. */
  private String type() {
    Object type = fields.get(Field.TYPE);
    if (type == null) {
      return "";
    }
    return switch (type instanceof String word ? word : "") {
      case "invoke", "ok", "fail", "info" -> (String) type;
      default -> throw fields.unexpected(Field.TYPE, "invoke, ok, fail or info");
    };
  }

  private @Nullable String function() {
    Object function = fields.get(Field.FUNCTION);
    if (function != null && !(function instanceof String)) {
      throw fields.unexpected(Field.FUNCTION, "the function's name");
    }
    return (String) function;
  }

  private void checkIndex() {
    long index = integer(Field.INDEX, "an integer");
    if (index == NONE) {
      return;
    }
    if (index <= lastIndex) {
      throw new HistoryException(
          "index " + index + " after " + lastIndex + "; expected indexes to increase");
    }
    lastIndex = index;
  }

  private long integer(Field field, String expected) {
    Object value = fields.get(field);
    if (value instanceof Long number) {
      return jepsen && number == -1 ? NONE : number;
    }
    if (value != null) {
      throw fields.unexpected(field, expected);
    }
    return NONE;
  }
}
