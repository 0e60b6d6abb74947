package io.holdfast.client.internal.session;

import io.holdfast.api.Attempt;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Grant;
import io.holdfast.api.JobWaiter;
import io.holdfast.api.LockMode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RunOutcome;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.common.Ignored;
import io.holdfast.client.internal.work.Workers;
import io.holdfast.client.spi.ClientRuntime.Cancellable;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A hold of a lock, with its users and the listeners for danger and loss. */
public final class LeaseCore implements Holding {
  /** Why a lease is lost. */
  public enum Loss {
    /** No keep-alive was acknowledged in time. */
    EXPIRED,
    /** The service ended the session. */
    SESSION_ENDED,
    /** An administrator took the lock. */
    REVOKED,
    /** Its longest hold was over. */
    HOLD_EXPIRED,
    /** The session or the client was closed by the application. */
    CLOSED,
    /** The client had an error after which it could not go on. */
    CLIENT_FAILED
  }

  private enum State {
    HELD,
    RELEASED,
    LOST
  }

  /**
   * The end of a longest hold.
   *
   * @param wallAheadNanos how far the wall clock was ahead when this was set: if the machine
   *     sleeps, its monotonic clock stands still, but the hold goes on
   */
  private record HoldEnd(long atNanos, long wallAheadNanos) {}

  private final SessionCore session;
  private final Grant grant;
  private final String owner;
  private @Nullable String waiter;
  private boolean cached;
  private final HoldTerms terms;

  /** When the service ends the hold, or null. */
  private final @Nullable HoldEnd endAtService;

  /** When this client ends the hold, or null; never later than the service. */
  private volatile @Nullable HoldEnd end;

  private @Nullable Cancellable holdTimer;
  private int users = 1;

  /** Once it is lost: the users whose work may still run. */
  private int working;

  /** Whether the next release says that the work of all users has ended. */
  private boolean workEnded;

  private final @Nullable String cluster;
  private volatile long keepMillis;
  private volatile @Nullable Attempt attempt;

  /** With a period: whether its work has yet to be started, or given back. Guarded by this. */
  private boolean unstarted;

  /** What the release will report of the run; null counts as a failure. */
  private @Nullable RunOutcome outcome;

  private volatile @Nullable Integer exitCode;

  /** Whether a user has ended its work at a maximum hold time that it enforces itself. */
  private volatile boolean maxHoldReported;

  /** Whether a caller waits to hear that the lock cannot be kept, and then has the lease back. */
  private boolean takesRefusal;

  /** Whether it is lost although the service may still have its hold. */
  private boolean unconfirmed;

  /** For a job, the other holds that its session has lost, until their work is reported ended. */
  private List<Grant> lostByJob = List.of();

  /** The work that runs under the hold; null before the first. Guarded by this. */
  private @Nullable List<ScopedWork> work;

  /** Whether the closing session leaves it valid, because its work is stopped in another way. */
  private volatile boolean staysValid;

  private @Nullable Loss lossWhileReleasing;
  private volatile @Nullable WeakReference<Object> user;
  private @Nullable List<Runnable> atRiskListeners;
  private @Nullable List<Consumer<Loss>> lossListeners;
  private @Nullable Runnable endWatcher;
  private volatile State state = State.HELD;
  private volatile @Nullable Loss loss;

  public LeaseCore(
      SessionCore session,
      Grant grant,
      String owner,
      @Nullable String waiter,
      HoldTerms terms,
      long heldFromNanos) {
    this.session = session;
    this.cluster = session.cluster();
    this.grant = grant;
    this.owner = owner;
    this.waiter = waiter;
    this.terms = terms;
    this.endAtService = terms.holdMillis() == 0 ? null : holdEnd(heldFromNanos, terms.holdMillis());
    this.end = endAtService;
  }

  private HoldEnd holdEnd(long fromNanos, long millis) {
    return new HoldEnd(fromNanos + millis * 1_000_000, session.wallAheadNanos());
  }

