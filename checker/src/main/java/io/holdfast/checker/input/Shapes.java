package io.holdfast.checker.input;

import static io.holdfast.checker.history.LockValue.NONE;
import static io.holdfast.checker.input.Answers.FEW;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.vocabulary.Meaning;
import io.holdfast.checker.vocabulary.Returns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the meanings that the results of one operation can have. A meaning is ruled out by the type
 * of the results, or if at least twice as many contradict it as support it. Otherwise it stays, and
 * those that contradict it are violations. So a few wrong results never leave the rest unchecked.
 *
 * <p>Rising numbers may follow from each other by chance. If a later read checks the update, such a
 * result contradicts a count whenever the updates cannot have made it. Rising numbers have the type
 * of revisions if more than 8 results before a read follow from no other result, and these are more
 * than an eighth of the updates. Increments that return 1, 3 and 5 are not checked either, because
 * two of three contradict a count; {@code --result increment=value} makes them a violation.
 *
 * <p>A {@code cas} without a result has succeeded. One that returns only 0 and 1 may return a
 * status or the value that it found, unless the object often held other values just before.
 *
 * <p>A result that never varies proves nothing: a {@code delete} that always returns {@code true}
 * may only acknowledge the request, and an {@code increment} by 1 that always returns 1 may repeat
 * its input. Such results get a note, and {@code --result} has them checked.
 *
 * <p>A read's result may be a {@code status} too:
 *
 * <ul>
 *   <li>A read or {@code dequeue} in a record without an {@code outcome} returns a word such as
 *       {@code failed} or {@code timeout} that was also written. {@code --result read=value} or an
 *       {@code outcome} field decides.
 *   <li>A read returns a word such as {@code not_found} that nobody wrote. As a {@code status}, it
 *       means that there was no value.
 * </ul>
 *
 * <p>A meaning is also ruled out if another checks all results without a contradiction. An echo
 * supports no other meaning. If no meaning fits, words are statuses and other results are not
 * checked. A result that a meaning cannot compare at all, such as a text among counts, is
 * unchecked. So is a previous value that nobody wrote, if it may be the initial value or stand for
 * none.
 *
 * <p>Each meaning needs results of a certain type:
 *
 * <ul>
 *   <li>{@code status} needs status words, 1 and 0, or a lock's tokens.
 *   <li>{@code echo} needs the inputs, or words for a failure.
 *   <li>{@code value} needs anything from a read, booleans from a set, or integers that vary from a
 *       counter. A count contradicts it if the updates cannot have made it by then, and it does not
 *       follow from another result.
 *   <li>{@code previous} needs values that vary; numbers must include the initial value. A value
 *       contradicts it if no other operation wrote it, and it is no word such as {@code nil}.
 *   <li>{@code existed} needs booleans, or 1 and 0, that are not all true.
 *   <li>{@code ignored} needs numbers that may be revisions, error codes, remaining permits or
 *       holds, or booleans that may say whether a key was new.
 * </ul>
 */
final class Shapes {
  private final Answers answers;
  private final Contents contents;
  private final Zeros zeros;
  private final Draft draft;
  private final Returns returns;
  private final int[] all;
  private final int[] answered;

  /** Whether the results may be those of a counter that began at 0. */
  private boolean hasCounts;

  Shapes(Answers answers, Contents contents) {
    this.answers = answers;
    this.contents = contents;
    zeros = new Zeros(answers, contents);
    draft = answers.draft;
    returns = answers.returns;
    all = answers.all;
    answered = answers.answered;
  }

