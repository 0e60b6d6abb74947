package io.holdfast.checker.input;

import io.holdfast.checker.history.Outcome;
import java.util.Locale;
import java.util.Set;

/** Decides what a failure with an error observed: nothing, unless the error names a refusal. */
final class Failures {
  private static final Set<String> REFUSALS =
      Set.of("dequeue empty", "dequeue exhausted", "tryAcquire busy", "cas mismatch");

  private final boolean strict;

  /**
   * Makes it for one file.
   *
   * @param strict whether strict rules were asked for; a format's default is not enough
   */
  Failures(boolean strict) {
    this.strict = strict;
  }

  /** Whether the error is to be judged as a refusal. */
  boolean isRefusal(String function, String error) {
    return strict && namesRefusal(function, error);
  }

  /** The outcome of a failure with this error. */
  Outcome withError(String function, String error) {
    return isRefusal(function, error) ? Outcome.FAIL : Outcome.NOT_DONE;
  }

  static boolean namesRefusal(String function, String error) {
    String word = error.startsWith(":") ? error.substring(1) : error;
    return REFUSALS.contains(function + " " + word.toLowerCase(Locale.ROOT));
  }
}
