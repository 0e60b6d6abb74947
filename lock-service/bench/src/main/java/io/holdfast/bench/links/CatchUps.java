package io.holdfast.bench.links;

import io.holdfast.bench.worker.Figure;
import io.holdfast.bench.worker.LockSystem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Lets the far follower catch up from the log and from a snapshot, beside a plain copy of each. */
public final class CatchUps {
  private static final double RATIO_MAX = 1.3;

  /** For a member to notice a cut or to finish a snapshot, and for copies in flight to arrive. */
  private static final long SETTLE_MILLIS = 2_000;

  private CatchUps() {}

  /** Needs a new cluster that was started over a link. */
  public static List<Figure> measure(LockSystem system) throws IOException, InterruptedException {
    LinkedCluster cluster = (LinkedCluster) system;
    Link link = cluster.link();
    Thread.sleep(SETTLE_MILLIS);
    link.shape(cluster.shape().kilobits(), cluster.shape().delayMillis());
    link.cut();
    for (int entry = 0; entry < cluster.entries(); entry++) {
      cluster.writeEntry();
    }
    long logBytes = (long) cluster.entries() * LinkedCluster.ENTRY_BYTES;
    List<Figure> figures = new ArrayList<>(catchUp(link, cluster, logBytes, false));
    link.cut();
    figures.addAll(catchUp(link, cluster, cluster.outrunLog(), true));
    return figures;
  }

  private static List<Figure> catchUp(
      Link link, LinkedCluster cluster, long dataBytes, boolean bySnapshot)
      throws IOException, InterruptedException {
    double copySeconds = link.copySeconds(dataBytes);
    Thread.sleep(Math.max(0, SETTLE_MILLIS - (long) (1_000 * copySeconds)));
    long goal = cluster.appliedIndex(1);
    long before = link.deliveredBytes();
    link.restore();
    long begun = System.nanoTime();
    boolean ended = false;
    double seconds = 0;
    while (!ended && seconds < 20 + 2 * copySeconds) {
      Thread.sleep(50);
      ended = cluster.appliedIndex(LinkedCluster.FAR) >= goal;
      seconds = (System.nanoTime() - begun) / 1e9;
    }
    Thread.sleep(SETTLE_MILLIS);
    long bytes = link.deliveredBytes() - before;
    String source = bySnapshot ? "snapshot" : "log";
    if (ended && cluster.hasReceivedSnapshot() != bySnapshot) {
      throw new IllegalStateException("the follower did not catch up from the " + source);
    }
    double goalSeconds = RATIO_MAX * copySeconds + 2 * (2 * cluster.electionMillis()) / 1e3;
    return List.of(
        Figure.of(source + ": data, MB", dataBytes / 1e6),
        Figure.of(source + ": finished", ended ? 1 : 0).atLeast(1),
        Figure.of(source + ": bytes / data", (double) bytes / dataBytes).atMost(RATIO_MAX),
        Figure.of(source + ": seconds", seconds),
        Figure.of(source + ": seconds of a plain copy", copySeconds),
        Figure.of(source + ": goal in seconds", goalSeconds));
  }
}
