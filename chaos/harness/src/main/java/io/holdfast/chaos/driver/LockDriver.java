package io.holdfast.chaos.driver;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * One client of a lock service, with its own connection and session. All methods are called on the
 * executor given to {@link Factory#open} and must not block; the futures may complete on any
 * thread. For a blocking client library, implement {@link BlockingLockDriver} instead.
 */
public interface LockDriver {
  /** Acquires a lock. The result is empty if the lock was certainly not granted in time. */
  CompletableFuture<Optional<Hold>> acquire(LockRequest request);

  /**
   * The same. A driver that sends a release for an abandoned grant reports that to the listener.
   */
  default CompletableFuture<Optional<Hold>> acquire(LockRequest request, LateRelease listener) {
    return acquire(request);
  }

  /** Reads who holds a lock. Needs {@link Capability#READS}. */
  default CompletableFuture<Reading> read(String lock) {
    throw new UnsupportedOperationException("this driver declares READS but has no read()");
  }

  /**
   * Suspends the client's own work, keep-alives included, like a pause of its process. Needs {@link
   * Capability#CLIENT_FAULTS}.
   */
  default void pause(long nanos) {
    throw new UnsupportedOperationException(
        "this driver declares CLIENT_FAULTS but has no pause()");
  }

  /**
   * Ends the client without closing its session, like a crash of its process. Needs {@link
   * Capability#CLIENT_FAULTS}.
   */
  default void crash() {
    throw new UnsupportedOperationException(
        "this driver declares CLIENT_FAULTS but has no crash()");
  }

  /** Whether the client has {@link #stallAfter}. */
  default boolean canStall() {
    return false;
  }

  /**
   * Lets this many further round trips pass, and then holds the client's requests back until the
   * stall is ended. A client has one stall at a time.
   *
   * @param onStalled runs on the client's executor when the first request is held back
   */
  default Stall stallAfter(int roundTrips, Runnable onStalled) {
    throw new UnsupportedOperationException("this driver cannot stall inside a call");
  }

  /** Registers a listener for sessions that end although the client did not close them. */
  default void onSessionLost(Runnable listener) {}

  /** Which endpoints answered this client's calls. By default the history names none. */
  default Answers answers() {
    return new Answers();
  }

  /** Closes the client and its session. */
  CompletableFuture<Void> close();

  /** A stall of a client, which may not have begun yet. */
  interface Stall {
    /** Whether the client has sent anything since {@link #stallAfter}. */
    boolean sawRequest();

    /** Delivers the requests that were held back, and holds no more. May be repeated. */
    void end();
  }

  /** Listens for the release of a hold that is no longer certain. */
  @FunctionalInterface
  interface LateRelease {
    /** Called on the client's executor when that release is sent. */
    void sent(CompletableFuture<Void> result);
  }

  /** A granted lock, as its client sees it. */
  interface Hold {
    /** The name of the lock. */
    String lock();

    /** The fencing token; ignored without {@link Capability#TOKENS}. */
    long token();

    /**
     * For how long from now the hold is certain: 0 if it is not, {@link Long#MAX_VALUE} without
     * {@link Capability#LEASES}.
     */
    long remainingNanos();

    /** Whether the driver renews this hold. A run is then valid only if one outlived its TTL. */
    default boolean renews() {
      return false;
    }

    /** Releases the lock. Fails unless the service has confirmed the release. */
    CompletableFuture<Void> release();

    /**
     * Called instead of {@link #release} for a hold that is no longer certain. The driver must see
     * to it that the service frees the lock eventually.
     */
    default void abandon() {}

    /**
     * Asks a driver that abandons expired holds by itself to keep this one until {@link #release}
     * or {@link #abandon}. If its client claims it again, {@link #remainingNanos} must show that.
     */
    default void retain() {}

    /**
     * Registers the listener for the end of this hold's connection. It is called at most once, on
     * any thread, and at once if the connection has already ended. Needs {@link
     * Capability#CONNECTIONS}.
     */
    default void onLoss(Consumer<Loss> listener) {}

    /** Its session, if the driver can use that at any peer. Only pinned clients are asked. */
    default Optional<PortableSession> portableSession() {
      return Optional.empty();
    }
  }

  /** How a hold ended with its connection. */
  enum Loss {
    /** The client has told its application. */
    NOTICED,
    /** The client is dead, so nothing relies on the lock. */
    CLIENT_DIED
  }

  /**
   * The result of a read.
   *
   * @param token the first holder's token, 0 if the lock is free
   * @param owner that holder's {@link LockRequest#owner}, empty if the lock is free
   * @param waiting the length of the queue
   */
  record Reading(long token, String owner, int waiting) {}

  /** Opens the clients of one service. Thread-safe. */
  interface Factory {
    /** What the service promises and the clients support. */
    Set<Capability> capabilities();

    /**
     * Opens a client without blocking.
     *
     * @param endpoints {@code host:port} of every peer
     * @param loop the single-threaded executor on which the client is called
     */
    LockDriver open(List<String> endpoints, ClientOptions options, Executor loop);

    /**
     * Whether the clients of {@link #openPinned} send all requests to their peer. Only then can a
     * run aim requests at a leader that has just been deposed.
     */
    default boolean staysAtOnePeer() {
      return false;
    }

    /**
     * Opens a client of the peer at {@code endpoint}, without blocking. By default that is a client
     * which is given no other endpoint.
     */
    default LockDriver openPinned(
        String endpoint, List<String> endpoints, ClientOptions options, Executor loop) {
      return open(List.of(endpoint), options, loop);
    }

    /**
     * Called once before the clock of a run starts, so that the start of a large client library
     * does not count as time without a grant. May block.
     */
    default void warmUp(List<String> endpoints) throws InterruptedException {}

    /**
     * Whether a call that failed with this exception certainly had no effect. If in doubt, return
     * false: the outcome is then recorded as unknown. Not consulted for an {@link
     * OutcomeException}.
     */
    default boolean isDefinite(Throwable failure) {
      return false;
    }
  }
}
