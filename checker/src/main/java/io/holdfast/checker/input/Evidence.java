package io.holdfast.checker.input;

import static io.holdfast.checker.history.PlainValues.truth;
import static io.holdfast.checker.input.Question.Kind.BEFORE_CONVICTING;
import static io.holdfast.checker.input.Question.Kind.BEST_FIT;
import static io.holdfast.checker.input.Question.Kind.OPEN;
import static io.holdfast.checker.vocabulary.Meaning.ECHO;
import static io.holdfast.checker.vocabulary.Meaning.EXISTED;
import static io.holdfast.checker.vocabulary.Meaning.IGNORED;
import static io.holdfast.checker.vocabulary.Meaning.PREVIOUS;
import static io.holdfast.checker.vocabulary.Meaning.STATUS;
import static io.holdfast.checker.vocabulary.Meaning.VALUE;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.vocabulary.Meaning;
import io.holdfast.checker.vocabulary.Returns;
import io.holdfast.checker.vocabulary.Vocabulary;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds what the results of one update or lock operation mean, from all of them together. Where
 * several meanings remain, it raises a {@link Question}.
 */
final class Evidence {
  private final Draft draft;
  private final Recording recording;
  private final WrittenValues written;
  private final ZeroGrants zeros;
  private final Questions questions;
  private final Vocabulary vocabulary;
  private final String function;

  /** The successful operations of the function, and those of them that have a result. */
  private final int[] all;

  private final int[] answered;

  Evidence(
      Draft draft,
      Recording recording,
      Vocabulary vocabulary,
      WrittenValues written,
      ZeroGrants zeros,
      Questions questions,
      int[] all) {
    this.draft = draft;
    this.recording = recording;
    this.written = written;
    this.zeros = zeros;
    this.questions = questions;
    this.vocabulary = vocabulary;
    this.all = all;
    function = all.length == 0 ? "" : draft.function(all[0]);
    answered = Arrays.stream(all).filter(id -> draft.output(id) != null).toArray();
  }

  /** Whether a result, read as a status, says success; {@code null} if it says neither. */
  static @Nullable Boolean says(@Nullable Object result) {
    long number = Values.integer(result);
    return (number == 0 || number == 1) ? Boolean.valueOf(number == 1) : truth(result);
  }

  /** The same for the answer to a question, which a word such as "ok" is not. */
  static @Nullable Boolean answers(@Nullable Object result) {
    boolean other =
        result instanceof String word
            && (Values.outcomeNamed(word) != null
                || word.strip().toLowerCase(Locale.ROOT).equals("busy"));
    return other ? null : says(result);
  }

  Meaning meaning(Returns returns) {
    if (answered.length == 0) {
      return ECHO;
    }
    return switch (returns) {
      case READ, ELEMENT, NEW_COUNT -> VALUE;
      case NOTHING, STEPS -> ofUpdate(returns);
      case REPLACED, REMOVED -> ofOverwrite(returns);
      case COMPARED -> ofCompareAndSet();
      case ANY_COUNT -> ofCount();
      case CHANGED, MEMBERSHIP -> ofSet(returns);
      case GRANT, HOLD -> ofLock(returns);
    };
  }

  /** A result is a status, or repeats the input. */
  private Meaning ofUpdate(Returns returns) {
    if (some(id -> isEcho(id) && isFailureWord(draft.output(id)))) {
      boolean statuses = some(id -> !isEcho(id) && truth(draft.output(id)) != null);
      boolean echoes =
          some(id -> isEcho(id) && !isStatus(draft.output(id)))
              || (!statuses && (varies(answered) || some(this::isStated)));
      return statuses == echoes ? ask(OPEN, ECHO, STATUS) : echoes ? ECHO : STATUS;
    }
    if (returns == Returns.STEPS) {
      return ECHO;
    }
    boolean bits = some(id -> isNumber(id, 0)) && every(this::isBit);
    if (bits && every(this::isEcho) && conditionsReturnBits()) {
      return ask(OPEN, ECHO, STATUS);
    }
    if (bits && !every(this::isEcho)) {
      // 0 is a refusal to some programs, and success or "was there already" to others.
      if (!some(id -> isNumber(id, 1))) {
        return ask(BEFORE_CONVICTING, IGNORED, STATUS);
      }
      return mayTellFirstWrite()
          ? ask(OPEN, IGNORED, STATUS)
          : ask(BEFORE_CONVICTING, STATUS, IGNORED);
    }
    boolean contradicted =
        some(id -> isStated(id) && Boolean.FALSE.equals(answers(draft.output(id))) && !isBit(id));
    if (returns == Returns.REPLACED && contradicted && mayTellFirstWrite()) {
      return ask(OPEN, IGNORED, STATUS);
    }
    // An update that is always false may fill in a field that it does not use.
    boolean never =
        answered.length == all.length
            && every(id -> Boolean.FALSE.equals(answers(draft.output(id))) && !isEcho(id));
    return never ? ask(BEFORE_CONVICTING, STATUS, IGNORED) : ECHO;
  }

