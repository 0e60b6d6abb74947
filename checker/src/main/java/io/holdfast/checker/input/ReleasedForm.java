package io.holdfast.checker.input;

import static io.holdfast.checker.history.PlainValues.truth;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Literal;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.PlainValues;
import io.holdfast.checker.input.IndependentKeys.Audience;
import io.holdfast.checker.input.Note.Kind;
import io.holdfast.checker.model.BuiltIn;
import io.holdfast.checker.model.Functions;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.vocabulary.Vocabulary;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A file in the form that programs and models have received since the first releases, in which
 * operations with well-known names are already interpreted. These rules are frozen, and no verdict
 * of a built-in model rests on them.
 */
final class ReleasedForm {
  private static final Set<String> REFUSABLE =
      Set.of("cas", "acquire", "tryAcquire", "release", "keepAlive");
  private static final Set<String> UPDATES =
      Set.of("write", "put", "append", "enqueue", "increment", "decrement", "expire", "resize");
  private static final Set<String> OF_TEXTS = Set.of("get", "put", "append");
  private static final Set<String> OF_SETS = Set.of("add", "remove", "contains");

  private final Recording recording;
  private final Notes notes;
  private final Draft draft;

  /** The first result that these rules cannot interpret. It stays as it was recorded. */
  private @Nullable HistoryException objection;

  private ReleasedForm(Pass pass, UnaryOperator<String> naming, Audience audience) {
    recording = pass.recording;
    notes = pass.notes;
    draft = recording.history.normalized();
    draft.renameFunctions(naming);
    if (!recording.history.hasOnlyLockValues()) {
      Values.convert(draft, ReleasedForm::rounded);
    }
    Conventions conventions = new Conventions(pass, draft);
    conventions.readErrors(Outcome.NOT_DONE);
    for (int id = 0; recording.format == Format.CSV && id < draft.size(); id++) {
      if (OF_TEXTS.contains(draft.function(id))) {
        draft.setInput(id, asText(recording.history.operation(id).input(), draft.input(id)));
        draft.setOutput(id, asText(recording.history.operation(id).output(), draft.output(id)));
      }
    }
    conventions.readRecords();
    if (recording.records) {
      readOutcomes();
    }
    // These come from the recording, and are not in normal form yet.
    for (int id : recording.thirdValues.keySet()) {
      draft.setOutput(
          id, Values.converted(PlainValues.of(draft.output(id)), ReleasedForm::rounded));
    }
    new IndependentKeys(pass, draft).apply(audience, 0);
    Ttls.convert(draft, pass.options);
    new LockValues(pass, draft, null).read();
    conventions.finish(recording.rules);
    readWords();
  }

  /** The history that {@link HistoryReader} returns if it is given no model. */
  static History of(Pass pass, UnaryOperator<String> naming) {
    return new ReleasedForm(pass, naming, Audience.CURRENT)
        .draft
        .build()
        .withSource(pass.recording);
  }

  /** The history for a user's model that does not ask for recorded values. */
  static History forModel(Pass pass, Model<?> model) {
    if (pass.recording.format == null) {
      History given = pass.recording.history;
      return model.usesPlainValues() ? given.normalized().build() : given;
    }
    Draft draft =
        new ReleasedForm(pass, UnaryOperator.identity(), Audience.RELEASED_MODEL)
            .demandInterpreted();
    for (int id = 0; !model.usesPlainValues() && id < draft.size(); id++) {
      // Models may cast the value of a grant to a LockValue.
      if (LockValues.isGrant(draft.function(id))
          && draft.input(id) instanceof String mode
          && LockValues.isMode(mode)) {
        String example = draft.function(id) + " " + Values.shown(mode);
        pass.notes.add(Kind.UNREAD_VALUES, draft.invokedLine(id), example);
        draft.setInput(id, null);
      }
    }
    return draft.build();
  }

  /**
   * The history that a built-in model judged in release 55f86a66.
   *
   * @throws HistoryException if that release rejected it
   */
  static History asJudged(Recording recording, BuiltIn<?> model) {
    Pass pass = new Pass(recording);
    UnaryOperator<String> naming = function -> Functions.of(model, function);
    History read =
        recording.format == null
            ? recording.history
            : new ReleasedForm(pass, naming, Audience.FORMER_VERDICT).demandInterpreted().build();
    Draft draft = read.normalized();
    draft.renameFunctions(naming);
    // False was a refusal in events too.
    for (int id = 0; id < draft.size(); id++) {
      Object output = draft.output(id);
      if (draft.outcome(id) == Outcome.OK
          && Boolean.FALSE.equals(truth(output))
          && (REFUSABLE.contains(draft.function(id)) || draft.function(id).equals("delete"))
          && !(draft.input(id) instanceof List<?> operands && operands.contains(output))) {
        draft.refuse(id);
      }
    }
    // That release read no bare tokens.
    Vocabulary fields = model.vocabulary();
    new LockValues(pass, draft, fields.needs("mode") ? fields : new Vocabulary()).read();
    return draft.build();
  }

