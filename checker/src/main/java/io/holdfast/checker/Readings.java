package io.holdfast.checker;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.input.Note;
import io.holdfast.checker.input.Review;
import io.holdfast.checker.model.BuiltIn;
import io.holdfast.checker.model.Counter;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.time.Deadline;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence;
import io.holdfast.checker.verdict.PartitionVerdict;
import io.holdfast.checker.verdict.Verdict;
import io.holdfast.checker.vocabulary.Meaning;
import io.holdfast.checker.vocabulary.Returns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Checks a history as it is declared. An invalid verdict stands only if it does not rest on an
 * assumption: that values hold no keys, the unit of the times, what the results of updates mean, or
 * the initial value.
 */
final class Readings {
  /** A check without an assumption gets this long, plus a multiple of the first one's time. */
  private static final Duration SECOND_CHECK_TIME = Duration.ofSeconds(10);

  private static final int SECOND_CHECK_FACTOR = 4;

  private static final String AMBIGUITY =
      "%s if %s (--independent), but %s if %s (--no-independent)";

  private final Model<?> model;
  private final Deadline deadline;
  private final Check check;

  /** Checks one reading. */
  interface Check {
    Verdict apply(Model<?> form, History history, Deadline deadline);
  }

  Readings(Model<?> model, Deadline deadline, Check check) {
    this.model = model;
    this.deadline = deadline;
    this.check = check;
  }

  Judgement judge(Review review) {
    if (!review.leavesPairsOpen()) {
      Judgement one = judgeOne(review);
      return review
          .openLockNames(one.verdict().conclusion())
          .flatMap(
              names ->
                  judgeSplit(review).map(split -> compare(one, "there is one lock", split, names)))
          .orElse(one);
    }
    Judgement whole;
    try {
      whole = judgeOne(review);
    } catch (HistoryException | ClassCastException noValues) {
      // A user's model has no other way to reject values of a shape that it was not written for.
      return judgeSplit(review).orElseThrow(() -> noValues);
    }
    return judgeSplit(review)
        .map(
            split ->
                compare(whole, "pairs are values of one object", split, "pairs are [key value]"))
        .orElse(whole);
  }

  /** Empty if the model makes no sense of the values with keys taken from them. */
  private Optional<Judgement> judgeSplit(Review review) {
    try {
      return Optional.of(
          judgeOne(Review.of(model, review.history(), review.options().withIndependent(true))));
    } catch (RuntimeException ruledOut) {
      if (Models.isBuiltIn(model) && !(ruledOut instanceof HistoryException)) {
        throw ruledOut;
      }
      return Optional.empty();
    }
  }

  private static Judgement compare(
      Judgement whole, String ifWhole, Judgement split, String ifSplit) {
    Conclusion ofWhole = whole.verdict().conclusion();
    Conclusion ofSplit = split.verdict().conclusion();
    if (ofWhole == ofSplit) {
      // Valid needs one reading that checks everything, and invalid needs both to be certain.
      return whole.stands() == (ofWhole == Conclusion.VALID) || split.stands() == whole.stands()
          ? whole
          : split;
    }
    Judgement worse = ofWhole.and(ofSplit) == ofWhole ? whole : split;
    return worse.verdict().conclusion() == Conclusion.UNKNOWN
        ? worse
        : worse.ambiguous(
            AMBIGUITY.formatted(inWords(ofSplit), ifSplit, inWords(ofWhole), ifWhole));
  }

  private static String inWords(Conclusion conclusion) {
    return switch (conclusion) {
      case VALID -> "linearizable";
      case INVALID -> "not linearizable";
      case UNKNOWN -> "undecided";
    };
  }

  private Judgement judgeOne(Review review) {
    Model<?> form = review.formOf(model);
    Verdict verdict = check.apply(form, review.history(), deadline);
    Judgement declared = new Judgement(verdict, review, Optional.empty(), List.of());
    if (verdict.conclusion() != Conclusion.INVALID || !(model instanceof BuiltIn<?> builtIn)) {
      return declared;
    }
    long nanos = SECOND_CHECK_TIME.toNanos() + SECOND_CHECK_FACTOR * verdict.elapsed().toNanos();
    Review coarse = review.inCoarsestTimeUnit().orElse(null);
    if (coarse != null
        && check.apply(form, coarse.history(), deadline.sooner(nanos)).conclusion()
            != Conclusion.INVALID) {
      return declared.ambiguous(
          "not linearizable if the times are nanoseconds, but then a call took less than a microsecond; pass --time-unit with their unit: ns, us, ms or s");
    }
    Review certain = review;
    Judgement shown = declared;
    if (!review.assumedMeanings().isEmpty()) {
      certain = review.withoutAssumedMeanings();
      Verdict rest = check.apply(form, certain.history(), deadline.sooner(nanos));
      if (rest.conclusion() != Conclusion.INVALID) {
        return declared.ambiguous(aboutResults(review, rest.conclusion()));
      }
      if (accusesAssumedResult(review, verdict, certain.history())
          && invalidKeys(rest).equals(invalidKeys(verdict))) {
        shown = new Judgement(rest, certain, Optional.empty(), List.of());
      }
    }
    List<Note> advice = List.of();
    // The count that an update returns shows an initial value too.
    for (Review reading :
        review.assumedMeanings().isEmpty() || !(model instanceof Counter)
            ? List.of(certain)
            : List.of(certain, review)) {
      InitialValues initial = new InitialValues(builtIn, reading.history());
      History started = initial.assumed().orElse(null);
      if (started != null
          && check.apply(form, started, deadline.sooner(nanos)).conclusion() == Conclusion.VALID) {
        return declared.ambiguous(initial.advice());
      }
      advice = initial.notes();
    }
    return new Judgement(shown.verdict(), shown.review(), Optional.empty(), advice);
  }

  /** Such a counterexample would be none if the result means something else. */
  private static boolean accusesAssumedResult(Review review, Verdict verdict, History certain) {
    return verdict.partitions().stream()
        .anyMatch(
            it ->
                it.evidence() instanceof Evidence.Counterexample why
                    && why.accused() >= 0
                    && !review
                        .history()
                        .operation(why.accused())
                        .equals(certain.operation(why.accused())));
  }

  private String aboutResults(Review review, Conclusion without) {
    Map<String, Meaning> assumed = review.assumedMeanings();
    if (assumed.containsValue(Meaning.IGNORED) && review.hasUncheckedResults()) {
      return review.unchecked().get(0);
    }
    List<String> meanings = new ArrayList<>();
    List<String> options = new ArrayList<>();
    List<String> others = new ArrayList<>();
    assumed.forEach(
        (function, meaning) -> {
          Returns returns = review.returnsOf(function);
          meanings.add(function + " returns " + returns.phrase(meaning));
          options.add("--result " + function + "=" + meaning.title());
          others.add(
              "--result "
                  + function
                  + "="
                  + returns.meanings().stream()
                      .filter(it -> it != meaning)
                      .map(Meaning::title)
                      .collect(Collectors.joining("|")));
        });
    return "not linearizable if %s, but %s without these results. If that is their meaning, pass %s; otherwise state it with %s"
        .formatted(
            String.join(" and ", meanings),
            inWords(without),
            String.join(" ", options),
            String.join(" ", others));
  }

  private static List<String> invalidKeys(Verdict verdict) {
    return verdict.partitions().stream()
        .filter(it -> it.conclusion() == Conclusion.INVALID)
        .map(PartitionVerdict::key)
        .toList();
  }
}
