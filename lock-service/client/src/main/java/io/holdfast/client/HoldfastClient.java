package io.holdfast.client;

import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.client.internal.ClientCore;
import io.holdfast.client.internal.cache.LockCache;
import io.holdfast.client.internal.common.ClientLog;
import io.holdfast.client.internal.common.CoreListener;
import io.holdfast.client.internal.common.CoreSettings;
import io.holdfast.client.internal.common.Credentials;
import io.holdfast.client.internal.common.Ignored;
import io.holdfast.client.internal.net.NioRuntime;
import io.holdfast.client.internal.session.SessionCore;
import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.client.spi.Connector;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client of a Holdfast cluster. Safe for use by many threads; one for a process is enough.
 *
 * <p>It connects when it is first needed, follows the leader, and moves to another peer when one
 * fails. All locks without a session of their own share one session with one keep-alive. After a
 * loss, the next acquire opens a new one. Requests that got no answer are sent again with the same
 * id and take effect once.
 */
public final class HoldfastClient implements AutoCloseable {
  /** How long {@link #close} waits for callbacks that still run. */
  private static final long THREADS_END_NANOS = 1_000_000_000L;

  private final ClientRuntime runtime;
  private final Credentials credentials;
  private final Calls calls;
  private final DistributedLock.Context context;
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

  HoldfastClient(
      ClientRuntime runtime,
      Connector connector,
      CoreSettings settings,
      LockCache.Settings cache,
      ClientListener listener,
      @Nullable LockObserver observer,
      Callbacks callbacks) {
    this.runtime = runtime;
    this.credentials = settings.credentials();
    CoreListener telling = new Telling(callbacks.newLane("the ClientListener"), listener);
    this.calls =
        new Calls(
            runtime,
            callbacks,
            settings,
            cache,
            it -> new ClientCore(runtime, connector, settings, telling));
    this.context =
        new DistributedLock.Context(
            calls, new ThreadHolds(), null, observer, new AcquireListeners());
  }

  /**
   * A client with default options.
   *
   * @param endpoints {@code host:port} of the peers' client ports, separated by commas
   */
  public static HoldfastClient connect(String endpoints) {
    return builder().endpoints(endpoints.split(",", -1)).build();
  }

  /**
   * A client whose endpoints, token and TLS files come from the {@linkplain
   * ClientBuilder#environment HOLDFAST_* variables} that the command line reads too.
   *
   * @throws IllegalStateException if {@code HOLDFAST_ENDPOINTS} is not set
   * @throws IllegalArgumentException if a variable is invalid, or a file cannot be used
   */
  public static HoldfastClient fromEnvironment() {
    return builder().environment(System.getenv()).build();
  }

  /** Options, then a client. */
  public static ClientBuilder builder() {
    return new ClientBuilder();
  }

  /**
   * A lock by name, to be held by the client's shared session.
   *
   * @param name 1 to 512 bytes of UTF-8, segments separated by {@code /}
   */
  public DistributedLock lock(String name) {
    return new DistributedLock(context, DistributedLock.requireName(name));
  }

  /**
   * Several locks to be acquired together, all or nothing, by the client's shared session.
   *
   * @param names 1 to 256; a repeated name counts once
   */
  public LockSet locks(String... names) {
    return new LockSet(context, List.of(names));
  }

  /**
   * Acquires several locks exclusively, all or nothing, and waits without a time limit. {@link
   * #locks} has the bounded and the asynchronous forms.
   *
   * @throws InterruptedException if interrupted; the wait is withdrawn
   */
  public LeaseGroup acquireAll(String... names) throws InterruptedException {
    return locks(names).acquire();
  }

  /** As {@link #acquireAll}, without waiting; cancelling the future withdraws the wait. */
  public CompletableFuture<LeaseGroup> acquireAllAsync(String... names) {
    return locks(names).acquireAsync();
  }

  /** An election by the name of the lock that decides it. */
  public Election election(String name) {
    return new Election(context, lock(name));
  }

  /**
   * Opens a separate session.
   *
   * @throws HoldfastException if the service refuses or does not answer in time
   * @throws InterruptedException if interrupted; if the session was opened all the same, the client
   *     closes it
   */
  public Session newSession() throws InterruptedException {
    return newSession(0);
  }

  /**
   * Opens a separate session with its own TTL; see {@link #newSession()}.
   *
   * @param ttl from 200 ms to one day; the service may have closer bounds
   */
  public Session newSession(Duration ttl) throws InterruptedException {
    return newSession(ClientBuilder.ttlMillis(ttl));
  }

  private Session newSession(long ttlMillis) throws InterruptedException {
    CompletableFuture<SessionCore> opened = new CompletableFuture<>();
    AtomicReference<@Nullable SessionCore> opening = new AtomicReference<>();
    calls.<SessionCore>start(
        Calls.completing(opened, Failures::exception),
        completion -> {
          SessionCore session = calls.core().newSession(ttlMillis);
          opening.set(session);
          session.whenOpen(completion);
        });
    try {
      return session(calls.get(opened));
    } catch (InterruptedException interrupted) {
      calls.inside(
          () -> {
            SessionCore session = opening.get();
            if (session != null) {
              session.close(Ignored.INSTANCE);
            }
          });
      throw interrupted;
    }
  }