  /** The service will recall the hold when it is wanted. It then belongs to no waiter. */
  public void markCached() {
    cached = true;
    waiter = null;
  }

  public boolean isCached() {
    return cached;
  }

  public void setAttempt(@Nullable Attempt granted) {
    if (granted != null) {
      attempt = granted;
      unclaimRun();
    }
  }

  /**
   * Claims the period for its work. Any thread.
   *
   * @return false if it has none, or if the closing session gives it back
   */
  public synchronized boolean claimRun() {
    boolean wasUnstarted = unstarted;
    unstarted = false;
    return wasUnstarted;
  }

  /** The work will not begin after all. Any thread. */
  public synchronized void unclaimRun() {
    unstarted = attempt != null;
  }

  /** The session is closing. A period whose work nobody has claimed is given back. */
  void leaveTo(SessionClosing closing) {
    if (claimRun()) {
      closing.giveBack(grant, owner);
    }
  }

  /**
   * Keeps a closing session from freeing the hold, until the work ends. Any thread.
   *
   * @return null if the close came first
   */
  @Override
  public synchronized @Nullable ScopedWork beginWork(Workers workers) {
    if (session.isClosing()) {
      return null;
    }
    if (work == null) {
      work = new ArrayList<>(1);
    }
    ScopedWork begun = new ScopedWork(this, workers);
    work.add(begun);
    return begun;
  }

  void endWork(ScopedWork ended) {
    synchronized (this) {
      if (work != null) {
        work.remove(ended);
      }
    }
    session.reviewDrain();
  }

  synchronized List<ScopedWork> work() {
    return work == null ? List.of() : List.copyOf(work);
  }

  /** The lease stays valid in a closing session, for as long as its work runs. */
  public void stayValidWhileClosing() {
    staysValid = true;
  }

  /** Whether its work has to stop, because the session is closing. Any thread. */
  private boolean isStopping() {
    return session.isClosing() && !staysValid;
  }

  /** Reports the close to the listeners as a loss, although the hold stands. */
  void stopWork() {
    if (isStopping()) {
      tellListeners(Loss.CLOSED);
    }
  }

  /** The session is closing, and no work runs under the hold. Its other users lose it. */
  void free() {
    if (state == State.RELEASED) {
      return;
    }
    unconfirmed = false;
    session.leases().remove(this);
    RunOutcome success = outcome == RunOutcome.SUCCEEDED ? outcome : null;
    Release.Terms last =
        new Release.Terms(
            keepMillis,
            claimRun() ? RunOutcome.GIVEN_BACK : success,
            null,
            attempt != null,
            false,
            isAtMaxHold());
    session.release(grant, owner, waiter, last, Ignored.INSTANCE);
    lost(Loss.CLOSED);
  }

  /** The period that it was granted for, or null. Any thread. */
  @Override
  public @Nullable Attempt attempt() {
    return attempt;
  }

  /**
   * Adds a user's outcome to what the last release will report. The run has succeeded if any user
   * says so, and is given back only if all do.
   */
  public void report(RunOutcome how) {
    if (outcome == null || outcome == RunOutcome.GIVEN_BACK || how == RunOutcome.SUCCEEDED) {
      outcome = how;
    }
  }

  /** Sets the exit code that the last release reports with its outcome. Any thread. */
  public void reportExitCode(int code) {
    exitCode = code;
  }

  /** Makes the last release say that the hold ended at its maximum hold time. Any thread. */
  public void reportMaxHold() {
    maxHoldReported = true;
  }

  /** By the clock, because work that polls its lease may release it before the timer runs. */
  private boolean isAtMaxHold() {
    HoldEnd known = end;
    return maxHoldReported || (known != null && leftNanos(known) <= 0);
  }

  /** How long its release keeps the lock taken. Any thread. */
  public long keepMillis() {
    return keepMillis;
  }

  /** Whether a release would leave other users. */
  public boolean isShared() {
    return users > 1;
  }

