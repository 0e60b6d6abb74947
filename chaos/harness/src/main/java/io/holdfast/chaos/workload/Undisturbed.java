package io.holdfast.chaos.workload;

import io.holdfast.chaos.history.Suspension;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Mark;
import io.holdfast.checker.history.Outcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A greedy client must not be felt by the others: while it is there, none of them loses its
 * session, and their slowest requests are not much slower than without any fault.
 */
final class Undisturbed {
  /** Who records the marks of faults. */
  private static final String MARKER = "nemesis";

  private static final String NEIGHBOUR = "neighbour";
  private static final String BEGINS = "-start";

  /** A session that was open ended, though its client had not closed it. */
  static final String SESSION_LOST = "session-lost";

  /** How many times as long the slowest of a hundred requests may take. */
  static final int FACTOR = 3;

  /** Fewer requests have no slowest of a hundred. */
  private static final int REQUESTS_MIN = 500;

  private final History history;
  private final List<Suspension> suspensions;
  private final List<Finding> wrong = new ArrayList<>();
  private final List<Long> alone = new ArrayList<>();
  private final List<Long> disturbed = new ArrayList<>();

  private Undisturbed(History history) {
    this.history = history;
    this.suspensions = Suspension.in(history);
  }

  static List<Finding> findings(History history) {
    return new Undisturbed(history).judge();
  }

  /** Why the latencies with and without a greedy client cannot be compared, if there was one. */
  static Optional<String> missingEvidence(History history) {
    Undisturbed it = new Undisturbed(history);
    it.judge();
    return it.isComparable()
            || history.marks().stream()
                .noneMatch(mark -> mark.function().equals(NEIGHBOUR + BEGINS))
        ? Optional.empty()
        : Optional.of(
            "too few operations for a verdict: %d acquires with the greedy client and %d without it, at least %d of each are required"
                .formatted(it.disturbed.size(), it.alone.size(), REQUESTS_MIN));
  }

  private boolean isComparable() {
    return alone.size() >= REQUESTS_MIN && disturbed.size() >= REQUESTS_MIN;
  }

  private List<Finding> judge() {
    long sinceNanos = 0;
    String fault = "";
    int active = 0;
    for (Mark mark : history.marks()) {
      if (mark.function().equals(SESSION_LOST) && fault.equals(NEIGHBOUR)) {
        wrong.add(
            Finding.at(
                mark.timeNanos(),
                String.format(
                    Locale.ROOT,
                    "at %.1f s %s lost its session while a greedy client was active",
                    mark.timeNanos() / 1e9,
                    mark.process())));
      } else if (mark.process().equals(MARKER)) {
        boolean begins = mark.function().endsWith(BEGINS);
        measure(fault, sinceNanos, mark.timeNanos());
        sinceNanos = mark.timeNanos();
        active += begins ? 1 : -1;
        fault = begins ? mark.function().replace(BEGINS, "") : active > 0 ? "another" : "";
      }
    }
    compare();
    return wrong;
  }

  private void measure(String fault, long fromNanos, long toNanos) {
    if (!fault.isEmpty() && !fault.equals(NEIGHBOUR)) {
      return;
    }
    int acquire = history.functions().indexOf("acquire");
    for (int id = 0; id < history.size(); id++) {
      if (history.functionId(id) == acquire
          && history.outcome(id) == Outcome.OK
          && history.invokedNanos(id) >= fromNanos
          && history.invokedNanos(id) < toNanos
          && !wasSuspended(id)) {
        (fault.isEmpty() ? alone : disturbed)
            .add(history.returnedNanos(id) - history.invokedNanos(id));
      }
    }
  }

  private boolean wasSuspended(int id) {
    return suspensions.stream()
        .anyMatch(
            it ->
                it.overlaps(
                    history.invokedNanos(id) / 1_000_000, history.returnedNanos(id) / 1_000_000));
  }

  private void compare() {
    if (!isComparable()) {
      return;
    }
    double without = slowMillis(alone);
    double with = slowMillis(disturbed);
    if (with > FACTOR * without) {
      wrong.add(
          new Finding(
              "",
              -1,
              -1,
              null,
              String.format(
                  Locale.ROOT,
                  "p99 acquire latency was %.1f ms with a greedy client and %.1f ms without it: more"
                      + " than %d times as high",
                  with,
                  without,
                  FACTOR)));
    }
  }

  private static double slowMillis(List<Long> nanos) {
    long[] sorted = nanos.stream().mapToLong(Long::longValue).toArray();
    Arrays.sort(sorted);
    return sorted[sorted.length * 99 / 100] / 1e6;
  }
}
