package io.holdfast.client.internal.cache;

import io.holdfast.api.LockMode;
import io.holdfast.api.Reply;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.session.Holding;
import io.holdfast.client.internal.session.LeaseCore;
import io.holdfast.client.internal.session.LeaseCore.Loss;
import io.holdfast.client.internal.session.ScopedWork;
import io.holdfast.client.internal.session.SessionCore;
import io.holdfast.client.internal.work.Workers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One use of a cached hold. It has the hold's token, and its own end and listeners. */
public final class LocalLease implements Holding {
  private final CachedHold hold;
  private final LeaseCore core;
  private final @Nullable String user;
  private volatile boolean released;
  private @Nullable List<Runnable> atRiskListeners;
  private @Nullable List<Consumer<Loss>> lossListeners;

  /** Guarded by this lease's monitor, like {@link #endReported}. */
  private @Nullable Runnable endWatcher;

  private boolean endReported;

  /**
   * @param user the waiter that it counts for in deadlock detection, or null
   */
  LocalLease(CachedHold hold, LeaseCore core, @Nullable String user) {
    this.hold = hold;
    this.core = core;
    this.user = user;
  }

  @Nullable String user() {
    return user;
  }

  @Override
  public String lock() {
    return core.lock();
  }

  @Override
  public String owner() {
    return core.owner();
  }

  @Override
  public LockMode mode() {
    return core.mode();
  }

  @Override
  public long token() {
    return core.token();
  }

  @Override
  public SessionCore session() {
    return core.session();
  }

  @Override
  public boolean isValid() {
    return !released && core.isValid();
  }

  @Override
  public boolean stands() {
    return !released && core.stands();
  }

  @Override
  public long remainingNanos() {
    return released ? 0 : core.remainingNanos();
  }

  @Override
  public boolean isHeld() {
    return !released && core.isHeld();
  }

  @Override
  public @Nullable Loss loss() {
    return released ? null : core.loss();
  }

  @Override
  public void onAtRisk(Runnable listener) {
    if (isHeld()) {
      if (atRiskListeners == null) {
        atRiskListeners = new ArrayList<>(1);
      }
      atRiskListeners.add(listener);
      if (session().isAtRisk()) {
        listener.run();
      }
    }
  }

  @Override
  public void onLost(Consumer<Loss> listener) {
    Loss known = released ? null : core.reportedLoss();
    if (known != null) {
      listener.accept(known);
    } else if (!released) {
      if (lossListeners == null) {
        lossListeners = new ArrayList<>(1);
      }
      lossListeners.add(listener);
    }
  }

  /** Any thread. */
  @Override
  public void onEnd(Runnable watcher) {
    synchronized (this) {
      if (!endReported) {
        endWatcher = watcher;
        return;
      }
    }
    watcher.run();
  }

  @Override
  public void usedBy(Object handle) {
    // A weak reference for each use would cost more than the use itself.
  }

  @Override
  public @Nullable ScopedWork beginWork(Workers workers) {
    return core.beginWork(workers);
  }

  @Override
  public void share(Completion<Holding> completion) {
    session().checkClock();
    LocalLease other = hold.share(this);
    if (other == null) {
      completion.failed(CallFailure.sessionLost("the lease of '" + lock() + "' is not held"));
    } else {
      completion.succeeded(other);
    }
  }

  /**
   * Ends the lease if that needs no message. Any thread.
   *
   * @return false if it may be lost, or if the hold must be released: call {@link #release}
   */
  public boolean releaseLocally() {
    if (released) {
      return true;
    }
    if (!core.isValid() || !hold.leaveLocally(this)) {
      return false;
    }
    reportEnd();
    return true;
  }

  @Override
  public void release(long keepForMillis, Completion<Reply> completion) {
    if (loss() != null) {
      completion.failed(CallFailure.sessionLost("the lease of '" + lock() + "' was already lost"));
      return;
    }
    hold.leave(this, completion);
    reportEnd();
  }

  @Override
  public void leaveLost() {
    hold.leaveLost(this);
  }

  /** Under the monitor of the {@link CachedLock}, before another lease can begin. */
  void markReleased() {
    released = true;
  }

  @Override
  public void releasedAgain() {
    // Only matters to a release that keeps the lock taken.
  }

  @Override
  public void endAfter(long millis, Completion<Holding> completion) {
    throw new IllegalStateException("a cached hold has no time limit");
  }

  @Override
  public void publish(String value, Completion<Reply> completion) {
    throw new IllegalStateException("a cached hold has no value");
  }

  void atRisk() {
    if (atRiskListeners != null) {
      List.copyOf(atRiskListeners).forEach(Runnable::run);
    }
  }

  /** Calls each listener. If one throws, the next call goes on after it. */
  void lost(Loss why) {
    while (lossListeners != null && !lossListeners.isEmpty()) {
      lossListeners.get(0).accept(why);
      lossListeners.remove(0);
    }
    reportEnd();
  }

  private void reportEnd() {
    Runnable watcher;
    synchronized (this) {
      endReported = true;
      watcher = endWatcher;
      endWatcher = null;
    }
    if (watcher != null) {
      watcher.run();
    }
  }
}
