package io.holdfast.checker.input;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Literal;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.input.IndependentKeys.Audience;
import io.holdfast.checker.model.BuiltIn;
import io.holdfast.checker.model.FencedLock;
import io.holdfast.checker.model.Functions;
import io.holdfast.checker.model.KeyValue;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Semaphore;
import io.holdfast.checker.vocabulary.Vocabulary;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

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
  private final Pass pass;
  private final History history;

  /** The form of the model that judges this history. */
  private Model<?> form;

  private final @Nullable Note warning;
  private volatile @Nullable Notes allNotes;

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
      Recording recording = review.pass.recording;
      return recording.format == null ? recording.history : recording.apply(naming);
    }
  }

  private Review(Model<?> model, Pass pass) {
    this.model = model;
    this.pass = pass;
    form = model;
    warning = null;
    History made =
        model instanceof BuiltIn<?> builtIn
            ? forBuiltIn(builtIn)
            : model.usesRecordedValues() ? asRecorded() : ReleasedForm.forModel(pass, model);
    history = made.withSource(new Source(this));
  }

  private Review(Review plain, Note warning) {
    model = plain.model;
    pass = plain.pass;
    form = plain.form;
    this.warning = warning;
    history = plain.history.withSource(new Source(this));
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
          : of(model, earlier.pass.recording, earlier.pass.options, earlier.pass.given);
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
    if (history.source() instanceof Source source) {
      Pass earlier = source.review().pass;
      if (earlier.open.stream().anyMatch(open -> open.options().equals(options))) {
        return of(model, earlier.recording, options, earlier.given);
      }
    }
    return of(model, recordingOf(model, history), options);
  }

  static Review of(Model<?> model, Recording recording, ReadOptions options) {
    return of(model, recording, options, options);
  }

  /** A reading in which an operation makes no sense to the model is ruled out. */
  private static Review of(
      Model<?> model, Recording recording, ReadOptions options, ReadOptions given) {
    Pass pass = new Pass(recording, options, given);
    try {
      Review review = new Review(model, pass);
      if (!pass.open.isEmpty()) {
        review.demandKnownOperations();
      }
      return review;
    } catch (HistoryException ofFirst) {
      for (Alternative alternative : pass.open) {
        try {
          Review other = of(model, recording, alternative.options(), given);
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
      return source.review().pass.recording;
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

  /** The form of the reviewed model that judges: {@code leased-lock} has one without tokens. */
  public Model<?> formOf(Model<?> reviewed) {
    return isTokenless() && reviewed instanceof FencedLock lock ? lock.withoutTokens() : reviewed;
  }

  /** Whether the model is {@code leased-lock}. */
  public boolean hasLeases() {
    return form instanceof BuiltIn<?> builtIn && builtIn.vocabulary().needs("ttl");
  }

  /** Whether the model is {@code leased-lock}, and identifies holds by their processes. */
  public boolean isTokenless() {
    return hasLeases() && !(form instanceof FencedLock);
  }

  /** The units in which the times and the TTLs were read. */
  public Units units() {
    return pass.units();
  }

  /** Whether a TTL may lack its unit. In Java, a {@link LockValue} names it, but a map does not. */
  public boolean assumesTtlUnit() {
    return pass.recording.format != null
        ? !pass.ttlsStated
        : !pass.ttlsStated
            && pass.recording.history.operations().stream()
                .anyMatch(it -> it.input() instanceof Map || it.output() instanceof Map);
  }

  /**
   * The same reading in which nil is a value; empty if this one skips no read of nil. Only the
   * checker may use this.
   */
  public Optional<Review> withNilAsValue() {
    if (!allNotes().has(Note.Kind.NIL_READS) && !allNotes().has(Note.Kind.NIL_IN_TRANSACTIONS)) {
      return Optional.empty();
    }
    Pass strict = new Pass(pass.recording, pass.options, pass.given);
    strict.checksNil = true;
    return Optional.of(new Review(model, strict));
  }

  /** The same reading with the warning that it is invalid {@link #withNilAsValue}. */
  public Review withNilWarning() {
    String option = pass.recording.format == null ? "ReadOptions.strict" : "--strict";
    String text =
        "this verdict skips reads of nil; if nil is a value, as in Elle, the history is invalid. %s shows the violation"
            .formatted(option);
    return withWarning(new Note(Note.Kind.SKIPPED_NIL, 1, text));
  }

  /** The same reading with a {@link #warning}. Only the checker may use this. */
  public Review withWarning(Note note) {
    return new Review(this, note);
  }

  /** In the review of a judgement, an assumption that decides the verdict; show it first. */
  public Optional<Note> warning() {
    return Optional.ofNullable(warning);
  }

  /** The options that select this reading. */
  public ReadOptions options() {
    return pass.options;
  }

  /** What was assumed, and what the model does not check; show them with the verdict. */
  public List<Note> notes() {
    return allNotes().all();
  }

  /** Whether the {@link #notes} name a result that is not checked, or a grant without a TTL. */
  public boolean hasUncheckedResults() {
    return allNotes().hasUncheckedResults();
  }

  private Notes allNotes() {
    Notes all = allNotes;
    if (all == null) {
      all = pass.notes.copy();
      Unchecked.note(form, history, all);
      if (form instanceof BuiltIn<?> builtIn) {
        new UnusedFields(builtIn.vocabulary(), history, pass.recording, all).note();
      }
      allNotes = all;
    }
    return all;
  }

  /** The ways to read the first thing that is left open; empty if nothing is. */
  public List<Alternative> alternatives() {
    return List.copyOf(pass.open);
  }

  /**
   * The history as release 55f86a66 read it, whose invalid verdicts keep their exit code even if
   * they are ambiguous; empty if that release gave none.
   */
  public Optional<History> formerReading() {
    if (!(model instanceof BuiltIn<?> builtIn)) {
      return Optional.of(history);
    }
    if (pass.recording.records && pass.notes.has(Note.Kind.DOUBTFUL_RESULTS)) {
      return Optional.empty();
    }
    try {
      return Optional.of(ReleasedForm.asJudged(pass.recording, builtIn));
    } catch (HistoryException rejected) {
      return Optional.empty();
    }
  }

  private void demandKnownOperations() {
    for (int id = 0; id < history.size(); id++) {
      String problem =
          history.outcome(id) == Outcome.NOT_DONE ? null : form.problem(history.operation(id));
      if (problem != null) {
        boolean atReturn = problem.startsWith(history.operation(id).function() + " completes");
        throw new HistoryException(
            history.withRecordedName(id, problem),
            atReturn ? history.returnedLine(id) : history.invokedLine(id));
      }
    }
  }

  /**
   * The operations under these names, with their keys, inputs and outputs in place, and their
   * values as recorded.
   *
   * @param permits the limit of a semaphore; 0 for other models
   */
  static History arranged(Pass pass, UnaryOperator<String> naming, long permits) {
    Draft draft = pass.recording.history.draft();
    draft.renameFunctions(naming);
    Conventions conventions = new Conventions(pass, draft);
    conventions.readErrors(Outcome.NOT_DONE);
    conventions.readRecords();
    new IndependentKeys(pass, draft).apply(Audience.CURRENT, permits);
    return draft.build();
  }

  private History forBuiltIn(BuiltIn<?> named) {
    Recording recording = pass.recording;
    long permits = model instanceof Semaphore semaphore ? semaphore.initial().limit() : 0;
    History arranged = arranged(pass, function -> Functions.of(model, function), permits);
    Draft draft = arranged.normalized();
    BuiltIn<?> builtIn =
        hasLeases() && named instanceof FencedLock lock && Leases.lackTokens(draft, recording)
            ? lock.withoutTokens()
            : named;
    form = builtIn;
    Vocabulary vocabulary = builtIn.vocabulary();
    boolean onlyLocks = vocabulary.find("acquire") != null && arranged.hasOnlyLockValues();
    pass.convertTimes(draft);
    if (onlyLocks ? pass.options.ttlUnit().isPresent() : vocabulary.find("acquire") != null) {
      pass.ttlsStated = Ttls.convert(draft, pass.options);
    }
    if (!onlyLocks) {
      if (recording.format == null) {
        Identities.demandComparable(draft, model);
      }
      if (model instanceof KeyValue) {
        new StoredTexts(draft, arranged, recording.format == Format.CSV).apply(pass.notes);
      }
      Contents contents = new Contents(draft, arranged, recording, builtIn);
      new Results(pass, draft, builtIn, contents).interpret();
      if (vocabulary.find("txn") != null) {
        boolean checksNil = pass.checksNil || pass.options.strict().orElse(false);
        Transactions.complete(draft, checksNil || arranged.checksNilInTransactions(), pass.notes);
      }
    }
    if (!onlyLocks || !recording.beside.isEmpty()) {
      new LockValues(pass, draft, vocabulary).read();
    }
    if (vocabulary.needs("ttl")) {
      new Leases(draft, recording.history, vocabulary, pass.notes).settle();
    }
    new Conventions(pass, draft).finish(recording.rules);
    return draft.build();
  }

  private History asRecorded() {
    Recording recording = pass.recording;
    if (recording.format == null) {
      return recording.history;
    }
    Draft draft = recording.history.draft();
    Conventions conventions = new Conventions(pass, draft);
    conventions.readErrors(Outcome.FAIL);
    if (!recording.thirdValues.isEmpty()) {
      pass.notes.add(Note.Kind.UNKNOWN_FIELDS, 0, "value");
    }
    new IndependentKeys(pass, draft).apply(Audience.CURRENT, 0);
    Values.convert(
        draft,
        value ->
            value instanceof Literal literal
                ? literal.value()
                : value instanceof LockValue lock ? Maps.of(lock) : value);
    conventions.finish(recording.options.strict().orElse(true) ? Rules.STRICT : Rules.KNOSSOS);
    return draft.build();
  }
}
