package io.holdfast.checker.input;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.PlainValues;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.input.Note.Kind;
import io.holdfast.checker.model.Functions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes and splits the {@code [key value]} pairs of {@code jepsen.independent}.
 *
 * <p>A pair alone proves nothing, since a register may hold pairs, every {@code cas} has one, and a
 * lock operation may carry one as a label. There are no keys unless every operation fits. There are
 * keys if one operation makes no sense otherwise, such as a read invoked with {@code [key nil]}, or
 * one whose completion keeps the key and changes the value. Otherwise both readings are checked.
 */
final class IndependentKeys {
  private static final Set<String> WITHOUT_ARGUMENT =
      Set.of("read", "get", "dequeue", "increment", "decrement");

  /** These may return the previous value, so another pair in their output proves nothing. */
  private static final Set<String> UPDATES = Set.of("write", "put", "append", "enqueue");

  private final ReadOptions options;
  private final Notes notes;
  private final Draft draft;
  private final Recording recording;
  private boolean open;

  IndependentKeys(Recording recording, ReadOptions options, Draft draft, Notes notes) {
    this.recording = recording;
    this.options = options;
    this.draft = draft;
    this.notes = notes;
  }

  /** Whether the values stayed whole, although they may be pairs of key and value. */
  boolean isOpen() {
    return open;
  }

  /**
   * Splits the pairs if that is asked for or evident.
   *
   * @param permits the limit of a semaphore; 0 for other models
   */
  void apply(long permits) {
    Optional<Boolean> asked = options.independent();
    boolean hasKeys = !draft.keys().equals(List.of(""));
    if (asked.orElse(false) && hasKeys) {
      throw new HistoryException(
          "--independent takes keys from the values, but operations have a \"key\" already");
    }
    Optional<LockNames> names =
        asked.orElse(false) ? LockNames.in(draft, recording.history) : Optional.empty();
    if (names.isPresent()) {
      names.get().split(draft);
    } else if (asked.isPresent()
        ? asked.get()
        : !hasKeys && recording.format != null && recognize(permits)) {
      split();
      notes.add(Kind.INDEPENDENT_KEYS, 0);
    } else if (recording.options.independent().isEmpty() && asked.isPresent()) {
      notes.add(Kind.UNSPLIT_PAIRS, 0);
    }
  }

  private boolean recognize(long permits) {
    boolean proof = false;
    boolean misfit = false;
    boolean pairs = false;
    boolean writesNil = false;
    boolean readsOfNil = false;

    Map<String, Boolean> understood = new HashMap<>();
    for (int id = 0; id < draft.size(); id++) {
      String function = draft.function(id);
      Object output = draft.outcome(id) == Outcome.OK ? draft.output(id) : null;
      List<?> answer = pair(output);
      boolean onlyResult = draft.input(id) == null && recording.is(id, Recording.VALUE_IS_INPUT);
      List<?> input = onlyResult ? answer : pair(draft.input(id));
      if (input == null || !fits(id, input, output) || isData(id, input)) {
        misfit |= !isKeyless(id);
        continue;
      }
      pairs = true;
      Object argument = input.get(1);
      if (UPDATES.contains(function)) {
        writesNil |= argument == null;
        continue;
      }
      proof |= function.equals("cas") || function.equals("txn");
      proof |= answer != null && !answer.equals(input);
      if (Functions.OF_LOCKS.contains(function)) {

        understood.merge(function, argument == null || isLockValue(argument), Boolean::logicalAnd);
      } else if (WITHOUT_ARGUMENT.contains(function)) {
        // A read that repeats its result may have read a pair that ends in nil.
        readsOfNil |= argument == null;
      }
    }
    if (!pairs) {
      return false;
    }
    if (!misfit) {
      if (proof
          || understood.containsValue(true)
          || (readsOfNil && !writesNil)
          || arePermits(permits)) {
        return true;
      }
      open = true;
    }
    notes.add(Kind.UNSPLIT_PAIRS, 0);
    return false;
  }

  /** Whether all pairs end in a number of permits, and one is no label since processes share it. */
  private boolean arePermits(long limit) {
    Map<Object, Long> users = new HashMap<>();
    boolean shared = false;
    for (int id = 0; id < draft.size(); id++) {
      List<?> pair = pair(draft.input(id));
      if (pair == null
          || !(pair.get(1) instanceof Long permits)
          || permits < 1
          || permits > limit) {
        return false;
      }
      long process = recording.history.process(id);
      shared |= users.computeIfAbsent(pair, first -> process) != process;
    }
    return shared;
  }

  private static boolean isLockValue(@Nullable Object value) {
    return value instanceof LockValue
        || (value instanceof Map<?, ?> map
            && (map.containsKey("fence") || LockValue.FIELDS.stream().anyMatch(map::containsKey)));
  }

  /** Whether it is a read that was never answered and names no key. */
  private boolean isKeyless(int id) {
    return draft.input(id) == null
        && draft.outcome(id) != Outcome.OK
        && draft.function(id).equals("read");
  }

  /** Whether it is two steps of a transaction, or a cas between lists, rather than a pair. */
  private boolean isData(int id, List<?> input) {
    String function = draft.function(id);
    boolean lists = input.get(0) instanceof List && input.get(1) instanceof List;
    return lists || (function.equals("txn") && !(input.get(1) instanceof List));
  }

  private boolean fits(int id, List<?> input, @Nullable Object output) {
    if (draft.function(id).equals("cas") && pair(input.get(1)) == null) {
      return false;
    }
    List<?> answer = pair(output);
    return answer == null ? !(output instanceof List) : keyOf(answer).equals(keyOf(input));
  }

  private void split() {
    String first = null;
    for (int id = 0; id < draft.size() && first == null; id++) {
      first = key(id);
    }
    if (first == null) {
      throw new HistoryException("--independent is given, but no value is a [key value] pair");
    }
    String fallback = first;
    draft.setKeys(id -> Objects.requireNonNullElse(key(id), fallback));
    for (int id = 0; id < draft.size(); id++) {
      List<?> input = pair(draft.input(id));
      List<?> output = pair(draft.output(id));
      if (input != null) {
        draft.setInput(id, input.get(1));
      }
      if (output != null) {
        draft.setOutput(id, output.get(1));
      }
    }
  }

  /** The operation's key; {@code null} for a read that was never answered and names none. */
  private @Nullable String key(int id) {
    Object input = draft.input(id);
    boolean ok = draft.outcome(id) == Outcome.OK;
    Object output = ok ? draft.output(id) : null;
    if (isKeyless(id)) {
      return null;
    }
    List<?> pair = pair(input == null ? output : input);
    if (pair == null || (input != null && !fits(id, pair, output))) {
      throw new HistoryException(
          "%s has the values %s and %s; with --independent, expected [key value] pairs of one key"
              .formatted(draft.function(id), Values.shown(input), Values.shown(output)),
          draft.invokedLine(id));
    }
    return keyOf(pair);
  }

  private static String keyOf(List<?> pair) {
    return String.valueOf(PlainValues.of(pair.get(0)));
  }

  private static @Nullable List<?> pair(@Nullable Object value) {
    return value instanceof List<?> list && list.size() == 2 && list.get(0) != null ? list : null;
  }
}
