package io.holdfast.checker.input;

import static io.holdfast.checker.history.LockValue.NONE;
import static io.holdfast.checker.history.PlainValues.truth;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.BuiltIn;
import io.holdfast.checker.model.Semaphore;
import io.holdfast.checker.vocabulary.Meaning;
import io.holdfast.checker.vocabulary.Returns;
import io.holdfast.checker.vocabulary.Vocabulary;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Drops the meanings that the results of one operation contradict by their shape. No test here may
 * depend on whether the service was correct: the results of one that acts on a stale state or loses
 * an update must keep their true meaning.
 */
final class Shapes {
  /** Up to this many results may be alike by coincidence. */
  private static final int FEW = 4;

  private final Draft draft;
  private final Recording recording;
  private final BuiltIn<?> model;
  private final Vocabulary vocabulary;
  private final Contents contents;
  private final Returns returns;

  /** The successful operations of the function, and those of them that have a result. */
  private final int[] all;

  private final int[] answered;

  Shapes(
      Draft draft,
      Recording recording,
      BuiltIn<?> model,
      Contents contents,
      Returns returns,
      int[] all) {
    this.draft = draft;
    this.recording = recording;
    this.model = model;
    vocabulary = model.vocabulary();
    this.contents = contents;
    this.returns = returns;
    this.all = all;
    answered = Arrays.stream(all).filter(id -> draft.output(id) != null).toArray();
  }

  /** The meanings that fit. If none does, words are statuses and other results unchecked. */
  List<Meaning> remaining() {
    List<Meaning> fitting = new ArrayList<>(returns.meanings());
    fitting.removeIf(meaning -> answered.length == 0 || !fits(meaning));
    return fitting.isEmpty() ? List.of(returns.observes() ? Meaning.VALUE : Meaning.ECHO) : fitting;
  }

  private boolean fits(Meaning meaning) {
    if (returns.isOfLock()) {
      return fitsLock(meaning);
    }
    return switch (meaning) {
      case ECHO -> mayBeEchoes();
      case STATUS -> mayBeStatuses();
      case VALUE -> mayBeValues();
      case PREVIOUS -> returns == Returns.ANY_COUNT ? mayBeCounts(meaning) : mayBePrevious();
      // True alone may only acknowledge, and kv cannot tell an empty text from an absent key.
      case EXISTED ->
          every(id -> Values.says(draft.output(id)) != null)
              && some(this::answersNo)
              && !contents.hasEmptyText();
      case IGNORED -> mayBeSomethingElse();
    };
  }

  private boolean mayBeEchoes() {
    if (returns == Returns.CHANGED || returns == Returns.MEMBERSHIP) {
      return every(this::isEcho) && (returns == Returns.CHANGED || !mayBeValues());
    }
    return some(this::isEcho)
        && every(id -> isEcho(id) || (isWord(id) && !Boolean.TRUE.equals(truth(draft.output(id)))));
  }

  private boolean mayBeStatuses() {
    if (returns.observes()) {
      return some(id -> contents.mayBeStatus(id, false));
    }
    if (returns == Returns.CHANGED
        || !every(id -> isFlag(id) || (returns == Returns.COMPARED && isEcho(id)))) {
      return false;
    }
    if (every(this::isEcho)) {
      // Statuses would equal the inputs by coincidence, so something else must suggest them.
      return every(this::isFlag)
          && some(id -> !Boolean.TRUE.equals(Values.says(draft.output(id))))
          && (anywhere(id -> isUpdate(id) && isFlag(id) && !isEcho(id))
              || (every(this::isBoolean) && !anywhere(id -> !isUpdate(id) && answersNo(id)))
              || (!varies(answered) && every(id -> isWord(id) && !isStated(id))));
    }
    if (answered.length < all.length && returns.meanings().contains(Meaning.PREVIOUS)) {
      // A program that reports statuses reports one for every operation.
      return !fits(Meaning.PREVIOUS);
    }
    if (some(this::isBit)
        && anywhere(id -> isUpdate(id) && isOtherNumber(id))
        && (returns == Returns.ANY_COUNT || (some(id -> number(id) == 0) && mayCountFromZero()))) {
      return false;
    }
    return !areErrorCodes()
        && (returns == Returns.COMPARED || !(every(id -> number(id) == 1) || isFiller()));
  }

  /** Whether many operations all return 0 or false: not all of them failed. */
  private boolean isFiller() {
    return all.length > FEW && !varies(all) && some(this::answersNo);
  }

