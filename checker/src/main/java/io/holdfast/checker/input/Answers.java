package io.holdfast.checker.input;

import static io.holdfast.checker.history.LockValue.NONE;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.BuiltIn;
import io.holdfast.checker.vocabulary.Returns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The results of one function, and the questions about them that tell their meanings apart. */
final class Answers {
  /** Up to this many results may be alike by coincidence. */
  static final int FEW = 4;

  final Draft draft;
  final Recording recording;
  final BuiltIn<?> model;
  final Returns returns;

  /** The successful operations of the function, and those of them that have a result. */
  final int[] all;

  final int[] answered;

  private @Nullable Boolean rise;

  Answers(Draft draft, Recording recording, BuiltIn<?> model, Returns returns, int[] all) {
    this.draft = draft;
    this.recording = recording;
    this.model = model;
    this.returns = returns;
    this.all = all;
    answered = Arrays.stream(all).filter(id -> draft.output(id) != null).toArray();
  }

  /** The same without these operations, which are in ascending order. */
  Answers without(int[] ids) {
    int[] rest = Arrays.stream(all).filter(id -> Arrays.binarySearch(ids, id) < 0).toArray();
    return new Answers(draft, recording, model, returns, rest);
  }

  /** Whether many operations all return 0 or false: not all of them failed. */
  boolean isFiller() {
    return all.length > FEW && !varies(all) && some(this::answersNo);
  }

  /** Whether the numbers of each key rise from one operation to the next, and none repeats. */
  boolean mayBeRevisions() {
    if (rise == null) {
      rise = rise();
    }
    return rise;
  }

  private boolean rise() {
    for (List<Integer> updates : byKey(id -> Arrays.binarySearch(answered, id) >= 0)) {
      updates.sort(Comparator.comparingLong(this::number));
      for (int i = 1; i < updates.size(); i++) {
        int lower = updates.get(i - 1);
        if (number(lower) == number(updates.get(i)) || draft.precedes(updates.get(i), lower)) {
          return false;
        }
      }
    }
    return true;
  }

  long amount(int id) {
    long amount = draft.input(id) instanceof Long given ? given : 1;
    return draft.function(id).equals("decrement") ? -amount : amount;
  }

  boolean some(IntPredicate test) {
    for (int id : answered) {
      if (test.test(id)) {
        return true;
      }
    }
    return false;
  }

  boolean most(IntPredicate test) {
    return 2 * Arrays.stream(answered).filter(test).count() > answered.length;
  }

  boolean every(IntPredicate test) {
    return !some(test.negate());
  }

  /** Of the operations of all functions, those that pass the test. */
  IntStream ids(IntPredicate test) {
    return IntStream.range(0, draft.size()).filter(test);
  }

  boolean anywhere(IntPredicate test) {
    return ids(test).findAny().isPresent();
  }

  Collection<List<Integer>> byKey(IntPredicate test) {
    Map<String, List<Integer>> groups = new HashMap<>();
    ids(test).forEach(id -> groups.computeIfAbsent(draft.key(id), it -> new ArrayList<>()).add(id));
    return groups.values();
  }

  boolean varies(int[] ids) {
    return Arrays.stream(ids)
        .anyMatch(id -> !Objects.equals(draft.output(id), draft.output(ids[0])));
  }

  /** The model rejects an unknown operation later; until then it is no evidence. */
  Returns kind(int id) {
    return Objects.requireNonNullElse(model.vocabulary().returns(draft.function(id)), Returns.READ);
  }

  boolean isUpdate(int id) {
    return !kind(id).observes();
  }

  /** Whether its numbers can be of one kind with those of this function. Tokens cannot. */
  boolean isAlike(int id) {
    return !(kind(id) == Returns.GRANT && model.vocabulary().requiresTokens())
        && kind(id) != Returns.NEW_COUNT;
  }

  boolean isUnanswered(int id) {
    return isUpdate(id) && draft.outcome(id) == Outcome.UNKNOWN;
  }

  boolean mayTakeEffect(int id) {
    return draft.outcome(id) == Outcome.OK || draft.outcome(id) == Outcome.UNKNOWN;
  }

  boolean isStated(int id) {
    return !recording.is(id, Recording.UNSTATED);
  }

  boolean isEcho(int id) {
    return Objects.equals(draft.output(id), draft.input(id));
  }

  /**
   * Whether the numbers are echoes: requests and responses are separate events, and each number
   * repeats its request's value, as in Jepsen. That may be chance for 0 and 1 alone, if another
   * update returns them without having been given them.
   */
  boolean areEchoes() {
    return !recording.records
        && some(id -> number(id) != NONE)
        && every(id -> number(id) == NONE || isEcho(id))
        && (some(id -> number(id) != NONE && !isBit(id))
            || !anywhere(id -> isUpdate(id) && isAlike(id) && isBit(id) && !isEcho(id)));
  }

  /** The integer that a successful operation returned; {@code NONE} for anything else. */
  long number(int id) {
    return draft.outcome(id) == Outcome.OK ? Values.integer(draft.output(id)) : NONE;
  }

  boolean isBit(int id) {
    return number(id) == 0 || number(id) == 1;
  }

  boolean isOtherNumber(int id) {
    return number(id) != NONE && !isBit(id) && !isEcho(id);
  }

  boolean hasToken(int id) {
    Object result = draft.output(id) instanceof Map<?, ?> map ? Maps.lock(map) : draft.output(id);
    return kind(id) == Returns.GRANT && result instanceof LockValue lock && lock.token() > 0;
  }

  boolean isBoolean(int id) {
    return draft.output(id) instanceof Boolean;
  }

  boolean isFlag(int id) {
    return Values.isFlag(draft.output(id));
  }

  boolean isWord(int id) {
    return Values.isWord(draft.output(id));
  }

  boolean answersNo(int id) {
    return Boolean.FALSE.equals(Values.answers(draft.output(id)));
  }
}
