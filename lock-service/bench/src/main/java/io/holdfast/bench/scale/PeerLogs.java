package io.holdfast.bench.scale;

import static io.holdfast.bench.worker.LockSystem.MEMBERS;

import io.holdfast.bench.holdfast.Holdfast;
import io.holdfast.cli.cluster.ChildProcess;
import java.io.IOException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Finds the pauses of three running peers in their logs, from one moment on.
 *
 * @param skippedLines of each peer's log
 */
public record PeerLogs(List<Integer> skippedLines) implements Serializable {
  /** Since the peers first started. */
  static final PeerLogs WHOLE = new PeerLogs(Collections.nCopies(MEMBERS, 0));

  private static final Pattern TURN = Pattern.compile("iteration took (\\d+) ms");
  private static final Pattern PAUSE =
      Pattern.compile("Pause (?!.*Heap Inspection).* (\\d+[.,]\\d+)ms");

  /** From now on. */
  public static PeerLogs mark(Holdfast system) throws IOException {
    List<Integer> lines = new ArrayList<>();
    for (int member = 0; member < MEMBERS; member++) {
      lines.add(lines(system, member).size());
    }
    return new PeerLogs(lines);
  }

  /** What all peers have logged since. */
  public String read(Holdfast system) throws IOException {
    StringBuilder text = new StringBuilder();
    for (int member = 0; member < MEMBERS; member++) {
      lines(system, member).stream()
          .skip(skippedLines.get(member))
          .forEach(line -> text.append(line).append('\n'));
    }
    return text.toString();
  }

  private static List<String> lines(Holdfast system, int member) throws IOException {
    return ChildProcess.logLines(system.process(member).plan().logFile());
  }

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