  /** As {@link #newSession()}, without waiting. */
  public CompletableFuture<Session> newSessionAsync() {
    return calls.async(
        completion -> calls.core().newSession(0).whenOpen(completion),
        (SessionCore it) -> session(it));
  }

  /**
   * Adds a listener that gets each lease of a blocking acquire, on the acquiring thread, before the
   * call returns or its work begins. What it throws is logged and changes nothing. For frameworks,
   * which can offer holds for reuse with an {@link AcquireListener}.
   */
  public void addAcquireListener(Consumer<Lease> listener) {
    context.listeners().add(Objects.requireNonNull(listener, "listener"));
  }

  /** Undoes {@link #addAcquireListener}. */
  public void removeAcquireListener(Consumer<Lease> listener) {
    context.listeners().remove(listener);
  }

  private Session session(SessionCore session) {
    return new Session(
        new DistributedLock.Context(
            calls, new ThreadHolds(), session, context.observer(), context.listeners()),
        session);
  }

  /**
   * Replaces the credentials of {@link ClientBuilder#bearerToken} before they expire. The client
   * makes a new connection with them, and keeps its sessions and leases. A token file or supplier
   * is no longer used.
   */
  public void renewBearerToken(String token) {
    credentials.renew(ClientBuilder.requireBearerToken(token));
    calls.inside(() -> calls.core().reconnect());
  }

  /** Questions about locks, sessions and the cluster. */
  public Reads reads() {
    return new Reads(calls, false);
  }

  /** Whether the token is that of a current holder of the lock; linearizable. */
  public boolean check(String lock, long token) throws InterruptedException {
    return reads().check(lock, token);
  }

  /**
   * Revokes all holds of a lock. Their leases are lost at once. The next waiter gets the lock when
   * the holders report that their work has ended, or after the TTL of their sessions. Needs the
   * admin permission.
   *
   * @return number of holds taken away
   */
  public int forceRelease(String lock) throws InterruptedException {
    return forceRelease(lock, Force.ALL).holds();
  }

  /**
   * As {@link #forceRelease(String)}, for one hold or without the delay.
   *
   * @throws NotHolderException if it names a token that does not hold the lock
   * @throws InvalidRequestException if it names a token, and a peer of the cluster is too old
   */
  public Force.Result forceRelease(String lock, Force force) throws InterruptedException {
    DistributedLock.requireName(lock);
    Reply.ForceReleased reply =
        (Reply.ForceReleased)
            calls.<Reply>await(
                completion ->
                    calls.core().forceRelease(lock, force.token(), force.isNow(), completion));
    Long delayMillis = reply.delayMillis();
    if (delayMillis == null && !force.isNow()) {
      ClientLog.log(Level.WARNING, "lock '" + lock + "' was " + Reply.ForceReleased.NO_DELAY, null);
    }
    return new Force.Result(
        reply.released(), Duration.ofMillis(delayMillis == null ? 0 : delayMillis));
  }

  /**
   * Sets the limit of a semaphore, also while it is in use; an unknown name becomes a semaphore. A
   * higher limit grants waiters. A lower one revokes no lease, and ends waits that could never be
   * granted as if they had timed out. From then on the limit given to {@link
   * DistributedLock#semaphore(int)} is ignored, until {@link #forget}. Needs the admin permission.
   *
   * @param limit at least 1
   * @return the previous limit; 0 if the semaphore was created
   * @throws LockMismatchException if the name is in use as a lock
   */
  public int resize(String semaphore, int limit) throws InterruptedException {
    DistributedLock.requireName(semaphore);
    if (limit < 1) {
      throw new IllegalArgumentException("limit must be at least 1; it is " + limit);
    }
    Reply reply = calls.await(completion -> calls.core().resize(semaphore, limit, completion));
    return ((Reply.Resized) reply).previousLimit();
  }

  /**
   * Removes a job's record, so that any of its periods can be granted again. Needs the admin
   * permission, and is audited.
   *
   * @return whether there was a record
   * @throws InvalidRequestException if a period is running
   */
  public boolean resetJob(String lock) throws InterruptedException {
    DistributedLock.requireName(lock);
    Reply reply = calls.await(completion -> calls.core().resetJob(lock, completion));
    return ((Reply.JobReset) reply).removed() != null;
  }

  /**
   * Forgets a lock without holders and waiters. An administrator's tool, rarely needed, because the
   * service forgets idle locks when it needs room. Its next token is above all that it ever
   * granted.
   *
   * @return the first token of a lock that the service does not remember is above this one
   */
  public long forget(String lock) throws InterruptedException {
    DistributedLock.requireName(lock);
    Reply reply =
        calls.<Reply>await(completion -> calls.core().call(new Request.Forget(lock), completion));
    return ((Reply.Forgotten) reply).tokenFloor();
  }