  private boolean conditionsReturnBits() {
    return IntStream.range(0, draft.size())
        .anyMatch(id -> List.of("cas", "delete").contains(draft.function(id)) && isBit(id));
  }

  /** Whether the answers may say that a key was new: all but the first of each key are alike. */
  private boolean mayTellFirstWrite() {
    Map<String, Integer> firsts = new HashMap<>();
    long[] later = new long[2];
    for (int id : answered) {
      Integer first = firsts.putIfAbsent(draft.key(id), id);
      if (first != null && draft.precedes(first, id)) {
        later[Boolean.TRUE.equals(says(draft.output(id))) ? 1 : 0]++;
      }
    }
    long deletes =
        IntStream.range(0, draft.size()).filter(id -> draft.function(id).equals("delete")).count();
    return Math.min(later[0], later[1]) <= deletes;
  }

  /** Results that vary and were all written are previous values. */
  private Meaning ofOverwrite(Returns returns) {
    boolean previous =
        varies(all)
            && some(id -> !isEcho(id))
            && Arrays.stream(all).allMatch(id -> written.contains(draft.output(id)));
    if (answered.length < all.length
        && every(id -> isEcho(id) && written.isRepeated(draft.input(id)))) {
      return ask(OPEN, ECHO, PREVIOUS);
    }
    if (previous) {
      boolean fromStart = Arrays.stream(all).anyMatch(id -> written.isInitial(draft.output(id)));
      boolean clear = some(id -> !isEcho(id) && !isStatus(draft.output(id)) && !isBit(id));
      if (clear && (fromStart || some(id -> Values.integer(draft.output(id)) == LockValue.NONE))) {
        return ask(BEFORE_CONVICTING, PREVIOUS, IGNORED);
      }
      if (!clear && fromStart) {
        // A program that reports statuses reports one for every operation.
        return answered.length < all.length
            ? ask(BEFORE_CONVICTING, PREVIOUS, STATUS, IGNORED)
            : ask(OPEN, every(this::isBit) ? IGNORED : STATUS, PREVIOUS);
      }
    }
    if (returns == Returns.REMOVED
        && some(id -> Boolean.TRUE.equals(answers(draft.output(id))))
        && some(id -> Boolean.FALSE.equals(answers(draft.output(id))))
        && every(id -> says(draft.output(id)) != null)
        && !written.hasEmptyText()) {
      return every(this::isBit)
          ? ask(BEFORE_CONVICTING, EXISTED, STATUS, IGNORED)
          : ask(BEFORE_CONVICTING, EXISTED, STATUS);
    }
    return ofUpdate(returns);
  }

  private Meaning ofCompareAndSet() {
    if (every(this::isEcho)) {
      return ECHO;
    }
    boolean found = every(id -> written.contains(draft.output(id)));
    if (every(id -> isEcho(id) || isStatus(draft.output(id)) || isBit(id))) {
      List<Meaning> meanings = new ArrayList<>(List.of(STATUS));
      if (found) {
        meanings.add(PREVIOUS);
      }
      boolean newValues = every(id -> isOperand(id, 1) && answers(draft.output(id)) == null);
      if (newValues || every(id -> isNumber(id, 0))) {
        meanings.add(IGNORED);
      }
      return questions.ask(function, newValues ? OPEN : BEFORE_CONVICTING, meanings);
    }
    if (varies(answered) && every(id -> isOperand(id, 1) && !isOperand(id, 0))) {
      // As previous values, they would all be the new value by coincidence.
      return ask(BEFORE_CONVICTING, IGNORED, PREVIOUS);
    }
    if (found) {
      return some(id -> isOperand(id, 0) && !isOperand(id, 1))
          ? ask(BEFORE_CONVICTING, PREVIOUS, IGNORED)
          : ask(OPEN, IGNORED, PREVIOUS);
    }
    return ECHO;
  }