  /** The meanings that remain. If none does, words are statuses and other results unchecked. */
  List<Meaning> remaining() {
    if (repeatsRequests()) {
      // A set's booleans say more than a status.
      boolean answersToo = answers.some(id -> answers.isBoolean(id) && !answers.isEcho(id));
      return List.of(returns.isOfSet() && answersToo ? Meaning.VALUE : Meaning.ECHO);
    }
    // Jepsen's updates all repeat their input, which leaves nothing to count.
    if (returns.meanings().contains(Meaning.ECHO)
        && !returns.isOfLock()
        && answered.length == all.length
        && answers.every(answers::isEcho)
        && !answers.every(answers::isFlag)) {
      return List.of(Meaning.ECHO);
    }
    List<Meaning> kept = new ArrayList<>();
    List<Meaning> flawless = new ArrayList<>();
    for (Meaning meaning : answered.length == 0 ? List.<Meaning>of() : returns.meanings()) {
      Votes votes = votes(meaning);
      int[] against = Arrays.stream(answered).filter(votes::contradicts).toArray();
      if (against.length > 0
          && weigh(against, meaning)
              >= 2 * Arrays.stream(answered).filter(votes::supports).count()) {
        continue;
      }
      Shapes rest = against.length == 0 ? this : new Shapes(answers.without(against), contents);
      if (votes instanceof Counts counts
          ? mayBeCounts(counts, rest)
          : rest.haveTypeOf(meaning, kept, answers.varies(all))) {
        kept.add(meaning);
        hasCounts |= votes instanceof Counts counts && counts.isAnchored();
        if (against.length == 0 && meaning != Meaning.IGNORED && votes.areFlawless()) {
          flawless.add(meaning);
        }
      }
    }
    // No result is wrong if one meaning checks and explains them all. A status alone explains a few
    // wrong counts too easily.
    if (!flawless.isEmpty() && !(hasCounts && flawless.equals(List.of(Meaning.STATUS)))) {
      kept.removeIf(meaning -> meaning != Meaning.IGNORED && !flawless.contains(meaning));
    }
    return kept.isEmpty() ? List.of(returns.observes() ? Meaning.VALUE : Meaning.ECHO) : kept;
  }

  /**
   * Whether the results are {@linkplain Answers#areEchoes echoes}, apart from words. Knossos copies
   * a grant's token into its request, so a model with tokens keeps them unless one would be 0.
   */
  boolean repeatsRequests() {
    return returns.meanings().contains(Meaning.ECHO)
        && answers.areEchoes()
        && answers.every(id -> answers.isEcho(id) || answers.isWord(id))
        && (returns != Returns.GRANT
            || !answers.model.vocabulary().requiresTokens()
            || answers.some(id -> answers.number(id) == 0));
  }

  /**
   * The meaning if the type alone gives it: of what was read, a token, a word or an echo. Other
   * results are ignored first, and then read in each way that makes some operations failures.
   */
  List<Meaning> withoutInference() {
    List<Meaning> inferred = remaining();
    Meaning first = inferred.get(0);
    boolean declared =
        returns == Returns.NEW_COUNT
            || returns == Returns.MEMBERSHIP
            || (returns == Returns.GRANT && answers.model.vocabulary().requiresTokens());
    boolean byType =
        inferred.size() == 1
            && first != Meaning.PREVIOUS
            && first != Meaning.EXISTED
            && first != Meaning.IGNORED
            && answers.every(
                id -> answers.number(id) == NONE || (first == Meaning.ECHO && answers.isEcho(id)));
    if (byType || declared || !returns.meanings().contains(Meaning.IGNORED)) {
      return inferred;
    }
    List<Meaning> meanings = new ArrayList<>(List.of(Meaning.IGNORED));
    if (returns.meanings().contains(Meaning.STATUS)
        && answers.some(
            id -> answers.isFlag(id) && !Boolean.TRUE.equals(Values.says(draft.output(id))))) {
      meanings.add(returns == Returns.CHANGED ? Meaning.VALUE : Meaning.STATUS);
    }
    if (returns == Returns.COMPARED) {
      meanings.add(Meaning.PREVIOUS);
    }
    return meanings;
  }

  /**
   * A word such as "nil" is no value that was written, but says nothing against previous values.
   */
  private long weigh(int[] against, Meaning meaning) {
    return meaning == Meaning.PREVIOUS
        ? Arrays.stream(against).filter(id -> !Contents.namesAbsence(draft.output(id))).count()
        : against.length;
  }

  private Votes votes(Meaning meaning) {
    boolean isCount = meaning == Meaning.VALUE || meaning == Meaning.PREVIOUS;
    return returns == Returns.ANY_COUNT && isCount && !answers.every(answers::isEcho)
        ? new Counts(answers, meaning)
        : new ValueVotes(answers, contents, meaning);
  }

