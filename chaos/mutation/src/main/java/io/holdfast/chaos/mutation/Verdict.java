package io.holdfast.chaos.mutation;

/** What became of a mutant. */
sealed interface Verdict {
  /** A check failed in a run that is clean without the mutant. */
  record Killed(Run run, String check, String message) implements Verdict {}

  /**
   * No check failed in the runs that execute the mutant.
   *
   * @param changed how many of the runs differed from those without it
   */
  record Survived(int runs, int changed) implements Verdict {}

  /** No clean run executes the mutant. */
  record Unreached() implements Verdict {}

  /** A run ended without a usable result, for example in an endless loop. Not a kill. */
  record Aborted(Run run, String reason) implements Verdict {}
}
