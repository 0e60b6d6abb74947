package io.holdfast.checker.input;

import static io.holdfast.checker.history.PlainValues.truth;

import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.input.Note.Kind;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads the outputs of records that say whether an operation succeeded. One instance serves a whole
 * file.
 */
final class Outputs {
  /** Functions whose answer {@code false} is a refusal. */
  private static final Set<String> REFUSABLE =
      Set.of("cas", "acquire", "tryAcquire", "release", "keepAlive");

  /** Other functions whose output no model judges. */
  private static final Set<String> UPDATES =
      Set.of("write", "put", "append", "enqueue", "increment", "decrement", "expire", "resize");

  private static final String EXPECTED =
      "; expected true or false, or an \"outcome\" field with ok, fail or info";

  private final Notes notes;

  /** The first line in which a lock operation returned 0. */
  private int lockZeroLine;

  private boolean lockOne;
  private boolean lockOtherNumber;

  Outputs(Notes notes) {
    this.notes = notes;
  }

  static boolean isRefusal(String function, @Nullable Object output) {
    return REFUSABLE.contains(function) && Boolean.FALSE.equals(truth(output));
  }

  /** Whether a word such as "busy" is the old or new value of a cas rather than its outcome. */
  private static boolean isOperand(@Nullable Object input, Object output) {
    return output instanceof String && input instanceof List<?> pair && pair.contains(output);
  }

  /** The outcome of an answered record that states none and has no error. */
  Outcome outcome(String function, @Nullable Object input, @Nullable Object output, int line) {
    if (output == null) {
      return function.equals("dequeue") ? Outcome.FAIL : Outcome.OK;
    }
    if (output.equals(input) && !isRefusal(function, output)) {
      return Outcome.OK;
    }
    if (function.equals("cas") && isOperand(input, output)) {
      throw new HistoryException(returned(function, output) + EXPECTED);
    }
    if (REFUSABLE.contains(function)) {
      return succeeded(function, output, line) ? Outcome.OK : Outcome.FAIL;
    }
    if (!UPDATES.contains(function) || !Boolean.FALSE.equals(truth(output))) {
      return Outcome.OK;
    }
    if (truth(input) != null) {
      throw new HistoryException(
          returned(function, output)
              + ", which may be a failure or the previous value; expected an \"outcome\" field");
    }
    notes.add(Kind.ASSUMED_OUTPUTS, line, returned(function, output) + " (failed)");
    return Outcome.FAIL;
  }

  private boolean succeeded(String function, Object output, int line) {
    Boolean truth = truth(output);
    if (truth != null) {
      if (!truth) {
        notes.add(Kind.FALSE_OUTCOMES, line, returned(function, output));
      }
      return truth;
    }
    boolean cas = function.equals("cas");
    boolean zero = output.equals(0L);
    if (zero || output.equals(1L)) {
      lockOne |= !cas && !zero;
      lockZeroLine = !cas && zero && lockZeroLine == 0 ? line : lockZeroLine;
      if (cas || zero) {
        notes.add(
            Kind.ASSUMED_OUTPUTS,
            line,
            returned(function, output) + (zero ? " (failed)" : " (ok)"));
      }
      return !zero;
    }
    if (cas
        || (output instanceof Long number && number < 0)
        || (output instanceof String && function.equals("tryAcquire"))) {
      throw new HistoryException(returned(function, output) + EXPECTED);
    }
    lockOtherNumber |= output instanceof Long;
    return true;
  }

  /** Refuses a lock's 0 unless the file shows that 1 and 0 stand for true and false. */
  void checkNumbers() {
    if (lockZeroLine > 0 && (!lockOne || lockOtherNumber)) {
      throw new HistoryException(
          "a lock operation returned 0, which may be a refusal, a status or a token"
              + EXPECTED
              + ", and tokens as {\"token\": n}",
          lockZeroLine);
    }
  }

  /** The output of a record as the models expect it, once all records are read. */
  @Nullable Object normalized(String function, @Nullable Object output) {
    if (!(output instanceof Long number) || number < 0 || number > 1) {
      return output;
    }
    boolean one =
        number == 1
            && (function.equals("cas") || (REFUSABLE.contains(function) && lockZeroLine > 0));
    return one ? (Object) true : output;
  }

  static String returned(String function, @Nullable Object output) {
    return function + " returned " + Values.shown(output);
  }
}
