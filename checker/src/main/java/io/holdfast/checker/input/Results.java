package io.holdfast.checker.input;

import static io.holdfast.checker.history.PlainValues.truth;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.input.Note.Kind;
import io.holdfast.checker.model.BuiltIn;
import io.holdfast.checker.model.Functions;
import io.holdfast.checker.vocabulary.Meaning;
import io.holdfast.checker.vocabulary.Observed;
import io.holdfast.checker.vocabulary.Returns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Interprets results for a built-in model, alike for events, records and builders. All results of
 * one function have one {@link Meaning}: the one that the options state, or else one of those that
 * fit their {@link Shapes}.
 */
final class Results {
  private final Draft draft;
  private final Recording recording;
  private final BuiltIn<?> model;
  private final Contents contents;
  private final Pass pass;
  private final Notes notes;

  Results(Pass pass, Draft draft, BuiltIn<?> model, Contents contents) {
    this.pass = pass;
    this.draft = draft;
    this.model = model;
    this.contents = contents;
    recording = pass.recording;
    notes = pass.notes;
  }

  void interpret() {
    // The results of one function are evidence about another, so none changes until all are known.
    List<Runnable> changes = new ArrayList<>();
    for (String function : draft.functions()) {
      Returns returns = model.vocabulary().returns(function);
      if (returns != null) {
        changes.add(interpretation(function, returns));
      }
    }
    changes.forEach(Runnable::run);
  }

  private Runnable interpretation(String function, Returns returns) {
    Meaning stated = stated(pass.options, function, returns);
    boolean given = stated(pass.given, function, returns) != null;
    int[] ids = new int[draft.size()];
    int count = 0;
    for (int id = 0; id < draft.size(); id++) {
      if (draft.outcome(id) == Outcome.OK
          && draft.function(id).equals(function)
          && !readUnwrittenStatus(id, returns, stated, given)) {
        ids[count++] = id;
      }
    }
    int[] all = Arrays.copyOf(ids, count);
    String name = all.length == 0 ? function : draft.recordedFunction(all[0]);
    Shapes shapes =
        stated != null
            ? null
            : new Shapes(new Answers(draft, recording, model, returns, all), contents);
    Meaning meaning =
        shapes == null
            ? Objects.requireNonNull(stated)
            : pass.among(
                name,
                pass.options.infersMeanings() ? shapes.remaining() : shapes.withoutInference());
    boolean counts = returns == Returns.ANY_COUNT && meaning == Meaning.VALUE;
    if (!given && (counts || meaning == Meaning.PREVIOUS || meaning == Meaning.EXISTED)) {
      String phrase = counts ? "the new count" : meaning.phrase();
      notes.addOverridable(Kind.CHECKED_RESULTS, 0, name + " returns " + phrase);
    }
    noteMissing(all, returns, meaning, given);
    boolean echoes = shapes != null && shapes.repeatsRequests();
    return () -> {
      for (int id : all) {
        if (returns.observes()) {
          readObservation(id, returns, stated);
        } else {
          apply(
              id,
              returns,
              echoes && !Values.isWord(draft.output(id)) ? Meaning.ECHO : meaning,
              given);
        }
      }
    };
  }

  /** Whether results with this meaning tell the state of the object, and not just an outcome. */
  private static boolean tellsState(Returns returns, @Nullable Meaning meaning) {
    return !returns.isOfLock()
        && (meaning == Meaning.VALUE || meaning == Meaning.PREVIOUS || meaning == Meaning.EXISTED);
  }

  /**
   * Names the updates that return nothing, a status or their input, although the options or other
   * results say that they return a count or an answer. A model takes these for a plain success.
   */
  private void noteMissing(int[] ids, Returns returns, Meaning meaning, boolean given) {
    boolean counts = returns == Returns.ANY_COUNT;
    if (!tellsState(returns, meaning)
        || !(counts || returns == Returns.CHANGED || meaning == Meaning.EXISTED)) {
      return;
    }
    IntPredicate checked =
        id ->
            counts
                ? draft.output(id) instanceof Long
                    && !(isEcho(id) && recording.is(id, Recording.VALUE_IS_OUTPUT))
                : Values.answers(draft.output(id)) != null;
    if (given || Arrays.stream(ids).anyMatch(checked)) {
      for (int id : ids) {
        Object result = draft.output(id);
        if (!checked.test(id) && (result == null || isEcho(id) || Values.isFlag(result))) {
          notes.add(Kind.MISSING_RESULTS, draft.returnedLine(id), returned(id));
        }
      }
    }
  }

