package io.holdfast.chaos.failover;

import io.holdfast.api.Reply.ClusterState;
import io.holdfast.chaos.holdfast.cluster.Keychain;
import io.holdfast.chaos.processes.ProcessCluster;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.ClientAccess;
import io.holdfast.cli.http.Problem;
import io.holdfast.fixtures.Waits;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Peer processes with default settings, plain or secured, whose disks can hang. */
final class Cluster implements AutoCloseable {
  static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

  private final ProcessCluster processes;
  private final Path folder;

  /** A peer that says it leads. */
  record Leader(int peer, long term) {}

  /** No peer runs until {@link #recover}. */
  Cluster(int peers, boolean isSecured, Path gatedFsync, Path folder) throws IOException {
    this.folder = folder;
    processes =
        isSecured
            ? ProcessCluster.planSecured(peers, folder, List.of(), Optional.empty())
            : ProcessCluster.plan(peers, folder, List.of(), Optional.empty());
    for (int peer : processes.peers()) {
      String gate = Files.createFile(fsyncGate(peer)).toString();
      processes.setEnvironment(
          peer, Map.of("LD_PRELOAD", gatedFsync.toString(), "FSYNC_GATE", gate));
    }
  }

  ProcessCluster processes() {
    return processes;
  }

  ClientAccess access() {
    return Keychain.of(processes.clientAddress(1));
  }

  private AdminClient admin(int peer) {
    return access().adminAt(processes.clientAddress(peer), PROBE_TIMEOUT);
  }

  /** The peer's fsyncs block while this file is locked, and each appends a byte to it. */
  Path fsyncGate(int peer) {
    return folder.resolve("fsync-gate-" + peer);
  }

  int clientPort(int peer) {
    return URI.create("//" + processes.clientAddress(peer)).getPort();
  }

  List<Integer> others(int peer) {
    return processes.peers().stream().filter(it -> it != peer).toList();
  }

  boolean isReady(int peer) throws InterruptedException {
    try {
      return admin(peer).isReady();
    } catch (Problem silent) {
      return false;
    }
  }

  /** Starts the peers that are down, and waits until all are ready and name one leader. */
  Leader recover() throws IOException, InterruptedException {
    processes.startStopped();
    return awaitLeaderOf(processes.peers());
  }

  /** Waits until these peers are ready, and agree that one of them leads. */
  Leader awaitLeaderOf(List<Integer> peers) {
    return Waits.await("the peers " + peers + " have a leader")
        .pollInterval(POLL_INTERVAL)
        .until(() -> leaderOf(peers), Optional::isPresent)
        .orElseThrow();
  }

  /** Empty unless these peers are ready, and agree that one of them leads. */
  Optional<Leader> leaderOf(List<Integer> peers) throws InterruptedException {
    List<ClusterState> views = new ArrayList<>();
    for (int peer : peers) {
      if (!isReady(peer)) {
        return Optional.empty();
      }
      try {
        views.add(admin(peer).cluster().reply());
      } catch (Problem silent) {
        return Optional.empty();
      }
    }
    ClusterState first = views.get(0);
    if (first.leader() == null
        || !views.stream()
            .allMatch(it -> it.term() == first.term() && first.leader().equals(it.leader()))) {
      return Optional.empty();
    }
    return peers.stream()
        .filter(it -> processes.clientAddress(it).equals(first.leader().clientAddress()))
        .findFirst()
        .map(it -> new Leader(it, first.term()));
  }

  @Override
  public void close() {
    processes.close();
  }
}
