package io.holdfast.checker;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.input.Review;
import io.holdfast.checker.input.Review.Alternative;
import io.holdfast.checker.leases.LeaseUnits;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.model.OwnerMutex;
import io.holdfast.checker.time.Deadline;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Checks each reading that a history leaves open, and combines their verdicts. */
final class Readings {
  /** A check that can only add a warning gets this long, plus a multiple of the verdict's time. */
  private static final Duration WARNING_TIME = Duration.ofSeconds(5);

  private static final int WARNING_TIME_FACTOR = 4;

  private final Model<?> model;
  private final Deadline deadline;
  private final Check check;

  /** Checks one reading. */
  interface Check {
    Verdict apply(Model<?> form, History history, Deadline deadline);
  }

  /** A review that leaves nothing open, with the answers that led to it. */
  private record Checked(List<Alternative> answers, Review review, Verdict verdict) {
    boolean is(Conclusion conclusion) {
      return verdict.conclusion() == conclusion;
    }

    /** Its assumptions, and the options that select it. */
    String described() {
      return answers.stream().map(Alternative::text).collect(Collectors.joining(" and "))
          + answers.stream().map(Alternative::option).collect(Collectors.joining(" ", " (", ")"));
    }
  }

  Readings(Model<?> model, Deadline deadline, Check check) {
    this.model = model;
    this.deadline = deadline;
    this.check = check;
  }

  Judgement judge(Review review) {
    List<Checked> all = check(review, List.of());
    Checked first = all.get(0);
    if (all.stream().allMatch(one -> one.is(first.verdict().conclusion()))) {
      Checked shown =
          all.stream().filter(one -> one.review().warning().isPresent()).findFirst().orElse(first);
      return new Judgement(shown.verdict(), warnedOfNil(shown), Optional.empty(), true);
    }
    Optional<Checked> valid = find(all, Conclusion.VALID);
    Optional<Checked> invalid = find(all, Conclusion.INVALID);
    Optional<Checked> unknown = find(all, Conclusion.UNKNOWN);
    boolean convicted = invalid.isPresent() && wasInvalid(review, first);
    Checked shown =
        (convicted || (valid.isPresent() && invalid.isPresent()) ? invalid : unknown).orElseThrow();
    Checked one = valid.or(() -> unknown).orElseThrow();
    Checked other = invalid.or(() -> unknown).orElseThrow();
    String text =
        "%s if %s, but %s if %s"
            .formatted(
                valid.isPresent() ? "linearizable" : "undecided",
                one.described(),
                invalid.isPresent() ? "not linearizable" : "undecided",
                other.described());
    return new Judgement(
        shown.verdict(),
        shown.review(),
        Optional.of(text),
        convicted || shown.is(Conclusion.UNKNOWN));
  }

  /**
   * Knossos's users rely on the exit code, so a violation among skipped reads is only a warning.
   */
  private Review warnedOfNil(Checked checked) {
    Review review = checked.review();
    if (!checked.is(Conclusion.VALID) || review.warning().isPresent()) {
      return review;
    }
    try {
      return review
          .withNilAsValue()
          .map(it -> check.apply(it.formOf(model), it.history(), warningDeadline(checked)))
          .filter(it -> it.conclusion() == Conclusion.INVALID)
          .map(invalid -> review.withNilWarning())
          .orElse(review);
    } catch (RuntimeException rejected) {
      // A user's model need not expect the reads that were skipped.
      if (Models.isBuiltIn(model) && !(rejected instanceof HistoryException)) {
        throw rejected;
      }
      return review;
    }
  }

  private Deadline warningDeadline(Checked valid) {
    Duration limit = WARNING_TIME.plus(valid.verdict().elapsed().multipliedBy(WARNING_TIME_FACTOR));
    return deadline.sooner(limit.toNanos());
  }

  private static Optional<Checked> find(List<Checked> all, Conclusion conclusion) {
    return all.stream().filter(one -> one.is(conclusion)).findFirst();
  }