  /** The meaning that the options give the function, under its own name or a borrowed one. */
  private @Nullable Meaning stated(ReadOptions options, String function, Returns returns) {
    for (Map.Entry<String, String> result : options.results().entrySet()) {
      if (names(result.getKey(), function)) {
        Meaning meaning = Meaning.named(result.getValue());
        if (!returns.meanings().contains(meaning)) {
          throw new HistoryException(
              "--result %s=%s does not apply to this operation; expected one of %s"
                  .formatted(
                      result.getKey(),
                      meaning.title(),
                      returns.meanings().stream().map(Meaning::title).toList()));
        }
        return meaning;
      }
    }
    return null;
  }

  private boolean names(String usual, String function) {
    return model.vocabulary().name(usual).equals(function)
        || recording.history.functions().stream()
            .anyMatch(
                it ->
                    Functions.usual(it).equals(usual) && Functions.of(model, it).equals(function));
  }

  /**
   * A word such as "timeout" or "failed" that nobody wrote is a status. Only ignoring the results
   * overrides a failure.
   */
  private boolean readUnwrittenStatus(
      int id, Returns returns, @Nullable Meaning stated, boolean given) {
    Object result = draft.output(id);
    Outcome named = Values.outcomeNamed(result);
    if (named == null
        || (named == Outcome.OK && !returns.observes())
        || contents.contains(result)) {
      return false;
    }
    if (returns.observes()
        ? !recording.is(id, Recording.UNSTATED) || !contents.isInResultField(id)
        : isEcho(id) || (named == Outcome.FAIL && stated == Meaning.IGNORED)) {
      return false;
    }
    if (named != Outcome.OK && given && tellsState(returns, stated)) {
      String taken = named == Outcome.FAIL ? " (failed)" : " (unknown)";
      notes.add(Kind.MISSING_RESULTS, draft.returnedLine(id), returned(id) + taken);
      draft.setOutput(id, null);
      draft.setOutcome(id, named);
      return true;
    }
    if (!returns.observes()) {
      conclude(id, named);
      return true;
    }
    if (named == Outcome.OK && !recording.is(id, Recording.HAS_VALUE)) {
      throw new HistoryException(
          returned(id) + ", which nobody wrote; expected the value that was read",
          draft.returnedLine(id));
    }
    readStatusOfRead(id);
    return named != Outcome.OK;
  }

  private boolean isEcho(int id) {
    return draft.output(id) != null && Objects.equals(draft.output(id), draft.input(id));
  }

  private void apply(int id, Returns returns, Meaning meaning, boolean given) {
    Object result = draft.output(id);
    boolean echo = isEcho(id);
    if (returns == Returns.ANY_COUNT
        && echo
        && (recording.is(id, Recording.VALUE_IS_OUTPUT) || (given && meaning == Meaning.ECHO))) {
      draft.setOutput(id, null);
      return;
    }
    switch (meaning) {
      case STATUS -> {
        readStatus(id, returns, Values.says(result));
        // Unless the options say otherwise, the true of a delete may mean more than success.
        if (Boolean.TRUE.equals(Values.says(result)) && given && returns == Returns.REMOVED) {
          draft.setOutput(id, null);
        }
      }
      case ECHO -> {
        // A record with a single value has a lock's refusal as its input too.
        if (!echo || returns.isOfLock()) {
          readStatus(id, returns, truth(result));
        } else if (returns == Returns.CHANGED && result instanceof Boolean) {
          // The set would take it for whether it changed.
          draft.setOutput(id, null);
        }
      }
      case IGNORED -> {
        if (result != null && !returns.isOfLock()) {
          draft.setOutput(id, new Observed(meaning, result));
        }
      }
      case VALUE -> {
        if (returns == Returns.ANY_COUNT) {
          readCount(id, meaning);
        } else if (returns == Returns.GRANT) {
          readToken(id);
        } else if (returns != Returns.NEW_COUNT && Values.answers(result) != null) {
          draft.setOutput(
              id,
              result instanceof Boolean
                  ? result
                  : new Observed(meaning, Values.answers(result), result));
        } else {
          readStatus(id, returns, truth(result));
        }
      }
      case EXISTED -> {
        if (Values.answers(result) != null) {
          draft.setOutput(id, new Observed(meaning, Values.answers(result), result));
        }
      }
      case PREVIOUS -> {
        if (returns == Returns.ANY_COUNT) {
          readCount(id, meaning);
          return;
        }
        boolean excused = !given && returns != Returns.COMPARED && contents.mayDescribeTheStart(id);
        draft.setOutput(id, new Observed(excused ? Meaning.IGNORED : meaning, result));
        List<?> operands = returns == Returns.COMPARED ? Values.pair(draft.input(id)) : null;
        if (operands != null && !contents.areSame(operands.get(0), result)) {
          draft.setOutcome(id, Outcome.FAIL);
        }
      }
    }
  }