  /** It is held from now on. */
  public void begin() {
    session.leases().add(this);
    HoldEnd first = end;
    if (first != null) {
      scheduleEnd(first);
    }
  }

  private void scheduleEnd(HoldEnd next) {
    if (holdTimer != null) {
      holdTimer.cancel();
    }
    holdTimer = session.schedule(Math.max(0, leftNanos(next)), this::holdIsOver);
  }

  /**
   * Ends the hold so many milliseconds from now instead of at the time set before, but never later
   * than the service does.
   */
  @Override
  public void endAfter(long millis, Completion<Holding> completion) {
    session.checkClock();
    HoldEnd former = end;
    if (former != null && leftNanos(former) <= 0) {
      holdIsOver();
    }
    if (state != State.HELD) {
      completion.failed(notHeld());
      return;
    }
    HoldEnd next = holdEnd(session.nanoTime(), millis);
    HoldEnd latest = endAtService;
    end = latest != null && leftNanos(latest) < leftNanos(next) ? latest : next;
    scheduleEnd(end);
    completion.succeeded(this);
  }

  private CallFailure notHeld() {
    return CallFailure.sessionLost("the lease of '" + lock() + "' is not held");
  }

  @Override
  public String lock() {
    return grant.lock();
  }

  @Override
  public String owner() {
    return owner;
  }

  public Grant grant() {
    return grant;
  }

  @Nullable String waiter() {
    return waiter;
  }

  HoldTerms.Releaser releaser() {
    return terms.releaser();
  }

  @Override
  public LockMode mode() {
    return terms.mode().lockMode();
  }

  @Override
  public long token() {
    return grant.token();
  }

  @Override
  public SessionCore session() {
    return session;
  }

  /** Whether the lease is certainly held, by the local clock. Any thread. */
  @Override
  public boolean isValid() {
    return remainingNanos() > 0;
  }

  /** As {@link #isValid}, but also true while its work stops in a closing session. Any thread. */
  @Override
  public boolean stands() {
    return heldNanos() > 0;
  }

  /**
   * For how long it is certainly held without a further keep-alive; 0 if it is not held, or if its
   * work has to stop. Any thread.
   */
  @Override
  public long remainingNanos() {
    return isStopping() ? 0 : heldNanos();
  }

  private long heldNanos() {
    if (state != State.HELD) {
      return 0;
    }
    long left = session.remainingNanos();
    HoldEnd known = end;
    return Math.max(0, known == null ? left : Math.min(left, leftNanos(known)));
  }

  private long leftNanos(HoldEnd holdEnd) {
    long sleptNanos = Math.max(0, session.wallAheadNanos() - holdEnd.wallAheadNanos());
    return holdEnd.atNanos() - session.nanoTime() - sleptNanos;
  }

  private void holdIsOver() {
    giveUp(Loss.HOLD_EXPIRED);
  }

  /** The lease is lost, and the hold is released in case the service still has it. */
  private void giveUp(Loss why) {
    if (state == State.HELD) {
      session.leases().remove(this);
      // Users that have left before the maximum hold ended were covered, so their keep counts.
      releaseLost(why == Loss.HOLD_EXPIRED);
      lost(why);
    }
  }

  /**
   * The hold may have been taken away, so the lease is lost. But the hold may also stand, and keep
   * others out while the work runs: it stays until the last user has {@linkplain #leaveLost left}.
   */
  void loseUnconfirmed(Loss why) {
    if (state == State.HELD) {
      unconfirmed = true;
      lost(why);
    }
  }

  /**
   * A {@linkplain JobWaiter job} works under every hold of its session, so its lease is lost with
   * any of them. An earlier hold of the job's own lock was given up before the work began.
   */
  void sessionHasLost(Grant hold, Loss why) {
    boolean isEarlier = hold.lock().equals(lock()) && hold.token() < token();
    if (JobWaiter.isJob(waiter) && !isEarlier && !lostByJob.contains(hold)) {
      lostByJob = new ArrayList<>(lostByJob);
      lostByJob.add(hold);
      loseUnconfirmed(why);
    }
  }