  /**
   * Integers that vary, and that the updates can add up to, are counts. So are 0 and 1, if another
   * update returns other numbers.
   */
  private Meaning ofCount() {
    double reach = 0;
    boolean beyondBits = false;
    for (int id = 0; id < draft.size(); id++) {
      beyondBits |=
          vocabulary.returns(draft.function(id)) != Returns.READ
              && draft.output(id) instanceof Long
              && !isBit(id)
              && !isEcho(id);
      reach += draft.input(id) instanceof Long amount ? Math.abs((double) amount) : 1;
    }
    double most = reach;
    if (!varies(answered)
        || every(this::isEcho)
        || (every(this::isBit) && !beyondBits)
        || !every(
            id -> draft.output(id) instanceof Long count && Math.abs((double) count) <= most)) {
      return ofUpdate(Returns.ANY_COUNT);
    }
    return some(id -> isNumber(id, 0))
        ? ask(BEST_FIT, PREVIOUS, VALUE, IGNORED)
        : ask(BEST_FIT, VALUE, PREVIOUS, IGNORED);
  }

  private Meaning ofSet(Returns returns) {
    if (every(this::isEcho)) {
      boolean booleans = every(id -> draft.output(id) instanceof Boolean);
      if (booleans && returns == Returns.MEMBERSHIP) {
        return VALUE;
      }
      return booleans ? ask(BEFORE_CONVICTING, VALUE, IGNORED) : ECHO;
    }
    if (!some(this::isBit)) {
      return VALUE;
    }
    if (!every(this::isBit)) {
      return ECHO;
    }
    // An update that always returns the same number only acknowledges.
    return returns == Returns.MEMBERSHIP
        ? VALUE
        : varies(answered) ? ask(BEFORE_CONVICTING, VALUE, IGNORED) : IGNORED;
  }

  /** 1 and 0 are statuses if lock operations return both, and no other number but tokens. */
  private Meaning ofLock(Returns returns) {
    if (!some(id -> draft.output(id) instanceof Long)) {
      return ECHO;
    }
    boolean zero = false;
    boolean one = false;
    boolean other = false;
    for (int id = 0; id < draft.size(); id++) {
      boolean grant = LockValues.isGrant(draft.function(id));
      if (draft.outcome(id) == Outcome.OK
          && (grant || vocabulary.returns(draft.function(id)) == Returns.HOLD)
          && draft.output(id) instanceof Long number) {
        zero |= number == 0;
        one |= number == 1;
        other |= number != 0 && number != 1 && !isEcho(id);
      }
    }
    boolean tokens = vocabulary.requiresTokens();
    if (tokens && returns == Returns.GRANT) {
      return VALUE;
    }
    boolean bits = zero && (tokens ? one || other : one && !other);
    if (!some(id -> isNumber(id, 0) && !isEcho(id))) {
      return bits ? STATUS : ECHO;
    }
    if (bits && returns == Returns.GRANT && zeros.mayBeGrants(answered)) {
      return ask(OPEN, STATUS, IGNORED);
    }
    if (!some(this::isStated)) {
      return bits ? STATUS : ask(OPEN, STATUS, IGNORED);
    }
    // Beside an "ok", 0 may also be an error code, or the number of holds that are left.
    return bits ? ask(BEFORE_CONVICTING, STATUS, IGNORED) : ask(BEFORE_CONVICTING, IGNORED, STATUS);
  }

  private Meaning ask(Question.Kind kind, Meaning... meanings) {
    return questions.ask(function, kind, List.of(meanings));
  }

  private boolean some(IntPredicate test) {
    return Arrays.stream(answered).anyMatch(test);
  }

  private boolean every(IntPredicate test) {
    return Arrays.stream(answered).allMatch(test);
  }

  private boolean varies(int[] ids) {
    return Arrays.stream(ids)
        .anyMatch(id -> !Objects.equals(draft.output(id), draft.output(ids[0])));
  }

  private boolean isStated(int id) {
    return !recording.is(id, Recording.UNSTATED);
  }

  private boolean isEcho(int id) {
    return Objects.equals(draft.output(id), draft.input(id));
  }

  private boolean isOperand(int id, int place) {
    List<?> operands = Values.pair(draft.input(id));
    return operands != null && written.areSame(operands.get(place), draft.output(id));
  }

  private boolean isNumber(int id, long number) {
    return Values.integer(draft.output(id)) == number;
  }

  private boolean isBit(int id) {
    return isNumber(id, 0) || isNumber(id, 1);
  }

  private static boolean isStatus(@Nullable Object result) {
    return truth(result) != null || Values.outcomeNamed(result) != null;
  }

  private static boolean isFailureWord(@Nullable Object result) {
    return isStatus(result) && !Boolean.TRUE.equals(truth(result));
  }
}
