package io.holdfast.checker.leases;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.holdfast.checker.history.History;
import io.holdfast.checker.input.Note;
import io.holdfast.checker.input.Review;
import io.holdfast.checker.input.Review.Alternative;
import io.holdfast.checker.input.Units;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Verdict;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Says under which units a verdict about leases holds, and doubts default units that the history
 * contradicts. It never chooses a unit: a doubt can only take a valid verdict away.
 */
public final class LeaseUnits {
  /** The ratio of one unit to the next. */
  private static final int STEP = 1_000;

  private final Review review;
  private final Units units;
  private final Expiries expiries;

  /** Units under which the leases are longer, and the figures that suggest them. */
  private record Doubt(Units likely, String figures) {}

  private LeaseUnits(Review review, Verdict verdict) {
    this.review = review;
    units = review.units();
    expiries = new Expiries(review.history(), verdict, review.isTokenless());
  }

  /** The notes of the review, and one about expiry if the verdict relies on that. */
  public static List<Note> notes(Review review, Verdict verdict) {
    List<Note> notes = new ArrayList<>(review.notes());
    review.warning().ifPresent(warning -> notes.add(0, warning));
    if (review.hasLeases()) {
      LeaseUnits leases = new LeaseUnits(review, verdict);
      (verdict.conclusion() == Conclusion.VALID ? leases.ofExpiries() : leases.ofLengths())
          .ifPresent(notes::add);
    }
    return notes;
  }

  /**
   * If the verdict is valid by expiries under doubtful units, the reading that was checked and then
   * the likelier one; otherwise empty.
   */
  public static List<Alternative> alternatives(Review review, Verdict verdict) {
    if (!review.hasLeases() || verdict.conclusion() != Conclusion.VALID) {
      return List.of();
    }
    LeaseUnits leases = new LeaseUnits(review, verdict);
    return leases
        .doubt()
        .map(
            doubt ->
                List.of(
                    leases.reading(leases.units, ", although " + doubt.figures()),
                    leases.reading(doubt.likely(), "")))
        .orElse(List.of());
  }

  /**
   * The history with TTLs in seconds, if it is valid by expiries and has a bare TTL below 1,000.
   */
  public static Optional<Review> inSeconds(Model<?> model, Review review, Verdict verdict) {
    History history = review.history();
    if (!review.hasLeases()
        || verdict.conclusion() != Conclusion.VALID
        || shortLeases(history).findAny().isEmpty()
        || !review.assumesTtlUnit()
        || new LeaseUnits(review, verdict).expiries.expired() == 0) {
      return Optional.empty();
    }
    Review other = Review.of(model, history, review.options().withTtlUnit(SECONDS));
    // A TTL that names its unit is the same in both.
    return shortLeases(history)
            .anyMatch(id -> other.history().outputTtlMillis(id) != history.outputTtlMillis(id))
        ? Optional.of(other)
        : Optional.empty();
  }

  private static IntStream shortLeases(History history) {
    return IntStream.range(0, history.size())
        .filter(id -> history.outputTtlMillis(id) > 0 && history.outputTtlMillis(id) < STEP);
  }

  /** The warning for a valid history that has this other conclusion {@link #inSeconds}. */
  public static Note warning(Conclusion inSeconds) {
    return new Note(
        Note.Kind.ASSUMED_TTL_UNIT,
        1,
        "this verdict assumes that a bare ttl is in milliseconds; in seconds, the history is "
            + (inSeconds == Conclusion.INVALID ? "invalid" : "undecided")
            + ". State the unit with --ttl-unit ms or --ttl-unit s");
  }

  /** The review's units as one of several readings. */
  public static Alternative readingOf(Review review) {
    return new Alternative(review.units().text(), review.units().options(), review.options());
  }

  private Alternative reading(Units chosen, String remark) {
    return new Alternative(
        chosen.text() + remark,
        chosen.options(),
        review.options().withTtlUnit(chosen.ttl()).withTimeUnit(chosen.time()));
  }

  private Optional<Doubt> doubt() {
    if (expiries.expired() == 0) {
      return Optional.empty();
    }
    if (expiries.confirmed.areMostLate()) {
      return doubt(expiries.confirmed, "holds that were released or renewed still existed");
    }
    // Without tokens, leases that end at once leave nothing to check. An idle lock looks the same,
    // so this counts only where a mistake is plausible.
    boolean endAtOnce =
        review.isTokenless()
            && expiries.ended.areMostLate()
            && (expiries.ended.median().ttlMillis() < STEP || mayBeFiner(units.time()));
    return endAtOnce
        ? doubt(expiries.ended, "expired holds were first seen to have ended")
        : Optional.empty();
  }

  /** Changes units that are not stated, a step at a time, until the typical hold fits its lease. */
  private Optional<Doubt> doubt(Lateness lateness, String what) {
    Lateness.Sample typical = lateness.median();
    TimeUnit ttl = units.ttl();
    TimeUnit time = units.time();
    for (double age = typical.age(); age > Lateness.LATE_SHORT_TTLS; age /= STEP) {
      if (!units.ttlStated()
          && ttl != SECONDS
          && (typical.ttlMillis() < STEP || !mayBeFiner(time))) {
        ttl = SECONDS;
      } else if (mayBeFiner(time)) {
        time = time == SECONDS ? MILLISECONDS : time == MILLISECONDS ? MICROSECONDS : NANOSECONDS;
      }
    }
    return ttl == units.ttl() && time == units.time()
        ? Optional.empty()
        : Optional.of(new Doubt(new Units(ttl, true, time, true), lateness.text(what)));
  }

  private boolean mayBeFiner(TimeUnit time) {
    return !units.timeStated() && time != NANOSECONDS;
  }

  private Optional<Note> ofExpiries() {
    if (expiries.expired() == 0) {
      return Optional.empty();
    }
    int relying = expiries.grantsAfterExpiry();
    String text =
        relying
            + " of "
            + expiries.grants()
            + (relying == 1 ? " grants relies" : " grants rely")
            + " on the expiry of the previous lease ("
            + expiries.expired()
            + " expired in all); "
            + unitsText()
            + doubt()
                .map(
                    it ->
                        "; "
                            + it.figures()
                            + ", but the verdict is the same with "
                            + it.likely().options())
                .orElse("");
    return Optional.of(new Note(Note.Kind.EXPIRIES, relying, text));
  }

  /** Under wrong units, leases may also seem to last forever. The figures make that plain. */
  private Optional<Note> ofLengths() {
    History history = review.history();
    for (int id = 0; id < history.size(); id++) {
      if (history.outputTtlMillis(id) > 0) {
        long spanNanos = history.invokedNanos(history.size() - 1) - history.invokedNanos(0);
        String text =
            "the first lease lasts "
                + history.outputTtlMillis(id)
                + " ms, and the requests span "
                + BigDecimal.valueOf(spanNanos, 6).stripTrailingZeros().toPlainString()
                + " ms; "
                + unitsText();
        return Optional.of(new Note(Note.Kind.UNITS, 1, text));
      }
    }
    return Optional.empty();
  }

  private String unitsText() {
    return units.ttlStated() && units.timeStated()
        ? "units: " + units.text()
        : "assumed units: " + units.text() + "; --ttl-unit and --time-unit state others";
  }
}