  /**
   * Whether results that do not contradict the meaning are of the kind that it describes.
   *
   * @param kept the meanings before it that remain
   * @param vary whether the results differ, counting those that contradict it
   */
  private boolean haveTypeOf(Meaning meaning, List<Meaning> kept, boolean vary) {
    if (returns.isOfLock()) {
      return zeros.fitsLock(meaning);
    }
    return switch (meaning) {
      case ECHO ->
          answers.some(answers::isEcho) && !(returns == Returns.MEMBERSHIP && mayBeValues());
      case STATUS -> mayBeStatuses();
      case VALUE -> returns != Returns.ANY_COUNT && (!returns.isOfSet() || mayBeValues());
      case PREVIOUS -> returns != Returns.ANY_COUNT && mayBePrevious(vary);
      // True alone may only acknowledge, and kv cannot tell an empty text from an absent key.
      case EXISTED -> answers.some(answers::answersNo) && !contents.hasEmptyText();
      case IGNORED -> mayBeSomethingElse(kept);
    };
  }

  /** Only booleans answer for a set, or 1 and 0 unless an update always returns the same. */
  private boolean mayBeValues() {
    return answers.every(answers::isEcho)
        ? answers.every(answers::isBoolean)
        : !answers.some(answers::isBit)
            || returns == Returns.MEMBERSHIP
            || answers.varies(answered);
  }

  /** Counts vary. Of a few results, the one that differs may be the wrong one. */
  private boolean mayBeCounts(Counts counts, Shapes rest) {
    return answers.some(counts::supports)
        && !counts.areRevisions()
        && (answers.varies(answered.length <= FEW ? answered : rest.answered)
            || (answers.every(answers::isBit) && mayBeStatuses()));
  }

  private boolean mayBeStatuses() {
    if (returns.observes()) {
      return answers.some(id -> contents.mayBeStatus(id, false));
    }
    if (returns == Returns.CHANGED) {
      return false;
    }
    if (answers.every(answers::isEcho)) {
      // Statuses would equal the inputs by coincidence, so something else must suggest them.
      return answers.every(answers::isFlag)
          && answers.some(id -> !Boolean.TRUE.equals(Values.says(draft.output(id))))
          && (answers.anywhere(
                  id -> answers.isUpdate(id) && answers.isFlag(id) && !answers.isEcho(id))
              || (answers.every(answers::isBoolean)
                  && !answers.anywhere(id -> !answers.isUpdate(id) && answers.answersNo(id)))
              || (!answers.varies(answered)
                  && answers.every(id -> answers.isWord(id) && !answers.isStated(id))));
    }
    if (answered.length < all.length && returns.meanings().contains(Meaning.PREVIOUS)) {
      // A program that reports statuses reports one for every operation.
      return answers.some(votes(Meaning.PREVIOUS)::contradicts)
          || !(returns == Returns.ANY_COUNT ? answers.varies(answered) : mayBePrevious(true));
    }
    if (answers.some(answers::isBit)
        && answers.anywhere(id -> answers.isUpdate(id) && answers.isOtherNumber(id))
        && (returns == Returns.ANY_COUNT
            || (answers.some(id -> answers.number(id) == 0) && zeros.mayCountFromZero()))) {
      return false;
    }
    return !zeros.areErrorCodes()
        && (returns == Returns.COMPARED
            || !(answers.every(id -> answers.number(id) == 1) || answers.isFiller()));
  }

  /** Previous values were written by other operations, and begin with the initial one. */
  private boolean mayBePrevious(boolean vary) {
    if (answered.length == all.length && answers.every(answers::isEcho)) {
      return false;
    }
    boolean flags = answers.every(answers::isFlag);
    if (answered.length < all.length && !contents.contains(null)) {
      return false;
    }
    boolean monotonous = flags && (!answers.varies(all) || afterOtherValues() > FEW);
    if (answered.length > FEW && (monotonous || answers.every(this::isNewValue))) {
      return false;
    }
    if (returns == Returns.COMPARED) {
      // Many booleans are what compareAndSet returns, unless writes return false too.
      return all.length <= FEW
          || answered.length < all.length
          || !answers.every(answers::isBoolean)
          || answers.anywhere(
              id ->
                  answers.kind(id) == Returns.REPLACED
                      && answers.answersNo(id)
                      && !answers.isEcho(id));
    }
    boolean fromStart = Arrays.stream(all).anyMatch(id -> contents.isInitial(draft.output(id)));
    return flags
        ? fromStart
            || answers.anywhere(answers::isUnanswered)
            || draft.functions().contains("append")
        : vary && (fromStart || answers.some(id -> answers.number(id) == NONE));
  }

