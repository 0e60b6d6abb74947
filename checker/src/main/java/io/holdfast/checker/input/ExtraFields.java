package io.holdfast.checker.input;

import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.input.format.Field;
import io.holdfast.checker.meaning.LockFields;
import io.holdfast.checker.model.Functions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The further fields of a file's events. They are harmless, unless they stand in the place of a
 * value or key that the events lack, or contradict an {@code ok}.
 */
final class ExtraFields {
  private static final int NAMES_MAX = 10_000;
  private static final Set<String> READS = Set.of("read", "get", "dequeue", "contains");
  private static final Set<String> WRITES = Set.of("write", "put", "append", "enqueue");
  private static final Set<String> COUNTS = Set.of("add", "increment", "decrement");

  private final ReadOptions options;
  private final Map<String, Optional<Field>> inRecords = new HashMap<>();
  private final Map<String, String> usualNames = new HashMap<>();
  private final Valued reads = new Valued("no successful read has");
  private final Valued writes = new Valued("no invocation of a write has");

  /** By a field that is named like a key, its first value in an event without a key. */
  private final Map<String, Object> firstKeys = new HashMap<>();

  /** The updates of a counter that were invoked with an amount. */
  private final Set<String> amounts = new HashSet<>();

  private final Map<String, Doubt> doubts = new LinkedHashMap<>();

  /** Why a field cannot be ignored unless the user says so. */
  private record Doubt(String why, int line) {}

  /** Events that need a value. Some programs omit one that is nil, but not all of them. */
  private static final class Valued {
    private final String none;
    private final Map<String, Doubt> doubts = new LinkedHashMap<>();
    private boolean hasValue;

    Valued(String none) {
      this.none = none;
    }

    void add(Fields fields, boolean hasOne, int line) {
      hasValue |= hasOne;
      if (hasValue) {
        doubts.clear();
      } else {
        String why = "but " + none + " a \"value\"; rename it to value";
        fields.forEachFurther((name, value) -> doubts.putIfAbsent(name, new Doubt(why, line)));
      }
    }
  }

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
    Alias alias = aliasIn(fields, type.equals("invoke") ? Field.INPUT : Field.OUTPUT, usual);
    boolean hasValue = alias != null || fields.has(Field.VALUE);
    boolean isOk = type.equals("ok");
    if (isOk && READS.contains(usual)) {
      reads.add(fields, hasValue, line);
    } else if (type.equals("invoke") && WRITES.contains(usual)) {
      writes.add(fields, hasValue, line);
    }
    if (type.equals("invoke")
        && COUNTS.contains(usual)
        && (alias != null || fields.recorded(Field.VALUE) != null)) {
      amounts.add(usual);
    }
    if (fields.hasFurther()) {
      addFurther(fields, usual, isOk, alias != null, line);
    }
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

  private void addFurther(Fields fields, String usual, boolean isOk, boolean hasAlias, int line) {
    fields.forEachFurther(
        (name, value) -> {
          Field field = inRecords(name);
          if (field == Field.KEY && fields.get(Field.KEY) == null) {
            if (!value.equals(firstKeys.computeIfAbsent(name, first -> value))) {
              doubts.putIfAbsent(name, new Doubt("but no \"key\"; rename it to key", line));
            }
          } else if (isOk
              && field == Field.OUTPUT
              && COUNTS.contains(usual)
              && value instanceof Long
              && (!hasAlias || amounts.contains(usual))) {
            // As a value, a count that equals its amount would pass for an echo.
            String why = "which may be a count; record whole operations with input and output";
            doubts.putIfAbsent(name, new Doubt(why, line));
          } else if (isOk
              && !hasAlias
              && (field == Field.OUTCOME || field == Field.OUTPUT || LockFields.isStatus(name))
              && !READS.contains(usual)
              && Values.isWord(value)
              && Boolean.FALSE.equals(Values.says(value))
              && !Objects.equals(value, fields.get(Field.VALUE))) {
            String why = "which says that an ok operation failed; record that as the type fail";
            doubts.putIfAbsent(name, new Doubt(why, line));
          }
        });
  }

  private @Nullable Field inRecords(String name) {
    if (inRecords.size() > NAMES_MAX) {
      inRecords.clear();
    }
    return inRecords
        .computeIfAbsent(name, it -> Field.ofRecord(it).map(Field.Match::field))
        .orElse(null);
  }

  /** Refuses the file if its verdict may depend on a field that these options do not ignore. */
  void demandHarmless(ReadOptions stated) {
    for (Map<String, Doubt> some : List.of(reads.doubts, writes.doubts, doubts)) {
      some.forEach(
          (name, doubt) -> {
            if (!stated.ignores(name)) {
              throw new HistoryException(
                  "the events have %s, %s, or pass %s"
                      .formatted(Values.shown(name), doubt.why(), Omissions.ignoring(name)),
                  doubt.line());
            }
          });
    }
  }
}
