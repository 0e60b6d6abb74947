package io.holdfast.checker.input;

import io.holdfast.checker.model.Functions;
import io.holdfast.checker.vocabulary.Meaning;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * How to read a history. What is left empty is recognized from the file.
 *
 * @param format the format
 * @param independent whether values are Jepsen's {@code [key value]} pairs
 * @param strict whether reads of nil and failures without an error are judged; by default they are
 *     in all formats but Jepsen's
 * @param results by operation, what its results mean; see {@link #withResult}
 * @param clientOrder whether a record that returns at the time of its client's next call precedes
 *     that call
 * @param progress receives the number of bytes read so far, from time to time
 * @param infersMeanings whether the values may decide what results mean; see {@link
 *     #withoutInference}
 * @param ttlUnit the unit of a TTL that is a bare number; by default milliseconds
 * @param timeUnit the unit of times for which the file names none; by default nanoseconds, or
 *     seconds in records with fractions
 */
public record ReadOptions(
    Optional<Format> format,
    Optional<Boolean> independent,
    Optional<Boolean> strict,
    Map<String, String> results,
    boolean clientOrder,
    LongConsumer progress,
    boolean infersMeanings,
    Optional<TimeUnit> ttlUnit,
    Optional<TimeUnit> timeUnit) {
  private static final LongConsumer SILENT = ReadOptions::ignore;

  /**
   * Keeps its own copy of the map.
   *
   * @throws IllegalArgumentException if one of the meanings is unknown
   */
  public ReadOptions {
    results = Map.copyOf(results);
    results.values().forEach(Meaning::named);
  }

  /** Options that state no units. */
  public ReadOptions(
      Optional<Format> format,
      Optional<Boolean> independent,
      Optional<Boolean> strict,
      Map<String, String> results,
      boolean clientOrder,
      LongConsumer progress,
      boolean infersMeanings) {
    this(
        format,
        independent,
        strict,
        results,
        clientOrder,
        progress,
        infersMeanings,
        Optional.empty(),
        Optional.empty());
  }

  /** Options that infer the meanings which are not stated. */
  public ReadOptions(
      Optional<Format> format,
      Optional<Boolean> independent,
      Optional<Boolean> strict,
      Map<String, String> results,
      boolean clientOrder,
      LongConsumer progress) {
    this(format, independent, strict, results, clientOrder, progress, true);
  }

  /** Options that leave the meaning of results to the evidence in the file. */
  public ReadOptions(
      Optional<Format> format, Optional<Boolean> independent, Optional<Boolean> strict) {
    this(format, independent, strict, Map.of(), false, SILENT);
  }

  /** Recognizes everything from the file. */
  public static ReadOptions defaults() {
    return new ReadOptions(Optional.empty(), Optional.empty(), Optional.empty());
  }

  /** The same options, with values read as {@code [key value]} pairs, or as those of one object. */
  public ReadOptions withIndependent(boolean pairs) {
    return new ReadOptions(
        format,
        Optional.of(pairs),
        strict,
        results,
        clientOrder,
        progress,
        infersMeanings,
        ttlUnit,
        timeUnit);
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
        format, independent, strict, all, clientOrder, progress, infersMeanings, ttlUnit, timeUnit);
  }

  /** The same options, with or without {@link #clientOrder}. */
  public ReadOptions withClientOrder(boolean ordered) {
    return new ReadOptions(
        format, independent, strict, results, ordered, progress, infersMeanings, ttlUnit, timeUnit);
  }

  /** The same options, with this listener for {@link #progress}. */
  public ReadOptions withProgress(LongConsumer listener) {
    return new ReadOptions(
        format,
        independent,
        strict,
        results,
        clientOrder,
        listener,
        infersMeanings,
        ttlUnit,
        timeUnit);
  }

  /**
   * The same options, under which a result stays {@linkplain Review#hasUncheckedResults unchecked}
   * unless its type or {@link #withResult} gives its meaning.
   */
  public ReadOptions withoutInference() {
    return new ReadOptions(
        format, independent, strict, results, clientOrder, progress, false, ttlUnit, timeUnit);
  }

  /** The same options, stating the {@link #ttlUnit}. */
  public ReadOptions withTtlUnit(TimeUnit unit) {
    return new ReadOptions(
        format,
        independent,
        strict,
        results,
        clientOrder,
        progress,
        infersMeanings,
        Optional.of(unit),
        timeUnit);
  }

  /** The same options, stating the {@link #timeUnit}. */
  public ReadOptions withTimeUnit(TimeUnit unit) {
    return new ReadOptions(
        format,
        independent,
        strict,
        results,
        clientOrder,
        progress,
        infersMeanings,
        ttlUnit,
        Optional.of(unit));
  }

  private static void ignore(long unusedBytes) {}
}
