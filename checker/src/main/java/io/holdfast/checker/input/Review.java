package io.holdfast.checker.input;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Literal;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.Functions;
import io.holdfast.checker.model.KeyValue;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Semaphore;
import io.holdfast.checker.model.BuiltIn;
import io.holdfast.checker.vocabulary.Vocabulary;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A history as a model judges it. Every check and every report passes through here, whether the
 * history came from a file or from a builder.
 *
 * <p>A built-in model gets values in normal form, operations under its own names, and results with
 * the meaning that the history shows them to have. If it leaves several open, the review takes the
 * first and has {@link #alternatives}. A model that {@linkplain Model#usesRecordedValues asks for
 * it} gets everything as recorded. Reviewing a history twice changes nothing.
 */
public final class Review {
  private final Model<?> model;
  private final Recording recording;
  private final Choices choices;
  private final Notes notes;
  private final History history;

  /**
   * One way to read what a history leaves open.
   *
   * @param text what it assumes, such as "put returns a status"
   * @param option the option of the command that selects it
   * @param options the options that select it, and the alternatives that were chosen before
   */
  public record Alternative(String text, String option, ReadOptions options) {}

  /** Marks a history as the result of a review, which need not be repeated. */
  private record Source(Review review) implements Function<UnaryOperator<String>, History> {
    @Override
    public History apply(UnaryOperator<String> naming) {
      Recording recording = review.recording;
      return recording.format == null ? recording.history : recording.apply(naming);
    }
  }

  private Review(Model<?> model, Recording recording, Choices choices) {
    this.model = model;
    this.recording = recording;
    this.choices = choices;
    notes = recording.notes.copy();
    History made =
        model instanceof BuiltIn<?> builtIn
            ? forBuiltIn(builtIn.vocabulary())
            : model.usesRecordedValues() ? asRecorded() : asReleased();
    history = made.withSource(new Source(this));
  }

  /**
   * Reviews the history for this model.
   *
   * @throws HistoryException if a built-in model cannot compare or interpret one of the values
   */
  public static Review of(Model<?> model, History history) {
    if (history.source() instanceof Source source) {
      Review earlier = source.review();
      return isSame(earlier.model, model)
          ? earlier
          : of(model, earlier.recording, earlier.choices.options);
    }
    Recording recording = recordingOf(model, history);
    return of(model, recording, recording.options);
  }

  /**
   * Reviews the history with what the options say about pairs and results. To check it so, pass on
   * its {@link #history}.
   *
   * @throws HistoryException if a built-in model cannot compare or interpret one of the values
   */
  public static Review of(Model<?> model, History history, ReadOptions options) {
    return of(model, recordingOf(model, history), options);
  }

  /** A reading in which an operation makes no sense to the model is ruled out. */
  static Review of(Model<?> model, Recording recording, ReadOptions options) {
    Choices choices = new Choices(options);
    try {
      Review review = new Review(model, recording, choices);
      if (!choices.open.isEmpty()) {
        review.demandKnownOperations();
      }
      return review;
    } catch (HistoryException ofFirst) {
      for (Alternative alternative : choices.open) {
        try {
          Review other = of(model, recording, alternative.options());
          other.demandKnownOperations();
          return other;
        } catch (HistoryException alsoRuledOut) {
          ofFirst.addSuppressed(alsoRuledOut);
        }
      }
      throw ofFirst;
    }
  }

  private static Recording recordingOf(Model<?> model, History history) {
    if (history.source() instanceof Source source) {
      return source.review().recording;
    }
    return history.source() instanceof Recording recording
        ? recording
        : new Recording(history.rereadAs(it -> Functions.of(model, it)), ReadOptions.defaults());
  }

  private static boolean isSame(Model<?> one, Model<?> other) {
    return (one instanceof BuiltIn && other instanceof BuiltIn)
        ? one.name().equals(other.name()) && Objects.equals(one.initial(), other.initial())
        : one.equals(other);
  }

  /** The history that the model judges. Operations keep their ids. */
  public History history() {
    return history;
  }

  /** What was assumed, and what the model does not check; show them with the verdict. */
  public List<Note> notes() {
    Notes all = notes.copy();
    Unchecked.note(model, history, all);
    return all.all();
  }

  /** The ways to read the first thing that is left open; empty if nothing is. */
  public List<Alternative> alternatives() {
    return List.copyOf(choices.open);
  }

