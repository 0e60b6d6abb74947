package io.holdfast.bench.ageing;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * What {@link AgeingBench} measured on one cluster. Pauses and memory are the worst of its peers.
 *
 * @param locks remembered at the end
 * @param pauseMillis the longest pause of the collector
 * @param turnMillis the longest iteration of the event loop
 */
record Outcome(
    long locks,
    double pairsPerSecond,
    long elections,
    double pauseMillis,
    long turnMillis,
    long residentBytes) {
  static final String HEADER =
      """
      | cluster | locks | pairs/s | elections | longest GC pause | longest loop iteration | peak resident memory |
      |---|--:|--:|--:|--:|--:|--:|""";

  private static final double RATIO_MIN = 0.9;

  /** A third of the shortest default election timeout. */
  private static final int PAUSE_MILLIS_MAX = 100;

  String row(String cluster) {
    return String.format(
        Locale.ROOT,
        "| %s | %,d | %,.0f | %d | %.0f ms | %d ms | %.0f MB |",
        cluster,
        locks,
        pairsPerSecond,
        elections,
        pauseMillis,
        turnMillis,
        residentBytes / 1e6);
  }

  double ratioTo(Outcome fresh) {
    return pairsPerSecond / fresh.pairsPerSecond;
  }

  /** The targets that this aged cluster misses beside a new one. */
  List<String> missesBeside(Outcome fresh) {
    List<String> misses = new ArrayList<>();
    if (ratioTo(fresh) < RATIO_MIN) {
      misses.add("less than " + RATIO_MIN + " of the new cluster's throughput");
    }
    if (elections > 0) {
      misses.add("an election");
    }
    if (Math.max(pauseMillis, (double) turnMillis) > PAUSE_MILLIS_MAX) {
      misses.add("a pause above " + PAUSE_MILLIS_MAX + " ms");
    }
    return misses;
  }
}