  /**
   * Whether 0 means success. No update returns 1 or true, yet some took effect, or the history has
   * another way to record failures.
   */
  private boolean areErrorCodes() {
    if (!every(id -> number(id) == 0) || anywhere(this::reportsSuccess)) {
      return false;
    }
    return statesFailures()
        || ((all.length > FEW || !anywhere(this::isUnanswered)) && showsEffect());
  }

  private boolean statesFailures() {
    return anywhere(
        id -> recording.history.outcome(id) == Outcome.FAIL && recording.history.error(id) == null);
  }

  private boolean reportsSuccess(int id) {
    return isUpdate(id)
        && isAlike(id)
        && draft.outcome(id) == Outcome.OK
        && Boolean.TRUE.equals(Values.says(draft.output(id)));
  }

  /** Whether a read found a value, or a client went on to release what it had requested. */
  private boolean showsEffect() {
    if (returns == Returns.COMPARED
        && anywhere(id -> isUpdate(id) && mayTakeEffect(id) && number(id) != 0)) {
      return false;
    }
    Set<List<Object>> requests = new HashSet<>();
    ids(id -> kind(id) == Returns.GRANT && draft.outcome(id) == Outcome.OK)
        .forEach(id -> requests.add(client(id)));
    return anywhere(
        id ->
            returns.isOfLock()
                ? kind(id) == Returns.HOLD && requests.contains(client(id))
                : (!isUpdate(id)
                    && draft.outcome(id) == Outcome.OK
                    && number(id) != 0
                    && !contents.isInitial(draft.output(id))));
  }

  /** Whether 0 is only ever the first number of its key, as if revisions or tokens began there. */
  private boolean mayCountFromZero() {
    for (List<Integer> updates : byKey(id -> isUpdate(id) && isAlike(id) && number(id) != NONE)) {
      int first = updates.get(0);
      for (int id : updates.subList(1, updates.size())) {
        if (number(id) == number(first) || (number(id) == 0 && draft.precedes(first, id))) {
          return false;
        }
      }
    }
    return true;
  }

  private boolean mayBeValues() {
    return switch (returns) {
      case ANY_COUNT -> mayBeCounts(Meaning.VALUE);
      case CHANGED, MEMBERSHIP ->
          every(this::isEcho)
              ? every(this::isBoolean)
              : !some(this::isBit)
                  || (every(this::isBit) && (returns == Returns.MEMBERSHIP || varies(answered)));
      default -> true;
    };
  }

  /** Previous values were written by other operations, and begin with the initial one. */
  private boolean mayBePrevious() {
    if (answered.length == all.length && every(this::isEcho)) {
      return false;
    }
    boolean flags = every(this::isFlag);
    boolean earlier = flags || every(this::isEcho);
    if (!Arrays.stream(all).allMatch(id -> contents.mayHaveFound(id, earlier))) {
      return false;
    }
    boolean monotonous = flags && (!varies(all) || afterOtherValues() > FEW);
    if (answered.length > FEW && (monotonous || every(this::isNewValue))) {
      return false;
    }
    if (returns == Returns.COMPARED) {
      // Many booleans are what compareAndSet returns, unless writes return false too.
      return all.length <= FEW
          || answered.length < all.length
          || !every(this::isBoolean)
          || anywhere(id -> kind(id) == Returns.REPLACED && answersNo(id) && !isEcho(id));
    }
    boolean fromStart = Arrays.stream(all).anyMatch(id -> contents.isInitial(draft.output(id)));
    return flags
        ? fromStart || anywhere(this::isUnanswered) || draft.functions().contains("append")
        : varies(all) && (fromStart || some(id -> number(id) == NONE));
  }

  /** How many of the results come right after a write or a read of a value that is no flag. */
  private int afterOtherValues() {
    Set<String> holdingOther = new HashSet<>();
    int count = 0;
    for (int id = 0; id < draft.size(); id++) {
      boolean follows = holdingOther.remove(draft.key(id));
      count += follows && Arrays.binarySearch(answered, id) >= 0 ? 1 : 0;
      Object held =
          kind(id) == Returns.REPLACED ? draft.input(id) : isUpdate(id) ? null : draft.output(id);
      if (draft.outcome(id) == Outcome.OK && held != null && !Values.isFlag(held)) {
        holdingOther.add(draft.key(id));
      }
    }
    return count;
  }

