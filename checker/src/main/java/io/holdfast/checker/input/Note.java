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
    /** Something was not checked, so the history cannot be valid. */
    UNCHECKED("$examples"),
    /** Values were split into key and value. */
    INDEPENDENT_KEYS(
        "values are read as Jepsen's independent [key value] pairs; --no-independent reads them as"
            + " values of one object"),
    /** Values look like pairs of key and value, but were not split. */
    UNSPLIT_PAIRS(
        "values that may be [key value] pairs are treated as values of one object; --independent"
            + " splits them by key"),
    /** Failures with an error were not judged. */
    FAILURES_WITH_ERROR(
        "$count failure[|s] with an error [was|were] not checked$line: $examples; record a refusal"
            + " by the service without an error"),
    /** An error made the outcome of records unknown. */
    ERRORS(
        "$count operation[|s] [is|are] of unknown outcome because of the error field$line:"
            + " $examples; leave it empty if there was no error, or add an \"outcome\" field"),
    /** The last line has no line break, so its last value may be cut. */
    UNTERMINATED(
        "the last line has no line break; if the file was truncated, its last value may be"
            + " incomplete and the verdict wrong: remove that line"),
    /** Fields named fence were read as tokens. */
    FENCES("\"fence\" in a value is read as the fencing token"),
    /** A process acquired a lock that it held, and the model was guessed. */
    REENTRY("$examples"),
    /** Fields that have no meaning to the checker were ignored. */
    UNKNOWN_FIELDS("unknown fields were ignored: $examples"),
    /** Events of named processes were not judged. */
    MARKS("$count event[|s] of $examples [is an annotation|are annotations] and not checked"),
    /** Lines without an operation were skipped. */
    OTHER_LINES("$count line[|s] without an operation [was|were] skipped$line"),
    /** Writes have no value. */
    MISSING_VALUES("$count write[|s] without a value [is|are] treated as writing null$line"),
    /** Successful operations carry an error. */
    OK_WITH_ERROR("$count ok event[|s] with an error [is|are] treated as successful$line"),
    /** How times were interpreted. */
    TIMES("$examples"),
    /** Failures mean nothing to the model, so what they observed was not judged. */
    IGNORED_FAILURES(
        "$count failure[|s] [was|were] not checked, because the model takes no observation from"
            + " them$line: $examples; record an answer such as \"not found\" as ok, with the value"
            + " that it stands for"),
    /** An invalid history read nil at first, although the model states an initial value. */
    INITIAL_VALUE("$examples"),
    /** Operations of one client were taken for concurrent, because their times are equal. */
    CLIENT_TIES(
        "$count operation[|s] [starts|start] at the time at which the same client's previous one"
            + " returns$line, and may be ordered before it; $examples"),
    /** Fields were recorded that the model does not read. */
    UNUSED_FIELDS("the model does not use $examples"),
    /** The model was inferred, and the names of the operations admit others. */
    CANDIDATES("$examples"),
    /** Several files were read as one history. */
    JOINED_FILES("$examples"),
    /** Results of updates were checked by the meaning that the model declares for their type. */
    CHECKED_RESULTS(
        "results were checked, assuming that $examples; --result OPERATION=MEANING overrides this");

    private final String sentence;

    Kind(String sentence) {
      this.sentence = sentence;
    }

    /** Its sentence, with [singular|plural] forms. */
    String template() {
      return sentence;
    }

    /** Its name in JSON output, such as {@code unknown-fields}. */
    public String title() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }
}
