package io.holdfast.client.internal;

import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.client.internal.acquiring.AcquireContext;
import io.holdfast.client.internal.acquiring.Acquisition;
import io.holdfast.client.internal.acquiring.Acquisition.Wish;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.common.CoreListener;
import io.holdfast.client.internal.common.CoreSettings;
import io.holdfast.client.internal.routing.Call;
import io.holdfast.client.internal.routing.Link;
import io.holdfast.client.internal.session.HoldTerms;
import io.holdfast.client.internal.session.LeaseCore;
import io.holdfast.client.internal.session.ScopedWork;
import io.holdfast.client.internal.session.SessionCore;
import io.holdfast.client.internal.session.SessionOpening;
import io.holdfast.client.internal.watch.WatchCore;
import io.holdfast.client.internal.watch.WatchPulse;
import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.client.spi.Connector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A client without threads: everything happens inside tasks of the runtime, and every method must
 * be called from one. The same inputs at the same times give the same outputs.
 */
public final class ClientCore implements Link.Owner, AcquireContext {
  private final ClientRuntime runtime;
  private final CoreSettings settings;
  private final CoreListener listener;
  private final Link link;
  private final Set<Acquisition> standbys = new LinkedHashSet<>();
  private final Set<SessionCore> sessions = new LinkedHashSet<>();
  private final Set<WatchCore> watches = new LinkedHashSet<>();
  private final WatchPulse pulse;

  /** By TTL in milliseconds. */
  private final Map<Long, SessionCore> shared = new HashMap<>();

  private boolean closed;

  /** A client that connects when it is first needed. Any thread. */
  public ClientCore(
      ClientRuntime runtime, Connector connector, CoreSettings settings, CoreListener listener) {
    this.runtime = runtime;
    this.settings = settings;
    this.listener = listener;
    this.link = new Link(runtime, connector, settings, listener, this);
    this.pulse = new WatchPulse(runtime, link, settings, watches, sessions);
  }

  @Override
  public ClientRuntime runtime() {
    return runtime;
  }

  @Override
  public CoreSettings settings() {
    return settings;
  }

  @Override
  public CoreListener listener() {
    return listener;
  }

  @Override
  public Link link() {
    return link;
  }

  @Override
  public Set<Acquisition> standbys() {
    return standbys;
  }

  @Override
  public SessionCore sharedSession(long ttlMillis) {
    long ttl = ttlMillis == 0 ? settings.sessionTtlMillis() : ttlMillis;
    SessionCore session = shared.get(ttl);
    if (session == null) {
      session = newSession(ttl);
      if (ttl != settings.sessionTtlMillis()) {
        session.closeWhenIdle();
      }
      if (!session.hasEnded()) {
        shared.put(ttl, session);
      }
    }
    return session;
  }

  /**
   * Opens another session.
   *
   * @param ttlMillis its TTL, or 0 for that of the client
   */
  public SessionCore newSession(long ttlMillis) {
    long ttl = ttlMillis == 0 ? settings.sessionTtlMillis() : ttlMillis;
    SessionCore session = new SessionCore(runtime, link, settings, listener);
    if (closed) {
      session.refuse(CallFailure.closed());
      return session;
    }
    sessions.add(session);
    session.onEnd(() -> ended(session));
    SessionOpening.start(session, runtime, link, settings, ttl);
    return session;
  }

  /** The TTL of the shared session for these terms. Any thread. */
  public long sharedTtlMillis(HoldTerms terms) {
    return terms.ttlMillis() == 0 ? settings.sessionTtlMillis() : terms.ttlMillis();
  }

  private void ended(SessionCore session) {
    sessions.remove(session);
    shared.values().remove(session);
  }

  /**
   * Begins to acquire a lock, or several at once. Its wait also covers an overloaded cluster.
   *
   * @param session the session that will hold it, or null for the shared one
   * @param waiter the thread that waits, or null
   * @param completion gets the leases, or none if they were not granted in time
   */
  public Acquisition acquire(
      @Nullable SessionCore session,
      Wish wish,
      @Nullable String waiter,
      Completion<? super List<LeaseCore>> completion) {
    Acquisition acquisition = new Acquisition(this, session, wish, waiter, false, completion);
    acquisition.start();
    return acquisition;
  }

