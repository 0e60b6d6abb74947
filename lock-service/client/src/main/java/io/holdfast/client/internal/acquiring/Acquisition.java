package io.holdfast.client.internal.acquiring;

import io.holdfast.api.Limits;
import io.holdfast.api.PeriodRequest;
import io.holdfast.api.Request;
import io.holdfast.api.Skip;
import io.holdfast.client.internal.acquiring.AcquireRequest.Outcome;
import io.holdfast.client.internal.common.Backoff;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.session.HoldTerms;
import io.holdfast.client.internal.session.LeaseCore;
import io.holdfast.client.internal.session.Leftovers;
import io.holdfast.client.internal.session.SessionCore;
import io.holdfast.client.spi.ClientRuntime.Cancellable;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One call to acquire a lock, or several at once. It owns the caller, the deadline and {@linkplain
 * #ended the decision to retry}, and has at most one {@link AcquireRequest} at a time.
 */
public final class Acquisition {
  /**
   * The locks and the time to wait.
   *
   * @param locks one lock, or those of an all-or-nothing wish
   * @param all whether it is all-or-nothing, and exclusive
   * @param waitMillis as in {@link Request.Acquire}, but without a bound
   * @param traceparent the trace that it belongs to, or null
   * @param period the period that the lock is wanted for, or null
   */
  public record Wish(
      List<String> locks,
      boolean all,
      HoldTerms terms,
      long waitMillis,
      @Nullable String traceparent,
      @Nullable PeriodRequest period) {
    /** A wish without a period. */
    public Wish(
        List<String> locks,
        boolean all,
        HoldTerms terms,
        long waitMillis,
        @Nullable String traceparent) {
      this(locks, all, terms, waitMillis, traceparent, null);
    }

    /** A wish that is not traced. */
    public Wish(List<String> locks, boolean all, HoldTerms terms, long waitMillis) {
      this(locks, all, terms, waitMillis, null);
    }

    /** The same as a part of this trace. */
    public Wish tracedBy(@Nullable String trace) {
      return trace == null ? this : new Wish(locks, all, terms, waitMillis, trace, period);
    }

    public Wish {
      locks = List.copyOf(locks);
    }
  }

  private enum State {
    WAITING,
    /** The wait is over. A grant that the cancellation finds is still accepted. */
    OVERDUE,
    /** The caller has its result, or has withdrawn. */
    ENDED
  }

  private static final long PAUSE_FIRST_NANOS = 200_000_000L;
  private static final long PAUSE_MAX_NANOS = 5_000_000_000L;

  /** Retries after slow handshakes, which a proxy in front of a dead cluster causes too. */
  private static final int SLOW_RETRIES_MAX = 3;

  /** The part of its remaining wait for which a request may be held back for leftovers. */
  private static final int LEFTOVER_PARTS_PER_WAIT = 10;

  /** After this time a wait for a lock that the same session holds may be a mistake. */
  private static final long LONG_WAIT_NANOS = 30_000_000_000L;

  final Wish wish;

  /** Whether it retries every transient failure, and not only overload. */
  public final boolean standsBy;

  private final AcquireContext client;
  private final @Nullable SessionCore ownSession;
  private final @Nullable String waiter;
  private final Completion<? super List<LeaseCore>> completion;
  private final long startedNanos;
  private State state = State.WAITING;
  private @Nullable AcquireRequest request;

  /** The deadline, or the pause before a retry. */
  private Cancellable timer = () -> {};

  private Cancellable leftoverWait = () -> {};
  private int failures;
  private int slowRetries;
  private boolean ownHoldReported;
  private volatile @Nullable Skip skip;

  /**
   * @param ownSession the session that will hold the lock, or null for the shared one
   * @param waiter the thread that waits for the answer, unless the terms name another; or null
   */
  public Acquisition(
      AcquireContext client,
      @Nullable SessionCore ownSession,
      Wish wish,
      @Nullable String waiter,
      boolean standsBy,
      Completion<? super List<LeaseCore>> completion) {
    this.client = client;
    this.ownSession = ownSession;
    this.wish = wish;
    this.waiter = wish.terms().waiter() == null ? waiter : wish.terms().waiter();
    this.standsBy = standsBy;
    this.completion = completion;
    this.startedNanos = client.runtime().nanoTime();
  }

  /** Begins, or resumes after a pause. */
  public void start() {
    SessionCore session = session();
    if (wish.waitMillis() != Limits.WAIT_FOR_EVER) {
      setDeadline(nanosLeft() + graceNanos());
    }
    sendWhenOpen(session);
  }

  /** The shared session is replaced when it has ended. */
  private SessionCore session() {
    return ownSession == null ? client.sharedSession(wish.terms().ttlMillis()) : ownSession;
  }

  private void sendWhenOpen(SessionCore session) {
    whenOpen(session, this::send);
  }

  private void whenOpen(SessionCore session, Consumer<SessionCore> next) {
    session.whenOpen(Completion.of(next, why -> ended(session, new Outcome.Failed(why))));
  }

  /** Sends a request, after a short wait for the {@link Leftovers} of its waiter. */
  private void send(SessionCore session) {
    String named = waiterIn(session);
    long delayNanosMax =
        Math.min(nanosLeft() / LEFTOVER_PARTS_PER_WAIT, client.settings().patienceNanos(0));
    if (state != State.ENDED
        && named != null
        && session.leftovers().has(named)
        && delayNanosMax > 0) {
      leftoverWait =
          session.leftovers().await(named, delayNanosMax, () -> whenOpen(session, this::sendNow));
    } else {
      sendNow(session);
    }
  }

  private void sendNow(SessionCore session) {
    if (state != State.ENDED) {
      boolean namesWaiter = waiterIn(session) != null && !session.leftovers().has(waiter);
      request = new AcquireRequest(this, client.runtime(), session, waiter, namesWaiter);
      request.send();
    }
  }

  /**
   * Deadlock detection assumes that a waiter releases nothing while it waits. That is wrong for a
   * hold that is handed to another thread, as permits commonly are.
   */
  private @Nullable String waiterIn(SessionCore session) {
    HoldTerms terms = wish.terms();
    if (waiter == null || terms.releaser() == HoldTerms.Releaser.OTHER_THREAD) {
      return null;
    }
    boolean isSemaphore = terms.mode().limit() != 0;
    return isSemaphore && session.leases().mayHaveHandedOn(waiter, wish.locks().get(0))
        ? null
        : waiter;
  }

  /** A request has ended, or its session could not be opened. Retries, or completes the call. */
  void ended(SessionCore session, Outcome outcome) {
    request = null;
    if (state == State.ENDED) {
      return;
    }
    if (outcome instanceof Outcome.Answered answered) {
      skip = answered.skip();
      succeed(answered.leases());
    } else if (outcome instanceof Outcome.Failed failed) {
      retryOrFail(session, failed.failure());
    } else if (session.takesNoCalls()) {
      retryOrFail(
          session, CallFailure.sessionLost("the session ended before the lock was granted"));
    } else if (state == State.OVERDUE) {
      succeed(List.of());
    } else {
      send(session);
    }
  }

  private void retryOrFail(SessionCore session, CallFailure failure) {
    state = State.WAITING;
    // An acquire holds nothing yet, so it can move to the session that replaces a lost one.
    SessionCore next = failure.kind() == CallFailure.Kind.SESSION_LOST ? session() : session;
    boolean canRetry =
        nanosLeft() > 0 && !client.isClosed() && (ownSession == null || !ownSession.takesNoCalls());
    if (next != session) {
      sendWhenOpen(next);
    } else if (canRetry && waitsThrough(failure)) {
      pause(failure);
    } else {
      fail(failure);
    }
  }

  private boolean waitsThrough(CallFailure failure) {
    if (standsBy) {
      return failure.isTransient();
    }
    return failure.kind() == CallFailure.Kind.UNAVAILABLE
        && (client.link().isOverloaded()
            || (client.link().mayBeOverloaded() && ++slowRetries <= SLOW_RETRIES_MAX));
  }

  private void pause(CallFailure failure) {
    timer.cancel();
    if (++failures == 1) {
      client.standbys().add(this);
      client.listener().standbyRetries(wish.locks().get(0), failure.detail().message());
    }
    long nanos =
        Backoff.nanos(failures, PAUSE_FIRST_NANOS, PAUSE_MAX_NANOS, client.runtime().random());
    // Pauses shrink towards the end of the wait, so that the last retry has time to connect.
    long nanosMax = Math.min(nanosLeft(), Math.max(PAUSE_FIRST_NANOS, nanosLeft() / 2));
    timer = client.runtime().schedule(Math.min(nanos, nanosMax), this::start);
  }

  private long nanosLeft() {
    return wish.waitMillis() == Limits.WAIT_FOR_EVER
        ? Long.MAX_VALUE
        : Math.max(0, wish.waitMillis() * 1_000_000 - (client.runtime().nanoTime() - startedNanos));
  }

  /** The wait to ask for. The service bounds none above a day, so the deadline ends those. */
  long waitMillisLeft() {
    if (wish.waitMillis() <= 0) {
      return wish.waitMillis();
    }
    long left =
        Math.max(1, wish.waitMillis() - (client.runtime().nanoTime() - startedNanos) / 1_000_000);
    return left > Limits.WAIT_MILLIS_MAX ? Limits.WAIT_FOR_EVER : left;
  }

  private long graceNanos() {
    return client.settings().patienceNanos(wish.waitMillis());
  }

  private void setDeadline(long delayNanos) {
    timer = client.link().deadline(delayNanos, this::deadlinePassed);
  }

  /** The end of a wait may have been reported on a broken connection; a cancellation finds it. */
  private void deadlinePassed() {
    AcquireRequest pending = request;
    if (pending == null || !pending.isQueued()) {
      String what = "the acquire of " + wish.locks() + " timed out" + client.link().trouble();
      stop(
          pending != null && pending.mayTakeEffect()
              ? CallFailure.unknown(
                  what + "; if it is granted later, it is released, or expires with the session")
              : CallFailure.unavailable(what + "; this acquire itself was not applied"));
    } else if (pending.recallNanosLeft() > 0) {
      setDeadline(pending.recallNanosLeft());
    } else {
      setDeadline(graceNanos());
      state = State.OVERDUE;
      pending.cancel();
    }
  }

  /** Warns once of a long wait for one of these locks, which the same session holds. */
  void lookForOwnHold(Set<String> held) {
    long waitedNanos = client.runtime().nanoTime() - startedNanos;
    for (String lock : wish.locks()) {
      if (!ownHoldReported && waitedNanos >= LONG_WAIT_NANOS && held.contains(lock)) {
        ownHoldReported = true;
        client.listener().waitsForItself(lock, waitedNanos / 1_000_000);
      }
    }
  }

  /** Why the period was not granted; null if the service has not said. Any thread. */
  public @Nullable Skip skip() {
    return skip;
  }

  /** The caller no longer wants the lock. A later grant is released. Does nothing after the end. */
  public void withdraw() {
    end();
    abandonRequest();
  }

  /** Withdraws, and reports why to the caller. */
  public void stop(CallFailure why) {
    abandonRequest();
    fail(why);
  }

  private void abandonRequest() {
    if (request != null) {
      request.abandon();
    }
  }

  private void succeed(List<LeaseCore> leases) {
    end();
    completion.succeeded(leases);
  }

  /** Reports a failure to the caller, and sends nothing. */
  public void fail(CallFailure why) {
    if (state != State.ENDED) {
      completion.failed(why);
      end();
    }
  }

  private void end() {
    state = State.ENDED;
    timer.cancel();
    leftoverWait.cancel();
    client.standbys().remove(this);
  }
}
