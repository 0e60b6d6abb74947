package io.holdfast.bench.ageing;

import static io.holdfast.bench.worker.LockSystem.MEMBERS;

import io.holdfast.bench.holdfast.Holdfast;
import io.holdfast.bench.scale.PeerLogs;
import io.holdfast.bench.scale.PeerUsage;
import io.holdfast.bench.worker.Figure;
import io.holdfast.bench.worker.LockSystem;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.io.Serializable;
import java.util.List;

/**
 * The worker's side of the part {@code ageing}: it fills a cluster, and counts its elections and
 * pauses from one moment on.
 */
public record WatchedCluster(long firstTerm, PeerLogs logs) implements Serializable {
  /** A third of the shortest default election timeout. */
  private static final int PAUSE_MILLIS_MAX = 100;

  /** Locks and frees batches of names after those that were used, and returns the new count. */
  public static long useNames(LockSystem system, long used, int batches)
      throws InterruptedException {
    try (HoldfastClient client = ((Holdfast) system).clientBuilder().build()) {
      Batches source = new Batches(client, used);
      for (int batch = 0; batch < batches; batch++) {
        source.run();
      }
      return source.names();
    }
  }

  /** The number of locks that the state remembers. */
  public static long locks(LockSystem system) throws InterruptedException {
    return ((Holdfast) system).metric(0, "holdfast_peer_locks");
  }

  /** Begins to watch. */
  public static WatchedCluster of(LockSystem system) throws Exception {
    return new WatchedCluster(system.term(), PeerLogs.mark((Holdfast) system));
  }

  /** What has happened since. Pauses and memory are the worst of the peers. */
  public List<Figure> figures(LockSystem system) throws Exception {
    Holdfast peers = (Holdfast) system;
    long resident = 0;
    for (int member = 0; member < MEMBERS; member++) {
      resident = Math.max(resident, new PeerUsage(peers.process(member)).peakResidentBytes());
    }
    return figures(locks(system), system.term() - firstTerm, logs.read(peers), resident);
  }

  static List<Figure> figures(long locks, long elections, String log, long residentBytes)
      throws IOException {
    double pauseMillis = PeerLogs.longestPauseMillis(log);
    if (pauseMillis == 0) {
      throw new IOException("the peers logged no garbage collection");
    }
    return List.of(
        Figure.of("locks", (double) locks),
        Figure.of("elections", (double) elections).atMost(0),
        Figure.of("longest GC pause, ms", pauseMillis).atMost(PAUSE_MILLIS_MAX),
        Figure.of("longest loop iteration, ms", (double) PeerLogs.longestTurnMillis(log))
            .atMost(PAUSE_MILLIS_MAX),
        Figure.of("peak resident memory, MB", residentBytes / 1e6));
  }
}
