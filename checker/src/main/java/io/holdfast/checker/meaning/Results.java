package io.holdfast.checker.meaning;

import static io.holdfast.checker.history.PlainValues.truth;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.model.BuiltIn;
import io.holdfast.checker.model.KeyValue;
import io.holdfast.checker.model.Semaphore;
import io.holdfast.checker.vocabulary.Declaration;
import io.holdfast.checker.vocabulary.Meaning;
import io.holdfast.checker.vocabulary.Observed;
import io.holdfast.checker.vocabulary.ResultType;
import io.holdfast.checker.vocabulary.Returns;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Interprets results for a built-in model. All results of one operation have one {@link Meaning}:
 * the stated one, or else the one that {@link Returns#declared} gives for their type.
 */
final class Results {
  private final Draft draft;
  private final Source source;
  private final BuiltIn<?> model;
  private final Findings findings;
  private final boolean hasEchoes;
  private final boolean assumes;
  private final Written written;

  /** One operation of the model, and the meaning of its results. */
  private record Column(Declaration declared, Meaning meaning, boolean isStated) {
    Returns returns() {
      return declared.returns();
    }
  }

  /**
   * Makes it for one interpretation.
   *
   * @param hasEchoes whether a completion may repeat the value of its invocation
   * @param assumes whether results of updates get their declared meaning if none is stated
   */
  Results(
      Draft draft,
      Source source,
      BuiltIn<?> model,
      Findings findings,
      boolean hasEchoes,
      boolean assumes) {
    this.draft = draft;
    this.source = source;
    this.model = model;
    this.findings = findings;
    this.hasEchoes = hasEchoes;
    this.assumes = assumes;
    written = new Written(draft, model);
  }

  /** Interprets them, given the stated meanings by the model's names of operations. */
  void interpret(Map<String, Meaning> stated) {
    Reads reads = new Reads(draft, source, written);
    for (String function : draft.functions()) {
      Declaration declared = model.vocabulary().find(function);
      if (declared == null) {
        continue;
      }
      Meaning meaning = stated.get(function);
      int[] ids = ids(function, Outcome.OK);
      if (declared.returns().observes()) {
        Arrays.stream(ids(function, Outcome.FAIL)).forEach(this::readFailedRead);
        Arrays.stream(ids).forEach(id -> reads.read(id, declared.returns(), meaning));
        continue;
      }
      if (function.equals("increment") || function.equals("decrement")) {
        readAmountsOrCounts(ids, meaning);
      }
      if (declared.hasArgument()
          && !declared.returns().isOfLock()
          && declared.returns() != Returns.STEPS) {
        // The single value of such a record is its argument.
        Arrays.stream(ids)
            .filter(id -> source.hasValueAsInput(id) && source.hasValueAsOutput(id))
            .filter(id -> draft.input(id) != null)
            .forEach(id -> draft.setOutput(id, null));
      }
      int[] failures = ids(function, Outcome.FAIL);
      Column column =
          new Column(
              declared,
              meaning != null ? meaning : declaredMeaning(declared.returns(), ids),
              meaning != null);
      Arrays.stream(ids).forEach(id -> readSuccess(id, column));
      Arrays.stream(failures).forEach(id -> readFailure(id, column));
    }
  }

  /**
   * An increment needs no amount, so a record's single value may also be its result. It is taken
   * for the amount, which only a later read can confirm.
   */
  private void readAmountsOrCounts(int[] ids, @Nullable Meaning stated) {
    int lastRead = Arrays.stream(ids("read", Outcome.OK)).max().orElse(-1);
    boolean isConfirmed = false;
    for (int id : stated == Meaning.ECHO ? new int[0] : ids) {
      if (!source.hasValueAsInput(id) || !source.hasValueAsOutput(id) || draft.input(id) == null) {
        continue;
      }
      String name = draft.recordedFunction(id);
      isConfirmed |= id < lastRead;
      if (stated == null) {
        findings.assumed.putIfAbsent(name, Meaning.ECHO);
        draft.setOutput(id, null);
        if (!isConfirmed) {
          findings.unchecked.putIfAbsent(
              name,
              "the value of %s may be its amount or its result; pass --result %1$s=echo for the amount, or --result %1$s=value for the new count"
                  .formatted(name));
        }
      }
      if (stated != null || !assumes) {
        draft.setInput(id, null);
      }
    }
  }

  private int[] ids(String function, Outcome outcome) {
    int[] ids = new int[draft.size()];
    int count = 0;
    for (int id = 0; id < ids.length; id++) {
      if (draft.outcome(id) == outcome && draft.function(id).equals(function)) {
        ids[count++] = id;
      }
    }
    return Arrays.copyOf(ids, count);
  }

  private Meaning declaredMeaning(Returns returns, int[] ids) {
    int[] answered = Arrays.stream(ids).filter(id -> !isEmpty(draft.output(id))).toArray();
    if (returns == Returns.GRANT && model.vocabulary().requiresTokens()) {
      // Knossos copies the token into the request, so one that repeats it is no echo.
      return Meaning.VALUE;
    }
    boolean hasGaps =
        Arrays.stream(ids).anyMatch(id -> draft.output(id) == null && draft.input(id) != null);
    if (hasGaps
        && returns.meanings().contains(Meaning.PREVIOUS)
        && returns != Returns.ANY_COUNT
        && Arrays.stream(answered).anyMatch(id -> written.contains(draft.output(id)))) {
      // Nil is of one type with the values that were written.
      return Meaning.PREVIOUS;
    }
    if ((hasEchoes || returns == Returns.COMPARED) && areEchoes(returns, answered)) {
      return Meaning.ECHO;
    }
    ResultType type = ResultType.STATUS;
    for (int id : answered) {
      type = type.and(ResultType.of(draft.output(id)));
    }
    return returns.declared(type);
  }

  /** Whether each result repeats its request, or else is a word for a failure or a timeout. */
  private boolean areEchoes(Returns returns, int[] answered) {
    return returns.meanings().contains(Meaning.ECHO)
        && !returns.isOfLock()
        && Arrays.stream(answered).anyMatch(this::isEcho)
        && Arrays.stream(answered)
            .allMatch(
                id ->
                    isEcho(id)
                        || (Values.isWord(draft.output(id))
                            && !Boolean.TRUE.equals(truth(draft.output(id)))
                            && !(returns.isOfSet() && Values.answers(draft.output(id)) != null)))
        && !(returns.isOfSet()
            && Arrays.stream(answered).allMatch(id -> draft.output(id) instanceof Boolean));
  }

  private void readSuccess(int id, Column column) {
    Object result = draft.output(id);
    Meaning meaning = column.meaning();
    boolean isValue =
        Values.isWord(result)
            && ((meaning == Meaning.PREVIOUS && written.contains(result))
                || (meaning == Meaning.ECHO && isEcho(id)));
    if (!isValue && Values.outcomeNamed(result) == Outcome.UNKNOWN) {
      conclude(id, Outcome.UNKNOWN);
      return;
    }
    switch (meaning) {
      case IGNORED -> ignore(id, column);
      case STATUS -> readStatus(id, column);
      case ECHO -> readEcho(id, column);
      case EXISTED -> readAnswer(id, column);
      case VALUE, PREVIOUS -> {
        if (column.returns() == Returns.GRANT) {
          readToken(id, column);
        } else if (column.returns().isOfSet()) {
          readAnswer(id, column);
        } else if (column.returns() == Returns.ANY_COUNT || column.returns() == Returns.NEW_COUNT) {
          readCount(id, column);
        } else if (Values.isWord(result) && !isValue) {
          readStatus(id, column);
        } else {
          readPrevious(id, column);
        }
      }
    }
  }

  private void readStatus(int id, Column column) {
    Object result = draft.output(id);
    Returns returns = column.returns();
    boolean isNumber = !Values.isWord(result);
    Boolean success = Values.says(result);
    if (isEmpty(result) || isReadElsewhere(result, returns)) {
      if ("".equals(result)) {
        draft.setOutput(id, null);
      }
    } else if (isNumber
        && isEcho(id)
        && !column.isStated()
        && ((returns.isOfLock() && source.statesOutcome(id)) || !Boolean.FALSE.equals(success))
        && (returns.isOfLock() || returns == Returns.NOTHING)) {
      // These have no value to return, so a copy of the request says nothing.
      return;
    } else if (success == null || !(column.isStated() || isStatus(id, column, success))) {
      leaveUnchecked(id, column);
    } else if (success) {
      boolean mayBeFound = returns == Returns.COMPARED && (isNumber || written.contains(result));
      if ((!mayBeFound || assume(id, column))
          && (isNumber || returns.isOfSet() || returns == Returns.STEPS)) {
        draft.setOutput(id, null);
      }
    } else {
      // The false of an update that needs no condition may also say that the key was not new.
      boolean isCertain =
          !isNumber
              && (returns.isOfLock()
                  || ((returns == Returns.COMPARED || Values.answers(result) == null)
                      && !written.contains(result)));
      if (isCertain || assume(id, column)) {
        conclude(id, Outcome.FAIL);
      }
    }
  }

  /** Whether a word, a 1 or a 0 is a status although nobody has said so. */
  private boolean isStatus(int id, Column column, boolean success) {
    Object result = draft.output(id);
    if (Values.isWord(result)) {
      // A write may return the word that it replaced.
      return column.returns() != Returns.REPLACED || !written.contains(result);
    }
    if (model instanceof Semaphore
        || !(column.returns().isOfLock() || column.returns() == Returns.COMPARED)) {
      return false; // It may count permits or elements.
    }
    // The 0 of a release may count holds or be an error code, and that of an acquire a token.
    boolean isAttempt = column.declared().isConditional() && column.returns() != Returns.HOLD;
    return success || (isAttempt && !source.statesOutcome(id) && !isEcho(id));
  }

  private boolean isReadElsewhere(@Nullable Object result, Returns returns) {
    return returns == Returns.STEPS
        ? result instanceof List
        : model.vocabulary().isOfLock() && (result instanceof LockValue || result instanceof Map);
  }

  private void readEcho(int id, Column column) {
    Object result = draft.output(id);
    if (column.returns() == Returns.MEMBERSHIP) {
      noteMissing(id);
      draft.setOutput(id, null);
    } else if (!isEcho(id) || (column.returns().isOfLock() && Values.isWord(result))) {
      if (Values.isWord(result) || isEmpty(result) || isReadElsewhere(result, column.returns())) {
        readStatus(id, column);
      } else {
        leaveUnchecked(id, column);
      }
    } else if ((!Boolean.FALSE.equals(truth(result)) || assume(id, column))
        && column.returns().isOfSet()) {
      // A set would take a boolean for whether it changed.
      draft.setOutput(id, null);
    }
  }

  /** Tokens begin at 1, so 0 is a refusal. */
  private void readToken(int id, Column column) {
    Object result = draft.output(id);
    if (result instanceof Long token && token > 0) {
      draft.setOutput(id, LockValue.token(token));
    } else if (!Objects.equals(result, 0L)) {
      readStatus(id, column);
    } else if (column.isStated() || !(source.statesOutcome(id) || isEcho(id))) {
      conclude(id, Outcome.FAIL);
    } else {
      String name = draft.recordedFunction(id);
      throw new HistoryException(
          "%s succeeded with 0, which is no token; if that is a refusal, pass --result %1$s=value"
              .formatted(name),
          draft.returnedLine(id));
    }
  }

  /** The yes or no of a set or a delete. */
  private void readAnswer(int id, Column column) {
    Object result = draft.output(id);
    Boolean answer = Values.answers(result);
    if (answer == null) {
      readInPlaceOfValue(id, column);
    } else if (column.returns() == Returns.MEMBERSHIP || assume(id, column)) {
      boolean isPlain = result instanceof Boolean && column.returns().isOfSet();
      draft.setOutput(id, isPlain ? result : new Observed(column.meaning(), answer, result));
    }
  }

  private void readCount(int id, Column column) {
    if (!(draft.output(id) instanceof Long count)) {
      readInPlaceOfValue(id, column);
    } else if (column.returns() == Returns.ANY_COUNT && assume(id, column)) {
      draft.setOutput(id, new Observed(column.meaning(), count));
    }
  }

  /** Only a failure excuses an operation from the value that its meaning calls for. */
  private void readInPlaceOfValue(int id, Column column) {
    Object result = draft.output(id);
    if (Boolean.FALSE.equals(truth(result))) {
      conclude(id, Outcome.FAIL);
    } else if (isEmpty(result) || Values.isWord(result)) {
      noteMissing(id);
      draft.setOutput(id, null);
    } else {
      leaveUnchecked(id, column);
    }
  }

  private void readPrevious(int id, Column column) {
    Object result = draft.output(id);
    if (assume(id, column)) {
      Object found = written.namesAbsence(result) ? null : result;
      draft.setOutput(id, new Observed(Meaning.PREVIOUS, found, result));
      List<?> operands = column.returns() == Returns.COMPARED ? Values.pair(draft.input(id)) : null;
      if (operands != null
          && !areSame(operands.get(0), found)
          && (column.isStated() || !source.statesOutcome(id))) {
        draft.setOutcome(id, Outcome.FAIL);
      }
    }
  }

  private boolean areSame(@Nullable Object one, @Nullable Object other) {
    return model instanceof KeyValue
        ? Objects.toString(one, "").equals(Objects.toString(other, ""))
        : Objects.equals(one, other);
  }

  /** A failure may have a reason in words. Of other results, only what a cas found is checked. */
  private void readFailure(int id, Column column) {
    Object result = draft.output(id);
    boolean isPrevious =
        column.meaning() == Meaning.PREVIOUS && column.returns() == Returns.COMPARED;
    boolean isReason =
        isPrevious
            ? result instanceof String && !written.contains(result)
            : result instanceof String || Values.isFlag(result);
    if (result == null
        || isEcho(id)
        || isReason
        || column.meaning() == Meaning.IGNORED
        || column.returns() == Returns.STEPS) {
      return;
    }
    if (!isPrevious) {
      String name = draft.recordedFunction(id);
      findings.unchecked.putIfAbsent(
          name,
          "%s failed with the result %s%s, which is not checked; %s"
              .formatted(
                  name,
                  Values.shown(result),
                  Findings.at(draft.returnedLine(id)),
                  options(name, column)));
    } else if (assume(id, column)) {
      draft.setOutput(id, new Observed(Meaning.PREVIOUS, result));
    }
  }

  private void readFailedRead(int id) {
    Object result = draft.output(id);
    if (result != null && !isEcho(id) && !(result instanceof String) && !Values.isFlag(result)) {
      String name = draft.recordedFunction(id);
      findings.unchecked.putIfAbsent(
          name,
          "%s failed with the result %s%s, which is not checked; record it as ok, or without a result"
              .formatted(name, Values.shown(result), Findings.at(draft.returnedLine(id))));
    }
  }

  private void ignore(int id, Column column) {
    Object result = draft.output(id);
    if (result != null && !model.vocabulary().isOfLock()) {
      draft.setOutput(
          id, column.returns() == Returns.STEPS ? null : new Observed(Meaning.IGNORED, result));
    } else if (result instanceof Map<?, ?> map && !LockValues.hasLockField(map)) {
      draft.setOutput(id, null);
    }
  }

  /** Whether the result gets the column's meaning. If not, it is removed. */
  private boolean assume(int id, Column column) {
    return column.isStated() || assume(id, column.returns(), column.meaning());
  }

  private boolean assume(int id, Returns returns, Meaning meaning) {
    findings.assumed.putIfAbsent(draft.recordedFunction(id), meaning);
    if (!assumes && draft.outcome(id) == Outcome.OK) {
      conclude(id, mayBeRefusal(id, returns) ? Outcome.UNKNOWN : Outcome.OK);
    }
    return assumes;
  }

  /** Whether some meaning of the result makes the operation a failure. */
  private boolean mayBeRefusal(int id, Returns returns) {
    Object result = draft.output(id);
    if (returns == Returns.CHANGED && source.statesOutcome(id)) {
      return false;
    }
    return returns == Returns.COMPARED
        || Boolean.FALSE.equals(Values.says(result))
        || (result instanceof Long number && number < 0 && returns != Returns.ANY_COUNT)
        || (!source.statesOutcome(id)
            && result instanceof String
            && !Values.isFlag(result)
            && !written.contains(result));
  }

  private void leaveUnchecked(int id, Column column) {
    String name = draft.recordedFunction(id);
    boolean mayBeToken =
        column.returns() == Returns.GRANT
            && draft.output(id) instanceof Long
            && !model.vocabulary().needs("token")
            && !(model instanceof Semaphore);
    findings.unchecked.computeIfAbsent(
        name,
        first ->
            "%s%s, which %s; %s%s"
                .formatted(
                    Values.returned(name, draft.output(id)),
                    Findings.at(draft.returnedLine(id)),
                    column.isStated()
                        ? "is not " + column.returns().phrase(column.meaning())
                        : "has no meaning to the model " + model.name(),
                    options(name, column),
                    mayBeToken
                        ? "; if it is a token, pass --model fenced-lock"
                        : draft.output(id) instanceof String
                            ? "; if it says whether the operation succeeded, record ok or fail instead"
                            : ""));
    if (assume(id, column.returns(), Meaning.IGNORED)) {
      ignore(id, column);
    }
  }

  private void noteMissing(int id) {
    String name = draft.recordedFunction(id);
    findings.unchecked.computeIfAbsent(
        name,
        first ->
            "%s succeeded without a result that can be checked%s; record one for each success, or pass --result %1$s=ignored"
                .formatted(name, Findings.at(draft.returnedLine(id))));
  }

  private static String options(String name, Column column) {
    return "state its meaning with --result "
        + name
        + "="
        + column.returns().meanings().stream().map(Meaning::title).collect(Collectors.joining("|"));
  }

  private void conclude(int id, Outcome outcome) {
    draft.setOutput(id, null);
    draft.setOutcome(id, outcome);
  }

  private boolean isEcho(int id) {
    return draft.output(id) != null && Objects.equals(draft.output(id), draft.input(id));
  }

  /** Go and CSV write an empty text for no result. */
  private static boolean isEmpty(@Nullable Object result) {
    return result == null || result.equals("");
  }
}
