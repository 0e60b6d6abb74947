package io.holdfast.checker.input;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.input.Note.Kind;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads outputs that say whether an operation succeeded. The models ignore them, so each one that
 * is not understood here is refused or noted. One instance serves a whole file.
 */
final class Outputs {
  /** Functions whose answer {@code false} is a refusal. */
  private static final Set<String> REFUSABLE =
      Set.of("cas", "acquire", "tryAcquire", "release", "keepAlive");

  /** Other functions whose output no model judges. */
  private static final Set<String> UPDATES =
      Set.of(
          "write",
          "put",
          "append",
          "delete",
          "enqueue",
          "increment",
          "decrement",
          "expire",
          "resize");

  /** Functions of a set, whose {@code false} is a result. */
  private static final Set<String> MEMBERSHIP = Set.of("add", "remove", "contains");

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

  /** The truth value of a boolean or of a word for one; {@code null} for anything else. */
  private static @Nullable Boolean truth(@Nullable Object output) {
    if (output instanceof Boolean said) {
      return said;
    }
    return switch (output instanceof String word ? word.strip().toLowerCase(Locale.ROOT) : "") {
      case "true", "yes", "ok", "success" -> true;
      case "false", "no", "fail", "failed", "busy" -> false;
      default -> null;
    };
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

  /** Checks the outputs of all successful operations, once keys are split off. */
  void review(Draft draft) {
    boolean counter = isCounter(draft);
    for (int id = 0; id < draft.size(); id++) {
      if (draft.outcome(id) == Outcome.OK && !understand(draft, id, counter)) {
        notes.add(
            Kind.UNREAD_OUTPUTS,
            draft.returnedLine(id),
            returned(draft.function(id), draft.output(id)));
      }
    }
  }

  private static boolean understand(Draft draft, int id, boolean counter) {
    String function = draft.function(id);
    Object output = draft.output(id);
    if (output instanceof LockValue && LockValues.FUNCTIONS.contains(function)) {
      return true;
    }
    Boolean truth = truth(output);
    if (function.equals("addAndGet")) {
      return output instanceof Long;
    }
    Object input = draft.input(id);
    if (output == null || (output.equals(input) && !(output instanceof Boolean))) {
      return !function.equals("contains");
    }
    if (MEMBERSHIP.contains(function) && !counter) {
      // "ok" says that an add succeeded, not that it changed the set.
      if (output instanceof String word && word.matches("(?i)true|false")) {
        draft.setOutput(id, truth);
      }
      return draft.output(id) instanceof Boolean;
    }
    if (isRefusal(function, output) && !isOperand(input, output)) {
      throw new HistoryException(
          "%s is ok but returned %s; expected type fail for a refusal"
              .formatted(function, Values.shown(output)),
          draft.returnedLine(id));
    }
    if (truth != null && LockValues.FUNCTIONS.contains(function)) {
      draft.setOutput(id, truth);
    }
    // LockValues notes the values of grants and the fields of maps; a multi-register has lists.
    boolean readElsewhere =
        LockValues.isGrant(function)
            || (output instanceof Map && LockValues.FUNCTIONS.contains(function))
            || (output instanceof List && function.equals("write"));
    boolean ignored =
        REFUSABLE.contains(function) || UPDATES.contains(function) || function.equals("add");
    return !ignored || readElsewhere || Boolean.TRUE.equals(truth) || output.equals(input);
  }

  private static boolean isCounter(Draft draft) {
    List<String> functions = draft.functions();
    if (!functions.contains("add")) {
      return false;
    }
    for (int id = 0; id < draft.size(); id++) {
      boolean counts =
          switch (draft.function(id)) {
            case "increment", "decrement", "addAndGet" -> true;
            case "read" -> draft.output(id) instanceof Long;
            default -> false;
          };
      if (counts) {
        return true;
      }
    }
    return false;
  }

  private static String returned(String function, @Nullable Object output) {
    return function + " returned " + Values.shown(output);
  }
}