  /** As {@link #acquire}, but retries every transient failure until the wait ends. */
  public Acquisition standBy(
      @Nullable SessionCore session,
      Wish wish,
      @Nullable String waiter,
      Completion<? super List<LeaseCore>> completion) {
    Acquisition standby = new Acquisition(this, session, wish, waiter, true, completion);
    standbys.add(standby);
    standby.start();
    return standby;
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  @Override
  public void stopStandbys(CallFailure why) {
    List.copyOf(standbys).forEach(standby -> standby.stop(why));
  }

  /** Stops standbys. The application may need a plain acquire to finish its work. */
  public void jvmShutsDown() {
    List.copyOf(standbys).stream()
        .filter(it -> it.standsBy)
        .forEach(it -> it.stop(CallFailure.shuttingDown()));
  }

  /** Sends a request without a session, repeatedly until it has an answer. */
  public void call(Request request, Completion<Reply> completion) {
    if (closed) {
      completion.failed(CallFailure.closed());
      return;
    }
    boolean effect =
        request instanceof Request.ForceRelease
            || request instanceof Request.Forget
            || request instanceof Request.Resize
            || request instanceof Request.ResetJob;
    link.submit(
        new Call(
            () -> request, effect, runtime.nanoTime(), settings.requestTimeoutNanos(), completion));
  }

  /** Takes a lock from its holders. It takes effect once, even if it is sent several times. */
  public void forceRelease(String lock, long token, boolean now, Completion<Reply> completion) {
    call(new Request.ForceRelease(lock, randomId("force-"), token, now), completion);
  }

  /** Sets the limit of a semaphore. It takes effect once, even if it is sent several times. */
  public void resize(String lock, int limit, Completion<Reply> completion) {
    call(new Request.Resize(lock, limit, randomId("resize-")), completion);
  }

  /** Removes a lock's record of periods. It takes effect once, even if it is sent several times. */
  public void resetJob(String lock, Completion<Reply> completion) {
    call(new Request.ResetJob(lock, randomId("reset-")), completion);
  }

  private RequestId randomId(String prefix) {
    return RequestId.of(prefix + Long.toHexString(runtime.random().nextLong()));
  }

  /**
   * Begins to watch one lock, or all with a prefix.
   *
   * @param from first log index wanted; 0 begins with the next change
   */
  public WatchCore watch(
      @Nullable String lock, @Nullable String prefix, long from, WatchCore.Listener observer) {
    WatchCore watch = new WatchCore(runtime, link, lock, prefix, from, observer);
    if (closed) {
      observer.refused(CallFailure.closed());
      return watch;
    }
    watches.add(watch);
    watch.start();
    link.connectIfWanted();
    pulse.start();
    return watch;
  }

  /** Ends a watch. */
  public void unwatch(WatchCore watch) {
    watches.remove(watch);
    watch.close();
  }

  /** Makes a new connection with the current credentials. The old one serves until then. */
  public void reconnect() {
    link.renew();
  }

  /** The work that runs under the holds of its sessions. */
  public List<ScopedWork> work() {
    return sessions.stream().flatMap(session -> session.work().stream()).toList();
  }

  /** Closes all sessions, then the connection; completes when the service knows or time is over. */
  public void close(Runnable done) {
    if (closed) {
      done.run();
      return;
    }
    closed = true;
    shared.clear();
    stopStandbys(CallFailure.closed());
    List<SessionCore> closing = new ArrayList<>(sessions);
    Countdown countdown =
        new Countdown(
            closing.size(),
            () -> {
              link.close();
              done.run();
            });
    closing.forEach(session -> session.close(countdown));
  }

  /**
   * The client had an error after which it cannot go on, because the state of this core may be
   * inconsistent. Ends all leases and calls here and sends nothing more; another core takes its
   * place. Called again until it returns normally.
   */
  public void abandon(Throwable thrown) {
    closed = true;
    link.stop();
    CallFailure failure = CallFailure.broken(thrown);
    while (!standbys.isEmpty()) {
      Acquisition standby = standbys.iterator().next();
      standby.fail(failure);
      standbys.remove(standby);
    }
    while (!sessions.isEmpty()) {
      SessionCore session = sessions.iterator().next();
      session.abandon(failure);
      sessions.remove(session);
    }
    while (!watches.isEmpty()) {
      WatchCore watch = watches.iterator().next();
      watch.abandon(failure);
      watches.remove(watch);
    }
    link.abandon(failure);
  }

  private static final class Countdown implements Completion<Reply> {
    private final Runnable done;
    private int left;

    Countdown(int left, Runnable done) {
      this.left = left;
      this.done = done;
      if (left == 0) {
        done.run();
      }
    }

    @Override
    public void succeeded(Reply reply) {
      next();
    }

    @Override
    public void failed(CallFailure failure) {
      next();
    }

    private void next() {
      if (--left == 0) {
        done.run();
      }
    }
  }

  @Override
  public boolean wantsConnection() {
    return !sessions.isEmpty() || !watches.isEmpty();
  }

  @Override
  public long nanosLeft(long nowNanos) {
    return sessions.stream().mapToLong(it -> it.nanosLeft(nowNanos)).min().orElse(Call.NO_DEADLINE);
  }

  @Override
  public void ready() {
    List.copyOf(sessions).forEach(SessionCore::reattach);
    watches.removeIf(WatchCore::isClosed);
    List.copyOf(watches).forEach(WatchCore::start);
  }

  @Override
  public void refused(Reply.Failed refusal) {
    for (WatchCore watch : List.copyOf(watches)) {
      watch.credentialsRefused(refusal, settings.requestTimeoutNanos());
    }
    watches.removeIf(WatchCore::isClosed);
  }

  @Override
  public void leaveCluster(String why) {
    List.copyOf(sessions).forEach(session -> session.leaveCluster(why));
    watches.forEach(WatchCore::leaveCluster);
  }

  @Override
  public void event(Event event) {
    if (event instanceof Event.LockChanged changed) {
      WatchCore watch = watch(changed.watch());
      if (watch != null) {
        watch.event(changed);
      }
    } else if (event instanceof Event.WatchReset reset) {
      WatchCore watch = watch(reset.watch());
      if (watch != null) {
        watch.reset(reset.index());
      }
    } else {
      sessionEvent(event);
    }
  }

  private void sessionEvent(Event event) {
    long id = sessionOf(event);
    for (SessionCore session : sessions) {
      if (session.id() == id) {
        session.event(event);
        return;
      }
    }
  }

  private static long sessionOf(Event event) {
    if (event instanceof Event.Granted granted) {
      return granted.session();
    }
    if (event instanceof Event.GrantedAll granted) {
      return granted.session();
    }
    if (event instanceof Event.WaitEnded ended) {
      return ended.session();
    }
    if (event instanceof Event.Revoked revoked) {
      return revoked.session();
    }
    if (event instanceof Event.Recall recall) {
      return recall.session();
    }
    if (event instanceof Event.HoldsReset reset) {
      return reset.session();
    }
    return event instanceof Event.SessionEnded ended ? ended.session() : -1;
  }

  private @Nullable WatchCore watch(long number) {
    for (WatchCore watch : watches) {
      if (watch.number() == number) {
        return watch;
      }
    }
    return null;
  }
}