  /** Scripts rely on the exit code of a history that was invalid before readings were compared. */
  private boolean wasInvalid(Review review, Checked first) {
    if (!Models.isBuiltIn(model)) {
      return first.is(Conclusion.INVALID);
    }
    Model<?> former = review.isTokenless() ? OwnerMutex.plain() : model;
    try {
      return review
              .formerReading()
              .map(history -> check.apply(former, history, deadline))
              .map(Verdict::conclusion)
              .orElse(null)
          == Conclusion.INVALID;
    } catch (HistoryException rejected) {
      return false;
    }
  }

  /** The readings that make sense to the model, at least one, until two of them disagree. */
  private List<Checked> check(Review review, List<Alternative> answers) {
    if (review.alternatives().isEmpty() || deadline.hasPassed()) {
      return checkUnits(review, answers);
    }
    List<Checked> all = new ArrayList<>();
    List<RuntimeException> objections = new ArrayList<>();
    for (Alternative alternative : review.alternatives()) {
      try {
        // After the deadline every reading is undecided, so none is worth its review.
        Review next =
            deadline.hasPassed()
                ? review
                : Review.of(model, review.history(), alternative.options());
        all.addAll(check(next, with(answers, alternative)));
      } catch (RuntimeException ruledOut) {
        // A user's model has no other way to reject values of a shape that it was not written for.
        boolean ofShape = ruledOut instanceof ClassCastException || !all.isEmpty();
        if (!(ruledOut instanceof HistoryException) && (Models.isBuiltIn(model) || !ofShape)) {
          throw ruledOut;
        }
        objections.add(ruledOut);
      }
      if (find(all, Conclusion.VALID).isPresent() && find(all, Conclusion.INVALID).isPresent()) {
        break;
      }
    }
    if (all.isEmpty()) {
      throw objections.get(0);
    }
    return all;
  }

  /** The reading, and a second one if it is valid under units that the history contradicts. */
  private List<Checked> checkUnits(Review review, List<Alternative> answers) {
    Model<?> form = review.formOf(model);
    Verdict verdict = check.apply(form, review.history(), deadline);
    List<Alternative> units = LeaseUnits.alternatives(review, verdict);
    if (!units.isEmpty()) {
      Review other = Review.of(model, review.history(), units.get(1).options());
      Verdict likely = check.apply(form, other.history(), deadline);
      if (likely.conclusion() != Conclusion.VALID) {
        return List.of(
            new Checked(with(answers, units.get(0)), review, verdict),
            new Checked(with(answers, units.get(1)), other, likely));
      }
    }
    Checked assumed = new Checked(answers, review, verdict);
    return LeaseUnits.inSeconds(model, review, verdict)
        .map(seconds -> compare(assumed, seconds))
        .orElse(List.of(assumed));
  }

  /**
   * A pass that needs TTLs to be milliseconds gets a warning. A strict check gets a second reading
   * instead, if the history has no tokens and is invalid as that of a plain mutex.
   */
  private List<Checked> compare(Checked valid, Review seconds) {
    Review review = valid.review();
    boolean strict =
        review.isTokenless() && !review.options().infersMeanings() && wasInvalid(review, valid);
    Verdict other =
        check.apply(
            review.formOf(model), seconds.history(), strict ? deadline : warningDeadline(valid));
    if (other.conclusion() == Conclusion.VALID) {
      return List.of(valid);
    }
    if (strict && other.conclusion() == Conclusion.INVALID) {
      return List.of(
          new Checked(with(valid.answers(), LeaseUnits.readingOf(review)), review, valid.verdict()),
          new Checked(with(valid.answers(), LeaseUnits.readingOf(seconds)), seconds, other));
    }
    Review warned = review.withWarning(LeaseUnits.warning(other.conclusion()));
    return List.of(new Checked(valid.answers(), warned, valid.verdict()));
  }

  private static List<Alternative> with(List<Alternative> answers, Alternative next) {
    List<Alternative> longer = new ArrayList<>(answers);
    longer.add(next);
    return longer;
  }
}
