package io.holdfast.checker.input;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.meaning.LockFields;
import io.holdfast.checker.meaning.Source;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What a file says, before a model interprets it: the operations with their names, outcomes and
 * values as recorded, and what a {@link History} has no column for. It does not change once its
 * reader has finished. Every history that is derived from it has it as its source.
 */
final class Recording implements Function<UnaryOperator<String>, History>, Source {
  /** The record states no outcome, so its result or its error may be one. */
  static final int UNSTATED = 1;

  /** The record has no field for the input, and its {@code value} is taken for that. */
  static final int VALUE_IS_INPUT = 2;

  /** The record has no field for the result, and its {@code value} is taken for that. */
  static final int VALUE_IS_OUTPUT = 4;

  static final int HAS_VALUE = 8;
  static final int NO_CLIENT = 16;

  /** The record has no outcome, no error and no return time. */
  static final int NO_RETURN = 32;

  final ReadOptions options;

  /** Null for a history that was not read from a file. */
  final @Nullable Format format;

  final Notes notes = new Notes();

  /** The {@code value} of records that have an input and a result as well. */
  final Map<Integer, Object> thirdValues = new HashMap<>();

  /** The columns of records that have a value and no meaning, each with its first line. */
  final Map<String, Integer> unknownColumns = new LinkedHashMap<>();

  final ExtraFields extraFields;

  /** By operation, the fields of a lock's value that were recorded beside the value. */
  final Map<Integer, Map<String, Object>> lockFields = new HashMap<>();

  History history;

  /** Whether Porcupine's rules for old logs hold: of all failures, only that of a cas observed. */
  boolean isOldLog;

  /** The first line with a time such as 1.200, if every dot in a time may separate thousands. */
  int groupedTimesLine;

  boolean records;
  boolean hasResults;
  boolean hasKeyField;
  boolean hasOutputField;

  /** Whether a record has a field for the result or the outcome, besides {@code value}. */
  boolean hasResultField;

  /** The unit from which the times were converted to nanoseconds. */
  TimeUnit timeUnit = TimeUnit.NANOSECONDS;

  /** Whether the file names that unit, so that no option applies. */
  boolean namesTimeUnit;

  private byte[] flags = {};

  private final Map<String, Boolean> lockFieldNames = new HashMap<>();

  Recording(History history, ReadOptions options) {
    this.history = history;
    this.options = options;
    format = null;
    extraFields = new ExtraFields(options);
  }

  /** Begins the recording of a file. */
  Recording(Format format, ReadOptions options) {
    history = new HistoryBuilder().build();
    this.options = options;
    this.format = format;
    extraFields = new ExtraFields(options);
    timeUnit = options.timeUnit().orElse(timeUnit);
  }

  boolean is(int id, int flag) {
    return id < flags.length && (flags[id] & flag) != 0;
  }

  void flag(int id, int all) {
    if (id >= flags.length) {
      flags = Arrays.copyOf(flags, 2 * id + 1);
    }
    flags[id] = (byte) all;
  }

  /** What a record has in its field {@code value}, given its input. */
  @Nullable Object value(int id, @Nullable Object input) {
    return is(id, VALUE_IS_INPUT) ? input : thirdValues.get(id);
  }

  boolean namesLockField(String name) {
    return lockFieldNames.computeIfAbsent(
        name, it -> LockFields.isName(it) && !options.ignores(it));
  }

  /**
   * The further fields of the row that belong in a lock's value. A token that is no number does
   * not.
   */
  Map<String, Object> lockFieldsOf(Fields fields) {
    Map<String, Object> found = new HashMap<>(0);
    fields.forEachFurther(
        (name, cell) -> {
          if (namesLockField(name)) {
            LockFields.put(found, name, cell);
          }
        });
    return found.isEmpty() ? Map.of() : found;
  }

  void keepLockFields(int id, Map<String, Object> found) {
    if (!found.isEmpty()) {
      lockFields.computeIfAbsent(id, first -> new HashMap<>(4)).putAll(found);
    }
  }

  /** The history for {@link History#rereadAs}. */
  @Override
  public History apply(UnaryOperator<String> naming) {
    return Review.forGuess(this, options, naming);
  }

  @Override
  public Kind kind() {
    return format == null ? Kind.OBJECTS : format == Format.CSV ? Kind.CELLS : Kind.PARSED;
  }

  @Override
  public boolean statesOutcome(int id) {
    return !is(id, UNSTATED);
  }

  @Override
  public boolean hasValueAsInput(int id) {
    return is(id, VALUE_IS_INPUT) && is(id, HAS_VALUE);
  }

  @Override
  public boolean hasValueAsOutput(int id) {
    return is(id, VALUE_IS_OUTPUT);
  }

  @Override
  public Map<Integer, Map<String, Object>> lockFields() {
    return lockFields;
  }

  @Override
  public boolean hasRecords() {
    return records;
  }

  @Override
  public boolean hasValueForStatus(int id) {
    return is(id, HAS_VALUE)
        && is(id, UNSTATED)
        && Values.outcomeNamed(history.operation(id).output()) == Outcome.OK;
  }
}
