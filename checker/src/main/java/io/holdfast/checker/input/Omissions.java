package io.holdfast.checker.input;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.meaning.LockFields;
import io.holdfast.checker.model.Functions;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Refuses a file whose verdict would depend on something that it does not state. */
final class Omissions {
  /** A record's single {@code value} is all that these operations have to say. */
  private static final Set<String> WITH_ONE_VALUE = Set.of("read", "get", "write", "put");

  private Omissions() {}

  /**
   * An unknown column may be the key or the result that the records lack.
   *
   * @param isLock whether the model reads the columns that are named like a lock's fields
   */
  static void demandKnownColumns(Recording recording, ReadOptions options, boolean isLock) {
    boolean hasResult =
        recording.hasResultField
            || (recording.hasResults
                && recording.history.functions().stream()
                    .map(Functions::usual)
                    .allMatch(WITH_ONE_VALUE::contains));
    for (String name : unknownColumns(recording, options)) {
      // Beside 'acquired', an outcome may only say that the call returned.
      boolean mayBeResult =
          !hasResult || (isLock && !recording.hasOutputField && LockFields.isStatus(name));
      if (!(isLock && recording.namesLockField(name)) && (mayBeResult || !recording.hasKeyField)) {
        String lacking =
            !mayBeResult
                ? "key"
                : recording.hasKeyField
                    ? hasResult ? "output" : "output or outcome"
                    : "key, output or outcome";
        throw new HistoryException(
            "the unknown column %s may be the %s, which the records lack; rename it, or pass %s"
                .formatted(Values.shown(name), lacking, ignoring(name)),
            Objects.requireNonNull(recording.unknownColumns.get(name)));
      }
    }
  }

  /** Those that the options do not ignore, and that are no row numbers. */
  static List<String> unknownColumns(Recording recording, ReadOptions options) {
    return recording.unknownColumns.keySet().stream()
        .filter(it -> !it.isBlank() && !it.equalsIgnoreCase("index") && !options.ignores(it))
        .toList();
  }

  /** The option that ignores a column, as a shell needs it. */
  static String ignoring(String name) {
    return "--ignore-column " + (name.matches("[\\w.-]+") ? name : "'" + name + "'");
  }

  /** An operation without a key would be checked apart from the object that it concerns. */
  static void demandAllKeys(History history) {
    int keyless = history.keys().size() > 1 ? history.keys().indexOf("") : -1;
    for (int id : keyless < 0 ? new int[0] : history.operationsOfKey(keyless)) {
      if (history.outcome(id) != Outcome.NOT_DONE) {
        throw new HistoryException(
            history.recordedFunction(id)
                + " has no key, but other operations have one; expected a key on all operations or on none",
            history.invokedLine(id));
      }
    }
  }

  /** The length of a lease is compared with the times, so their unit decides the verdict. */
  static void demandTimeUnit(Recording recording, ReadOptions options) {
    TimeUnit unit =
        recording.namesTimeUnit
            ? recording.timeUnit
            : options.timeUnit().orElse(recording.timeUnit);
    // Whole seconds are too coarse for a history, so their three digits are milliseconds.
    if (recording.groupedTimesLine > 0 && unit != TimeUnit.SECONDS) {
      throw new HistoryException(
          "every dot in a time may separate thousands, and leases depend on the times; expected whole numbers, four decimals as in 1.2500, or seconds with --time-unit s",
          recording.groupedTimesLine);
    }
    if (recording.records && !recording.namesTimeUnit && options.timeUnit().isEmpty()) {
      throw new HistoryException(
          "the times have no unit, and leases depend on them; pass --time-unit, as in --time-unit ms, or use names such as call_ms and return_ms");
    }
  }
}
