package io.holdfast.checker.input;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Literal;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.meaning.Interpretation;
import io.holdfast.checker.meaning.Refusals;
import io.holdfast.checker.model.Functions;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Sorts a copy of a recording into keys, inputs, outputs and outcomes, by the conventions of its
 * format. A history from a builder has no such conventions.
 */
final class Arrangement {
  private static final Set<String> OBSERVERS = Set.of("read", "get", "dequeue");

  /** A write may return an earlier "ok" beside its own value. */
  private static final Set<String> WRITES = Set.of("put", "write");

  /** The only value of these is their argument, so it is not their result too. */
  private static final Set<String> UPDATES =
      Set.of(
          "append", "enqueue", "add", "remove", "increment", "decrement", "addAndGet", "contains");

  final Notes notes;
  private final Recording recording;
  private final ReadOptions options;
  private final History recorded;
  private final Draft draft;
  private final IndependentKeys pairs;
  private final Map<Long, Integer> lastOfClient = new HashMap<>();

  /** Each serves for one history. */
  Arrangement(Recording recording, ReadOptions options) {
    this.recording = recording;
    this.options = options;
    recorded = recording.history;
    notes = recording.notes.copy();
    draft = recorded.draft();
    pairs = new IndependentKeys(recording, options, draft, notes);
  }

  /** Whether the values stayed whole, although they may be pairs of key and value. */
  boolean leavesPairsOpen() {
    return pairs.isOpen();
  }

  /**
   * What may name the locks, unless a builder or the options say so. Call it after {@link #named}.
   */
  Optional<LockNames> openLockNames() {
    return recording.format == null || options.independent().isPresent()
        ? Optional.empty()
        : LockNames.in(draft, recorded);
  }

  /**
   * The operations under these names, with their values as recorded.
   *
   * @param permits the limit of a semaphore; 0 for other models
   */
  History named(UnaryOperator<String> naming, long permits) {
    draft.renameFunctions(naming);
    readErrors(Outcome.NOT_DONE);
    readRecords();
    pairs.apply(permits);
    return draft.build();
  }

  /** The same with values in normal form and those of locks converted. No result is interpreted. */
  History withoutModel(UnaryOperator<String> naming) {
    Draft plain = named(naming, 0).normalized();
    Interpretation.ofLockValues(plain, recording, options.ttlUnit());
    return plain.build().withSource(recording);
  }

  /** For a user's model, which gets failures with their errors, and no type of the parsers. */
  History asRecorded() {
    if (recording.format == null) {
      return recorded;
    }
    readErrors(Outcome.FAIL);
    pairs.apply(0);
    Values.convert(
        draft,
        value ->
            value instanceof Literal literal
                ? literal.value()
                : value instanceof LockValue lock ? lock.asMap() : value);
    return draft.build();
  }

  /**
   * An error alone leaves the outcome unknown.
   *
   * @param failure the outcome of a failure with an error
   */
  private void readErrors(Outcome failure) {
    for (int id = 0; recording.format != null && id < draft.size(); id++) {
      boolean failed = draft.outcome(id) == Outcome.FAIL;
      String error = recorded.error(id);
      if (error != null && recording.is(id, Recording.UNSTATED)) {
        if (failure == Outcome.NOT_DONE && Refusals.isNamed(draft.function(id), error)) {
          draft.setOutcome(id, failure);
        } else {
          notes.add(Note.Kind.ERRORS, draft.invokedLine(id), Values.shown(error));
          draft.setOutcome(id, Outcome.UNKNOWN);
        }
      } else if (failed
          && (error != null || (recording.isOldLog && !draft.function(id).equals("cas")))) {
        draft.setOutcome(id, failure);
      }
    }
  }

  /** Sorts the {@code value} of each record into input and output, and checks lock clients. */
  private void readRecords() {
    for (int id = 0; recording.records && id < draft.size(); id++) {
      String function = draft.function(id);
      Object value = recording.value(id, draft.input(id));
      if (draft.outcome(id) != Outcome.OK) {
        if (draft.outcome(id) != Outcome.FAIL && draft.output(id) != null) {
          draft.setOutput(id, null);
        }
      } else if (value != null
          && recording.is(id, Recording.UNSTATED)
          && Values.outcomeNamed(draft.output(id)) == Outcome.OK
          && !WRITES.contains(function)
          && !(UPDATES.contains(function) && recording.is(id, Recording.VALUE_IS_INPUT))) {
        draft.setOutput(id, value);
      }
      if (OBSERVERS.contains(function)) {
        readObserver(id, value != null);
      } else if (Functions.OF_LOCKS.contains(function)) {
        readClient(id, function);
      }
    }
  }

  private void readObserver(int id, boolean hasValue) {
    if (!recording.hasResults) {
      throw new HistoryException(
          "no operation has a result; expected a field \"output\" or \"value\""
              + notes.unknownFields());
    }
    if (!hasValue || !recording.is(id, Recording.VALUE_IS_INPUT)) {
      return;
    }
    if (recording.is(id, Recording.NO_RETURN)) {
      throw new HistoryException(Records.withoutReturn(notes), draft.invokedLine(id));
    }
    Object result = recorded.operation(id).output();
    if (result == null
        || recording.is(id, Recording.VALUE_IS_OUTPUT)
        || (recording.is(id, Recording.UNSTATED) && Values.outcomeNamed(result) == Outcome.OK)) {
      draft.setOutput(id, draft.outcome(id) == Outcome.OK ? draft.input(id) : null);
      draft.setInput(id, null);
    }
  }

  /** Lock models take a client for the owner, so it must be there, and stand for one thread. */
  private void readClient(int id, String function) {
    if (recording.is(id, Recording.NO_CLIENT)) {
      if (!function.equals("expire")) {
        throw new HistoryException(
            function
                + " without a client; expected \"process\" or \"client\", since locks have owners"
                + notes.unknownFields(),
            draft.invokedLine(id));
      }
      draft.setProcess(id, -1);
      return;
    }
    long client = recorded.process(id);
    Integer last = client < 0 ? null : lastOfClient.put(client, id);
    if (last != null
        && recorded.returnedNanos(last) > recorded.invokedNanos(id)
        && draft.outcome(last) != Outcome.UNKNOWN
        && Values.outcomeNamed(draft.output(last)) != Outcome.UNKNOWN) {
      throw new HistoryException(
          "client %s calls %s before its %s of line %s has returned; expected one client for each thread"
              .formatted(
                  recorded.processName(client),
                  function,
                  draft.function(last),
                  draft.invokedLine(last)),
          draft.invokedLine(id));
    }
  }
}
