package io.holdfast.client.internal.session;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Feature;
import io.holdfast.api.Grant;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.client.internal.common.Backoff;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.common.CoreListener;
import io.holdfast.client.internal.common.CoreSettings;
import io.holdfast.client.internal.common.Moment;
import io.holdfast.client.internal.routing.Call;
import io.holdfast.client.internal.routing.Link;
import io.holdfast.client.internal.session.LeaseCore.Loss;
import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.client.spi.ClientRuntime.Cancellable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A session: opened once, kept alive, lost or closed for good.
 *
 * <p>Its life is counted on the local clock from the <em>sending</em> of the last acknowledged
 * keep-alive; the service counts from a later moment, so the client knows of the loss first, even
 * without a network. At two thirds of the TTL the session is at risk, at nineteen twentieths it is
 * lost, and no later message brings it back. A grace within the TTL delays only the loss.
 */
public final class SessionCore {
  private static final int KEEP_ALIVES_PER_TTL = 3;

  /** If a keep-alive has no answer for this part of the TTL, it counts as lost. */
  private static final int ANSWER_PARTS_PER_TTL = 6;

  /** After a temporary refusal, the next keep-alive follows after this part of the TTL. */
  private static final int RETRY_PARTS_PER_TTL = 24;

  /** The part of the TTL by which the client gives up before the service may. */
  private static final int MARGIN_PARTS_PER_TTL = 20;

  private static final CallFailure CLOSED = CallFailure.sessionLost("the session was closed");

  private enum State {
    OPENING,
    OPEN,
    ENDED
  }

  private final ClientRuntime runtime;
  private final Link link;
  private final CoreSettings settings;
  private final CoreListener listener;
  private final Queue<Completion<SessionCore>> waitingForOpen = new ArrayDeque<>();
  private final List<Consumer<CallFailure>> endWatchers = new ArrayList<>(1);
  private final SessionLeases leases = new SessionLeases();
  private final RequestSequence sequence;
  private final SessionWaits waits = new SessionWaits();
  private final Reconciler holds = new Reconciler(this);
  private final Leftovers leftovers;
  private final LogMarks marks = new LogMarks();
  private final Attachment attachment;
  private State state = State.OPENING;
  private volatile long id;
  private volatile long ttlNanos;

  /** The part of the TTL that does not count for keep-alives and risk. Set when it opens. */
  private volatile long graceNanos;

  private long acknowledgedNanos;

  /** The moment from which on the session counts as lost; valid while {@link #alive}. */
  private volatile long lostAtNanos;

  /** The moment from which on it is at risk; valid while {@link #alive}. */
  private volatile long atRiskAtNanos;

  /** By how much the wall clock was ahead when the last acknowledged keep-alive was sent. */
  private volatile long wallAheadThenNanos;

  private volatile boolean alive;

  /** Whether {@link #close} was called. From then on no wait and no work begins. */
  private volatile boolean closeCalled;

  /** Null unless work was running at the close. */
  private volatile @Nullable SessionDrain drain;

  private boolean atRisk;
  private boolean closesWhenIdle;
  private boolean idleAtKeepAlive;
  private @Nullable Cancellable lifeTimer;
  private @Nullable Cancellable keepAliveTimer;
  private @Nullable Runnable onEnd;
  private CallFailure endedBy = CallFailure.closed();
  private Loss loss = Loss.CLOSED;

  public SessionCore(
      ClientRuntime runtime, Link link, CoreSettings settings, CoreListener listener) {
    this.runtime = runtime;
    this.link = link;
    this.settings = settings;
    this.listener = listener;
    this.leftovers = new Leftovers(runtime);
    this.attachment = new Attachment(this, link, runtime);
    this.sequence = new RequestSequence(runtime, link, why -> end(Loss.SESSION_ENDED, why));
  }

  /** The service's number for the session; 0 until it is open. Any thread. */
  public long id() {
    return id;
  }

