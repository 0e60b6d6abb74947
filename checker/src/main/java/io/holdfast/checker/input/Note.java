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
    NO_EFFECT(
        "the history shows no operation that took effect, so the verdict says little about the"
            + " service"),
    /** Values were split into key and value. */
    INDEPENDENT_KEYS(
        "values are read as Jepsen's independent [key value] pairs; --no-independent reads them as"
            + " values of one object"),
    /** Values look like pairs of key and value, but were not split. */
    UNSPLIT_PAIRS(
        "values that may be [key value] pairs are treated as values of one object; --independent"
            + " splits them by key"),
    /** Reads of nil were not judged. */
    NIL_READS(
        "$count read[|s] of nil [was|were] not checked, as in Knossos; with --strict, nil is a"
            + " value like any other"),
    /** Failures without an error were not judged. */
    FAILURES(
        "$count failure[|s] without an error [was|were] not checked ($examples); with --strict, a"
            + " failure is an observation"),
    /** Failures with an error were not judged. */
    FAILURES_WITH_ERROR(
        "$count failure[|s] with an error [was|were] not checked$line: $examples; record a refusal"
            + " by the service without an error"),
    /** Failures whose error names a refusal, such as an empty queue, were not judged. */
    REFUSALS(
        "$count failure[|s] with an error [was|were] not checked$line: $examples; with --strict,"
            + " these errors are observations"),
    /** An error made the outcome of records unknown. */
    ERRORS(
        "$count operation[|s] [is|are] of unknown outcome because of the error field$line:"
            + " $examples; leave it empty if there was no error, or add an \"outcome\" field"),
    /** Outputs such as 0 were taken for success or failure. */
    ASSUMED_OUTPUTS(
        "$count outcome[|s] [was|were] taken from the output$line: $examples",
        "--result OPERATION=MEANING overrides this"),
    /** Outputs of successful operations were not understood. */
    UNREAD_OUTPUTS(
        "$count result[|s] [was|were] not checked$line: $examples; the operation counts as"
            + " successful",
        "--result OPERATION=MEANING states what its results mean"),
    /** The last line has no line break, so its last value may be cut. */
    UNTERMINATED(
        "the last line has no line break; if the file was truncated, its last value may be"
            + " incomplete and the verdict wrong: remove that line"),
    /** Fields named fence were read as tokens. */
    FENCES("\"fence\" in a value is read as the fencing token"),
    /** A process acquired a lock that it held, and the model was guessed. */
    REENTRY("$examples"),
    /** Fields of a lock's value were found beside the value. */
    MISPLACED_FIELDS(
        "fields outside the value of a lock operation were not checked$line: $examples; they count"
            + " only inside the value, input or output, as {\"token\": n}"),
    /** Values of lock operations were not understood. */
    UNREAD_VALUES(
        "$count [value of a lock operation was|values of lock operations were] not understood and"
            + " not checked$line: $examples; expected fields such as {\"token\": n}"),
    /** Grants carry falling numbers that were not read as tokens. */
    POSSIBLE_TOKENS(
        "a grant has a smaller number than an earlier one$line: $examples; if these are fencing"
            + " tokens, write them as the value {\"token\": n}; if a number means a refusal,"
            + " record the operation as fail"),
    /** Fields that have no meaning to the checker were ignored. */
    UNKNOWN_FIELDS("unknown fields were ignored: $examples"),
    /** Events of named processes were not judged. */
    MARKS("$count event[|s] of $examples [is an annotation|are annotations] and not checked"),
    /** Lines without an operation were skipped. */
    OTHER_LINES("$count line[|s] without an operation [was|were] skipped$line"),
    /** Operations have no key although others have one. */
    MISSING_KEYS("$count operation[|s] without a key [is|are] treated as a separate object$line"),
    /** Writes have no value. */
    MISSING_VALUES("$count write[|s] without a value [is|are] treated as writing null$line"),
    /** Successful operations carry an error. */
    OK_WITH_ERROR("$count ok event[|s] with an error [is|are] treated as successful$line"),
    /** How times were interpreted. */
    TIMES("$examples"),
    /** An answer or an outcome {@code false} was taken for a failure. */
    FALSE_OUTCOMES(
        "$count operation[|s] [is|are] treated as failed because of the answer$line: $examples",
        "--result OPERATION=ignored treats such an answer as a success"),
    /** Failures mean nothing to the model, so what they observed was not judged. */
    IGNORED_FAILURES(
        "$count failure[|s] [was|were] not checked, because the model takes no observation from"
            + " them$line: $examples; record an answer such as \"not found\" as ok, with the value"
            + " that it stands for"),
    /** Reads of nil in transactions were not judged. */
    NIL_IN_TRANSACTIONS(
        "$count transaction[|s] [has|have] reads of nil that were not checked, as in Knossos$line;"
            + " with --strict, nil is a value like any other"),
    /** The result of a read may be a status rather than the value that was read. */
    DOUBTFUL_RESULTS(
        "$examples$line, which may be a status instead of a value; record the value that was read,"
            + " or none for an absent key, and the status as ok, fail or info in \"outcome\""),
    /** An invalid history observed a value that nobody wrote, perhaps the initial one. */
    INITIAL_VALUE("$examples"),
    /** Lists were appended as their text. */
    APPENDED_LISTS(
        "$count list[|s] [was|were] appended as text$line; kv does not concatenate lists, so"
            + " record strings"),
    /** Results of updates were checked by the meaning that the history shows them to have. */
    CHECKED_RESULTS(
        "results were checked, assuming that $examples",
        "--result OPERATION=MEANING overrides this"),
    /** Operations of one client were taken for concurrent, because their times are equal. */
    CLIENT_TIES(
        "$count operation[|s] [starts|start] at the time at which the same client's previous one"
            + " returns$line, and may be ordered before it; $examples"),
    /** Failures returned values, which were not judged. */
    VALUES_OF_FAILURES(
        "$count [result of a failure was|results of failures were] not checked$line: $examples;"
            + " record such an operation as ok to have its result interpreted"),
    /** Fields were recorded that the model does not read. */
    UNUSED_FIELDS("the model does not use $examples"),
    /** Leases got their TTL from the request. */
    REQUESTED_TTLS(
        "$count lease[|s] [has|have] the ttl of the request, because the result gives none$line; if"
            + " the service may grant less, record the granted ttl in the result"),
    /** Grants of a lease have no TTL. */
    MISSING_TTLS(
        "$count grant[|s] [has|have] no ttl and may end at any time, so mutual exclusion was not"
            + " checked$line; record {\"ttl\": milliseconds} in the request or the result, or use"
            + " --model fenced-lock if holds do not expire"),
    /** The model was inferred, and the names of the operations admit others. */
    CANDIDATES("$examples"),
    /** The file was checked on its own, but may be a part of a run. */
    SEPARATE_FILES("$examples"),
    /** Several files were read as one history. */
    JOINED_FILES("$examples"),
    /** Operations whose results are checked completed without such a result. */
    MISSING_RESULTS(
        "$count operation[|s] had no result that could be checked$line: $examples; record a result"
            + " for each success, and other outcomes in a field of their own"),
    /** A valid verdict relies on leases that expired; it counts the grants that followed them. */
    EXPIRIES("$examples"),
    /** The units under which a history of leases was not found valid. */
    UNITS("$examples"),
    /** A valid verdict that does not hold, or could not be confirmed, if bare TTLs are seconds. */
    ASSUMED_TTL_UNIT("$examples"),
    /** The history is valid, but would be invalid if its reads of nil were checked. */
    SKIPPED_NIL("$examples"),
    /** Times were read as decimals, although each of their dots may separate thousands. */
    GROUPED_TIMES(
        "times such as 1.200 are read as decimals$line; if the dot separates thousands, remove it,"
            + " or a verdict on leases can be wrong");

    private final String sentence;
    private final String option;

    Kind(String sentence) {
      this(sentence, "");
    }

    Kind(String sentence, String option) {
      this.sentence = sentence;
      this.option = option;
    }

    /** Its sentence, with [singular|plural] forms, and the option if that has an effect. */
    String template(boolean overridable) {
      return overridable ? sentence + "; " + option : sentence;
    }

    /** Its name in JSON output, such as {@code nil-reads}. */
    public String title() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }
}
