package io.holdfast.checker.input;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.PlainValues;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.meaning.Interpretation;
import io.holdfast.checker.model.BuiltIn;
import io.holdfast.checker.model.FencedLock;
import io.holdfast.checker.model.Functions;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Semaphore;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.vocabulary.Meaning;
import io.holdfast.checker.vocabulary.Observed;
import io.holdfast.checker.vocabulary.Returns;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A history as a model judges it. Every check and every report passes through here, whether the
 * history came from a file or from a builder.
 *
 * <p>A built-in model gets values in normal form, operations under its own names, and results with
 * the meanings that it declares or that the options state. A user's model gets everything as
 * recorded. Reviewing a history twice changes nothing.
 */
public final class Review {
  private final Model<?> model;
  private final Recording recording;
  private final ReadOptions options;
  private final Arrangement arrangement;
  private final History history;
  private final boolean assumes;

  /** Null for a user's model. */
  private final @Nullable Interpretation interpretation;

  /** Null unless the arguments of a built-in lock may be its keys. */
  private final @Nullable LockNames lockNames;

  private volatile @Nullable List<String> unchecked;
  private volatile @Nullable List<Note> allNotes;

  /** Marks a history as the result of a review, which need not be repeated. */
  private record Reviewed(Review review) implements Function<UnaryOperator<String>, History> {
    @Override
    public History apply(UnaryOperator<String> naming) {
      Recording recording = review.recording;
      return recording.format == null
          ? recording.history
          : forGuess(recording, review.options, naming);
    }
  }

  private Review(Model<?> model, Recording recording, ReadOptions options, boolean assumes) {
    this.model = model;
    this.recording = recording;
    this.options = options;
    this.assumes = assumes;
    arrangement = new Arrangement(recording, options);
    if (recording.records) {
      boolean isLock = model instanceof BuiltIn<?> builtIn && builtIn.vocabulary().isOfLock();
      Omissions.demandKnownColumns(recording, options, isLock);
    } else {
      recording.extraFields.demandHarmless(options);
    }
    History made;
    if (model instanceof BuiltIn<?> builtIn) {
      long permits = model instanceof Semaphore semaphore ? semaphore.initial().limit() : 0;
      History named = arrangement.named(function -> Functions.of(model, function), permits);
      lockNames =
          builtIn.vocabulary().isOfLock()
              ? arrangement
                  .openLockNames()
                  .filter(
                      it ->
                          !(model instanceof Semaphore
                              && PlainValues.of(named.operation(0).input()) instanceof Long))
                  .orElse(null)
              : null;
      interpretation =
          new Interpretation(
              builtIn,
              named,
              recording,
              new Interpretation.Stated(
                  options.results(), options.ttlUnit(), !recording.isOldLog, assumes));
      made =
          interpretation.hasLeases()
              ? inStatedUnit(interpretation.history())
              : interpretation.history();
    } else {
      lockNames = null;
      interpretation = null;
      History recorded = arrangement.asRecorded();
      made = model.usesPlainValues() ? recorded.normalized().build() : recorded;
    }
    if (recording.format != null && model.isPartitionedByKey()) {
      Omissions.demandAllKeys(made);
    }
    history = made.withSource(new Reviewed(this));
  }

  /**
   * Reviews the history for this model.
   *
   * @throws HistoryException if one of the values cannot be compared or interpreted, or the verdict
   *     would depend on a unit or a column that the history does not explain
   */
  public static Review of(Model<?> model, History history) {
    if (history.source() instanceof Reviewed reviewed) {
      Review earlier = reviewed.review();
      return isSame(earlier.model, model) ? earlier : of(model, earlier.recording, earlier.options);
    }
    Recording recording = recordingOf(history);
    return of(model, recording, recording.options);
  }