  /** The TTL in force; 0 until the session is open. Any thread. */
  public long ttlNanos() {
    return ttlNanos;
  }

  /** The part of that TTL which is a grace. Any thread. */
  public long graceNanos() {
    return graceNanos;
  }

  private long ttlWithoutGraceNanos() {
    return ttlNanos - graceNanos;
  }

  /** For how long the session certainly lives without a further keep-alive. Any thread. */
  public long remainingNanos() {
    return alive && !hasSlept() ? lostAtNanos - runtime.nanoTime() : 0;
  }

  /** Whether the session lives and is not at risk, by the clock at this moment. Any thread. */
  public boolean isSafe() {
    return alive && !hasSlept() && runtime.nanoTime() - atRiskAtNanos < 0;
  }

  /**
   * Whether the machine may have slept since the last acknowledged keep-alive was sent. The
   * monotonic clock stands still meanwhile, the wall clock does not. A wall clock that was set
   * forward looks the same, until the next keep-alive.
   */
  private boolean hasSlept() {
    return wallAheadNanos() - wallAheadThenNanos > ttlNanos / MARGIN_PARTS_PER_TTL;
  }

  long wallAheadNanos() {
    return runtime.wallClockMillis() * 1_000_000 - runtime.nanoTime();
  }

  public LogMarks marks() {
    return marks;
  }

  public boolean isAtRisk() {
    return atRisk;
  }

  public boolean hasEnded() {
    return state == State.ENDED;
  }

  /** Whether the application has closed it. It may still live for its work. Any thread. */
  public boolean isClosing() {
    return closeCalled;
  }

  /** Whether it has ended or is closing. */
  public boolean takesNoCalls() {
    return closeCalled || hasEnded();
  }

  /** Adds a listener for the end of the session; calls it at once if the session has ended. */
  public void onLost(Consumer<CallFailure> watcher) {
    if (state == State.ENDED) {
      watcher.accept(endedBy);
    } else {
      endWatchers.add(watcher);
    }
  }

  /** Closes the session after it has held nothing for a third of its TTL. */
  public void closeWhenIdle() {
    closesWhenIdle = true;
  }

  private boolean isIdle() {
    return leases.isEmpty() && waits.isEmpty() && sequence.isEmpty() && holds.isIdle();
  }

  /** Whether to close it if it has no hold at the service. */
  boolean isUnneeded() {
    return idleAtKeepAlive && isIdle();
  }

  public void onEnd(Runnable action) {
    onEnd = action;
  }

  /** There will be no session. */
  public void refuse(CallFailure failure) {
    end(Loss.CLOSED, failure);
  }

  /**
   * @param wallAhead {@link #wallAheadNanos} from before the request was sent
   */
  void opened(Reply.SessionOpened opened, long graceMillis, long sentNanos, long wallAhead) {
    wallAheadThenNanos = wallAhead;
    id = opened.session();
    ttlNanos = opened.ttlMillis() * 1_000_000;
    graceNanos = graceMillis * 1_000_000;
    state = State.OPEN;
    acknowledge(sentNanos);
    alive = true;
    listener.sessionOpened(id, opened.ttlMillis());
    if (checkClock()) {
      return;
    }
    attachment.renew();
    scheduleKeepAlive(Math.max(0, sentNanos + keepAliveNanos() - runtime.nanoTime()));
    watchLife();
    List<Completion<SessionCore>> waiting = List.copyOf(waitingForOpen);
    waitingForOpen.clear();
    waiting.forEach(completion -> completion.succeeded(this));
  }

  /** Calls the completion when the session is open, or has failed to open. */
  public void whenOpen(Completion<SessionCore> completion) {
    if (closeCalled && !hasEnded()) {
      completion.failed(CLOSED);
      return;
    }
    switch (state) {
      case OPENING -> waitingForOpen.add(completion);
      case OPEN -> completion.succeeded(this);
      case ENDED -> completion.failed(endedBy);
    }
  }

