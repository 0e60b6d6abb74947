package io.holdfast.checker.cli;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.input.Note;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.verdict.Verdict;
import java.time.Duration;
import java.util.List;

/**
 * The result for one file, without the history, which may be large.
 *
 * @param file its name as it was given
 * @param basis what the verdict rests on
 * @param reading time that reading took
 * @param verdict the verdict
 * @param ambiguity what the verdict depends on; empty if it is not ambiguous
 * @param stands whether the verdict counts, which it does not if it is ambiguous, or valid but
 *     unchecked
 */
record Checked(
    String file, Basis basis, Duration reading, Verdict verdict, String ambiguity, boolean stands) {

  /** The conclusion in one word, which heads the text and the report. */
  String word() {
    return !ambiguity.isEmpty() ? "ambiguous" : stands ? verdict.conclusion().word() : "unchecked";
  }

  /** Why the verdict does not stand. */
  String objection() {
    return word() + ": " + (ambiguity.isEmpty() ? basis.notes().get(0).text() : ambiguity);
  }

  /**
   * What a verdict rests on.
   *
   * @param format the name of the format; empty if the file could not be read to its end
   * @param formatGuessed whether the format was guessed
   * @param modelGuessed whether the model was guessed
   * @param counts how many operations there are, and how many of them count
   * @param notes what reading ignored or assumed
   * @param unchecked whether the first notes name something that was not checked
   */
  record Basis(
      String format,
      boolean formatGuessed,
      boolean modelGuessed,
      Counts counts,
      List<Note> notes,
      boolean unchecked) {}

  /**
   * Numbers of operations.
   *
   * @param all all in the file
   * @param judged those that were answered and had an effect or observed something
   * @param unanswered those of unknown outcome, which may have taken effect
   */
  record Counts(int all, int judged, int unanswered) {
    static Counts of(History history, Model<?> model) {
      int judged = 0;
      int unanswered = 0;
      for (int id = 0; id < history.size(); id++) {
        Outcome outcome = history.outcome(id);
        if (outcome == Outcome.UNKNOWN) {
          unanswered++;
        } else if (outcome == Outcome.OK
            || (outcome == Outcome.FAIL && model.isRelevant(history.operation(id)))) {
          judged++;
        }
      }
      return new Counts(history.size(), judged, unanswered);
    }

    /** Those that had no effect and observed nothing. */
    int ignored() {
      return all - judged - unanswered;
    }

    String text() {
      return Values.grouped(judged)
          + " checked, "
          + Values.grouped(unanswered)
          + " of unknown outcome, "
          + Values.grouped(ignored())
          + " without effect or observation";
    }
  }
}
