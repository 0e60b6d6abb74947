package io.holdfast.checker.input;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.input.Note.Kind;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Applies the conventions of the file formats that depend on an operation's name, once the model
 * has named the operations. A history from a builder has no such conventions.
 */
final class Conventions {
  static final Set<String> OBSERVERS = Set.of("read", "get", "dequeue");

  /** A write may return an earlier "ok" beside its own value. */
  private static final Set<String> WRITES = Set.of("put", "write");

  /** The only value of these is their argument, so it is not their result too. */
  private static final Set<String> UPDATES =
      Set.of("append", "enqueue", "add", "remove", "increment", "decrement");

  private final Recording recording;
  private final History recorded;
  private final Draft draft;
  private final Notes notes;
  private final boolean checksNil;
  private final Map<Long, Integer> lastOfClient = new HashMap<>();

  Conventions(Pass pass, Draft draft) {
    recording = pass.recording;
    recorded = recording.history;
    this.draft = draft;
    notes = pass.notes;
    checksNil = pass.checksNil;
  }

  /**
   * An error alone leaves the outcome unknown.
   *
   * @param failure the outcome of a failure with an error
   */
  void readErrors(Outcome failure) {
    boolean strict = recording.options.strict().orElse(false);
    for (int id = 0; recording.format != null && id < draft.size(); id++) {
      boolean unstated = recording.is(id, Recording.UNSTATED);
      String error = unstated || draft.outcome(id) == Outcome.FAIL ? recorded.error(id) : null;
      if (error == null) {
        continue;
      }
      if (strict && Rules.namesRefusal(draft.function(id), error)) {
        draft.setOutcome(id, Outcome.FAIL);
      } else if (unstated) {
        notes.add(Kind.ERRORS, draft.invokedLine(id), Values.shown(error));
        draft.setOutcome(id, Outcome.UNKNOWN);
      } else {
        draft.setOutcome(id, failure);
      }
    }
  }

  /** Sorts the {@code value} of each record into input and output, and checks lock clients. */
  void readRecords() {
    for (int id = 0; recording.records && id < draft.size(); id++) {
      String function = draft.function(id);
      Object value = recording.value(id, draft.input(id));
      if (draft.outcome(id) != Outcome.OK) {
        if (draft.output(id) != null) {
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
      } else if (LockValues.FUNCTIONS.contains(function)) {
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

  /** Dismisses what the rules do not judge, and notes what looks unintended. */
  void finish(Rules rules) {
    if (recording.format == null) {
      return;
    }
    boolean someKeyless = draft.keys().size() > 1 && draft.keys().contains("");
    boolean effect = false;
    for (int id = 0; id < draft.size(); id++) {
      String function = draft.function(id);
      if (draft.outcome(id) == Outcome.OK) {
        effect = true;
        if (!(checksNil || rules.judgesNilReads())
            && function.equals("read")
            && draft.output(id) == null) {
          draft.dismiss(id);
          notes.add(Kind.NIL_READS, draft.returnedLine(id));
        } else if ((function.equals("write") || function.equals("put"))
            && draft.input(id) == null) {
          notes.add(Kind.MISSING_VALUES, draft.invokedLine(id));
        }
      } else if (draft.outcome(id) == Outcome.FAIL
          && !rules.judgesFailureOf(function)
          && (recording.records || recorded.outcome(id) == Outcome.FAIL)) {
        draft.dismiss(id);
      }
      if (someKeyless && draft.key(id).isEmpty()) {
        notes.add(Kind.MISSING_KEYS, draft.invokedLine(id));
      }
    }
    if (!effect) {
      notes.add(Kind.NO_EFFECT, 0);
    }
  }
}