  /** A new line is ready: moves the session's events there, and renews the session. */
  public void reattach() {
    if (state == State.OPEN && !checkClock()) {
      attachment.renew();
      keepAlive();
    }
  }

  /**
   * The time until the next keep-alive should be answered. It gets no more than a try does, however
   * long the TTL, because waiters and watches learn through it that their peer has failed.
   */
  public long nanosLeft(long nowNanos) {
    long allowedNanos = Math.min(keepAliveNanos(), settings.patienceNanos(0));
    return state == State.OPEN
        ? acknowledgedNanos + keepAliveNanos() + allowedNanos - nowNanos
        : Call.NO_DEADLINE;
  }

  /** The pause after a temporary refusal. */
  long retryNanos() {
    return ttlWithoutGraceNanos() / RETRY_PARTS_PER_TTL;
  }

  private long keepAliveNanos() {
    return ttlWithoutGraceNanos() / KEEP_ALIVES_PER_TTL;
  }

  private void scheduleKeepAlive(long delayNanos) {
    cancel(keepAliveTimer);
    keepAliveTimer = runtime.schedule(delayNanos, this::keepAlive);
  }

  private void keepAlive() {
    if (state != State.OPEN) {
      return;
    }
    if (leases.isTimeToLook(runtime.nanoTime())) {
      leases.lookForDropped(listener);
      waits.lookForOwnHolds(leases.locks());
    }
    idleAtKeepAlive = closesWhenIdle && isIdle();
    if (idleAtKeepAlive) {
      compareHolds(); // It stays open for the holds of others who know its id.
    }
    long sentNanos = runtime.nanoTime();
    long wallAhead = wallAheadNanos();
    boolean sent =
        link.sendOnce(
            new Request.KeepAlive(id), reply -> keepAliveAnswered(reply, sentNanos, wallAhead));
    cancel(keepAliveTimer);
    keepAliveTimer =
        sent
            ? runtime.schedule(ttlWithoutGraceNanos() / ANSWER_PARTS_PER_TTL, this::keepAlive)
            : null; // A new line begins with a keep-alive.
  }

  private void keepAliveAnswered(Reply reply, long sentNanos, long wallAhead) {
    if (state != State.OPEN || refusedIfEnded(reply)) {
      return;
    }
    if (!(reply instanceof Reply.KeptAlive kept)) {
      scheduleKeepAlive(retryNanos());
      return;
    }
    if (checkClock()) {
      return;
    }
    holds.keptAlive(kept);
    attachment.keptAlive(sentNanos);
    marks.add(new Moment(sentNanos, wallAhead), kept.index());
    if (sentNanos - acknowledgedNanos > 0) {
      ttlNanos = kept.ttlMillis() * 1_000_000;
      wallAheadThenNanos = wallAhead;
      acknowledge(sentNanos);
    }
    scheduleKeepAlive(Math.max(0, acknowledgedNanos + keepAliveNanos() - runtime.nanoTime()));
    if (atRisk && runtime.nanoTime() - atRiskNanos() < 0) {
      atRisk = false;
      listener.sessionRecovered(id);
      watchLife();
    }
  }

  private void acknowledge(long sentNanos) {
    acknowledgedNanos = sentNanos;
    atRiskAtNanos = atRiskNanos();
    lostAtNanos = sentNanos + ttlNanos - ttlNanos / MARGIN_PARTS_PER_TTL;
  }

  private long atRiskNanos() {
    return acknowledgedNanos + ttlWithoutGraceNanos() / 3 * 2;
  }

  /** One timer follows the session's life, and checks its state each time. */
  private void watchLife() {
    cancel(lifeTimer);
    long next = atRisk ? lostAtNanos : atRiskNanos();
    lifeTimer =
        runtime.schedule(
            Math.max(0, next - runtime.nanoTime()),
            () -> {
              if (!checkClock()) {
                watchLife();
              }
            });
  }

