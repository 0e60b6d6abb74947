package io.holdfast.bench.scale;

import static io.holdfast.bench.worker.LockSystem.MEMBERS;

import io.holdfast.bench.holdfast.Holdfast;
import io.holdfast.bench.scale.Cluster.Pause;
import io.holdfast.bench.worker.Figure;
import io.holdfast.bench.worker.LockClient;
import io.holdfast.bench.worker.LockLoad;
import io.holdfast.bench.worker.LockSystem;
import io.holdfast.cli.cluster.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Many locks held on one cluster: what they weigh, and what snapshots and restarts take. */
public final class LockScale {
  private static final Duration TTL = Duration.ofMinutes(2);
  private static final int CLIENTS = 16;
  private static final long SNAPSHOT_POLL_MILLIS = 10;

  private final Holdfast system;
  private final Cluster cluster;
  private final HeldLocks held;
  private final List<Figure> figures = new ArrayList<>();

  private LockScale(Holdfast system, int locks) throws Exception {
    this.system = system;
    this.cluster = new Cluster(system);
    this.held = new HeldLocks(cluster, locks, TTL);
  }

  /** Needs a new cluster. */
  public static List<Figure> measure(LockSystem system, int locks) throws Exception {
    return new LockScale((Holdfast) system, locks).run(locks);
  }

  private List<Figure> run(int locks) throws Exception {
    long emptyHeap = cluster.heapBytes(cluster.follower());
    held.acquire(0, locks);
    long heap = cluster.heapBytes(cluster.follower());
    figures.add(Figure.of("heap per lock, bytes", (double) (heap - emptyHeap) / locks));
    snapshot();
    held.keepAliveIfDue();
    restart();
    held.keepAliveIfDue();
    install();
    held.keepAliveIfDue();
    powerCut();
    figures.add(cluster.longestPause());
    // After the change of leader all sessions are due at once, and with them every lock is freed.
    figures.addAll(cluster.expiry(held.sessions()));
    return figures;
  }

  /** Works on until the leader's next snapshot is due and taken. */
  private void snapshot() throws Exception {
    Path data = system.process(cluster.leader()).plan().dataDirectory();
    Pause pause =
        () -> {
          held.keepAliveIfDue();
          Thread.sleep(SNAPSHOT_POLL_MILLIS);
        };
    LockLoad load = new LockLoad(system, CLIENTS, CLIENTS, "probe/", false);
    try (load) {
      Cluster.await("no snapshot is written", pause, () -> snapshots(data, ".tmp").isEmpty());
      List<Path> before = snapshots(data, ".db");
      // A small snapshot can be complete between two looks.
      Cluster.await(
          "a snapshot begins",
          pause,
          () -> !snapshots(data, ".tmp").isEmpty() || !before.containsAll(snapshots(data, ".db")));
      long began = System.nanoTime();
      Cluster.await(
          "the snapshot is written", pause, () -> !before.containsAll(snapshots(data, ".db")));
      figures.add(Figure.of("writing a snapshot, ms", Cluster.millisSince(began)));
    }
    Path newest =
        snapshots(data, ".db").stream()
            .max(Comparator.comparingLong(file -> file.toFile().lastModified()))
            .orElseThrow();
    figures.add(Figure.of("snapshot, MB", Files.size(newest) / 1e6));
  }

  private static List<Path> snapshots(Path data, String ending) throws IOException {
    try (Stream<Path> files = Files.list(data)) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("snap-"))
          .filter(file -> file.toString().endsWith(ending))
          .toList();
    }
  }

  private void restart() throws Exception {
    int follower = cluster.follower();
    system.kill(follower);
    figures.add(
        Figure.of("restart until up to date, ms", cluster.restartMillis(follower, Pause.SLEEP)));
  }

  /** An empty directory under the old number: the peer is taken back and gets a snapshot. */
  private void install() throws Exception {
    int follower = cluster.follower();
    long term = system.term();
    PeerLogs logs = PeerLogs.mark(system);
    Path data = system.process(follower).plan().dataDirectory();
    system.kill(follower);
    Folders.delete(data);
    Files.createDirectory(data);
    figures.add(
        Figure.of(
            "the same with an empty directory, ms", cluster.restartMillis(follower, Pause.SLEEP)));
    figures.add(Figure.of("elections meanwhile", (double) (system.term() - term)));
    figures.add(
        Figure.of(
            "longest loop iteration meanwhile, ms",
            (double) PeerLogs.longestTurnMillis(logs.read(system))));
  }

  private void powerCut() throws Exception {
    for (int peer = 0; peer < MEMBERS; peer++) {
      system.kill(peer);
    }
    long began = System.nanoTime();
    for (int peer = 0; peer < MEMBERS; peer++) {
      system.launch(peer);
    }
    cluster.leader(); // An earlier client would add its backoff.
    try (LockSystem.Clients clients = system.open(1)) {
      LockClient client = clients.client(0, "first");
      client.acquire();
      client.release();
      figures.add(Figure.of("restart of all until the first pair, ms", Cluster.millisSince(began)));
    }
  }
}
