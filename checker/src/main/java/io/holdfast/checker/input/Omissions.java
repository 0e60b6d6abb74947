package io.holdfast.checker.input;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.input.format.Field;
import io.holdfast.checker.model.Functions;
import java.util.Set;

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

    recording.unknownColumns.forEach(
        (name, line) -> {
          boolean isKnown =
              name.isBlank()
                  || name.equalsIgnoreCase("index")
                  || options.ignores(name)
                  || (isLock && recording.namesLockField(name));
          if (!isKnown && !(recording.hasKeyField && hasResult)) {
            String lacking =
                recording.hasKeyField
                    ? "output or outcome"
                    : hasResult ? "key" : "key, output or outcome";
            throw new HistoryException(
                "the unknown column %s may be the %s, which the records lack; rename it, or pass --ignore-column %s"
                    .formatted(
                        Values.shown(name),
                        lacking,
                        name.matches("[\\w.-]+") ? name : "'" + name + "'"),
                line);
          }
        });
  }

  /** Further fields of events are harmless, unless they may be the missing values. */
  static void demandValues(Recording recording, ReadOptions options) {
    boolean reads =
        recording.history.functions().stream()
            .map(Functions::usual)
            .anyMatch(Set.of("read", "get", "dequeue")::contains);
    recording.unknownColumns.forEach(
        (name, line) -> {
          Field field = Field.ofRecord(name).map(Field.Match::field).orElse(null);
          if (!recording.hasResults
              && (reads || field == Field.INPUT || field == Field.OUTPUT)
              && !options.ignores(name)) {
            throw new HistoryException(
                "the events have %s, but no completion has a \"value\"; rename it to value, or pass --ignore-column %s"
                    .formatted(Values.shown(name), name),
                line);
          }
        });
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
    if (recording.groupedTimesLine > 0) {
      throw new HistoryException(
          "every dot in a time may separate thousands, and leases depend on the times; expected whole numbers, or four decimals as in 1.2500",
          recording.groupedTimesLine);
    }
    if (recording.records && !recording.namesTimeUnit && options.timeUnit().isEmpty()) {
      throw new HistoryException(
          "the times have no unit, and leases depend on them; pass --time-unit, as in --time-unit ms, or use names such as call_ms and return_ms");
    }
  }
}
