package io.holdfast.client.internal;

import io.holdfast.api.CandidateWaiter;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Feature;
import io.holdfast.api.Grant;
import io.holdfast.api.Limits;
import io.holdfast.api.PeriodRequest;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.api.RunOutcome;
import io.holdfast.api.Skip;
import io.holdfast.api.WaitEnd;
import io.holdfast.client.internal.GrantReport.Standing;
import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.client.spi.ClientRuntime.Cancellable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One acquire of a lock, or of several at once, until it becomes a lease, is refused, or is
 * withdrawn. However it ends, it leaves no unknown hold behind: if the lock is granted after the
 * caller has gone, the client releases it. Its state is the {@link AcquirePhase} of its request and
 * that of its {@link Caller}.
 */
public final class Acquisition implements PendingAcquire {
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

    Wish waiting(long millis) {
      return new Wish(locks, all, terms, millis, traceparent, period);
    }

    public Wish {
      locks = List.copyOf(locks);
    }
  }

  private enum Caller {
    WAITING,
    /** Its wait time is over. It accepts a grant that the cancellation finds, but no retry. */
    OVERDUE,
    /** It has its result or has withdrawn. Later grants are released. */
    GONE
  }

  /** Pause before a lock is asked for again that an earlier attempt still holds. */
  private static final long LEFTOVER_NANOS = 50_000_000;

  /** After this time a wait for a lock that the same session holds may be a mistake. */
  private static final long LONG_WAIT_NANOS = 30_000_000_000L;

  private final ClientRuntime runtime;
  private final CoreSettings settings;
  private final Supplier<SessionCore> sessions;
  private final Wish wish;
  private @Nullable String waiter;
  private final Completion<? super List<LeaseCore>> completion;
  private final long startedNanos;
  private SessionCore session;
  private String owner = "";
  private long sequence;

  /** A moment at which the leader had not granted the lock. */
  private Moment notGranted;

  /** Holds of the wanted locks whose end was reported since the request was sent. */
  private final Set<Grant> revoked = new HashSet<>(0);

  /** The same for their recall. */
  private final List<Grant> recalled = new ArrayList<>(0);

  /** The cached holds that the waiter was using when the request was last sent. */
  private List<Grant> using = List.of();

  /** Whether its hold may have been granted and taken while no events reached the client. */
  private boolean missedEvents;

  /** The grants of the last check. The service may have dropped the answer that named them. */
  private List<Grant> checking = List.of();

  private int attempts;

  /** Whether the service will know the request's id for as long as a hold of it lasts. */
  private boolean retained;

  /** Whether the request was sent while a release or withdrawal of its waiter was in flight. */
  private boolean sentBesideLeftovers;

  private AcquirePhase phase = AcquirePhase.IDLE;
  private Caller caller = Caller.WAITING;
  private long queuedNanos;
  private boolean ownHoldReported;
  private @Nullable Cancellable deadline;
  private @Nullable StartConfirmation confirmation;
  private volatile @Nullable Skip skip;

  /**
   * @param sessions gives the session that will hold the lock, and after a loss perhaps a new one
   * @param waiter the thread that waits for the answer, unless the terms name another; or null
   */
  Acquisition(
      ClientRuntime runtime,
      CoreSettings settings,
      Supplier<SessionCore> sessions,
      Wish wish,
      @Nullable String waiter,
      Completion<? super List<LeaseCore>> completion) {
    this.runtime = runtime;
    this.settings = settings;
    this.sessions = sessions;
    this.wish = wish;
    this.waiter = wish.terms().waiter() == null ? waiter : wish.terms().waiter();
    this.completion = completion;
    this.startedNanos = runtime.nanoTime();
    this.notGranted = Moment.now(runtime);
    this.session = sessions.get();
  }

  void start() {
    if (wish.waitMillis() != Limits.WAIT_FOR_EVER) {
      long nanos = wish.waitMillis() * 1_000_000 + settings.patienceNanos(wish.waitMillis());
      deadline = session.deadline(nanos, this::timeIsOver);
    }
    session.whenOpen(new Opened());
  }

  @Override
  public @Nullable Skip skip() {
    return skip;
  }

  private void enter(AcquirePhase next) {
    if (!phase.leadsTo(next)) {
      throw new IllegalStateException(
          "the acquire of " + wish.locks() + " cannot go from " + phase + " to " + next);
    }
    phase = next;
  }

  /** The request is not sent again, and gets no more events. */
  private void settle(AcquirePhase next) {
    enter(next);
    session.settled(sequence);
  }

  private boolean hasCaller() {
    return caller != Caller.GONE;
  }

  private final class Opened implements Completion<SessionCore> {
    @Override
    public void succeeded(SessionCore opened) {
      if (hasCaller()) {
        owner = session.leases().names().take(wish.locks(), wish.terms().owner(), waiter);
        if (!takesPartInDeadlockDetection()) {
          waiter = null;
        }
        send();
      }
    }

    @Override
    public void failed(CallFailure failure) {
      if (failure.kind() == CallFailure.Kind.SESSION_LOST) {
        askElsewhere(failure);
      } else {
        finish(failure);
      }
    }
  }

  /**
   * The service assumes that a waiter releases nothing while it waits. That is wrong for a hold
   * that is handed to another thread, as permits commonly are.
   */
  private boolean takesPartInDeadlockDetection() {
    HoldTerms terms = wish.terms();
    return waiter != null
        && terms.releaser() != HoldTerms.Releaser.OTHER_THREAD
        && (terms.mode().limit() == 0
            || !session.leases().mayHaveHandedOn(waiter, wish.locks().get(0)));
  }

  private void send() {
    enter(AcquirePhase.SENT);
    sequence = session.sequence().next();
    notGranted = Moment.now(runtime);
    revoked.clear();
    recalled.clear();
    missedEvents = false;
    attempts = 0;
    sentBesideLeftovers = session.sequence().hasLeftovers(waiter);
    session.register(sequence, this);
    session.sequence().send(this::request, Call.NO_DEADLINE, true, new Answers());
  }

  /**
   * The service has no bounded wait of more than a day, so the client watches the end of a longer
   * one.
   */
  private long waitMillisLeft() {
    if (wish.waitMillis() <= 0) {
      return wish.waitMillis();
    }
    long spentMillis = (runtime.nanoTime() - startedNanos) / 1_000_000;
    long left = Math.max(1, wish.waitMillis() - spentMillis);
    return left > Limits.WAIT_MILLIS_MAX ? Limits.WAIT_FOR_EVER : left;
  }

  private Request request(RequestId id, long acknowledgedBelow) {
    if (attempts++ == 0) {
      retained = Feature.RETENTION.isIn(session.enabledLevel());
    }
    HoldTerms terms = wish.terms();
    long waitMillis = waitMillisLeft();
    // A peer of the first release refuses fields that it does not know.
    boolean former = !Feature.SEPARATE_HOLDS.isIn(session.level());
    String declared =
        terms.releaser() == HoldTerms.Releaser.CANDIDATE ? CandidateWaiter.of(owner) : waiter;
    String named = former ? null : declared;
    String trace = former ? null : wish.traceparent();
    boolean caches = Feature.CACHING.isIn(session.level());
    using = caches && waitMillis != 0 ? session.leases().cachedInUseBy(waiter) : List.of();
    if (wish.all()) {
      return new Request.AcquireAll(
          session.id(),
          id,
          acknowledgedBelow,
          wish.locks(),
          owner,
          waitMillis,
          terms.holdMillis(),
          named,
          trace,
          using);
    }
    return new Request.Acquire(
        session.id(),
        0,
        id,
        acknowledgedBelow,
        wish.locks().get(0),
        owner,
        terms.mode(),
        waitMillis,
        terms.holdMillis(),
        named,
        trace,
        caches && terms.cached(),
        using,
        wish.period() == null ? null : wish.period().forLevel(session.level()));
  }

  private final class Answers implements Completion<Reply> {
    @Override
    public void succeeded(Reply reply) {
      // A leader of the first release does not mark the answers that it repeats.
      boolean repeated =
          reply.repeated() || (attempts > 1 && !Feature.RETENTION.isIn(session.level()));
      if (reply instanceof Reply.Granted one) {
        List<Grant> grants = List.of(new Grant(one.lock(), one.token()));
        GrantReport report = GrantReport.ofAnswer(grants, one.index(), one.held(), repeated);
        granted(report.cached(one.cached()).of(one.attempt()));
      } else if (reply instanceof Reply.GrantedAll all) {
        granted(GrantReport.ofAnswer(all.grants(), all.index(), all.held(), repeated));
      } else if (reply instanceof Reply.WaitCancelled cancelled) {
        cancelled(cancelled);
      } else if (reply instanceof Reply.Queued) {
        queued();
      } else if (reply instanceof Reply.Skipped skipped) {
        skipped(skipped.skip());
      } else if (reply instanceof Reply.Busy) {
        notGranted();
      } else {
        refused(CallFailure.unknown("unexpected response to the acquire: " + reply.kind()));
      }
    }

    @Override
    public void failed(CallFailure failure) {
      if (session.sequence().isOpen(sequence)) {
        finish(failure); // The search for the outcome goes on, and a grant is given back.
      } else if (failure.detail().error() == ErrorCode.REQUEST_TOO_OLD) {
        lookForGrants();
      } else if (isInTheWayOfItself(failure)) {
        settle(AcquirePhase.IDLE);
        runtime.schedule(LEFTOVER_NANOS, Acquisition.this::askAgain);
      } else {
        refused(failure);
      }
    }
  }

  /**
   * The request does not wait and will not run again, and the service knows no grant of it.
   * Releases one that it may have forgotten, and asks anew if the caller still wants the lock.
   */
  private void lookForGrants() {
    settle(AcquirePhase.SEARCHING);
    if (retained) {
      searched(true);
    } else {
      session.holds().releaseHoldsOf(owner, sequence, wish.locks(), this::searched);
    }
  }

  /**
   * @param cleared whether the owner's name is known to be free; if not, a retry takes another
   */
  private void searched(boolean cleared) {
    enter(AcquirePhase.IDLE);
    if (session.hasEnded() || !cleared) {
      askUnderNewName();
    } else if (caller == Caller.WAITING) {
      send();
    } else {
      freeNames();
      finish(List.of());
    }
  }

  /**
   * Whether a deadlock may consist of holds or waits that the waiter has given up, and whose end
   * the service had not heard of yet. A waiter that has nothing else is in no cycle at all.
   */
  private boolean isInTheWayOfItself(CallFailure failure) {
    if (failure.detail().error() != ErrorCode.DEADLOCK) {
      return false;
    }
    SessionLeases leases = session.leases();
    boolean hasMore =
        leases.hasHoldOf(waiter, owner) || session.waits().hasOtherOf(this) || !using.isEmpty();
    return sentBesideLeftovers
        || session.sequence().hasLeftovers(waiter)
        || !hasMore
        || (failure.detail().cycle().size() == 1
            && wish.locks().stream().noneMatch(leases::hasLock));
  }

  boolean waitsBeside(Acquisition other) {
    return other != this && hasCaller() && waiter != null && waiter.equals(other.waiter);
  }

  private void askAgain() {
    if (session.hasEnded()) {
      askElsewhere();
    } else if (hasCaller()) {
      send();
    }
  }

  /** All locks were granted. */
  void granted(GrantReport report) {
    if (!phase.isPending()) {
      return;
    }
    if (!hasCaller() || !report.needsCheck()) {
      take(report, report.standing() != Standing.ENDED);
      return;
    }
    enter(AcquirePhase.CHECKING);
    checking = report.grants();
    session.sequence().settled(sequence);
    if (report.needsConfirmation()) {
      confirmation = new StartConfirmation(session, this::finish, started -> take(report, started));
      confirmation.send(report.grants().get(0));
      return;
    }
    Consumer<List<Grant>> checked =
        unchecked -> take(report, unchecked.isEmpty() || report.standing() == Standing.LATE);
    new HoldCheck(session, report.grants(), revoked::add, checked).run();
  }

  /** An event comes over the attachment, and so does any revocation that follows it. */
  void grantedByEvent(GrantReport report) {
    missedEvents &= phase == AcquirePhase.CHECKING;
    granted(report);
  }

  void mayHaveMissedEvents() {
    missedEvents = true;
  }

  void revoked(Grant hold) {
    if (wish.locks().contains(hold.lock())) {
      revoked.add(hold);
    }
  }

  void recalled(Grant hold) {
    if (wish.terms().cached() && wish.locks().contains(hold.lock())) {
      recalled.add(hold);
    }
  }

  /**
   * Makes leases of a grant, or gives it back.
   *
   * @param stands false if a hold has ended, or if that cannot be found out
   */
  private void take(GrantReport report, boolean stands) {
    settle(AcquirePhase.IDLE);
    List<Grant> grants = report.grants();
    if (session.hasEnded()) {
      askElsewhere();
      return;
    }
    long holdMillis = wish.terms().holdMillis();
    long spentNanos = holdMillis == 0 ? 0 : spentNanos(report.index());
    boolean isOver = holdMillis != 0 && spentNanos >= holdMillis * 1_000_000;
    if (!hasCaller() || !stands || isOver || anyHasEnded(grants)) {
      for (Grant grant : grants) {
        RunOutcome outcome = report.attempt() == null ? null : RunOutcome.GIVEN_BACK;
        session.release(grant, owner, waiter, new Release.Terms(0, outcome), Ignored.INSTANCE);
      }
      askUnderNewName();
      return;
    }
    List<LeaseCore> leases = new ArrayList<>(grants.size());
    long heldFromNanos = runtime.nanoTime() - spentNanos;
    for (Grant grant : grants) {
      leases.add(new LeaseCore(session, grant, owner, waiter, wish.terms(), heldFromNanos));
    }
    if (report.cached() && !recalled.contains(grants.get(0))) {
      leases.get(0).markCached();
    }
    leases.get(0).setAttempt(report.attempt());
    leases.forEach(LeaseCore::begin);
    if (missedEvents) {
      session.compareHolds();
    }
    finish(leases);
  }

  private boolean anyHasEnded(List<Grant> holds) {
    for (Grant hold : holds) {
      if (revoked.contains(hold) || session.holds().isReleasing(hold)) {
        return true;
      }
    }
    return false;
  }

  /**
   * How much of the longest hold counts as spent. The grant is no older than the last moment at
   * which the leader knew of none. The service ends the hold one TTL later than necessary, so half
   * of that is allowed for the time from that moment to the news of the grant.
   */
  private long spentNanos(long grantIndex) {
    Moment from = session.marks().lastBefore(grantIndex, notGranted);
    return Math.max(0, from.nanosUntil(Moment.now(runtime)) - session.ttlNanos() / 2);
  }

  /** The service may still have a hold under the name of the last request. */
  private void askUnderNewName() {
    if (session.hasEnded()) {
      askElsewhere();
    } else if (caller == Caller.WAITING) {
      session.whenOpen(new Opened());
    } else {
      finish(List.of());
    }
  }

  /** Finds a later moment to count the longest hold from, if keep-alives give none. */
  void confirmTimedWait() {
    if (phase == AcquirePhase.QUEUED && hasCaller() && wish.terms().holdMillis() != 0) {
      session.sequence().repeat(sequence);
    }
  }

  /**
   * Reports once that this acquire has waited for long for a lock of the same session.
   *
   * @param held the locks that the session holds
   */
  void lookForOwnHold(Set<String> held, CoreListener listener) {
    long waitedNanos = runtime.nanoTime() - startedNanos;
    if (ownHoldReported || !hasCaller() || waitedNanos < LONG_WAIT_NANOS) {
      return;
    }
    for (String lock : wish.locks()) {
      if (held.contains(lock)) {
        ownHoldReported = true;
        listener.waitsForItself(lock, waitedNanos / 1_000_000);
        return;
      }
    }
  }

  private void askElsewhere() {
    askElsewhere(CallFailure.sessionLost("the session ended before the lock was granted"));
  }

  /** A waiting request holds nothing yet, so it need not give up if its session is lost. */
  private void askElsewhere(CallFailure sessionLost) {
    if (!hasCaller()) {
      return;
    }
    SessionCore next = sessions.get();
    if (next == session) {
      finish(sessionLost);
      return;
    }
    session = next;
    sequence = 0;
    owner = "";
    caller = Caller.WAITING;
    session.whenOpen(new Opened());
  }

  private void queued() {
    if (phase == AcquirePhase.SENT) {
      enter(AcquirePhase.QUEUED);
      queuedNanos = runtime.nanoTime();
    }
    Moment asOf = session.sequence().waitingAsOf(sequence);
    notGranted = asOf == null ? notGranted : notGranted.orLater(asOf);
    if (!hasCaller() && phase == AcquirePhase.QUEUED) {
      cancelAtService();
    }
  }

  /** The service ended the wait. */
  void waitEnded(WaitEnd reason, @Nullable Skip why) {
    if (!phase.isPending() && reason != WaitEnd.SESSION_ENDED) {
      return;
    }
    if (why != null) {
      skipped(why);
      return;
    }
    switch (reason) {
      case TIMEOUT, REPLACED -> notGranted();
      case CANCELLED -> confirmCancellation();
      case SESSION_ENDED -> session.endedAtService(); // This wait ended with it.
    }
  }

  /**
   * A peer also reports a wait as cancelled if its result is no longer stored, and that result may
   * be a grant. The response to the client's own cancellation, or to a retry, tells them apart.
   */
  private void confirmCancellation() {
    if (phase != AcquirePhase.CANCELLING) {
      session.sequence().repeat(sequence);
    }
  }

  private void skipped(Skip why) {
    skip = why;
    notGranted();
  }

  private void notGranted() {
    settle(AcquirePhase.IDLE);
    freeNames();
    finish(List.of());
  }

  private void refused(CallFailure failure) {
    settle(AcquirePhase.IDLE);
    if (failure.kind() == CallFailure.Kind.SESSION_LOST) {
      askElsewhere(failure);
      return;
    }
    if (failure.kind() == CallFailure.Kind.REFUSED) {
      freeNames();
    } else if (failure.kind() == CallFailure.Kind.UNKNOWN) {
      session.holds().releaseHoldsOf(owner, sequence, wish.locks(), cleared -> {});
    }
    finish(failure);
  }

  private void freeNames() {
    for (String lock : wish.locks()) {
      session.leases().names().free(lock, owner);
    }
  }

  private void finish(List<LeaseCore> leases) {
    if (hasCaller()) {
      conclude();
      completion.succeeded(leases);
    }
  }

  private void finish(CallFailure failure) {
    if (hasCaller()) {
      conclude();
      completion.failed(failure);
    }
  }

  private void conclude() {
    caller = Caller.GONE;
    if (deadline != null) {
      deadline.cancel();
      deadline = null;
    }
  }

  /**
   * The service should have answered by now. The caller gets an error, and the clean-up goes on.
   */
  private void timeIsOver() {
    deadline = null;
    if (!hasCaller()) {
      return;
    }
    if (phase == AcquirePhase.QUEUED) {
      cancelOverdueWait();
      return;
    }
    boolean uncertain =
        phase.isPending() ? session.sequence().mayTakeEffect(sequence) : phase != AcquirePhase.IDLE;
    String what = "the acquire of " + wish.locks() + " timed out" + session.trouble();
    withdraw();
    completion.failed(
        uncertain
            ? CallFailure.unknown(
                what + "; if it is granted later, it is released, or expires with the session")
            : CallFailure.unavailable(what + "; this acquire itself was not applied"));
  }

  /**
   * The service should have reported the end of the wait; perhaps it did, on a connection that
   * broke. But it extends a short wait to the time that a cached hold gets for its recall.
   */
  private void cancelOverdueWait() {
    long recallNanos = queuedNanos + Limits.RECALL_WAIT_MILLIS * 1_000_000 - runtime.nanoTime();
    if (recallNanos > 0) {
      deadline = session.deadline(recallNanos, this::timeIsOver);
      return;
    }
    deadline = session.deadline(settings.patienceNanos(wish.waitMillis()), this::timeIsOver);
    caller = Caller.OVERDUE;
    cancelAtService();
  }

  @Override
  public void withdraw() {
    if (!hasCaller()) {
      return;
    }
    conclude();
    session.sequence().leftBehind(sequence, waiter);
    switch (phase) {
      case IDLE -> freeNames();
      case SENT -> {
        if (!session.sequence().mayTakeEffect(sequence)) {
          notGranted();
        }
      }
      case QUEUED -> cancelAtService();
      case CHECKING -> {
        if (confirmation != null) {
          confirmation.abandon();
        }
      }
      case CANCELLING, SEARCHING -> {
        // The request in flight will end it.
      }
    }
  }

  /** The session is closing. A period that it may be granted must be given back. */
  void leaveTo(SessionClosing closing) {
    if (wish.period() == null) {
      return;
    }
    boolean hasArrived = phase != AcquirePhase.SENT;
    if (phase == AcquirePhase.CHECKING) {
      checking.forEach(hold -> closing.giveBack(hold, owner));
    } else if (hasArrived || session.sequence().mayTakeEffect(sequence)) {
      closing.withdraw(RequestId.of(sequence), wish.locks().get(0), owner, !hasArrived);
    }
  }

  private void cancelAtService() {
    enter(AcquirePhase.CANCELLING);
    RequestSequence requests = session.sequence();
    long waiting = sequence;
    Call cancel =
        requests.send(
            (id, below) -> new Request.CancelWait(session.id(), RequestId.of(waiting)),
            Call.NO_DEADLINE,
            true,
            new Completion<>() {
              @Override
              public void succeeded(Reply reply) {
                if (!requests.isOpen(waiting)) {
                  return; // Its end was known before.
                }
                cancelled((Reply.WaitCancelled) reply);
              }

              @Override
              public void failed(CallFailure failure) {
                if (requests.isOpen(waiting)
                    && failure.detail().error() != ErrorCode.OUTCOME_UNKNOWN) {
                  lookForGrants();
                }
              }
            });
    cancel.insist();
  }

  private void cancelled(Reply.WaitCancelled found) {
    if (found.skip() != null) {
      skipped(found.skip());
      return;
    }
    switch (found.outcome()) {
      case GRANTED ->
          granted(
              GrantReport.ofAnswer(found.grants(), found.index(), found.held(), true)
                  .of(found.attempt()));
      case WITHDRAWN -> notGranted();
      case ENDED -> lookForGrants();
    }
  }
}