  /** How many of the results come right after a write or a read of a value that is no flag. */
  private int afterOtherValues() {
    Set<String> holdingOther = new HashSet<>();
    int count = 0;
    for (int id = 0; id < draft.size(); id++) {
      boolean follows = holdingOther.remove(draft.key(id));
      count += follows && Arrays.binarySearch(answered, id) >= 0 ? 1 : 0;
      Object held =
          answers.kind(id) == Returns.REPLACED
              ? draft.input(id)
              : answers.isUpdate(id) ? null : draft.output(id);
      if (draft.outcome(id) == Outcome.OK && held != null && !Values.isFlag(held)) {
        holdingOther.add(draft.key(id));
      }
    }
    return count;
  }

  /** Numbers may be revisions, sizes or error codes, and false may say that a key was not new. */
  private boolean mayBeSomethingElse(List<Meaning> kept) {
    if (returns == Returns.NEW_COUNT
        || returns == Returns.MEMBERSHIP
        || answers.every(answers::isEcho)) {
      return false;
    }
    boolean numbers =
        answered.length == all.length && answers.every(id -> answers.number(id) != NONE);
    if (returns == Returns.COMPARED) {
      Set<List<Object>> seen = new HashSet<>();
      if (answers.every(id -> answers.number(id) == 0)) {
        boolean mayBeCodes =
            answers.some(answers::isStated)
                || answers.anywhere(
                    id ->
                        answers.kind(id) != returns
                            && answers.isUpdate(id)
                            && answers.number(id) == 0);
        boolean oneIsSuccess =
            answers.anywhere(id -> zeros.reportsSuccess(id) && !answers.isEcho(id));
        return !kept.contains(Meaning.STATUS)
            || (mayBeCodes && (!oneIsSuccess || zeros.mayCountFromZero()));
      }
      return (answers.every(answers::isBit) || !kept.isEmpty())
          && (answers.every(id -> isNewValue(id) && Values.answers(draft.output(id)) == null)
              || (numbers
                  && !(answers.every(answers::isBit) && kept.contains(Meaning.STATUS))
                  && answers.every(id -> seen.add(List.of(draft.key(id), answers.number(id))))));
    }
    // Answers that repeat or fall are no revisions. Many with two values may be codes, such as the
    // affected rows of an upsert.
    boolean areAnswers =
        returns == Returns.ANY_COUNT
            ? hasCounts
                && (answered.length <= FEW
                    || Arrays.stream(answered)
                            .mapToLong(answers::number)
                            .distinct()
                            .limit(3)
                            .count()
                        > 2)
            : returns == Returns.CHANGED && answers.every(answers::isBit);
    if (numbers && answers.varies(all) && areAnswers && !answers.mayBeRevisions()) {
      return false;
    }
    if (numbers
        && (answered.length <= FEW || !answers.every(answers::isBit) || !answers.varies(all))) {
      return true;
    }
    if (returns == Returns.CHANGED
        || !(numbers
            || answers.isFiller()
            || answers.some(id -> answers.isStated(id) && answers.answersNo(id)))) {
      return false;
    }
    return returns == Returns.REPLACED
        ? answered.length == all.length && areAlikeAfterFirst()
        : !answers.varies(all);
  }

  /** Whether only the first write of each key, and one for each delete, has another answer. */
  private boolean areAlikeAfterFirst() {
    Map<String, Integer> firsts = new HashMap<>();
    boolean[] begins = new boolean[2];
    long[] later = new long[2];
    for (int id : answered) {
      boolean isLater = draft.precedes(firsts.computeIfAbsent(draft.key(id), key -> id), id);
      later[answers.answersNo(id) ? 0 : 1] += isLater ? 1 : 0;
      begins[answers.answersNo(id) ? 0 : 1] |= !isLater;
    }
    long others = answers.ids(id -> answers.kind(id) == Returns.REMOVED).count();
    return !answers.varies(all)
        || (begins[0] && later[0] <= others)
        || (begins[1] && later[1] <= others);
  }

  private boolean isNewValue(int id) {
    List<?> operands = returns == Returns.COMPARED ? Values.pair(draft.input(id)) : null;
    return operands != null && contents.areSame(operands.get(1), draft.output(id));
  }
}