  /** Removes a user of a lost lease. Each user calls it once. */
  @Override
  public void leaveLost() {
    if (unconfirmed && --users == 0) {
      session.leases().remove(this);
      releaseLost(false);
    }
  }

  private void releaseLost(boolean atMaxHold) {
    Release.Terms terms =
        new Release.Terms(
            atMaxHold ? keepMillis : 0, null, null, attempt != null, false, atMaxHold);
    session.release(grant, owner, waiter, terms, Ignored.INSTANCE);
  }

  /** Whether it is neither released nor lost. Any thread. */
  @Override
  public boolean isHeld() {
    return state == State.HELD;
  }

  /** Why it is lost, or null. Any thread. */
  @Override
  public @Nullable Loss loss() {
    return loss;
  }

  /** What its listeners are told, or null. */
  public @Nullable Loss reportedLoss() {
    return state == State.HELD && isStopping() ? Loss.CLOSED : loss;
  }

  /** Adds a listener for danger; calls it at once if the lease is in danger. */
  @Override
  public void onAtRisk(Runnable listener) {
    if (state == State.HELD) {
      if (atRiskListeners == null) {
        atRiskListeners = new ArrayList<>(1);
      }
      atRiskListeners.add(listener);
      if (session.isAtRisk()) {
        listener.run();
      }
    }
  }

  /** Adds a listener for the loss; calls it at once if the lease is lost. */
  @Override
  public void onLost(Consumer<Loss> listener) {
    Loss known = reportedLoss();
    if (known != null) {
      listener.accept(known);
    } else if (state == State.HELD) {
      if (lossListeners == null) {
        lossListeners = new ArrayList<>(1);
      }
      lossListeners.add(listener);
    }
  }

  /** Sets the listener for the end, by release or loss; calls it at once if the lease has ended. */
  @Override
  public void onEnd(Runnable watcher) {
    if (state == State.HELD) {
      endWatcher = watcher;
    } else {
      watcher.run();
    }
  }

  /**
   * Remembers the application's object: when that is garbage, the lease can no longer be released.
   */
  @Override
  public void usedBy(Object handle) {
    user = new WeakReference<>(handle);
  }

  /**
   * Whether the application has dropped a held lease without a release; true once. It need not
   * release a lost one, so dropping that ends its use.
   */
  boolean wasDropped() {
    WeakReference<Object> handle = user;
    if (handle == null || !handle.refersTo(null)) {
      return false;
    }
    user = null;
    leaveLost();
    return state == State.HELD;
  }

  /** Adds a user. The lock is free when the last one has released it. */
  @Override
  public void share(Completion<Holding> completion) {
    session.checkClock();
    if (state != State.HELD) {
      completion.failed(notHeld());
      return;
    }
    users++;
    user = null;
    completion.succeeded(this);
  }

  /**
   * Removes a user; the last one releases the lock. The client goes on trying in the background
   * until the service answers.
   *
   * @param keepForMillis how long the lock stays taken; the longest time of all users counts
   */
  @Override
  public void release(long keepForMillis, Completion<Reply> completion) {
    session.checkClock();
    if (state == State.LOST) {
      releaseAfterLoss(completion);
      return;
    }
    keepMillis = Math.max(keepMillis, keepForMillis);
    if (state == State.RELEASED || users > 1) {
      users--;
      takesRefusal = false;
      releasedWithoutMessage(completion);
      return;
    }
    state = State.RELEASED;
    Release.Terms last =
        new Release.Terms(keepMillis, outcome, exitCode, attempt != null, workEnded, isAtMaxHold());
    if (keepMillis == 0) {
      gone();
      session.release(grant, owner, waiter, last, completion);
    } else {
      takesRefusal = keepForMillis > 0;
      session.release(grant, owner, waiter, last, new Keeping(completion));
    }
  }