  /** Numbers may be revisions, sizes or error codes, and false may say that a key was not new. */
  private boolean mayBeSomethingElse() {
    if (returns == Returns.NEW_COUNT || returns == Returns.MEMBERSHIP || every(this::isEcho)) {
      return false;
    }
    boolean numbers = answered.length == all.length && every(id -> number(id) != NONE);
    if (returns == Returns.COMPARED) {
      Set<List<Object>> seen = new HashSet<>();
      if (every(id -> number(id) == 0)) {
        boolean mayBeCodes =
            some(this::isStated)
                || anywhere(id -> kind(id) != returns && isUpdate(id) && number(id) == 0);
        boolean oneIsSuccess = anywhere(id -> reportsSuccess(id) && !isEcho(id));
        return !mayBeStatuses() || (mayBeCodes && (!oneIsSuccess || mayCountFromZero()));
      }
      return (every(this::isBit) || mayBeStatuses() || mayBePrevious())
          && (every(id -> isNewValue(id) && Values.answers(draft.output(id)) == null)
              || (numbers
                  && !(every(this::isBit) && mayBeStatuses())
                  && every(id -> seen.add(List.of(draft.key(id), number(id))))));
    }
    if (numbers && varies(all) && areAnswers() && !mayBeRevisions()) {
      return false;
    }
    if (numbers && (answered.length <= FEW || !every(this::isBit) || !varies(all))) {
      return true;
    }
    if (returns == Returns.CHANGED
        || !(numbers || isFiller() || some(id -> isStated(id) && answersNo(id)))) {
      return false;
    }
    return returns == Returns.REPLACED
        ? answered.length == all.length && areAlikeAfterFirst()
        : !varies(all);
  }

  /** Whether only the first write of each key, and one for each delete, has another answer. */
  private boolean areAlikeAfterFirst() {
    Map<String, Integer> firsts = new HashMap<>();
    boolean[] begins = new boolean[2];
    long[] later = new long[2];
    for (int id : answered) {
      boolean isLater = draft.precedes(firsts.computeIfAbsent(draft.key(id), key -> id), id);
      later[answersNo(id) ? 0 : 1] += isLater ? 1 : 0;
      begins[answersNo(id) ? 0 : 1] |= !isLater;
    }
    long others = ids(id -> kind(id) == Returns.REMOVED).count();
    return !varies(all) || (begins[0] && later[0] <= others) || (begins[1] && later[1] <= others);
  }

