package io.holdfast.checker.input;

import java.util.List;

/**
 * Something that the evidence in a history leaves open.
 *
 * @param kind how the verdicts of its readings combine
 * @param readings at least two, the usual one first
 */
public record Question(Kind kind, List<Reading> readings) {
  /** Keeps its own copy of the list. */
  public Question {
    readings = List.copyOf(readings);
  }

  /** How the verdicts of the readings combine. */
  public enum Kind {
    /** The readings must agree. */
    OPEN,
    /** The first reading is the documented one, but convicts only if the others do too. */
    BEFORE_CONVICTING,
    /**
     * Results fit a reading only by design, so the one that fits is the right one. If none does,
     * they convict only together with the last reading, which leaves the results unchecked.
     */
    BEST_FIT
  }

  /**
   * One answer to a question.
   *
   * @param text what it assumes, such as "put returns a status"
   * @param option the option of the command that selects it
   * @param options the options that select it, and the readings of earlier questions
   */
  public record Reading(String text, String option, ReadOptions options) {}
}
