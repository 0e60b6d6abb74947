package io.holdfast.checker.input;

import java.util.Locale;

/**
 * Something that reading ignored or assumed, and that a verdict therefore rests on.
 *
 * @param kind what it is about
 * @param count how often it occurred
 * @param text the same in a sentence, with the option that changes it if there is one
 */
public record Note(Kind kind, long count, String text) {
  /** The kinds of notes. */
  public enum Kind {
    /** No operation succeeded, so the verdict says little. */
    NO_EFFECT,
    /** Values were split into key and value. */
    INDEPENDENT_KEYS,
    /** Values look like pairs of key and value, but were not split. */
    UNSPLIT_PAIRS,
    /** Reads of nil were not judged. */
    NIL_READS,
    /** Failures without an error were not judged. */
    FAILURES,
    /** Failures with an error were not judged. */
    FAILURES_WITH_ERROR,
    /** Failures whose error names a refusal, such as an empty queue, were not judged. */
    REFUSALS,
    /** An error made the outcome of records unknown. */
    ERRORS,
    /** Outputs such as 0 were taken for success or failure. */
    ASSUMED_OUTPUTS,
    /** Outputs of successful operations were not understood. */
    UNREAD_OUTPUTS,
    /** The last line has no line break, so its last value may be cut. */
    UNTERMINATED,
    /** Fields named fence were read as tokens. */
    FENCES,
    /** A process acquired a lock that it held, and the model was guessed. */
    REENTRY,
    /** Fields of a lock's value were found beside the value. */
    MISPLACED_FIELDS,
    /** Values of lock operations were not understood. */
    UNREAD_VALUES,
    /** Grants carry falling numbers that were not read as tokens. */
    POSSIBLE_TOKENS,
    /** Fields that have no meaning to the checker were ignored. */
    UNKNOWN_FIELDS,
    /** Events of named processes were not judged. */
    MARKS,
    /** Lines without an operation were skipped. */
    OTHER_LINES,
    /** Operations have no key although others have one. */
    MISSING_KEYS,
    /** Writes have no value. */
    MISSING_VALUES,
    /** Successful operations carry an error. */
    OK_WITH_ERROR,
    /** How times were interpreted. */
    TIMES,
    /** An answer or an outcome {@code false} was taken for a failure. */
    FALSE_OUTCOMES,
    /** Failures mean nothing to the model, so what they observed was not judged. */
    IGNORED_FAILURES,
    /** Reads of nil in transactions were not judged. */
    NIL_IN_TRANSACTIONS,
    /** The result of a read may be a status rather than the value that was read. */
    DOUBTFUL_RESULTS,
    /** An invalid history observed a value that nobody wrote, perhaps the initial one. */
    INITIAL_VALUE,
    /** Lists were appended as their text. */
    APPENDED_LISTS,
    /** Results of updates were checked by the meaning that the history shows them to have. */
    CHECKED_RESULTS,
    /** Operations of one client were taken for concurrent, because their times are equal. */
    CLIENT_TIES,
    /** Failures returned values, which were not judged. */
    VALUES_OF_FAILURES;

    /** Its name in JSON output, such as {@code nil-reads}. */
    public String title() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }
}