  /**
   * Watches all locks whose names begin with a prefix, beginning with the next change.
   *
   * @param prefix may be empty
   */
  public Watch watch(String prefix, WatchListener listener) {
    return watch(prefix, 0, listener);
  }

  /**
   * Watches all locks whose names begin with a prefix.
   *
   * @param from first log index wanted
   */
  public Watch watch(String prefix, long from, WatchListener listener) {
    Reads.requirePrefix(prefix);
    return watch(null, prefix, from, listener);
  }

  /** Watches one lock, beginning with the next change. */
  public Watch watchLock(String lock, WatchListener listener) {
    return watch(DistributedLock.requireName(lock), null, 0, listener);
  }

  private Watch watch(
      @Nullable String lock, @Nullable String prefix, long from, WatchListener listener) {
    WatchDelivery delivery = new WatchDelivery(calls, listener);
    delivery.begin(lock, prefix, from);
    return delivery::end;
  }

  /**
   * Ends all sessions and disconnects, but frees no lock under work that the client can see: that
   * of {@code run}, {@code call} and their variants, a locked {@link ThreadLock}, an {@linkplain
   * Election#lead(LeaderWork) election} or a {@linkplain Lease#scoped scoped lease}.
   *
   * <p>New calls are refused, waits are withdrawn, and all other leases are freed at once. The work
   * is told to stop: its lease turns invalid and reports {@link LossReason#CLOSED}, or its term
   * ends. Its lock is freed when it has returned. Work that exits the JVM counts as returned.
   *
   * <p>This method waits for the work and the service for one request timeout at most, and not at
   * all if the work itself calls it. The close then goes on in the background. If the service does
   * not answer, a session ends with its TTL. A pending {@link Lease#release(Duration)} takes effect
   * first, and a period whose work has not begun is given back.
   *
   * <p>May be called again, and by several threads. Once the client is closed, each waits for
   * running callbacks for a second at most.
   */
  @Override
  public void close() {
    if (beginToClose().await() != Closing.Result.DRAINING) {
      end();
      awaitThreads();
    }
  }

  private void awaitThreads() {
    long deadline = System.nanoTime() + THREADS_END_NANOS;
    try {
      if (runtime instanceof NioRuntime own && !own.thread().equals(Thread.currentThread())) {
        TimeUnit.NANOSECONDS.timedJoin(own.thread(), THREADS_END_NANOS);
      }
      List<Thread> live = calls.callbacks().liveThreads();
      while (!live.isEmpty() && deadline - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedJoin(live.get(0), deadline - System.nanoTime());
        live = calls.callbacks().liveThreads();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt(); // The threads end by themselves.
    }
  }

  /** As {@link #close()}, without waiting. The future completes when all work has returned. */
  public CompletableFuture<Void> closeAsync() {
    CompletableFuture<Void> told = new CompletableFuture<>();
    CompletableFuture<?> unused =
        closed.whenComplete(
            (done, failure) -> calls.callbacks().complete(() -> told.complete(null)));
    beginToClose();
    return told;
  }

  private Closing beginToClose() {
    calls.shutdown().clientCloses();
    Closing closing = new Closing(calls, calls::close, () -> calls.core().work());
    CompletableFuture<Void> unused = closing.closed().thenRun(this::end);
    calls.candidates().close(null);
    return closing;
  }

  private void end() {
    runtime.close();
    calls.callbacks().close();
    closed.complete(true);
  }

  /** Calls the application's listener, outside the core. */
  private record Telling(Executor lane, ClientListener listener) implements CoreListener {
    @Override
    public void connected(String address) {
      lane.execute(() -> listener.connected(address));
    }

    @Override
    public void disconnected(String address, String reason) {
      lane.execute(() -> listener.disconnected(address, reason));
    }

    @Override
    public void unavailable(String why) {
      lane.execute(() -> listener.unavailable(why));
    }

    @Override
    public void standbyRetries(String lock, String why) {
      lane.execute(() -> listener.standbyRetries(lock, why));
    }

    @Override
    public void sessionOpened(long session, long ttlMillis) {
      lane.execute(() -> listener.sessionOpened(session, Duration.ofMillis(ttlMillis)));
    }

    @Override
    public void sessionAtRisk(long session) {
      lane.execute(() -> listener.sessionAtRisk(session));
    }

    @Override
    public void sessionRecovered(long session) {
      lane.execute(() -> listener.sessionRecovered(session));
    }

    @Override
    public void leaseDropped(String lock, long token) {
      lane.execute(() -> listener.leaseDropped(lock, token));
    }

    @Override
    public void waitsForItself(String lock, long waitedMillis) {
      lane.execute(() -> listener.waitsForItself(lock, Duration.ofMillis(waitedMillis)));
    }

    @Override
    public void sessionLost(long session, String reason) {
      lane.execute(() -> listener.sessionLost(session, reason));
    }

    @Override
    public void sessionClosed(long session) {
      lane.execute(() -> listener.sessionClosed(session));
    }
  }
}
