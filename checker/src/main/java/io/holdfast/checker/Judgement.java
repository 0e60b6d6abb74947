package io.holdfast.checker;

import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.input.Note;
import io.holdfast.checker.input.Review;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Verdict;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The result of checking a history, which may be no verdict at all.
 *
 * @param verdict that of one reading, for what was checked. It counts only if it {@link #stands}
 * @param review the reading that has this verdict
 * @param ambiguity if the verdict depends on something that is not stated, a sentence that names it
 * @param advice what may explain an invalid verdict, besides the notes of the review
 */
public record Judgement(
    Verdict verdict, Review review, Optional<String> ambiguity, List<Note> advice) {
  /** Why the verdict does not count, and what to state; empty if it counts. */
  public Optional<String> objection() {
    return ambiguity.or(
        () ->
            verdict.conclusion() == Conclusion.VALID
                ? review.unchecked().stream().findFirst()
                : Optional.empty());
  }

  /**
   * Whether the verdict counts: it is not ambiguous, and if it is valid, everything was checked.
   */
  public boolean stands() {
    return objection().isEmpty();
  }

  /**
   * The verdict, if it stands.
   *
   * @throws HistoryException if it does not
   */
  public Verdict verdictOrThrow() {
    Optional<String> objection = objection();
    if (objection.isPresent()) {
      throw new HistoryException(
          "the history is "
              + (ambiguity.isPresent() ? "ambiguous: " : "unchecked: ")
              + objection.get());
    }
    return verdict;
  }

  /** The notes of the review, and the advice. */
  public List<Note> notes() {
    return Stream.concat(review.notes().stream(), advice.stream()).toList();
  }

  /** The same verdict, which does not count for this reason. */
  public Judgement ambiguous(String reason) {
    return new Judgement(verdict, review, Optional.of(reason), advice);
  }
}
