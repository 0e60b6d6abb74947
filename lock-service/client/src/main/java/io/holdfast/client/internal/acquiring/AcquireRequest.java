package io.holdfast.client.internal.acquiring;

import io.holdfast.api.CandidateWaiter;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Grant;
import io.holdfast.api.Limits;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.api.RunOutcome;
import io.holdfast.api.Skip;
import io.holdfast.api.WaitEnd;
import io.holdfast.client.internal.acquiring.Acquisition.Wish;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.common.Ignored;
import io.holdfast.client.internal.common.Moment;
import io.holdfast.client.internal.session.GrantReport;
import io.holdfast.client.internal.session.GrantReport.Standing;
import io.holdfast.client.internal.session.HoldCheck;
import io.holdfast.client.internal.session.HoldTerms;
import io.holdfast.client.internal.session.LeaseCore;
import io.holdfast.client.internal.session.PendingAcquire;
import io.holdfast.client.internal.session.Release;
import io.holdfast.client.internal.session.RequestSequence;
import io.holdfast.client.internal.session.SessionClosing;
import io.holdfast.client.internal.session.SessionCore;
import io.holdfast.client.internal.session.SessionLeases;
import io.holdfast.client.spi.ClientRuntime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One request of an {@link Acquisition}, with one session, number and owner. It reports one {@link
 * Outcome}, and leaves no unknown hold behind: a grant that comes after that outcome, or after the
 * caller has gone, is released.
 */
final class AcquireRequest implements Completion<Reply>, PendingAcquire {
  sealed interface Outcome {
    /** The service has decided. There are no leases if it did not grant the locks. */
    record Answered(List<LeaseCore> leases, @Nullable Skip skip) implements Outcome {}

    record Failed(CallFailure failure) implements Outcome {}

    /** The request has decided nothing, and another one may follow at once. */
    record Retry() implements Outcome {}
  }

  /** Pause before a lock is asked for again that an earlier attempt still holds. */
  private static final long LEFTOVER_NANOS = 50_000_000;

  private final Acquisition acquisition;
  private final Wish wish;
  private final ClientRuntime runtime;
  private final SessionCore session;
  private final long sequence;
  private final String owner;
  private final @Nullable String waiter;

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

  /** The grants that are being checked. The service may have dropped the answer that named them. */
  private List<Grant> checking = List.of();

  private AcquirePhase phase = AcquirePhase.SENT;
  private boolean hasCaller = true;
  private boolean isLeftover;
  private long queuedNanos;
  private @Nullable StartConfirmation confirmation;

  /**
   * Takes the next number of an open session, so {@link #send} must follow at once.
   *
   * @param namesWaiter whether the thread is the request's waiter at the service
   */
  AcquireRequest(
      Acquisition acquisition,
      ClientRuntime runtime,
      SessionCore session,
      @Nullable String thread,
      boolean namesWaiter) {
    this.acquisition = acquisition;
    this.wish = acquisition.wish;
    this.runtime = runtime;
    this.session = session;
    this.sequence = session.sequence().next();
    String label = wish.terms().owner();
    this.owner = label == null ? session.leases().defaultOwner(thread) : label;
    this.waiter = namesWaiter ? thread : null;
    this.notGranted = Moment.now(runtime);
  }

  private void enter(AcquirePhase next) {
    if (!phase.leadsTo(next)) {
      throw new IllegalStateException(
          "the acquire of " + wish.locks() + " cannot go from " + phase + " to " + next);
    }
    phase = next;
    if (isLeftover && next == AcquirePhase.SETTLED) {
      session.leftovers().end(waiter);
    }
  }

  /** The request is not sent again, and gets no more events. */
  private void settle() {
    enter(AcquirePhase.SETTLED);
    session.waits().remove(sequence);
    session.sequence().settled(sequence);
  }

  private void end(Outcome outcome) {
    if (hasCaller) {
      hasCaller = false;
      acquisition.ended(session, outcome);
    }
  }

  private void fail(CallFailure failure) {
    end(new Outcome.Failed(failure));
  }

  /** The caller goes on without the outcome, so the request is a leftover until it is settled. */
  private void leaveBehind() {
    if (!isLeftover && phase != AcquirePhase.SETTLED) {
      isLeftover = true;
      session.leftovers().begin(waiter);
    }
  }

  void send() {
    session.waits().add(sequence, this);
    session.sequence().sendAcquire(this::request, this);
  }

