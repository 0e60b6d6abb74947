package io.holdfast.bench.scale;

import io.holdfast.bench.holdfast.Holdfast;
import io.holdfast.bench.worker.Figure;
import io.holdfast.bench.worker.LockSystem;
import io.holdfast.cli.cluster.ProcessCpu;
import java.util.ArrayList;
import java.util.List;

/** Many sessions on one cluster: what keeping them costs, and what their common end brings. */
public final class SessionScale {
  private static final int CONNECTIONS_MAX = 1_000;
  private static final int WARM_UP_SECONDS = 10;
  private static final int MEASURED_SECONDS = 60;
  private static final String FSYNCS = "holdfast_storage_commits_total";

  private final Holdfast system;
  private final Cluster cluster;
  private final int sessions;
  private final int connections;
  private final List<Figure> figures = new ArrayList<>();

  private SessionScale(Holdfast system, int sessions) {
    this.system = system;
    this.cluster = new Cluster(system);
    this.sessions = sessions;
    this.connections = Math.min(sessions, CONNECTIONS_MAX);
  }

  /** Needs a new cluster. */
  public static List<Figure> measure(LockSystem system, int sessions) throws Exception {
    return new SessionScale((Holdfast) system, sessions).run();
  }

  private List<Figure> run() throws Exception {
    int weighed = cluster.leader();
    long emptyHeap = cluster.heapBytes(weighed);
    try (Fleet fleet = cluster.connectToLeader(connections)) {
      KeepAliveLoad load = new KeepAliveLoad(fleet, sessions);
      load.openAll();
      keepAlive(load);
      long heap = cluster.heapBytes(weighed);
      figures.add(Figure.of("heap per session, bytes", (double) (heap - emptyHeap) / sessions));
      changeLeader(load);
    }
    figures.add(cluster.longestPause());
    // The client has died, and the leader does too. The next one gives every session its TTL from
    // one moment, so all of them are due at once.
    int killed = cluster.leader();
    system.kill(killed);
    cluster.leader();
    system.launch(killed);
    figures.addAll(cluster.expiry(sessions));
    return figures;
  }

  private void keepAlive(KeepAliveLoad load) throws Exception {
    load.spread();
    load.turnFor(WARM_UP_SECONDS);
    int leader = cluster.leader();
    long fsyncs = system.metric(leader, FSYNCS);
    long acknowledged = load.acknowledged();
    double cpuSeconds = ProcessCpu.secondsOf(system.memberPids());
    load.turnFor(MEASURED_SECONDS);
    cpuSeconds = ProcessCpu.secondsOf(system.memberPids()) - cpuSeconds;
    figures.add(
        Figure.of(
            "keep-alives per second",
            (double) (load.acknowledged() - acknowledged) / MEASURED_SECONDS));
    figures.add(Figure.of("cores of all peers meanwhile", cpuSeconds / MEASURED_SECONDS));
    figures.add(
        Figure.of(
            "fsyncs of the leader meanwhile", (double) (system.metric(leader, FSYNCS) - fsyncs)));
  }

  private void changeLeader(KeepAliveLoad load) throws Exception {
    int killed = cluster.leader();
    long began = System.nanoTime();
    system.kill(killed);
    try (Fleet fleet = cluster.connectToLeader(connections)) {
      load.moveTo(fleet);
      Cluster.await("every session is renewed", load::turn, load::allAlive);
      figures.add(
          Figure.of("SIGKILL of the leader until all are renewed, ms", Cluster.millisSince(began)));
      load.spread();
      figures.add(
          Figure.of("restart until up to date, ms", cluster.restartMillis(killed, load::turn)));
      load.turnFor(KeepAliveLoad.TTL_MILLIS / 1_000 + 5); // A session that was lost shows by then.
    }
  }
}
