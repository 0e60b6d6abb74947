package io.holdfast.chaos.judge;

import io.holdfast.chaos.history.Figures;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.checker.history.History;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the times in which nothing restarted the timers of leases, as far as a run shows: no fault
 * was active, no change of leader was observed, and the service kept granting locks.
 */
final class CalmTimes {
  /** A longer time without a grant is an outage. A shorter one may still hide an election. */
  static final long GAP_MILLIS_MAX = 3_000;

  private CalmTimes() {}

  /**
   * The calm times in order. Each begins and ends with a prompt grant, because an overloaded
   * service keeps completing slow ones while it refuses the requests that time out.
   */
  static List<Span> of(RunRecord run, History history) {
    return of(run, Figures.trafficMillis(history, GAP_MILLIS_MAX));
  }

  /** The times that are calm unless the service was overloaded. */
  static List<Span> withSlowGrants(RunRecord run, History history) {
    return of(run, Figures.trafficMillis(history));
  }

  private static List<Span> of(RunRecord run, long[] grantsMillis) {
    List<Span> upsets = upsets(run);
    List<Span> calm = new ArrayList<>();
    int next = 0;
    long upsetUntil = -1;
    boolean interrupted = true;
    for (long grant : grantsMillis) {
      for (; next < upsets.size() && upsets.get(next).fromMillis() <= grant; next++) {
        upsetUntil = Math.max(upsetUntil, upsets.get(next).toMillis());
        interrupted = true;
      }
      if (grant > upsetUntil) {
        if (interrupted) {
          calm.add(new Span(grant, grant));
        } else {
          append(calm, new Span(grant, grant));
        }
        interrupted = false;
      }
    }
    return calm;
  }

  /** Adds a span that begins no earlier than the last, or extends that one across a short gap. */
  static void append(List<Span> spans, Span next) {
    int at = spans.size() - 1;
    if (at < 0 || next.fromMillis() - spans.get(at).toMillis() > GAP_MILLIS_MAX) {
      spans.add(next);
    } else {
      Span last = spans.get(at);
      spans.set(at, new Span(last.fromMillis(), Math.max(last.toMillis(), next.toMillis())));
    }
  }

  /** A fault that failed may have lasted until the final healing. */
  private static List<Span> upsets(RunRecord run) {
    long healMillis = run.outcome().healMillis();
    return Stream.concat(
            run.faults().stream()
                .map(
                    it ->
                        new Span(
                            it.startMillis(),
                            Math.max(it.stopMillis(), it.error() == null ? 0 : healMillis))),
            run.outcome().leaderChanges().stream()
                .map(it -> new Span(it.atMillis(), it.atMillis())))
        .sorted(Comparator.comparingLong(Span::fromMillis))
        .toList();
  }
}