  /** Tokens begin at 1, so 0 is a refusal. */
  private void readToken(int id) {
    if (draft.output(id) instanceof Long token && token > 0) {
      draft.setOutput(id, LockValue.token(token));
    } else {
      readStatus(id, Returns.GRANT, Values.says(draft.output(id)));
    }
  }

  private void readCount(int id, Meaning meaning) {
    if (draft.output(id) instanceof Long count) {
      draft.setOutput(id, new Observed(meaning, count));
    } else {
      readStatus(id, Returns.ANY_COUNT, truth(draft.output(id)));
    }
  }

  /**
   * Reads a result as a status.
   *
   * @param success what the result says; {@code null} if it says neither
   */
  private void readStatus(int id, Returns returns, @Nullable Boolean success) {
    Object result = draft.output(id);
    if (success == null) {
      if (Values.outcomeNamed(result) == Outcome.UNKNOWN) {
        conclude(id, Outcome.UNKNOWN);
      } else if (recording.is(id, Recording.UNSTATED) && mayBeRefusal(id, returns)) {
        throw notUnderstood(draft, id);
      }
    } else if (!success) {
      conclude(id, Outcome.FAIL);
    } else if (returns == Returns.STEPS
        || (returns == Returns.CHANGED && result instanceof Boolean)) {
      draft.setOutput(id, null);
    } else if (truth(result) == null) {
      notes.addOverridable(Kind.ASSUMED_OUTPUTS, draft.returnedLine(id), returned(id) + " (ok)");
      draft.setOutput(id, null);
    }
  }

  /** Whether the operation is often refused, and has a result that may say so. */
  private boolean mayBeRefusal(int id, Returns returns) {
    Object result = draft.output(id);
    if (result == null || result.equals(draft.input(id))) {
      return false;
    }
    return returns == Returns.COMPARED
        || (returns.isOfLock()
            && ((result instanceof Long number && number < 0)
                || (result instanceof String && draft.function(id).equals("tryAcquire"))));
  }

  static HistoryException notUnderstood(Draft draft, int id) {
    return new HistoryException(
        Values.returned(draft.recordedFunction(id), draft.output(id))
            + "; expected true or false, or an \"outcome\" field with ok, fail or info, because"
            + " the result may be a refusal or a value",
        draft.returnedLine(id));
  }

  private void conclude(int id, Outcome outcome) {
    boolean fails = outcome == Outcome.FAIL;
    if (fails && truth(draft.output(id)) != null) {
      notes.addOverridable(Kind.FALSE_OUTCOMES, draft.returnedLine(id), returned(id));
    } else {
      String assumed = returned(id) + (fails ? " (failed)" : " (unknown)");
      notes.addOverridable(Kind.ASSUMED_OUTPUTS, draft.returnedLine(id), assumed);
    }
    draft.setOutput(id, null);
    draft.setOutcome(id, outcome);
  }

  private String returned(int id) {
    return Values.returned(draft.recordedFunction(id), draft.output(id));
  }

  private void readObservation(int id, Returns returns, @Nullable Meaning stated) {
    if (stated != Meaning.VALUE && contents.mayBeStatus(id, stated != null)) {
      if (stated != null) {
        readStatusOfRead(id);
      } else if (!notes.has(Kind.DOUBTFUL_RESULTS)) {
        notes.add(Kind.DOUBTFUL_RESULTS, draft.returnedLine(id), returned(id));
      }
    }
    if (returns == Returns.ELEMENT && draft.outcome(id) == Outcome.OK && draft.output(id) == null) {
      draft.refuse(id);
    }
  }

  private void readStatusOfRead(int id) {
    Object result = draft.output(id);
    Outcome named = Values.outcomeNamed(result);
    if (named != null && named != Outcome.OK) {
      conclude(id, named);
    } else if (contents.isInResultField(id) && recording.is(id, Recording.HAS_VALUE)) {
      draft.setOutput(id, contents.valueBeside(id));
    } else if (Contents.namesAbsence(result)) {
      draft.setOutput(id, null);
    } else {
      notes.addOverridable(Kind.UNREAD_OUTPUTS, draft.returnedLine(id), returned(id));
      draft.dismiss(id);
    }
  }
}
