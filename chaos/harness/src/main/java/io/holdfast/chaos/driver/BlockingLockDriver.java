package io.holdfast.chaos.driver;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * One client of a lock service whose calls block. The harness gives each client a thread of its
 * own, which connects, acquires, releases, reads and closes, so locks may belong to a thread.
 */
public interface BlockingLockDriver extends AutoCloseable {
  /**
   * Acquires a lock. After an empty result or an exception, the client must not keep it.
   *
   * @return empty if the lock was certainly not granted in time
   */
  Optional<Hold> acquire(LockRequest request) throws Exception;

  /** As {@link LockDriver#read}. */
  default LockDriver.Reading read(String lock) throws Exception {
    throw new UnsupportedOperationException("this driver declares READS but has no read()");
  }

  /** As {@link LockDriver#pause}. Called from another thread; must not block. */
  default void pause(Duration time) {
    throw new UnsupportedOperationException(
        "this driver declares CLIENT_FAULTS but has no pause()");
  }

  /** As {@link LockDriver#crash}. Called from another thread; must not block. */
  default void crash() {
    throw new UnsupportedOperationException(
        "this driver declares CLIENT_FAULTS but has no crash()");
  }

  @Override
  default void close() throws IOException {}

  /** A granted lock, as its client sees it. */
  @FunctionalInterface
  interface Hold {
    /**
     * Releases the lock, and throws unless the service has confirmed that. Also called for a hold
     * that is no longer certain; the result is ignored then.
     */
    void release() throws Exception;

    /** As {@link LockDriver.Hold#token}. */
    default long token() {
      return 0;
    }

    /** As {@link LockDriver.Hold#remainingNanos}. Called from any thread. */
    default long remainingNanos() {
      return Long.MAX_VALUE;
    }

    /** As {@link LockDriver.Hold#renews}. */
    default boolean renews() {
      return false;
    }
  }

  /** Connects the clients of one service. Thread-safe. */
  @FunctionalInterface
  interface Factory extends LockDriver.Factory {
    /**
     * Connects a client. If this throws, the pending call fails definitely and the next call
     * connects again.
     *
     * @param endpoints {@code host:port} of every peer
     */
    BlockingLockDriver connect(List<String> endpoints, ClientOptions options) throws Exception;

    @Override
    default Set<Capability> capabilities() {
      return Set.of();
    }

    @Override
    default LockDriver open(List<String> endpoints, ClientOptions options, Executor loop) {
      return new ThreadedDriver(options.name(), () -> connect(endpoints, options));
    }

    /** Acquires and releases a lock that no workload uses, and waits for at most 30 s. */
    @Override
    default void warmUp(List<String> endpoints) throws InterruptedException {
      Duration limit = Duration.ofSeconds(30);
      LockDriver client =
          open(endpoints, new ClientOptions("warm-up", limit, limit), Runnable::run);
      try {
        client
            .acquire(LockRequest.exclusive("warm-up", "warm-up", limit))
            .thenCompose(hold -> hold.orElseThrow().release())
            .get(limit.toSeconds(), TimeUnit.SECONDS);
      } catch (ExecutionException | TimeoutException e) {
        // The workloads meet the same failure, and record it.
      } finally {
        var unused = client.close();
      }
    }
  }
}