  /** The caller waits for the report, because its process may exit next. */
  private void releaseAfterLoss(Completion<Reply> completion) {
    Runnable fail =
        () ->
            completion.failed(
                CallFailure.sessionLost("the lease of '" + lock() + "' was already lost"));
    if (workEnded && !lostByJob.isEmpty()) {
      session.reportWorkEnded(
          lostByJob.remove(0), Release.ANY_OWNER, cluster, () -> releaseAfterLoss(completion));
    } else if (workEnded && !unconfirmed && (loss == Loss.REVOKED || loss == Loss.SESSION_ENDED)) {
      workEnded = false;
      session.reportWorkEnded(grant, owner, cluster, fail);
    } else {
      fail.run();
    }
  }

  /**
   * A user's work has ended, and its release follows. Each user calls it at most once. A release
   * alone proves nothing, because a listener for the loss may release while the work still runs.
   */
  public void userFinished() {
    workEnded = state == State.LOST ? --working == 0 : users == 1;
  }

  /** The service confirms nothing, so only a valid lease may report success. */
  public void releasedWithoutMessage(Completion<Reply> completion) {
    if (state == State.RELEASED || stands()) {
      completion.succeeded(new Reply.Released(lock()));
    } else {
      completion.failed(notHeld());
    }
  }

  /** The application has released the lease once more, and will not come back to it. */
  @Override
  public void releasedAgain() {
    takesRefusal = false;
  }

  private void gone() {
    session.leases().remove(this);
    ended();
  }

  /**
   * The answer to a release that keeps the lock taken. The service may refuse that, and then the
   * hold stands. So the lease stays in its session until the answer comes.
   */
  private final class Keeping implements Completion<Reply> {
    private final Completion<Reply> completion;

    Keeping(Completion<Reply> completion) {
      this.completion = completion;
    }

    @Override
    public void succeeded(Reply reply) {
      gone();
      completion.succeeded(reply);
    }

    @Override
    public void failed(CallFailure failure) {
      boolean stands = failure.leavesHold() && !session.hasEnded();
      if (stands && takesRefusal) {
        keepMillis = 0;
        state = State.HELD;
        completion.failed(failure);
        resume();
        return;
      }
      takesRefusal = false;
      gone();
      completion.failed(failure);
    }

    private void resume() {
      HoldEnd known = end;
      if (lossWhileReleasing != null) {
        lost(lossWhileReleasing);
      } else if (known != null) {
        scheduleEnd(known);
      }
    }
  }

  /** Sets the lock's value. */
  @Override
  public void publish(String value, Completion<Reply> completion) {
    session.checkClock();
    if (state != State.HELD) {
      completion.failed(notHeld());
      return;
    }
    session.call(
        (id, below) -> new Request.Publish(session.id(), id, below, lock(), owner, token(), value),
        completion.onFailure(
            failure -> {
              if (failure.detail().error() == ErrorCode.NOT_HOLDER) {
                giveUp(Loss.REVOKED);
              }
            }));
  }

  void atRisk() {
    if (atRiskListeners != null) {
      List.copyOf(atRiskListeners).forEach(Runnable::run);
    }
  }

  /** Calls each listener. If one throws, the next call goes on after it. */
  void lost(Loss why) {
    if (state == State.HELD) {
      loss = why;
      state = State.LOST;
      working = users;
      workEnded = false;
      atRiskListeners = null;
    } else if (state == State.RELEASED) {
      lossWhileReleasing = why;
    }
    if (state == State.LOST) {
      tellListeners(why);
    }
    ended();
  }

  private void tellListeners(Loss why) {
    while (lossListeners != null && !lossListeners.isEmpty()) {
      lossListeners.get(0).accept(why);
      lossListeners.remove(0);
    }
  }

  private void ended() {
    session.reviewDrain();
    if (holdTimer != null) {
      holdTimer.cancel();
      holdTimer = null;
    }
    Runnable watcher = endWatcher;
    if (watcher != null) {
      endWatcher = null;
      watcher.run();
    }
  }
}
