package io.holdfast.bench.scale;

import java.util.regex.Pattern;

/** Finds the pauses of a peer in its logs. */
public final class PeerLogs {
  private static final Pattern TURN = Pattern.compile("iteration took (\\d+) ms");
  private static final Pattern PAUSE =
      Pattern.compile("Pause (?!.*Heap Inspection).* (\\d+[.,]\\d+)ms");

  private PeerLogs() {}

  /** The longest iteration of the event loop in a debug log; 0 if none took 10 ms. */
  public static long longestTurnMillis(String log) {
    return (long) greatest(TURN, log);
  }

  /** The longest pause in the output of {@code -Xlog:gc} that no measurement caused; 0 if none. */
  public static double longestPauseMillis(String log) {
    return greatest(PAUSE, log);
  }

  private static double greatest(Pattern number, String log) {
    return number
        .matcher(log)
        .results()
        .mapToDouble(found -> Double.parseDouble(found.group(1).replace(',', '.')))
        .max()
        .orElse(0);
  }
}