  private Request request(RequestId id, long acknowledgedBelow) {
    HoldTerms terms = wish.terms();
    long waitMillis = acquisition.waitMillisLeft();
    String declared =
        terms.releaser() == HoldTerms.Releaser.CANDIDATE
            ? CandidateWaiter.of(Long.toString(sequence))
            : waiter;
    using = waitMillis != 0 ? session.leases().cachedInUseBy(waiter) : List.of();
    if (wish.all()) {
      return new Request.AcquireAll(
          session.id(),
          id,
          acknowledgedBelow,
          wish.locks(),
          owner,
          waitMillis,
          terms.holdMillis(),
          declared,
          wish.traceparent(),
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
        declared,
        wish.traceparent(),
        terms.cached(),
        using,
        wish.period());
  }

  @Override
  public void succeeded(Reply reply) {
    boolean repeated = reply.repeated();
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
      notGranted(skipped.skip());
    } else if (reply instanceof Reply.Busy) {
      notGranted(null);
    } else {
      refused(CallFailure.unknown("unexpected response to the acquire: " + reply.kind()));
    }
  }

  @Override
  public void failed(CallFailure failure) {
    if (session.sequence().isOpen(sequence)) {
      leaveBehind();
      fail(failure); // The search for the outcome goes on, and a grant is given back.
    } else if (failure.detail().error() == ErrorCode.REQUEST_TOO_OLD) {
      forgotten();
    } else if (isInTheWayOfItself(failure)) {
      settle();
      runtime.schedule(LEFTOVER_NANOS, () -> end(new Outcome.Retry()));
    } else {
      refused(failure);
    }
  }

  /**
   * The service has forgotten the request, and will not run it again. It retains a grant for as
   * long as its hold lasts, so no hold is left.
   */
  private void forgotten() {
    settle();
    end(new Outcome.Retry());
  }

  /**
   * Whether a deadlock may consist of holds or waits that the waiter has given up since the request
   * was sent, or that the client does not know of. A waiter that has nothing else is in no cycle at
   * all.
   */
  private boolean isInTheWayOfItself(CallFailure failure) {
    if (failure.detail().error() != ErrorCode.DEADLOCK) {
      return false;
    }
    SessionLeases leases = session.leases();
    boolean hasMore =
        leases.hasHoldOf(waiter) || session.waits().hasOtherOf(this, waiter) || !using.isEmpty();
    return session.leftovers().has(waiter)
        || !hasMore
        || (failure.detail().cycle().size() == 1
            && wish.locks().stream().noneMatch(leases::hasLock));
  }

  @Override
  public boolean waitsBeside(PendingAcquire other, @Nullable String waiterOfOther) {
    return other != this && hasCaller && waiter != null && waiter.equals(waiterOfOther);
  }

  /** All locks were granted. */
  void granted(GrantReport report) {
    if (!phase.isPending()) {
      return;
    }
    if (!hasCaller || !report.needsCheck()) {
      take(report, report.standing() != Standing.ENDED);
      return;
    }
    enter(AcquirePhase.CHECKING);
    checking = report.grants();
    session.sequence().settled(sequence);
    if (report.needsConfirmation()) {
      confirmation = new StartConfirmation(session, this::fail, started -> take(report, started));
      confirmation.send(report.grants().get(0));
      return;
    }
    Consumer<List<Grant>> checked =
        unchecked -> take(report, unchecked.isEmpty() || report.standing() == Standing.LATE);
    new HoldCheck(session, report.grants(), revoked::add, checked).run();
  }

  /** An event comes over the attachment, and so does any revocation that follows it. */
  @Override
  public void grantedByEvent(GrantReport report) {
    missedEvents &= phase == AcquirePhase.CHECKING;
    granted(report);
  }

  @Override
  public void mayHaveMissedEvents() {
    missedEvents = true;
  }

  @Override
  public void revoked(Grant hold) {
    if (wish.locks().contains(hold.lock())) {
      revoked.add(hold);
    }
  }

