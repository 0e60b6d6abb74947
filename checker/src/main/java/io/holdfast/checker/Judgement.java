package io.holdfast.checker;

import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.input.Note;
import io.holdfast.checker.input.Review;
import io.holdfast.checker.leases.LeaseUnits;
import io.holdfast.checker.verdict.Verdict;
import java.util.List;
import java.util.Optional;

/**
 * The result of checking every reading of a history.
 *
 * @param verdict that of one reading. If the readings disagree, it is never a valid one
 * @param review the reading that has this verdict, with its notes
 * @param ambiguity if the readings disagree, a sentence that names two of them and their options
 * @param stands whether the verdict counts. If not, the history is too ambiguous to have one
 */
public record Judgement(
    Verdict verdict, Review review, Optional<String> ambiguity, boolean stands) {
  /**
   * The verdict, if it stands.
   *
   * @throws HistoryException if it does not
   */
  public Verdict verdictOrThrow() {
    if (!stands) {
      throw new HistoryException("the history is ambiguous: " + ambiguity.orElse(""));
    }
    return verdict;
  }

  /** The notes of the review, and how far the verdict relies on expiry, under which units. */
  public List<Note> notes() {
    return LeaseUnits.notes(review, verdict);
  }
}