  /**
   * The history as release 55f86a66 read it, whose invalid verdicts keep their exit code even if
   * they are ambiguous; empty if that release gave none.
   */
  public Optional<History> formerReading() {
    if (!(model instanceof BuiltIn<?> builtIn)) {
      return Optional.of(history);
    }
    if (recording.records && notes.has(Note.Kind.DOUBTFUL_RESULTS)) {
      return Optional.empty();
    }
    try {
      UnaryOperator<String> naming = function -> Functions.of(model, function);
      Choices former = new Choices(recording.options);
      former.asReleased = true;
      History read =
          recording.format == null
              ? recording.history
              : new ReleasedForm(recording, naming, former, new Notes()).demandInterpreted();
      Draft draft = read.normalized();
      draft.renameFunctions(naming);
      ReleasedForm.readRefusals(draft);
      // That release read no bare tokens.
      Vocabulary fields = builtIn.vocabulary();
      new LockValues(draft, recording, new Notes(), fields.needs("mode") ? fields : new Vocabulary())
          .read();
      return Optional.of(draft.build());
    } catch (HistoryException rejected) {
      return Optional.empty();
    }
  }

  private void demandKnownOperations() {
    for (int id = 0; id < history.size(); id++) {
      String problem =
          history.outcome(id) == Outcome.NOT_DONE ? null : model.problem(history.operation(id));
      if (problem != null) {
        boolean atReturn = problem.startsWith(history.operation(id).function() + " completes");
        throw new HistoryException(
            problem, atReturn ? history.returnedLine(id) : history.invokedLine(id));
      }
    }
  }

  /**
   * The operations under these names, with their keys, inputs and outputs in place, and their
   * values as recorded.
   *
   * @param permits the limit of a semaphore; 0 for other models
   */
  static History arranged(
      Recording recording,
      UnaryOperator<String> naming,
      Choices choices,
      Notes notes,
      long permits) {
    Draft draft = recording.history.draft();
    draft.renameFunctions(naming);
    Conventions conventions = new Conventions(recording, draft, notes);
    conventions.readErrors(Outcome.NOT_DONE);
    conventions.readRecords();
    new IndependentKeys(draft, recording, notes).apply(choices, permits);
    return draft.build();
  }

  private History forBuiltIn(Vocabulary vocabulary) {
    long permits = model instanceof Semaphore semaphore ? semaphore.initial().limit() : 0;
    History arranged =
        arranged(recording, function -> Functions.of(model, function), choices, notes, permits);
    Draft draft = arranged.normalized();
    boolean onlyLocks = vocabulary.returns("acquire") != null && arranged.hasOnlyLockValues();
    if (!onlyLocks) {
      if (recording.format == null) {
        Identities.demandComparable(draft, model);
      }
      if (model instanceof KeyValue) {
        new StoredTexts(draft, arranged, recording.format == Format.CSV).apply(notes);
      }
      Contents contents = new Contents(draft, arranged, recording, model);
      new Results(draft, recording, model, contents, choices, notes).interpret();
      if (vocabulary.returns("txn") != null) {
        Transactions.complete(draft, arranged.checksNilInTransactions());
      }
    }
    if (!onlyLocks || !recording.beside.isEmpty()) {
      new LockValues(draft, recording, notes, vocabulary).read();
    }
    new Conventions(recording, draft, notes).finish(recording.rules);
    return draft.build();
  }

  private History asRecorded() {
    if (recording.format == null) {
      return recording.history;
    }
    Draft draft = recording.history.draft();
    Conventions conventions = new Conventions(recording, draft, notes);
    conventions.readErrors(Outcome.FAIL);
    if (!recording.thirdValues.isEmpty()) {
      notes.add(Note.Kind.UNKNOWN_FIELDS, 0, "value");
    }
    new IndependentKeys(draft, recording, notes).apply(choices, 0);
    Values.convert(
        draft,
        value ->
            value instanceof Literal literal
                ? literal.value()
                : value instanceof LockValue lock ? Maps.of(lock) : value);
    conventions.finish(recording.options.strict().orElse(true) ? Rules.STRICT : Rules.KNOSSOS);
    return draft.build();
  }

  private History asReleased() {
    if (recording.format == null) {
      return model.usesPlainValues() ? recording.history.normalized().build() : recording.history;
    }
    choices.ofReleasedModel = true;
    Draft draft =
        new ReleasedForm(recording, UnaryOperator.identity(), choices, notes)
            .demandInterpreted()
            .draft();
    for (int id = 0; !model.usesPlainValues() && id < draft.size(); id++) {
      // Models may cast the value of a grant to a LockValue.
      if (LockValues.isGrant(draft.function(id))
          && draft.input(id) instanceof String mode
          && LockValues.isMode(mode)) {
        notes.add(
            Note.Kind.UNREAD_VALUES,
            draft.invokedLine(id),
            draft.function(id) + " " + Values.shown(mode));
        draft.setInput(id, null);
      }
    }
    return draft.build();
  }
}