  /** Acts on the time that has passed. Returns whether the session has ended. */
  public boolean checkClock() {
    if (state != State.OPEN) {
      return state == State.ENDED;
    }
    long now = runtime.nanoTime();
    if (!atRisk && now - atRiskNanos() >= 0) {
      atRisk = true;
      listener.sessionAtRisk(id);
      leases.atRisk();
    }
    if (now - lostAtNanos < 0) {
      return false;
    }
    end(Loss.EXPIRED, CallFailure.sessionLost("session " + id + " was not kept alive in time"));
    return true;
  }

  boolean refusedIfEnded(Reply reply) {
    boolean ended =
        reply instanceof Reply.Failed failed && failed.error() == ErrorCode.SESSION_EXPIRED;
    if (ended) {
      endedAtService();
    }
    return ended;
  }

  public void event(Event event) {
    if (event instanceof Event.Granted granted) {
      waits.granted(granted, marks);
    } else if (event instanceof Event.GrantedAll granted) {
      waits.grantedAll(granted, marks);
    } else if (event instanceof Event.WaitEnded ended) {
      waits.ended(ended);
    } else if (event instanceof Event.Revoked revoked) {
      holds.revoked(new Grant(revoked.lock(), revoked.token()), revoked.reason());
    } else if (event instanceof Event.Recall recall) {
      Grant hold = new Grant(recall.lock(), recall.token());
      waits.recalled(hold);
      leases.recalled(hold);
    } else if (event instanceof Event.HoldsReset) {
      attachment.renew();
    } else if (event instanceof Event.SessionEnded) {
      endedAtService();
    }
  }

  /** Whether it has ended without the service saying so. */
  public boolean hasEndedLocally() {
    return state == State.ENDED && loss != Loss.SESSION_ENDED;
  }

  public void endedAtService() {
    end(Loss.SESSION_ENDED, CallFailure.sessionLost("the service ended session " + id));
  }

  /** Another cluster answers, where the number of this session may be a stranger's. */
  public void leaveCluster(String why) {
    if (state == State.OPEN) {
      end(Loss.SESSION_ENDED, CallFailure.sessionLost("session " + id + " is lost: " + why));
    }
  }

  public SessionWaits waits() {
    return waits;
  }

  public Leftovers leftovers() {
    return leftovers;
  }

  public void compareHolds() {
    attachment.compareAgain();
  }

  public Reconciler holds() {
    return holds;
  }

  long backoffNanos(int failures) {
    return Backoff.retryNanos(failures, runtime.random());
  }

  public SessionLeases leases() {
    return leases;
  }

  public RequestSequence sequence() {
    return sequence;
  }

  public long nanoTime() {
    return runtime.nanoTime();
  }

  public Cancellable schedule(long delayNanos, Runnable task) {
    return runtime.schedule(delayNanos, task);
  }

  /** Sends a request of the session's sequence. */
  void call(RequestSequence.Template request, Completion<Reply> completion) {
    sequence.send(request, settings.requestTimeoutNanos(), false, completion);
  }

  /** The same, but the request goes on after its timeout was reported. */
  void callUntilAnswered(RequestSequence.Template request, Completion<Reply> completion) {
    sequence.send(request, settings.requestTimeoutNanos(), true, completion);
  }

  /**
   * Releases a hold, and retries until it is gone.
   *
   * @param waiter the waiter that the hold counts for, or null
   */
  public void release(
      Grant grant,
      String owner,
      @Nullable String waiter,
      Release.Terms terms,
      Completion<Reply> completion) {
    SessionDrain draining = drain;
    Completion<Reply> caller = draining == null ? completion : draining.awaiting(completion);
    holds.release(new Release(this, grant, owner, waiter, terms, caller));
  }

  @Nullable String cluster() {
    return link.cluster();
  }

