package io.holdfast.server.embedded;

import io.holdfast.client.HoldfastClient;
import io.holdfast.server.HoldfastServer;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigKeys;
import io.holdfast.server.peer.Cleanup;
import io.holdfast.service.admission.PeerState;
import io.netty.util.ResourceLeakDetector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * A Holdfast peer that runs in this JVM, with a client of its cluster. Thread-safe.
 *
 * <pre>{@code
 * try (EmbeddedPeer peer = EmbeddedPeer.builder().directory(Path.of("holdfast-data")).start()) {
 *   peer.awaitReady();
 *   try (Lease lease = peer.client().lock("orders/42").acquire()) {
 *     ship(42, lease.token());
 *   }
 * }
 * }</pre>
 *
 * <p>The peer installs no shutdown hook, and its threads keep the JVM alive until it is closed.
 */
public final class EmbeddedPeer implements AutoCloseable {
  private static final long READY_POLL_MILLIS = 10;

  /**
   * The data directories of this JVM's peers. The storage's file lock would refuse a second peer
   * too, but on POSIX systems closing that second channel releases the first peer's lock.
   */
  private static final Set<Path> DIRECTORIES_IN_USE = ConcurrentHashMap.newKeySet();

  private final HoldfastServer server;
  private final HoldfastClient client;
  private final PeerThreads threads;
  private final Path directory;
  private final String clientAddress;
  private volatile boolean closed;

  private EmbeddedPeer(
      HoldfastServer server,
      HoldfastClient client,
      PeerThreads threads,
      Path directory,
      String clientAddress) {
    this.server = server;
    this.client = client;
    this.threads = threads;
    this.directory = directory;
    this.clientAddress = clientAddress;
  }

  /** A builder without any setting. It needs at least a directory. */
  public static EmbeddedPeerBuilder builder() {
    return new EmbeddedPeerBuilder();
  }

  static EmbeddedPeer start(
      Config config, boolean listsPeers, HoldfastClient client, String clientAddress) {
    Path directory = claim(config.get(ConfigKeys.DATA_DIR));
    PeerThreads threads = new PeerThreads("holdfast-embedded-" + config.get(ConfigKeys.PEER_ID));
    // Loading Vert.x turns Netty's leak detection off for the whole JVM.
    ResourceLeakDetector.Level leakDetection = ResourceLeakDetector.getLevel();
    try {
      HoldfastServer server =
          threads.start(
              () ->
                  listsPeers
                      ? HoldfastServer.startEmbedded(config)
                      : HoldfastServer.startEmbeddedSingleNode(config));
      return new EmbeddedPeer(server, client, threads, directory, clientAddress);
    } catch (RuntimeException | Error failed) {
      threads.awaitTermination();
      DIRECTORIES_IN_USE.remove(directory);
      throw failed;
    } finally {
      ResourceLeakDetector.setLevel(leakDetection);
    }
  }

  private static Path claim(Path directory) {
    Path real;
    try {
      real = realPath(directory.toAbsolutePath());
    } catch (IOException e) {
      throw new IllegalStateException("data directory " + directory + " cannot be used: " + e, e);
    }
    if (!DIRECTORIES_IN_USE.add(real)) {
      throw new IllegalStateException(
          "data directory "
              + directory
              + " is in use by another peer in this JVM; close that peer, or give this one a"
              + " directory of its own");
    }
    return real;
  }

  /** Also of a directory that the storage has yet to create. */
  private static Path realPath(Path path) throws IOException {
    Path parent = path.getParent();
    return parent == null || Files.exists(path)
        ? path.toRealPath()
        : realPath(parent).resolve(path.getFileName()).normalize();
  }

  /**
   * Waits until this peer can serve: the cluster has a leader, and this peer has caught up. A new
   * cluster of listed peers is ready after {@code holdfast init}, an existing one when a majority
   * runs.
   *
   * @throws IllegalStateException if the peer is closed or has failed
   */
  public void awaitReady() throws InterruptedException {
    boolean unused = becomesReady(ChronoUnit.FOREVER.getDuration());
  }

  /**
   * As {@link #awaitReady()}, with a time limit.
   *
   * @throws TimeoutException with the reason why the peer is not ready; the peer keeps running
   */
  public void awaitReady(Duration timeout) throws InterruptedException, TimeoutException {
    if (!becomesReady(timeout)) {
      throw new TimeoutException(
          "the embedded peer is not ready after "
              + timeout.toMillis()
              + " ms: "
              + server.state().detail());
    }
  }

  private boolean becomesReady(Duration timeout) throws InterruptedException {
    long begin = System.nanoTime();
    while (true) {
      PeerState state = server.state();
      if (closed) {
        throw new IllegalStateException("the embedded peer is closed");
      }
      if (!state.live()) {
        throw new IllegalStateException("the embedded peer has failed: " + state.detail());
      }
      if (state.ready()) {
        return true;
      }
      if (Duration.ofNanos(System.nanoTime() - begin).compareTo(timeout) >= 0) {
        return false;
      }
      Thread.sleep(READY_POLL_MILLIS);
    }
  }

  /** Whether this peer can serve now, as its {@code /health/ready} reports. */
  public boolean isReady() {
    return !closed && server.state().ready();
  }

  /**
   * False once this peer is closed or has stopped participating, as its {@code /health/live}
   * reports. A new peer on the same directory may then recover.
   */
  public boolean isLive() {
    return !closed && server.state().live();
  }

  /** What this peer is doing, or why it is not ready or not live. For people; do not parse it. */
  public String status() {
    return closed ? "is closed" : server.state().detail();
  }

  /**
   * The client of this peer's cluster, the same on every call. It fails over among all peers, and
   * is closed with this peer.
   */
  public HoldfastClient client() {
    return client;
  }

  /** {@code host:port} of this peer's client port, for other clients and the command line. */
  public String clientAddress() {
    return clientAddress;
  }

  /**
   * Completes with the reason if an internal error stops the peer, where a peer's own process would
   * exit. Close the peer and start a new one, or restart the application. After a storage error the
   * peer stays up instead and is not {@linkplain #isLive live}. The exception is damaged data with
   * {@code data.heal}, which the next start heals.
   */
  public CompletableFuture<String> failure() {
    // Asynchronous, because the peer's event loop reports the failure and cannot close the peer.
    return server.failure().thenApplyAsync(Function.identity());
  }

  /**
   * Closes the client, which releases its locks, and then the peer, which hands leadership over.
   * Returns when the ports and the directory are free and the peer's threads have ended, also on an
   * interrupted thread. If a step fails, the others still run before its exception is thrown. May
   * be called again.
   */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    Cleanup.run(
        client::close,
        () -> threads.stop(server::close),
        threads::awaitTermination,
        () -> DIRECTORIES_IN_USE.remove(directory));
  }
}
