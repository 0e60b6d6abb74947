package io.holdfast.checker.input;

import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.input.format.Field;
import io.holdfast.checker.meaning.LockFields;
import io.holdfast.checker.model.Functions;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The further fields of a file's events. They are harmless, unless one may be a part that the
 * events lack: their key, their value, or the result of an {@code ok}.
 */
final class ExtraFields {
  private static final Set<String> READS = Set.of("read", "get", "dequeue", "contains");
  private static final Set<String> WRITES = Set.of("write", "put", "append", "enqueue");
  private static final Set<String> COUNTS = Set.of("add", "increment", "decrement");

  /** What a field may be, and what to record instead. */
  private enum Part {
    READ("but no successful read has a \"value\"; rename it to value"),
    WRITTEN("but no invocation of a write has a \"value\"; rename it to value"),
    KEY("but no \"key\"; rename it to key"),
    COUNT("which may be a count; record whole operations with input and output"),
    FAILURE("which says that an ok operation failed; record that as the type fail");

    private final String why;

    Part(String why) {
      this.why = why;
    }
  }

  private final ReadOptions options;
  private final Fields ofRecords = new Fields(Field::ofRecord);
  private final Map<String, String> usualNames = new HashMap<>();

  /** By a field that is named like a key, its first value in an event without a key. */
  private final Map<String, Object> firstKeys = new HashMap<>();

  /** The updates of a counter that were invoked with an amount. */
  private final Set<String> amounts = new HashSet<>();

  /** The values that some event has. A program may omit those that are nil, but not all. */
  private final Set<Part> recorded = EnumSet.noneOf(Part.class);

  /** The fields that may be each part, with their first lines. */
  private final Map<Part, Map<String, Integer>> doubts = new EnumMap<>(Part.class);

  ExtraFields(ReadOptions options) {
    this.options = options;
  }

  /** A further field that is taken for the event's {@code value}. */
  record Alias(String name, Object value) {}

  /**
   * Looks at an event of the operation with this recorded name.
   *
   * @return the field that has its value, if that is not {@code value}
   */
  @Nullable Alias add(Fields fields, String type, String function, int line) {
    String usual = usualNames.computeIfAbsent(function, Functions::usual);
    boolean isCall = type.equals("invoke");
    boolean isOk = type.equals("ok");
    Alias alias = aliasIn(fields, isCall ? Field.INPUT : Field.OUTPUT, usual);
    if ((isOk && READS.contains(usual)) || (isCall && WRITES.contains(usual))) {
      Part part = isOk ? Part.READ : Part.WRITTEN;
      if (alias != null || fields.has(Field.VALUE)) {
        recorded.add(part);
      } else if (!recorded.contains(part)) {
        fields.forEachFurther((name, value) -> doubt(part, name, line));
      }
    }
    if (isCall
        && COUNTS.contains(usual)
        && (alias != null || fields.recorded(Field.VALUE) != null)) {
      amounts.add(usual);
    }
    fields.forEachFurther(
        (name, value) -> {
          Field field = inRecords(name);
          if (field == Field.KEY && fields.get(Field.KEY) == null) {
            if (!value.equals(firstKeys.computeIfAbsent(name, first -> value))) {
              doubt(Part.KEY, name, line);
            }
          } else if (isOk
              && field == Field.OUTPUT
              && COUNTS.contains(usual)
              && value instanceof Long) {
            // As a value, a count that equals its amount would pass for an echo.
            if (alias == null || amounts.contains(usual)) {
              doubt(Part.COUNT, name, line);
            }
          } else if (isOk
              && alias == null
              && (field == Field.OUTCOME || field == Field.OUTPUT || LockFields.isStatus(name))
              && !READS.contains(usual)
              && Values.isWord(value)
              && Boolean.FALSE.equals(Values.says(value))
              && !Objects.equals(value, fields.get(Field.VALUE))) {
            doubt(Part.FAILURE, name, line);
          }
        });
    return alias;
  }

  /** The field of an event without a value that a record would have on this side. */
  private @Nullable Alias aliasIn(Fields fields, Field side, String usual) {
    if (!fields.hasFurther() || fields.recorded(Field.VALUE) != null) {
      return null;
    }
    List<Alias> found = new ArrayList<>();
    fields.forEachFurther(
        (name, value) -> {
          // Beside a nil that was recorded as such, a word is a remark.
          boolean isRemark =
              fields.has(Field.VALUE)
                  && value instanceof String
                  && (!READS.contains(usual) || Values.isWord(value));
          if (inRecords(name) == side
              && !isRemark
              && !name.equalsIgnoreCase("args")
              && !options.ignores(name)) {
            found.add(new Alias(name, value));
          }
        });
    return found.isEmpty() ? null : found.get(0);
  }

  private @Nullable Field inRecords(String name) {
    return ofRecords.match(name).map(Field.Match::field).orElse(null);
  }

  private void doubt(Part part, String name, int line) {
    doubts.computeIfAbsent(part, first -> new LinkedHashMap<>()).putIfAbsent(name, line);
  }

  /** Refuses the file if its verdict may depend on a field that these options do not ignore. */
  void demandHarmless(ReadOptions stated) {
    doubts.forEach(
        (part, lines) ->
            lines.forEach(
                (name, line) -> {
                  if (!recorded.contains(part) && !stated.ignores(name)) {
                    throw new HistoryException(
                        "the events have %s, %s, or pass %s"
                            .formatted(Values.shown(name), part.why, Omissions.ignoring(name)),
                        line);
                  }
                }));
  }
}
