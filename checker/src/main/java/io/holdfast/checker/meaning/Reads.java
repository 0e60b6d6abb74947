package io.holdfast.checker.meaning;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.vocabulary.Meaning;
import io.holdfast.checker.vocabulary.Returns;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Interprets the results of reads and dequeues: the value that was read, or a status in its place.
 */
final class Reads {
  /** What programs put into a field that they do not use. */
  private static final Set<Object> UNUSED = Set.of("", 0L, false);

  private final Draft draft;
  private final Source source;
  private final Written written;

  Reads(Draft draft, Source source, Written written) {
    this.draft = draft;
    this.source = source;
    this.written = written;
  }

  /**
   * Interprets one successful operation.
   *
   * @throws HistoryException if its result may be a value or a status, and neither is stated
   */
  void read(int id, Returns returns, @Nullable Meaning stated) {
    Object result = draft.output(id);
    if (result != null) {
      readStatus(id, result, returns, stated);
    }
    if (returns == Returns.ELEMENT && draft.outcome(id) == Outcome.OK && draft.output(id) == null) {
      draft.refuse(id);
    }
  }

  private void readStatus(int id, Object result, Returns returns, @Nullable Meaning stated) {
    boolean isStated = stated == Meaning.STATUS;
    Outcome named = Values.outcomeNamed(result);
    boolean isOnlyOutcome =
        named != null
            && named != Outcome.OK
            && !source.statesOutcome(id)
            && !source.hasValueAsOutput(id)
            && !source.hasValueForStatus(id);
    boolean hasValueBeside = source.hasValueAsInput(id) && !source.hasValueAsOutput(id);
    Object beside = hasValueBeside ? draft.input(id) : null;
    if (named != null
        && named != Outcome.OK
        && (isStated || (isOnlyOutcome && !written.contains(result)))) {
      draft.setOutput(id, null);
      // A dequeue that fails has observed an empty queue.
      boolean saysNothing = named == Outcome.FAIL && returns == Returns.READ;
      draft.setOutcome(id, saysNothing ? Outcome.NOT_DONE : named);
    } else if (isStated && (hasValueBeside || written.namesAbsence(result))) {
      draft.setOutput(id, beside);
      draft.setInput(id, null);
    } else if (stated == null
        && (isOnlyOutcome
            || written.isWrapped(result)
            || (named != null && !written.contains(result))
            || written.namesAbsence(result)
            || (beside != null && !UNUSED.contains(beside) && !beside.equals(result)))) {
      String name = draft.recordedFunction(id);
      throw new HistoryException(
          "%s, which may be a status or the value that was read; pass --result %s=status or --result %2$s=value"
              .formatted(Values.returned(name, result), name),
          draft.returnedLine(id));
    } else if (isStated && named == Outcome.OK && !written.contains(result)) {
      throw new HistoryException(
          Values.returned(draft.recordedFunction(id), result)
              + ", which nobody wrote; expected the value that was read",
          draft.returnedLine(id));
    }
  }
}