  /**
   * Reviews the history with what the options state. To check it so, pass on its {@link #history}.
   *
   * @throws HistoryException as {@link #of(Model, History)} does
   */
  public static Review of(Model<?> model, History history, ReadOptions options) {
    Recording recording = recordingOf(history);
    // The units under which a file was read hold until others are stated.
    ReadOptions read = recording.options;
    ReadOptions withTtl =
        options.ttlUnit().or(read::ttlUnit).map(options::withTtlUnit).orElse(options);
    ReadOptions all =
        options.timeUnit().or(read::timeUnit).map(withTtl::withTimeUnit).orElse(withTtl);
    for (String column : read.ignoredColumns()) {
      all = all.withIgnoredColumn(column);
    }
    return of(model, recording, all);
  }

  /** Pairs that make no sense to the model as values are pairs of key and value. */
  static Review of(Model<?> model, Recording recording, ReadOptions options) {
    try {
      return new Review(model, recording, options, true);
    } catch (HistoryException asValues) {
      Arrangement keys = new Arrangement(recording, options);
      keys.named(function -> Functions.of(model, function), 0);
      if (!keys.leavesPairsOpen()) {
        throw asValues;
      }
      return new Review(model, recording, options.withIndependent(true), true);
    }
  }

  /** The operations under these names, with all that the names and the types of values show. */
  static History forGuess(Recording recording, ReadOptions options, UnaryOperator<String> naming) {
    History named = new Arrangement(recording, options).named(naming, 0);
    return Interpretation.withLockFields(named, recording);
  }

  private static Recording recordingOf(History history) {
    if (history.source() instanceof Reviewed reviewed) {
      return reviewed.review().recording;
    }
    return history.source() instanceof Recording recording
        ? recording
        : new Recording(history, ReadOptions.defaults());
  }

  private static boolean isSame(Model<?> one, Model<?> other) {
    return (one instanceof BuiltIn && other instanceof BuiltIn)
        ? one.name().equals(other.name()) && Objects.equals(one.initial(), other.initial())
        : one.equals(other);
  }

  /** Converts the times if this review has another unit than the one in which they were read. */
  private History inStatedUnit(History leases) {
    Omissions.demandTimeUnit(recording, options);
    TimeUnit unit = options.timeUnit().orElse(recording.timeUnit);
    if (recording.namesTimeUnit || unit == recording.timeUnit || !leases.isTimed()) {
      return leases;
    }
    long from = recording.timeUnit.toNanos(1);
    long to = unit.toNanos(1);
    Draft draft = leases.draft();
    try {
      draft.convertTimes(
          time -> to < from ? time / (from / to) : Math.multiplyExact(time, to / from));
    } catch (ArithmeticException e) {
      throw new HistoryException("a time of more than 290 years; expected a finer --time-unit");
    }
    return draft.build();
  }

  /** The history that the model judges. Operations keep their ids. */
  public History history() {
    return history;
  }

  /** The form of the reviewed model that judges: {@code leased-lock} has one without tokens. */
  public Model<?> formOf(Model<?> reviewed) {
    return interpretation != null
            && interpretation.isTokenless()
            && reviewed instanceof FencedLock lock
        ? lock.withoutTokens()
        : reviewed;
  }

  /** The options that select this reading. */
  public ReadOptions options() {
    return options;
  }

  /** Whether the values were left whole, although they may be {@code [key value]} pairs. */
  public boolean leavesPairsOpen() {
    return arrangement.leavesPairsOpen();
  }

  /**
   * What may name several locks, as a clause, if this conclusion may rest on taking them for one.
   * Arguments that may be owners put only a violation in doubt.
   */
  public Optional<String> openLockNames(Conclusion conclusion) {
    return Optional.ofNullable(lockNames)
        .filter(it -> conclusion == Conclusion.INVALID || !it.mayBeOwners())
        .map(LockNames::claim);
  }

