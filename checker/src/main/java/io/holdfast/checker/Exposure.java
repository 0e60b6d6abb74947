package io.holdfast.checker;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.PlainValues;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What a passing test has shown: how its calls overlapped, and how many have no outcome. */
final class Exposure {
  /** Overlap is scarce below both this number of calls, and one in so many. */
  private static final int OVERLAPPED_MIN = 1_000;

  private static final int CALLS_PER_OVERLAP_MAX = 10;

  private final History history;
  private final Map<Integer, Thrown> exceptions;
  private final int answered;
  private final int overlapped;

  /**
   * The exception of a call.
   *
   * @param isNamed whether the test has stated its meaning
   */
  record Thrown(Class<?> type, boolean isNamed) {}

  /**
   * @param history as it was recorded
   * @param exceptions by the ids of their calls
   */
  Exposure(History history, Map<Integer, Thrown> exceptions, boolean byKey) {
    this.history = history;
    this.exceptions = exceptions;
    answered = (int) ids().filter(this::isAnswered).count();
    Partitions partitions = new Partitions(history, byKey);
    overlapped =
        IntStream.range(0, partitions.count()).map(it -> overlapped(partitions.ids(it))).sum();
  }

  private IntStream ids() {
    return IntStream.range(0, history.size());
  }

  private boolean isAnswered(int id) {
    return history.outcome(id) == Outcome.OK || history.outcome(id) == Outcome.FAIL;
  }

  /**
   * Counts the answered calls during which another began or returned. A thread that is suspended in
   * a call thus counts once, however much the others do meanwhile.
   */
  private int overlapped(int[] ids) {
    int[] calls = Arrays.stream(ids).filter(this::isAnswered).toArray();
    int[] events =
        Arrays.stream(calls)
            .flatMap(id -> IntStream.of(history.invokedAt(id), history.returnedAt(id)))
            .sorted()
            .toArray();
    return (int)
        Arrays.stream(calls)
            .filter(
                id ->
                    events[Arrays.binarySearch(events, history.invokedAt(id)) + 1]
                        != history.returnedAt(id))
            .count();
  }

  /** The figures, in one line. */
  String summary() {
    Map<String, Integer> unknown = new TreeMap<>();
    ids()
        .filter(id -> history.outcome(id) == Outcome.UNKNOWN)
        .mapToObj(exceptions::get)
        .forEach(
            it -> unknown.merge(it == null ? "in flight" : it.type().getName(), 1, Integer::sum));
    int unknowns = unknown.values().stream().mapToInt(Integer::intValue).sum();
    int notDone = history.size() - answered - unknowns;
    return format(
            "%,d %s, %,d overlapped, ",
            history.size(), history.size() == 1 ? "call" : "calls", overlapped)
        + (notDone == 0 ? "" : format("%,d not done, ", notDone))
        + format("%,d of unknown outcome", unknowns)
        + (unknown.isEmpty()
            ? ""
            : unknown.entrySet().stream()
                .map(it -> format("%,d %s", it.getValue(), it.getKey()))
                .collect(Collectors.joining(", ", " (", ")")));
  }

  /**
   * Why a pass would say too little.
   *
   * @param observes whether the model takes an observation from the failure with this id
   */
  List<String> gaps(boolean needsOverlap, IntPredicate observes) {
    List<String> gaps = new ArrayList<>(unnamedExceptions());
    gaps.addAll(functionsWithoutAnswer(observes));
    boolean isScarce =
        overlapped < OVERLAPPED_MIN && (long) overlapped * CALLS_PER_OVERLAP_MAX < answered;
    if (needsOverlap
        && isScarce
        && ids().anyMatch(id -> history.process(id) != history.process(0))) {
      gaps.add(
          format(
              "only %,d of %,d answered calls overlapped another of their key, so a race can have"
                  + " gone unnoticed; %s, or call allowLittleOverlap() to pass without it",
              overlapped,
              answered,
              Runtime.getRuntime().availableProcessors() < 2
                  ? "this JVM has one processor, so run the test on two"
                  : "let threads share keys, hold no lock around a recorded call and run more rounds"));
    }
    return gaps;
  }

  private List<String> unnamedExceptions() {
    Map<List<Object>, List<Integer>> calls = new LinkedHashMap<>();
    exceptions.forEach(
        (id, thrown) -> {
          if (!thrown.isNamed()) {
            List<Object> kind = List.of(history.recordedFunction(id), thrown.type());
            calls.computeIfAbsent(kind, first -> new ArrayList<>()).add(id);
          }
        });
    return calls.values().stream()
        .map(
            ids ->
                format(
                    "%,d of the calls of %s threw %s, and may or may not have taken effect; if that is"
                        + " expected, name it with onException, or catch it inside the call and return"
                        + " a result",
                    ids.size(), history.recordedFunction(ids.get(0)), error(ids.get(0))))
        .toList();
  }

  /** Unknown outcomes can explain almost any history, so a call that always throws hides bugs. */
  private List<String> functionsWithoutAnswer(IntPredicate observes) {
    Set<String> settled = new HashSet<>();
    ids()
        .filter(id -> isAnswered(id) && (history.outcome(id) == Outcome.OK || observes.test(id)))
        .mapToObj(history::recordedFunction)
        .forEach(settled::add);
    List<String> gaps = new ArrayList<>();
    for (Operation it : history.operations()) {
      String function = history.recordedFunction(it.id());
      if (it.error() != null && settled.add(function)) {
        gaps.add("no call of " + function + " succeeded; the first threw " + error(it.id()));
      }
    }
    return gaps;
  }

  private String error(int id) {
    String text = String.valueOf(history.error(id));
    return PlainValues.excerpt(text, text);
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private static String format(String template, Object... values) {
    return String.format(Locale.ROOT, template, values);
  }
}