  /** Throws if a result has no interpretation by these rules. */
  private Draft demandInterpreted() {
    if (objection != null) {
      throw objection;
    }
    return draft;
  }

  private static Object rounded(Object value) {
    if (value instanceof Map<?, ?> map) {
      return Objects.requireNonNullElse(Maps.lock(map), value);
    }
    return value instanceof BigDecimal exact ? (Object) exact.doubleValue() : value;
  }

  private static @Nullable Object asText(@Nullable Object cell, @Nullable Object value) {
    boolean scalar = cell instanceof Number || cell instanceof Boolean || cell instanceof Literal;
    return scalar && value != null ? String.valueOf(cell) : value;
  }

  private void readOutcomes() {
    boolean zero = false;
    boolean one = false;
    boolean other = false;
    for (int id = 0; id < draft.size(); id++) {
      if (isLockNumber(id) && !Objects.equals(draft.output(id), draft.input(id))) {
        long number = Values.integer(draft.output(id));
        zero |= number == 0;
        one |= number == 1;
        other |= number > 1;
      }
    }
    for (int id = 0; id < draft.size(); id++) {
      if (draft.outcome(id) != Outcome.OK) {
        continue;
      }
      String function = draft.function(id);
      Object output = draft.output(id);
      if (REFUSABLE.contains(function) && Boolean.FALSE.equals(truth(output))) {
        boolean plain =
            !recording.is(id, Recording.UNSTATED) || Values.outcomeNamed(output) != null;
        objectIf(!plain && isOperand(id), id);
        notes.add(Kind.FALSE_OUTCOMES, draft.invokedLine(id), Values.returned(function, output));
        draft.refuse(id);
      } else if (recording.is(id, Recording.UNSTATED)) {
        objectIf(isLockNumber(id) && Objects.equals(output, 0L) && (!one || other), id);
        readOutcome(id, function, output);
      }
      if (Objects.equals(draft.output(id), 1L)
          && (function.equals("cas") || (zero && REFUSABLE.contains(function)))) {
        draft.setOutput(id, true);
      }
    }
  }

  private boolean isLockNumber(int id) {
    return recording.is(id, Recording.UNSTATED)
        && REFUSABLE.contains(draft.function(id))
        && !draft.function(id).equals("cas")
        && draft.output(id) instanceof Long;
  }

  private boolean isOperand(int id) {
    return draft.output(id) instanceof String word
        && draft.input(id) instanceof List<?> pair
        && pair.contains(word);
  }

  private void readOutcome(int id, String function, @Nullable Object output) {
    Object result = recording.history.operation(id).output();
    Outcome named =
        recording.is(id, Recording.VALUE_IS_OUTPUT) ? null : Values.outcomeNamed(result);
    if (named != null) {
      boolean observer = Conventions.OBSERVERS.contains(function);
      if (observer && !recording.is(id, Recording.HAS_VALUE)) {
        objectIf(true, id);
        return;
      }
      if (named != Outcome.OK || Objects.equals(result, output)) {
        Object value = named == Outcome.OK ? recording.value(id, draft.input(id)) : null;
        draft.setOutput(id, observer && value != null ? output : value);
      }
      draft.setOutcome(id, named);
      return;
    }
    boolean cas = function.equals("cas");
    if (output == null) {
      if (function.equals("dequeue")) {
        draft.refuse(id);
      }
    } else if (output.equals(draft.input(id))) {
      return;
    } else if (REFUSABLE.contains(function)) {
      if (output.equals(0L)) {
        assumeFailure(id);
      } else if (isOperand(id) || (truth(output) == null && !output.equals(1L))) {
        boolean text = output instanceof String && function.equals("tryAcquire");
        objectIf(cas || text || (output instanceof Long number && number < 0), id);
      }
    } else if (UPDATES.contains(function) && Boolean.FALSE.equals(truth(output))) {
      objectIf(truth(draft.input(id)) != null, id);
      assumeFailure(id);
    }
  }

  private void assumeFailure(int id) {
    String returned = Values.returned(draft.function(id), draft.output(id));
    notes.add(Kind.ASSUMED_OUTPUTS, draft.invokedLine(id), returned + " (failed)");
    draft.refuse(id);
  }

  private void objectIf(boolean condition, int id) {
    if (condition && objection == null) {
      objection = Results.notUnderstood(draft, id);
    }
  }

  /** Words for true and false become booleans, unless they repeat the input. */
  private void readWords() {
    for (int id = 0; id < draft.size(); id++) {
      String function = draft.function(id);
      if (draft.outcome(id) == Outcome.OK
          && draft.output(id) instanceof String word
          && !word.equals(draft.input(id))
          && (OF_SETS.contains(function)
              ? word.strip().matches("(?i)true|false")
              : LockValues.FUNCTIONS.contains(function) && Boolean.TRUE.equals(truth(word)))) {
        draft.setOutput(id, truth(word));
      }
    }
  }
}