  /**
   * Reports that the work under a revoked hold has ended, also after the end of the session. If
   * that fails, the lock is free after its delay.
   *
   * @param cluster the one that granted the hold; another may use its numbers for a stranger's
   */
  void reportWorkEnded(Grant hold, String owner, @Nullable String cluster, Runnable then) {
    if (!Feature.REVOCATION_DELAY.isIn(link.level()) || !Objects.equals(cluster, cluster())) {
      then.run();
      return;
    }
    Request report =
        new Request.Release(
            id, null, 0, hold.lock(), owner, hold.token(), 0, null, null, true, false);
    link.submit(
        new Call(
            () -> report,
            false,
            nanoTime(),
            settings.requestTimeoutNanos(),
            Completion.of(reply -> then.run(), failure -> then.run())));
  }

  /** The work that runs under its holds. */
  public List<ScopedWork> work() {
    return leases.all().stream().flatMap(hold -> hold.work().stream()).toList();
  }

  /** Withdraws its waits, and ends the session when {@linkplain SessionDrain no work} runs. */
  public void close(Completion<Reply> completion) {
    closeCalled = true; // First, so that work either is listed below or does not begin.
    SessionDrain draining = drain;
    if (draining != null) {
      draining.add(completion);
      draining.reviewSoon();
    } else if (work().isEmpty()) {
      closeNow(completion);
    } else {
      draining = new SessionDrain(this, runtime::execute);
      drain = draining;
      draining.add(completion);
      waits.failAll(CLOSED);
      leftovers.resumeAll();
      draining.start();
    }
  }

  /** Work or a hold has ended. Any thread. */
  void reviewDrain() {
    SessionDrain draining = drain;
    if (draining != null) {
      draining.reviewSoon();
    }
  }

  /** Ends the session here at once, and {@linkplain SessionClosing then} at the service. */
  void closeNow(Completion<Reply> completion) {
    if (state != State.OPEN) {
      end(Loss.CLOSED, CLOSED);
      completion.succeeded(new Reply.SessionClosed(Math.max(1, id)));
      return;
    }
    SessionClosing closing =
        new SessionClosing(this, link, settings.requestTimeoutNanos(), confirming(completion));
    holds.leaveTo(closing);
    leases.all().forEach(lease -> lease.leaveTo(closing));
    waits.leaveTo(closing);
    end(Loss.CLOSED, CLOSED);
    closing.start();
  }

  private Completion<Reply> confirming(Completion<Reply> close) {
    return Completion.of(
        reply -> {
          listener.sessionClosed(id);
          close.succeeded(reply);
        },
        failure -> {
          if (failure.detail().error() == ErrorCode.SESSION_EXPIRED) {
            listener.sessionClosed(id);
          }
          close.failed(failure);
        });
  }

  private void end(Loss why, CallFailure failure) {
    if (state == State.ENDED) {
      return;
    }
    boolean wasOpen = state == State.OPEN;
    alive = false;
    state = State.ENDED;
    endedBy = failure;
    loss = why;
    cancel(lifeTimer);
    cancel(keepAliveTimer);
    attachment.stop();
    tellOfEnd();
    if (wasOpen && why != Loss.CLOSED) {
      listener.sessionLost(id, failure.detail().message());
    }
  }

  /** The client cannot go on: ends the session here. Called again until it returns normally. */
  public void abandon(CallFailure failure) {
    end(Loss.CLIENT_FAILED, failure);
    tellOfEnd();
  }

  /** Removes each one after its call, so that a second call goes on where the first one failed. */
  private void tellOfEnd() {
    if (onEnd != null) {
      onEnd.run();
    }
    leases.loseAll(loss);
    while (!endWatchers.isEmpty()) {
      endWatchers.get(0).accept(endedBy);
      endWatchers.remove(0);
    }
    waits.clear();
    sequence.failAll(endedBy);
    leftovers.resumeAll();
    while (!waitingForOpen.isEmpty()) {
      waitingForOpen.element().failed(endedBy);
      waitingForOpen.remove();
    }
  }

  private static void cancel(@Nullable Cancellable timer) {
    if (timer != null) {
      timer.cancel();
    }
  }
}
