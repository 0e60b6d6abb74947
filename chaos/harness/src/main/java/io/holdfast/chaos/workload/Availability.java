package io.holdfast.chaos.workload;

import io.holdfast.chaos.history.Figures;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Mark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * While a fault leaves a majority of the peers alone, clients must be served: the time without a
 * grant is bounded. The harness marks these times in the history.
 */
public final class Availability {
  /** Who records the marks. */
  public static final String MARKER = "harness";

  /** A fault begins that does not hit a majority, and every peer served before it. */
  public static final String SPARED = "majority-spared";

  /** From here on the bound does not apply. */
  public static final String IN_DOUBT = "majority-in-doubt";

  /**
   * The longest time without a grant. There is time in it for an election (a few of the longest
   * election timeouts) and for every client to move to another peer, even on a busy machine.
   */
  static final Duration BOUND = Duration.ofSeconds(8);

  private Availability() {}

  /** The times that exceeded the bound, in order. */
  static List<Finding> findings(History history) {
    Figures figures = new Figures(history);
    List<Finding> wrong = new ArrayList<>();
    Mark spared = null;
    for (Mark mark : history.marks()) {
      if (mark.process().equals(MARKER) && mark.function().equals(SPARED)) {
        spared = mark;
      } else if (mark.function().equals(IN_DOUBT) && spared != null) {
        Figures.Gap gap = figures.longestGap(millis(spared), millis(mark));
        if (gap.millis() > BOUND.toMillis()) {
          wrong.add(
              Finding.between(
                  gap.fromMillis() * 1_000_000, gap.toMillis() * 1_000_000, sentence(spared, gap)));
        }
        spared = null;
      }
    }
    return wrong;
  }

  private static long millis(Mark mark) {
    return mark.timeNanos() / 1_000_000;
  }

  private static String sentence(Mark spared, Figures.Gap gap) {
    return String.format(
        Locale.ROOT,
        "from %.1f s to %.1f s no client was granted a lock, for %.1f s, although the active"
            + " fault ('%s') left a majority of the peers healthy and connected: grants must resume"
            + " within %d s",
        gap.fromMillis() / 1000.0,
        gap.toMillis() / 1000.0,
        gap.millis() / 1000.0,
        spared.detail(),
        BOUND.toSeconds());
  }
}