  /** Whether the numbers of each key rise from one operation to the next, and none repeats. */
  private boolean mayBeRevisions() {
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

  /**
   * Whether the numbers are 1 and 0 of a set, or those of a counter that starts at 0. Many results
   * with two values may be codes, such as the affected rows of an upsert.
   */
  private boolean areAnswers() {
    if (returns != Returns.ANY_COUNT) {
      return returns == Returns.CHANGED && every(this::isBit);
    }
    return (answered.length <= FEW
            || Arrays.stream(answered).mapToLong(this::number).distinct().limit(3).count() > 2)
        && (beginsWithOwnAmount()
            || chain(Meaning.VALUE).inReach()
            || chain(Meaning.PREVIOUS).inReach());
  }

  private boolean beginsWithOwnAmount() {
    return number(answered[0]) == amount(answered[0]);
  }

  /** Counts vary, and the updates can add up to them. */
  private boolean mayBeCounts(Meaning meaning) {
    if (every(this::isEcho) || !(varies(answered) || (some(this::isBit) && mayBeStatuses()))) {
      return false;
    }
    double reach = ids(id -> true).mapToDouble(id -> Math.abs((double) amount(id))).sum();
    // An update that is applied twice takes the counts beyond that sum.
    double most = beginsWithOwnAmount() ? 2 * reach : reach;
    if (!every(id -> draft.output(id) instanceof Long count && Math.abs((double) count) <= most)) {
      return false;
    }
    Chain own = chain(meaning);
    if (own.gaps() - unreadResults() > Math.max(2 * FEW, ids(this::isUpdate).count() / 8)
        && mayBeRevisions()) {
      // Numbers that rise whatever the amounts are revisions. If the gaps came from updates that
      // were applied twice, the later reads would show it.
      return false;
    }
    return support(own)
        >= support(chain(meaning == Meaning.VALUE ? Meaning.PREVIOUS : Meaning.VALUE));
  }

  /** How many results are of updates that no read of their key follows. */
  private long unreadResults() {
    Map<String, Integer> lastReads = new HashMap<>();
    ids(id -> !isUpdate(id) && number(id) != NONE).forEach(id -> lastReads.put(draft.key(id), id));
    return Arrays.stream(answered)
        .filter(
            id -> {
              Integer read = lastReads.get(draft.key(id));
              return read == null || !draft.precedes(id, read);
            })
        .count();
  }

  /**
   * How the results of a counter's updates follow from each other.
   *
   * @param inReach whether each found a count that those begun before its return can add up to
   * @param gaps how many found a count that no other left, beyond those that report none
   */
  private record Chain(boolean inReach, int gaps) {}

  /** Tells new counts from previous ones. Only among many results is a chain no coincidence. */
  private int support(Chain chain) {
    return !chain.inReach() ? 0 : chain.gaps() == 0 && answered.length > FEW ? 2 : 1;
  }

  private Chain chain(Meaning meaning) {
    Set<String> counting = new HashSet<>();
    counting.add(draft.function(all[0]));
    ids(this::isOtherNumber).forEach(id -> counting.add(draft.function(id)));
    boolean inReach = true;
    int gaps = 0;
    for (List<Integer> updates : byKey(id -> isUpdate(id) && mayTakeEffect(id))) {
      long[] least = new long[updates.size() + 1];
      long[] most = new long[updates.size() + 1];
      for (int i = 0; i < updates.size(); i++) {
        least[i + 1] = least[i] + Math.min(0, amount(updates.get(i)));
        most[i + 1] = most[i] + Math.max(0, amount(updates.get(i)));
      }
      Map<Long, Integer> left = new HashMap<>(Map.of(0L, 1));
      int silent = 0;
      for (int i = 0; i < updates.size(); i++) {
        int id = updates.get(i);
        if (number(id) == NONE || !counting.contains(draft.function(id))) {
          silent++;
          continue;
        }
        boolean isNew = meaning == Meaning.VALUE || kind(id) == Returns.NEW_COUNT;
        long found = number(id) - (isNew ? amount(id) : 0);
        int begun = i + 1;
        while (inReach && begun < updates.size() && !draft.precedes(id, updates.get(begun))) {
          begun++;
        }
        inReach &=
            found >= least[begun] - Math.min(0, amount(id))
                && found <= most[begun] - Math.max(0, amount(id));
        left.merge(found, -1, Integer::sum);
        left.merge(found + amount(id), 1, Integer::sum);
      }
      int unexplained = left.values().stream().mapToInt(times -> Math.max(0, -times)).sum();
      gaps += Math.max(0, unexplained - silent);
    }
    return new Chain(inReach, gaps);
  }

  private long amount(int id) {
    long amount = draft.input(id) instanceof Long given ? given : 1;
    return draft.function(id).equals("decrement") ? -amount : amount;
  }

  /** Only 0 matters here: it may be a refusal, an error code, or the permits or holds left. */
  private boolean fitsLock(Meaning meaning) {
    boolean tokens = vocabulary.requiresTokens();
    if (tokens && returns == Returns.GRANT) {
      return meaning == Meaning.VALUE;
    }
    if (meaning != Meaning.STATUS && meaning != Meaning.IGNORED) {
      return false;
    }
    boolean status = meaning == Meaning.STATUS;
    boolean others = anywhere(id -> isUpdate(id) && isAlike(id) && isOtherNumber(id));
    if (!some(id -> number(id) == 0 && !isEcho(id))) {
      return status && !others && some(this::isBit) && anywhere(id -> number(id) == 0);
    }
    if (returns == Returns.GRANT && anywhere(this::hasToken)) {
      return status;
    }
    if (areErrorCodes() || (returns == Returns.HOLD && (isFiller() || some(this::isOtherNumber)))) {
      return !status;
    }
    if (returns == Returns.GRANT) {
      int released =
          afterZero(
              id -> kind(id) == Returns.HOLD && draft.outcome(id) == Outcome.OK && !answersNo(id));
      int retried = afterZero(id -> kind(id) == Returns.GRANT);
      if (Math.abs(released - retried) > FEW && Math.min(released, retried) <= FEW) {
        return status == (retried > released);
      }
    }
    // Of two concurrent requests, the second usually gets 0 because it lost the race.
    int first = ids(id -> isUpdate(id) && isAlike(id) && isBit(id)).min().orElseThrow();
    boolean counts =
        ((others || number(first) == 0 || statesFailures()) && mayCountFromZero())
            || (returns == Returns.GRANT ? mayBePermitsLeft() : mayBeHoldsLeft());
    return status ? !(others && counts) : others || counts || !anywhere(this::reportsSuccess);
  }

  /** A reentrant lock's release may return any count, and another lock's only 0. */
  private boolean mayBeHoldsLeft() {
    return !some(id -> number(id) == 1)
        || (model.name().startsWith("reentrant")
            && !anywhere(id -> kind(id) == Returns.GRANT && number(id) == 0));
  }

  /** No grant leaves more permits than there are, and the first leaves all but its own. */
  private boolean mayBePermitsLeft() {
    IntPredicate numbered = id -> kind(id) == Returns.GRANT && number(id) != NONE;
    return ids(numbered).allMatch(id -> number(id) >= 0 && number(id) <= mostLeft(id))
        && (ids(numbered).anyMatch(id -> number(id) == mostLeft(id))
            || anywhere(this::isUnanswered));
  }

  private long mostLeft(int id) {
    if (!(model instanceof Semaphore semaphore)) {
      return 0;
    }
    Object input = draft.input(id) instanceof LockValue lock ? Maps.of(lock) : draft.input(id);
    Map<?, ?> fields = input instanceof Map<?, ?> map ? map : Map.of();
    return (fields.get("limit") instanceof Long own ? own : semaphore.initial().limit())
        - (fields.get("permits") instanceof Long permits ? permits : amount(id));
  }

  /** How often a client whose request returned 0 went on with such an operation. */
  private int afterZero(IntPredicate next) {
    Set<List<Object>> gotZero = new HashSet<>();
    int count = 0;
    for (int id = 0; id < draft.size(); id++) {
      count += gotZero.remove(client(id)) && next.test(id) ? 1 : 0;
      if (kind(id) == Returns.GRANT && number(id) == 0) {
        gotZero.add(client(id));
      }
    }
    return count;
  }

  private List<Object> client(int id) {
    return List.of(draft.key(id), recording.history.process(id));
  }

  private boolean some(IntPredicate test) {
    for (int id : answered) {
      if (test.test(id)) {
        return true;
      }
    }
    return false;
  }

  private boolean every(IntPredicate test) {
    return !some(test.negate());
  }

  /** Of the operations of all functions, those that pass the test. */
  private IntStream ids(IntPredicate test) {
    return IntStream.range(0, draft.size()).filter(test);
  }

  private boolean anywhere(IntPredicate test) {
    return ids(test).findAny().isPresent();
  }

  private Collection<List<Integer>> byKey(IntPredicate test) {
    Map<String, List<Integer>> groups = new HashMap<>();
    ids(test).forEach(id -> groups.computeIfAbsent(draft.key(id), it -> new ArrayList<>()).add(id));
    return groups.values();
  }

  private boolean varies(int[] ids) {
    return Arrays.stream(ids)
        .anyMatch(id -> !Objects.equals(draft.output(id), draft.output(ids[0])));
  }

  /** The model rejects an unknown operation later; until then it is no evidence. */
  private Returns kind(int id) {
    return Objects.requireNonNullElse(vocabulary.returns(draft.function(id)), Returns.READ);
  }

  private boolean isUpdate(int id) {
    return !kind(id).observes();
  }

  /** Whether its numbers can be of one kind with those of this function. Tokens cannot. */
  private boolean isAlike(int id) {
    return !(kind(id) == Returns.GRANT && vocabulary.requiresTokens())
        && kind(id) != Returns.NEW_COUNT;
  }

  private boolean isUnanswered(int id) {
    return isUpdate(id) && draft.outcome(id) == Outcome.UNKNOWN;
  }

  private boolean mayTakeEffect(int id) {
    return draft.outcome(id) == Outcome.OK || draft.outcome(id) == Outcome.UNKNOWN;
  }

  private boolean isStated(int id) {
    return !recording.is(id, Recording.UNSTATED);
  }

  private boolean isEcho(int id) {
    return Objects.equals(draft.output(id), draft.input(id));
  }

  private boolean isNewValue(int id) {
    List<?> operands = returns == Returns.COMPARED ? Values.pair(draft.input(id)) : null;
    return operands != null && contents.areSame(operands.get(1), draft.output(id));
  }

  /** The integer that a successful operation returned; {@code NONE} for anything else. */
  private long number(int id) {
    return draft.outcome(id) == Outcome.OK ? Values.integer(draft.output(id)) : NONE;
  }

  private boolean isBit(int id) {
    return number(id) == 0 || number(id) == 1;
  }

  private boolean isOtherNumber(int id) {
    return number(id) != NONE && !isBit(id) && !isEcho(id);
  }

  private boolean hasToken(int id) {
    Object result = draft.output(id) instanceof Map<?, ?> map ? Maps.lock(map) : draft.output(id);
    return kind(id) == Returns.GRANT && result instanceof LockValue lock && lock.token() > 0;
  }

  private boolean isBoolean(int id) {
    return draft.output(id) instanceof Boolean;
  }

  private boolean isFlag(int id) {
    return Values.isFlag(draft.output(id));
  }

  private boolean isWord(int id) {
    return isFlag(id) && !isBit(id);
  }

  private boolean answersNo(int id) {
    return Boolean.FALSE.equals(Values.answers(draft.output(id)));
  }
}
