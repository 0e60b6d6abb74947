package io.holdfast.chaos.rivals.zookeeper;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.OutcomeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.imps.CuratorFrameworkState;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.StaticHostProvider;
import org.jspecify.annotations.Nullable;

/**
 * A Curator client with the connection listener that Curator's manual recommends: a lock is
 * uncertain from {@code SUSPENDED} until the same session is connected again. Thread-safe.
 */
public final class CuratorSession implements AutoCloseable {
  private static final int RETRY_BASE_MILLIS = 50;
  private static final int RETRIES_MAX = 10;
  private static final int CONFIRMATIONS_PER_TIMEOUT = 16;
  private static final long CONFIRMATION_NANOS_MIN = 20_000_000;

  private record Answered(long sessionId, long sentNanos) {}

  private final CuratorFramework curator;
  private volatile @Nullable ZooKeeper handle;
  private volatile boolean suspended;
  private volatile Answered answered = new Answered(0, System.nanoTime());
  private volatile long silentUntilNanos = System.nanoTime();

  private CuratorSession(List<String> endpoints, ClientOptions options) {
    curator =
        CuratorFrameworkFactory.builder()
            .connectString(String.join(",", endpoints))
            .sessionTimeoutMs((int) options.sessionTtl().toMillis())
            .connectionTimeoutMs((int) options.sessionTtl().toMillis())
            .retryPolicy(new ExponentialBackoffRetry(RETRY_BASE_MILLIS, RETRIES_MAX))
            .zookeeperFactory(this::newHandle)
            .build();
    curator
        .getConnectionStateListenable()
        .addListener((client, state) -> suspended = !state.isConnected());
  }

  /** Connects, and fails if that takes longer than the request timeout. */
  public static CuratorSession open(List<String> endpoints, ClientOptions options)
      throws InterruptedException {
    CuratorSession session = new CuratorSession(endpoints, options);
    session.curator.start();
    boolean connected = false;
    try {
      connected =
          session.curator.blockUntilConnected(
              (int) options.requestTimeout().toMillis(), MILLISECONDS);
    } finally {
      if (!connected) {
        session.close();
      }
    }
    if (!connected) {
      throw new OutcomeException(true, "NotConnected", "none of " + endpoints + " serves");
    }
    return session;
  }

  private ZooKeeper newHandle(String servers, int timeoutMillis, Watcher watcher, boolean readOnly)
      throws IOException {
    var addresses = new ConnectStringParser(servers).getServerAddresses();
    ZooKeeper made =
        new ZooKeeper(
            servers,
            timeoutMillis,
            watcher,
            readOnly,
            new StaticHostProvider(addresses, this::resolveAfterSilence));
    handle = made;
    return made;
  }

  /** ZooKeeper's I/O thread calls this before each attempt to connect. */
  private InetAddress[] resolveAfterSilence(String host) throws UnknownHostException {
    while (isSilent()) {
      LockSupport.parkNanos(silentUntilNanos - System.nanoTime());
    }
    return InetAddress.getAllByName(host);
  }

  private boolean isSilent() {
    return silentUntilNanos - System.nanoTime() > 0;
  }

  CuratorFramework curator() {
    return curator;
  }

  boolean isConnected(long sessionId) {
    ZooKeeper current = Objects.requireNonNull(handle);
    return !suspended
        && !isSilent()
        && current.getState().isConnected()
        && current.getSessionId() == sessionId;
  }

  /**
   * For how long a node of this session certainly stays: a quarter of the session timeout from the
   * sending of the last answered request. Not all of it, because a follower may fail before it
   * reports that request to the leader. The one before it is at most two thirds of the timeout
   * older, or the client would have reconnected; the rest allows for the delay of those reports.
   */
  long certainNanos(long sessionId) {
    Answered last = answered;
    if (last.sessionId() != sessionId || !isConnected(sessionId)) {
      return 0;
    }
    return Math.max(0, last.sentNanos() + timeoutNanos() / 4 - System.nanoTime());
  }

  private long timeoutNanos() {
    return MILLISECONDS.toNanos(Objects.requireNonNull(handle).getSessionTimeout());
  }

  /** Notes the response to a request that passed through the leader. */
  synchronized void answered(long sessionId, long sentNanos) {
    if (sentNanos - answered.sentNanos() > 0) {
      answered = new Answered(sessionId, sentNanos);
    }
  }

  /**
   * Sends a {@code sync}, because the client's own pings are not visible, and a follower answers
   * them without the leader. Completes with the response or the loss of the connection.
   */
  CompletableFuture<Void> confirm() {
    ZooKeeper current = Objects.requireNonNull(handle);
    long sessionId = current.getSessionId();
    long sentNanos = System.nanoTime();
    CompletableFuture<Void> done = new CompletableFuture<>();
    current.sync(
        "/",
        (code, path, context) -> {
          if (code == KeeperException.Code.OK.intValue()) {
            answered(sessionId, sentNanos);
          }
          done.complete(null);
        },
        null);
    return done;
  }

  /** Until it is closed, keeps the session's holds certain while the client is idle. */
  void keepConfirming() {
    if (curator.getState() == CuratorFrameworkState.STOPPED) {
      return;
    }
    // A handle has no timeout until it has connected.
    long intervalNanos =
        Math.max(CONFIRMATION_NANOS_MIN, timeoutNanos() / CONFIRMATIONS_PER_TIMEOUT);
    if (isConnected(Objects.requireNonNull(handle).getSessionId())) {
      var unused = confirm();
    }
    CompletableFuture.delayedExecutor(intervalNanos, NANOSECONDS, Runnable::run)
        .execute(this::keepConfirming);
  }

  /** Drops the connection and delays the next one, so that the servers get no heartbeat. */
  void silence(Duration time) {
    silentUntilNanos = System.nanoTime() + time.toNanos();
    try {
      Objects.requireNonNull(handle).getTestable().closeSocket();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void silenceUntilExpired() {
    silence(Duration.ofMillis(2L * Objects.requireNonNull(handle).getSessionTimeout()));
  }

  @Override
  public void close() {
    curator.close();
  }
}
