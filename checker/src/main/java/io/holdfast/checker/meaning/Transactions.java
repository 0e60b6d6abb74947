package io.holdfast.checker.meaning;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.model.Nil;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Makes the result of each transaction list all its steps, as {@code multi-register} expects. */
final class Transactions {
  private Transactions() {}

  /**
   * Completes the results, in which a read of {@code null} is an observation.
   *
   * @throws HistoryException if a result has other writes than its invocation
   */
  static void complete(Draft draft, Findings findings) {
    for (int id = 0; id < draft.size(); id++) {
      if (draft.outcome(id) == Outcome.OK
          && draft.input(id) instanceof List<?> asked
          && draft.output(id) instanceof List<?> done) {
        List<?> steps = haveSameWrites(asked, done) ? done : merged(draft, id, asked, done);
        if (reads(steps) < reads(asked)) {
          throw new HistoryException(
              "%s completes with %s, but was invoked with %s; expected a value for each read"
                  .formatted(draft.function(id), Values.shown(done), Values.shown(asked)),
              draft.returnedLine(id));
        }
        if (!repeatsReads(asked, done)) {
          findings.unusedFields.add(
              "a read in the request of "
                  + draft.recordedFunction(id)
                  + " that the result does not repeat");
        }
        if (steps.stream().anyMatch(Transactions::readsNil)) {
          steps = steps.stream().map(Transactions::observing).toList();
        }
        if (!steps.equals(done)) {
          draft.setOutput(id, steps);
        }
      }
    }
  }

  private static long reads(List<?> steps) {
    return steps.stream().filter(step -> is(step, "r", "read")).count();
  }

  /** An invocation may leave the value of a write to its completion. */
  private static boolean haveSameWrites(List<?> asked, List<?> done) {
    List<List<?>> unmatched = writes(done);
    for (List<?> write : writes(asked)) {
      int match = 0;
      while (match < unmatched.size()
          && !Objects.equals(unmatched.get(match).get(1), write.get(1))) {
        match++;
      }
      if (match == unmatched.size()
          || (!Objects.equals(unmatched.remove(match).get(2), write.get(2))
              && write.get(2) != null)) {
        return false;
      }
    }
    return unmatched.isEmpty() || asked.isEmpty();
  }

  /** The steps of the invocation, with those of a completion that lists only the reads. */
  private static List<?> merged(Draft draft, int id, List<?> asked, List<?> done) {
    List<@Nullable Object> steps = new ArrayList<>();
    Iterator<?> reads = done.iterator();
    boolean fits = writes(done).isEmpty();
    for (Object step : asked) {
      boolean write = is(step, "w", "write");
      fits &= write || reads.hasNext();
      steps.add(write || !reads.hasNext() ? step : reads.next());
    }
    if (!fits || reads.hasNext()) {
      throw new HistoryException(
          "%s completes with %s, but was invoked with %s; expected the same steps, or only its reads"
              .formatted(draft.function(id), Values.shown(done), Values.shown(asked)),
          draft.returnedLine(id));
    }
    return steps;
  }

  private static List<List<?>> writes(List<?> steps) {
    List<List<?>> writes = new ArrayList<>();
    for (Object step : steps) {
      if (is(step, "w", "write")) {
        writes.add((List<?>) step);
      }
    }
    return writes;
  }

  private static boolean is(@Nullable Object step, String letter, String name) {
    return step instanceof List<?> access
        && access.size() == 3
        && (letter.equals(access.get(0)) || name.equals(access.get(0)));
  }

  /** Whether it is a step that read {@code null}. */
  private static boolean readsNil(@Nullable Object step) {
    return step instanceof List<?> access && is(step, "r", "read") && access.get(2) == null;
  }

  private static @Nullable Object observing(@Nullable Object step) {
    return step instanceof List<?> access && readsNil(access)
        ? Arrays.asList(access.get(0), access.get(1), Nil.OBSERVED)
        : step;
  }

  /** Whether the result has each read of the request, with its register and any value it names. */
  private static boolean repeatsReads(List<?> asked, List<?> done) {
    Iterator<?> reads = done.stream().filter(step -> is(step, "r", "read")).iterator();
    for (Object step : asked) {
      if (step instanceof List<?> wanted
          && is(step, "r", "read")
          && !(reads.hasNext()
              && reads.next() instanceof List<?> read
              && Objects.equals(read.get(1), wanted.get(1))
              && (wanted.get(2) == null || wanted.get(2).equals(read.get(2))))) {
        return false;
      }
    }
    return true;
  }
}
