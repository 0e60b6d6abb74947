package io.holdfast.checker.input;

import io.holdfast.checker.model.Functions;
import io.holdfast.checker.vocabulary.Meaning;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * How to read a history. What is left empty is recognized from the file.
 *
 * @param format the format
 * @param independent whether values are Jepsen's {@code [key value]} pairs
 * @param results by operation, what its results mean; see {@link #withResult}
 * @param clientOrder whether a record that returns at the time of its client's next call precedes
 *     that call
 * @param progress receives the number of bytes read so far, from time to time
 * @param ttlUnit the unit of a TTL that is a bare number
 * @param timeUnit the unit of times for which the file names none; in events, nanoseconds by
 *     default
 * @param ignoredColumns the columns of records that have no effect on the verdict
 */
public record ReadOptions(
    Optional<Format> format,
    Optional<Boolean> independent,
    Map<String, String> results,
    boolean clientOrder,
    LongConsumer progress,
    Optional<TimeUnit> ttlUnit,
    Optional<TimeUnit> timeUnit,
    Set<String> ignoredColumns) {
  private static final ReadOptions DEFAULTS =
      new ReadOptions(
          Optional.empty(),
          Optional.empty(),
          Map.of(),
          false,
          bytes -> {},
          Optional.empty(),
          Optional.empty(),
          Set.of());

  /**
   * Keeps its own copies of the collections.
   *
   * @throws IllegalArgumentException if one of the meanings is unknown
   */
  public ReadOptions {
    results = Map.copyOf(results);
    results.values().forEach(Meaning::named);
    ignoredColumns = Set.copyOf(ignoredColumns);
  }

  /** Recognizes everything from the file. */
  public static ReadOptions defaults() {
    return DEFAULTS;
  }

  /** The same options, for files of this format. */
  public ReadOptions withFormat(Format named) {
    return new ReadOptions(
        Optional.of(named),
        independent,
        results,
        clientOrder,
        progress,
        ttlUnit,
        timeUnit,
        ignoredColumns);
  }

  /** The same options, with values read as {@code [key value]} pairs, or as those of one object. */
  public ReadOptions withIndependent(boolean pairs) {
    return new ReadOptions(
        format,
        Optional.of(pairs),
        results,
        clientOrder,
        progress,
        ttlUnit,
        timeUnit,
        ignoredColumns);
  }

  /**
   * The same options, stating what the results of an operation mean to a built-in model.
   *
   * @param meaning {@code status}, {@code echo}, {@code value}, {@code previous}, {@code existed}
   *     or {@code ignored}
   * @throws IllegalArgumentException if the meaning is another word
   */
  public ReadOptions withResult(String operation, String meaning) {
    Map<String, String> all = new HashMap<>(results);
    all.put(Functions.usual(operation), meaning);
    return new ReadOptions(
        format, independent, all, clientOrder, progress, ttlUnit, timeUnit, ignoredColumns);
  }

  /** The same options, with or without {@link #clientOrder}. */
  public ReadOptions withClientOrder(boolean ordered) {
    return new ReadOptions(
        format, independent, results, ordered, progress, ttlUnit, timeUnit, ignoredColumns);
  }

  /** The same options, with this listener for {@link #progress}. */
  public ReadOptions withProgress(LongConsumer listener) {
    return new ReadOptions(
        format, independent, results, clientOrder, listener, ttlUnit, timeUnit, ignoredColumns);
  }

  /** The same options, stating the {@link #ttlUnit}. */
  public ReadOptions withTtlUnit(TimeUnit unit) {
    return new ReadOptions(
        format,
        independent,
        results,
        clientOrder,
        progress,
        Optional.of(unit),
        timeUnit,
        ignoredColumns);
  }

  /** The same options, stating the {@link #timeUnit}. */
  public ReadOptions withTimeUnit(TimeUnit unit) {
    return new ReadOptions(
        format,
        independent,
        results,
        clientOrder,
        progress,
        ttlUnit,
        Optional.of(unit),
        ignoredColumns);
  }

  /** The same options, with one more of the {@link #ignoredColumns}. */
  public ReadOptions withIgnoredColumn(String name) {
    Set<String> all = new HashSet<>(ignoredColumns);
    all.add(name);
    return new ReadOptions(
        format, independent, results, clientOrder, progress, ttlUnit, timeUnit, all);
  }

  /** These options: no meaning is ever inferred from the values of results. */
  public ReadOptions withoutInference() {
    return this;
  }

  boolean ignores(String column) {
    return ignoredColumns.stream().anyMatch(it -> it.strip().equalsIgnoreCase(column.strip()));
  }
}