  @Override
  public void recalled(Grant hold) {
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
    settle();
    List<Grant> grants = report.grants();
    if (session.hasEnded()) {
      end(new Outcome.Retry());
      return;
    }
    long holdMillis = wish.terms().holdMillis();
    long spentNanos = holdMillis == 0 ? 0 : spentNanos(report.index());
    boolean isOver = holdMillis != 0 && spentNanos >= holdMillis * 1_000_000;
    if (!hasCaller || !stands || isOver || anyHasEnded(grants)) {
      for (Grant grant : grants) {
        RunOutcome outcome = report.attempt() == null ? null : RunOutcome.GIVEN_BACK;
        session.release(grant, owner, waiter, new Release.Terms(0, outcome), Ignored.INSTANCE);
      }
      end(new Outcome.Retry());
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
    end(new Outcome.Answered(leases, null));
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

  @Override
  public void lookForOwnHold(Set<String> held) {
    if (hasCaller) {
      acquisition.lookForOwnHold(held);
    }
  }

  private void queued() {
    if (phase == AcquirePhase.SENT) {
      enter(AcquirePhase.QUEUED);
      queuedNanos = runtime.nanoTime();
    }
    Moment asOf = session.sequence().waitingAsOf(sequence);
    notGranted = asOf == null ? notGranted : notGranted.orLater(asOf);
    if (!hasCaller && phase == AcquirePhase.QUEUED) {
      cancel();
    }
  }

  @Override
  public void waitEnded(WaitEnd reason, @Nullable Skip why) {
    if (!phase.isPending() && reason != WaitEnd.SESSION_ENDED) {
      return;
    }
    if (why != null) {
      notGranted(why);
      return;
    }
    switch (reason) {
      case TIMEOUT, REPLACED -> notGranted(null);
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

  private void notGranted(@Nullable Skip why) {
    settle();
    end(new Outcome.Answered(List.of(), why));
  }

  private void refused(CallFailure failure) {
    settle();
    fail(failure);
  }

  boolean isQueued() {
    return phase == AcquirePhase.QUEUED;
  }

  /** The service extends a short wait to the time that a cached hold gets for its recall. */
  long recallNanosLeft() {
    return Math.max(0, queuedNanos + Limits.RECALL_WAIT_MILLIS * 1_000_000 - runtime.nanoTime());
  }

  boolean mayTakeEffect() {
    return phase.isPending()
        ? session.sequence().mayTakeEffect(sequence)
        : phase != AcquirePhase.SETTLED;
  }

  /** The caller has gone, and gets no outcome. */
  void abandon() {
    if (!hasCaller) {
      return;
    }
    hasCaller = false;
    leaveBehind();
    switch (phase) {
      case SENT -> {
        if (!mayTakeEffect()) {
          notGranted(null);
        }
      }
      case QUEUED -> cancel();
      case CHECKING -> {
        if (confirmation != null) {
          confirmation.abandon();
        }
      }
      case CANCELLING, SETTLED -> {
        // It has ended, or the request in flight will end it.
      }
    }
  }

  @Override
  public void withdraw(CallFailure why) {
    if (hasCaller) {
      abandon();
      acquisition.ended(session, new Outcome.Failed(why));
    }
  }

  @Override
  public void leaveTo(SessionClosing closing) {
    if (wish.period() == null) {
      return;
    }
    boolean hasArrived = phase != AcquirePhase.SENT;
    if (phase == AcquirePhase.CHECKING) {
      checking.forEach(hold -> closing.giveBack(hold, owner));
    } else if (hasArrived || mayTakeEffect()) {
      closing.withdraw(RequestId.of(sequence), wish.locks().get(0), owner, !hasArrived);
    }
  }

  /** Asks the service to end the wait. Its outcome may become known before the response. */
  void cancel() {
    enter(AcquirePhase.CANCELLING);
    RequestSequence requests = session.sequence();
    Request cancel = new Request.CancelWait(session.id(), RequestId.of(sequence));
    Completion<Reply> response =
        Completion.of(
            reply -> {
              if (requests.isOpen(sequence)) {
                cancelled((Reply.WaitCancelled) reply);
              }
            },
            failure -> {
              if (requests.isOpen(sequence)
                  && failure.detail().error() != ErrorCode.OUTCOME_UNKNOWN) {
                forgotten();
              }
            });
    requests.sendIdempotent(cancel, response).insist();
  }

  private void cancelled(Reply.WaitCancelled found) {
    if (found.skip() != null) {
      notGranted(found.skip());
      return;
    }
    switch (found.outcome()) {
      case GRANTED ->
          granted(
              GrantReport.ofAnswer(found.grants(), found.index(), found.held(), true)
                  .of(found.attempt()));
      case WITHDRAWN -> notGranted(null);
      case ENDED -> forgotten();
    }
  }
}
