package io.holdfast.checker.input;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.input.Note.Kind;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes and splits the {@code [key value]} pairs of {@code jepsen.independent}.
 *
 * <p>A pair alone proves nothing, since a register may hold pairs and every {@code cas} has one.
 * The proof is an operation that makes no sense otherwise, such as a read invoked with {@code [key
 * nil]} or a {@code cas} with {@code [key [old new]]}.
 */
final class IndependentKeys {
  private static final String CHOICE =
      "use --independent if values are [key value] pairs, or --no-independent if they are values"
          + " of one object";
  private static final Set<String> WITHOUT_ARGUMENT =
      Set.of("read", "get", "dequeue", "increment", "decrement");

  private final Draft draft;
  private final Notes notes;

  IndependentKeys(Draft draft, Notes notes) {
    this.draft = draft;
    this.notes = notes;
  }

  /**
   * Splits the pairs if that is asked for or evident.
   *
   * @param jepsen whether the file is in one of Jepsen's formats
   */
  void apply(Optional<Boolean> asked, boolean jepsen) {
    boolean hasKeys = !draft.keys().equals(List.of(""));
    if (asked.orElse(false) && hasKeys) {
      throw new HistoryException(
          "--independent takes keys from the values, but operations have a \"key\" already");
    }
    if (asked.isPresent() ? asked.get() : !hasKeys && recognize(jepsen)) {
      split();
      notes.add(Kind.INDEPENDENT_KEYS, 0);
    }
  }

  private boolean recognize(boolean jepsen) {
    int proof = -1;
    int misfit = -1;
    int observer = -1;
    boolean pairs = false;
    boolean others = false;
    for (int id = 0; id < draft.size(); id++) {
      Object input = draft.input(id);
      Object output = draft.outcome(id) == Outcome.OK ? draft.output(id) : null;
      List<?> pair = pair(input);
      boolean cas = draft.function(id).equals("cas");
      if (pair == null || !fits(id, pair, output) || isData(id, pair)) {
        misfit = misfit < 0 ? id : misfit;
        others |= input != null || (output != null && pair(output) == null);
      } else if (proves(draft.function(id), pair, output)) {
        proof = proof < 0 ? id : proof;
      } else if (output != null && !output.equals(input)) {
        others = true;
      } else {
        pairs |= !cas;
        observer = WITHOUT_ARGUMENT.contains(draft.function(id)) ? id : observer;
      }
    }
    if (proof >= 0 && misfit >= 0) {
      throw new HistoryException(
          "this operation has no [key value] pair, or completes with another key, but the one of line "
              + draft.invokedLine(proof)
              + " has such a pair; "
              + CHOICE,
          draft.invokedLine(misfit));
    }
    if (proof >= 0 || others || !pairs) {
      return proof >= 0;
    }
    if (misfit < 0 && observer >= 0) {
      throw new HistoryException("all values are pairs; " + CHOICE, draft.invokedLine(observer));
    }
    if (misfit < 0 && jepsen) {
      return true;
    }
    notes.add(Kind.UNSPLIT_PAIRS, 0);
    return false;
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
    return answer == null ? !(output instanceof List) : answer.get(0).equals(input.get(0));
  }

  private static boolean proves(String function, List<?> input, @Nullable Object output) {
    return (WITHOUT_ARGUMENT.contains(function) && input.get(1) == null)
        || LockValues.FUNCTIONS.contains(function)
        || function.equals("cas")
        || (function.equals("txn") && input.get(1) instanceof List)
        || (pair(output) != null && !input.equals(output));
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
    if (input == null && !ok && draft.function(id).equals("read")) {
      return null;
    }
    List<?> pair = pair(input == null ? output : input);
    if (pair == null || (input != null && !fits(id, pair, output))) {
      throw new HistoryException(
          "%s has the values %s and %s; with --independent, expected [key value] pairs of one key"
              .formatted(draft.function(id), Values.shown(input), Values.shown(output)),
          draft.invokedLine(id));
    }
    return String.valueOf(pair.get(0));
  }

  private static @Nullable List<?> pair(@Nullable Object value) {
    return value instanceof List<?> list && list.size() == 2 && list.get(0) != null ? list : null;
  }
}
