package io.holdfast.chaos.holdfast.cluster;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A cluster of Holdfast peers, whose members and stores can be replaced. */
public interface HoldfastCluster extends ClusterUnderTest {
  /** The cluster of a testbed that offers Holdfast's own faults. */
  static HoldfastCluster of(ClusterUnderTest cluster) {
    if (cluster instanceof HoldfastCluster own) {
      return own;
    }
    throw new IllegalArgumentException(
        "the members of a cluster on " + cluster.kind() + " cannot be replaced");
  }

  /** Starts every peer that is down, without waiting for it. */
  default void startStopped() throws IOException, InterruptedException {
    for (int peer : peers()) {
      if (condition(peer) == Condition.DOWN) {
        start(peer);
      }
    }
  }

  /** {@code host:port} at which the other peers reach it; only {@link #move} changes it. */
  String peerAddress(int peer);

  /** Gives the peer another {@link #peerAddress}, on which it listens from its next start. */
  void move(int peer) throws IOException;

  /** The peer's number in the cluster: that of its place, until a new peer replaces it. */
  int memberId(int peer);

  /**
   * Gives the place to a new peer with a new number and an empty store, configured to join. The old
   * peer must be down; the new one is not started.
   */
  void renew(int peer) throws IOException, InterruptedException;

  /** Why the stores of peers cannot be taken away here; empty when they can. */
  default Optional<String> storesStayWhy() {
    return Optional.empty();
  }

  /**
   * Runs a shell script in the peer's data directory.
   *
   * @return its output
   * @throws IOException if one of its commands fails
   */
  String inDataDirectory(int peer, String script) throws IOException, InterruptedException;

  /** Takes the store of a peer that is down; it comes back with an empty one, under its number. */
  void loseStore(int peer) throws IOException, InterruptedException;

  /**
   * Takes the stores of all peers, which are down, and gives the places to those of a new cluster
   * that goes on from a backup. They are not started.
   */
  void restore(Path backup) throws IOException, InterruptedException;

  /**
   * Starts a client that can reach the peers from another address than the workloads' clients.
   * Without authentication, a peer treats all connections from one address as one client.
   *
   * @param main uses only the JDK; its arguments are the seed and the peers' client addresses
   */
  ClientProgram startClient(Class<?> main, long seed) throws IOException;

  /** The value that the run gave this configuration key of the peers. */
  Optional<String> configured(String key);

  /** The names of a peer's unfinished snapshot files. Waits up to the timeout for the first. */
  List<String> snapshotDrafts(int peer, Duration timeout) throws IOException, InterruptedException;
}
