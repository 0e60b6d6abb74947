package io.holdfast.cli.cluster;

import io.holdfast.cli.cluster.ClusterPlan.PeerPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** Peers of one cluster as processes on this machine. Safe for use by several threads. */
public final class LocalCluster implements AutoCloseable {
  private final ClusterPlan plan;
  private final Function<PeerPlan, PeerProcess> starter;
  private final SortedMap<Integer, PeerProcess> running = new TreeMap<>();
  private boolean closed;

  /**
   * @param jvmOptions further options for the peers' Java virtual machines
   */
  public LocalCluster(ClusterPlan plan, List<String> jvmOptions) {
    this(plan, fromClassPath(jvmOptions));
  }

  private LocalCluster(ClusterPlan plan, Function<PeerPlan, PeerProcess> starter) {
    this.plan = plan;
    this.starter = starter;
  }

  /**
   * Peers of the build that a launcher script belongs to, with the JVM options that it chooses.
   *
   * @param jvmOptions further options for the peers' Java virtual machines
   */
  public static LocalCluster launchedBy(Path launcher, ClusterPlan plan, List<String> jvmOptions) {
    return new LocalCluster(plan, peer -> PeerProcess.launch(peer, launcher, jvmOptions));
  }

  private static Function<PeerPlan, PeerProcess> fromClassPath(List<String> jvmOptions) {
    List<String> options = new ArrayList<>();
    options.add("-XX:-UsePerfData");
    options.add("-XX:+ExitOnOutOfMemoryError");
    options.add("-XX:MetaspaceSize=64m");
    options.add("-Xmx512m");
    options.addAll(jvmOptions);
    return peer -> PeerProcess.start(peer, RunningJava.withCollector(options));
  }

  public ClusterPlan plan() {
    return plan;
  }

  /** Writes the peers' configuration files and starts every peer, without waiting for them. */
  public void startAll() throws IOException {
    for (PeerPlan peer : plan.peers()) {
      start(peer.id());
    }
  }

  /** Starts one peer, which must not be running. */
  public synchronized PeerProcess start(int id) throws IOException {
    if (closed) {
      throw new IllegalStateException("the local cluster is stopped");
    }
    if (peer(id).isPresent()) {
      throw new IllegalStateException("peer " + id + " is already running");
    }
    PeerPlan peer = plan.peer(id);
    plan.writeConfiguration(peer);
    PeerProcess process = starter.apply(peer);
    running.put(id, process);
    return process;
  }

  public synchronized Optional<PeerProcess> peer(int id) {
    return Optional.ofNullable(running.get(id)).filter(PeerProcess::isAlive);
  }

  public synchronized List<PeerProcess> alive() {
    return running.values().stream().filter(PeerProcess::isAlive).toList();
  }

  /** Waits until every running peer serves. */
  public void awaitReady(Duration patience) throws InterruptedException {
    for (PeerProcess peer : alive()) {
      peer.awaitReady(patience);
    }
  }

  /** Kills every peer at once, as a power cut of the whole machine would. */
  public void killAll() throws InterruptedException {
    for (PeerProcess peer : alive()) {
      peer.kill();
    }
  }

  /** Stops all peers at the same time and waits. Kills those that do not stop in time. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    ChildProcess.stopAll(alive());
  }
}