  /**
   * The reading in which leases end soonest, if the times of events contradict their default unit:
   * in nanoseconds, a completed call took less than a microsecond. What is valid in nanoseconds is
   * valid in every unit.
   */
  public Optional<Review> inCoarsestTimeUnit() {
    if (assumesTimeUnit()
        && IntStream.range(0, history.size()).anyMatch(this::tookUnderAMicrosecond)) {
      for (TimeUnit unit :
          List.of(TimeUnit.SECONDS, TimeUnit.MILLISECONDS, TimeUnit.MICROSECONDS)) {
        try {
          return Optional.of(new Review(model, recording, options.withTimeUnit(unit), assumes));
        } catch (HistoryException overflow) {
          // The times are too large for this unit.
        }
      }
    }
    return Optional.empty();
  }

  private boolean assumesTimeUnit() {
    return interpretation != null
        && interpretation.hasLeases()
        && recording.format != null
        && !recording.records
        && options.timeUnit().isEmpty();
  }

  private boolean tookUnderAMicrosecond(int id) {
    History recorded = recording.history;
    return recorded.outcome(id) != Outcome.UNKNOWN
        && recorded.returnedNanos(id) - recorded.invokedNanos(id)
            < TimeUnit.MICROSECONDS.toNanos(1);
  }

  /** A recorded field that lets another model allow more holders, and that this one ignores. */
  public Optional<String> ignoredLockField() {
    if (!(model instanceof BuiltIn<?> builtIn) || !builtIn.vocabulary().isOfLock()) {
      return Optional.empty();
    }
    // A history that records its expiries needs no clock.
    boolean hasExpiries = history.functions().contains("expire");
    return Stream.of("ttl", "permits", "limit")
        .filter(it -> !builtIn.vocabulary().needs(it) && !(hasExpiries && it.equals("ttl")))
        .filter(it -> IntStream.range(0, history.size()).anyMatch(id -> hasLockField(id, it)))
        .findFirst();
  }

  private boolean hasLockField(int id, String field) {
    Operation operation = history.operation(id);
    return Stream.of(
            recording.lockFields.getOrDefault(id, Map.of()).get(field),
            operation.input() instanceof LockValue request ? request.field(field) : null,
            operation.output() instanceof LockValue result ? result.field(field) : null)
        .anyMatch(it -> it instanceof String || (it instanceof Number n && n.doubleValue() > 0));
  }

  /** By the recorded name of an update, the meaning that its results got without being stated. */
  public Map<String, Meaning> assumedMeanings() {
    return interpretation == null ? Map.of() : interpretation.assumed();
  }

  /** The kind of an operation that has an {@linkplain #assumedMeanings assumed meaning}. */
  public Returns returnsOf(String function) {
    return Objects.requireNonNull(
        ((BuiltIn<?>) model).vocabulary().returns(Functions.of(model, function)));
  }

  /**
   * The same reading without the {@link #assumedMeanings}: such results say nothing, and an
   * operation that may have been refused by one has an unknown outcome.
   */
  public Review withoutAssumedMeanings() {
    return new Review(model, recording, options, false);
  }

  /** Whether all operations are those of one client, and have times by which to join others. */
  public boolean isOfOneClient() {
    return history.isTimed()
        && IntStream.range(0, history.size())
            .allMatch(
                id ->
                    recording.is(id, Recording.NO_CLIENT)
                        || history.process(id) == history.process(0));
  }

  /** Why the history cannot be called valid: one sentence for each thing that is not checked. */
  public List<String> unchecked() {
    List<String> all = unchecked;
    if (all == null) {
      all = List.copyOf(findUnchecked());
      unchecked = all;
    }
    return all;
  }

  /** Whether something is {@link #unchecked}. */
  public boolean hasUncheckedResults() {
    return !unchecked().isEmpty();
  }

