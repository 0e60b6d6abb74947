package io.holdfast.checker.input;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.LockValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a file says, before a model interprets it: the operations with their names, outcomes and
 * values as recorded, and what a {@link History} has no column for. It does not change once its
 * reader has finished. Every history that is derived from it has it as its source.
 */
final class Recording implements Function<UnaryOperator<String>, History> {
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

  private static final Pattern TOKEN_NAME = Pattern.compile("(?i)fence|(fenc(e|ing).?)?token");
  private static final Pattern SETTING = Pattern.compile("(?i)ttl|mode|permits|limit");

  final ReadOptions options;

  /** Null for a history that was not read from a file. */
  final @Nullable Format format;

  final Notes notes = new Notes();

  /** The {@code value} of records that have an input and a result as well. */
  final Map<Integer, Object> thirdValues = new HashMap<>();

  /** By function and name, the lines of further fields that a lock has inside its value. */
  final Map<List<String>, List<Integer>> beside = new LinkedHashMap<>();

  History history;
  Rules rules = Rules.STRICT;
  boolean records;
  boolean hasResults;

  /** The unit from which the times were converted to nanoseconds. */
  TimeUnit timeUnit = TimeUnit.NANOSECONDS;

  /** Whether the file names that unit, so that no option applies. */
  boolean namesTimeUnit;

  private byte[] flags = {};
  private long[] tokensBeside = {};
  private final Map<String, Boolean> lockFields = new HashMap<>();

  Recording(History history, ReadOptions options) {
    this.history = history;
    this.options = options;
    format = null;
  }

  /** Begins the recording of a file. */
  Recording(Format format, ReadOptions options) {
    history = new HistoryBuilder().build();
    this.options = options;
    this.format = format;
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

  /** Keeps the further fields that are named like those of a lock; the token, or {@code NONE}. */
  long readBeside(String function, Fields fields, int line) {
    long[] token = {LockValue.NONE};
    fields.forEachFurther(
        (name, value) -> {
          if (lockFields.computeIfAbsent(
              name, it -> isToken(it) || SETTING.matcher(it).matches())) {
            beside.computeIfAbsent(List.of(function, name), it -> new ArrayList<>()).add(line);
            token[0] = isToken(name) ? Values.integer(value) : token[0];
          }
        });
    return token[0];
  }

  private static boolean isToken(String name) {
    return TOKEN_NAME.matcher(name).matches();
  }

  void keepBeside(int id, long token) {
    if (token == LockValue.NONE) {
      return;
    }
    int length = tokensBeside.length;
    if (id >= length) {
      tokensBeside = Arrays.copyOf(tokensBeside, 2 * id + 1);
      Arrays.fill(tokensBeside, length, tokensBeside.length, LockValue.NONE);
    }
    tokensBeside[id] = token;
  }

  long tokenBeside(int id) {
    return id < tokensBeside.length ? tokensBeside[id] : LockValue.NONE;
  }

  /** The history for {@link History#rereadAs}. */
  @Override
  public History apply(UnaryOperator<String> naming) {
    return ReleasedForm.of(new Pass(this), naming);
  }
}