  private List<String> findUnchecked() {
    Emptiness emptiness = new Emptiness(history, model);
    Optional<String> nothing = emptiness.noSuccessWhy();
    if (nothing.isPresent()) {
      return List.of(nothing.get());
    }
    List<String> found = new ArrayList<>();
    if (interpretation != null) {
      found.addAll(interpretation.unchecked());
    } else {
      history.operations().stream()
          .filter(it -> it.outcome() == Outcome.OK && model.ignoresOutput(it))
          .findFirst()
          .ifPresent(
              it ->
                  found.add(
                      Values.returned(it.function(), it.output())
                          + ", which the model ignores; check that result, or do not record it"));
    }
    if (found.isEmpty()) {
      List<String> columns =
          recording.hasOutputField ? List.of() : Omissions.unknownColumns(recording, options);
      emptiness.noObservationWhy(columns).ifPresent(found::add);
    }
    recording.thirdValues.keySet().stream()
        .sorted()
        .filter(this::hasUnreadValue)
        .findFirst()
        .ifPresent(
            id ->
                found.add(
                    "the column value (line %s) is neither the input nor the output; rename it, or pass --ignore-column value"
                        .formatted(history.invokedLine(id))));
    return found;
  }

  /** Whether the {@code value} of a record with an input and an output says something else. */
  private boolean hasUnreadValue(int id) {
    String value = String.valueOf(PlainValues.of(recording.thirdValues.get(id)));
    Operation recorded = recording.history.operation(id);
    Object result = history.operation(id).output();
    return history.outcome(id) == Outcome.OK
        && Stream.of(
                recorded.input(),
                recorded.output(),
                result instanceof Observed observed ? observed.recorded() : result)
            .noneMatch(it -> value.equals(String.valueOf(PlainValues.of(it))));
  }

  /**
   * What is {@link #unchecked}, and then what was skipped or assumed; show them with the verdict.
   */
  public List<Note> notes() {
    List<Note> all = allNotes;
    if (all == null) {
      all = findNotes();
      allNotes = all;
    }
    return new ArrayList<>(all);
  }

  private List<Note> findNotes() {
    Notes notes = arrangement.notes.copy();
    if (interpretation != null) {
      noteInterpretation(interpretation, notes);
      noteOperations(notes);
    }
    List<Note> all = new ArrayList<>();
    unchecked().forEach(text -> all.add(new Note(Note.Kind.UNCHECKED, 1, text)));
    all.addAll(notes.all());
    return all;
  }

  private void noteInterpretation(Interpretation of, Notes notes) {
    of.assumed()
        .forEach(
            (function, meaning) -> {
              if (assumes && meaning != Meaning.IGNORED && meaning != Meaning.ECHO) {
                notes.add(
                    Note.Kind.CHECKED_RESULTS,
                    0,
                    function + " returns " + returnsOf(function).phrase(meaning));
              }
            });
    of.unusedFields().forEach(field -> notes.add(Note.Kind.UNUSED_FIELDS, 0, field));
    if (assumesTimeUnit()) {
      notes.add(
          Note.Kind.TIMES,
          0,
          "the time of an event is in nanoseconds; --time-unit states another unit");
    }
    if (of.hasFences()) {
      notes.add(Note.Kind.FENCES, 0);
    }
  }

  /** Names the failures that observed nothing, and the writes without a value. */
  private void noteOperations(Notes notes) {
    for (int id = 0; id < history.size(); id++) {
      Outcome outcome = history.outcome(id);
      String error = history.error(id);
      if (outcome == Outcome.OK) {
        String function = history.functions().get(history.functionId(id));
        if (recording.format != null
            && !history.hasInput(id)
            && (function.equals("write") || function.equals("put"))) {
          notes.add(Note.Kind.MISSING_VALUES, history.invokedLine(id));
        }
      } else if (outcome == Outcome.FAIL || (outcome == Outcome.NOT_DONE && error != null)) {
        Operation failed = history.operation(id).withOutcome(Outcome.FAIL);
        String example =
            history.recordedFunction(id) + (error == null ? "" : " " + Values.shown(error));
        if (model.isRelevant(failed)) {
          if (outcome == Outcome.NOT_DONE) {
            notes.add(Note.Kind.FAILURES_WITH_ERROR, history.returnedLine(id), example);
          }
        } else if (formOf(model).problem(failed) == null && model.isReadOnly(failed)) {
          notes.add(Note.Kind.IGNORED_FAILURES, history.returnedLine(id), example);
        }
      }
    }
  }
}
