package io.holdfast.spring;

import io.holdfast.client.JobRun;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.LossReason;
import io.holdfast.client.OutcomeUnknownException;
import io.holdfast.client.UnavailableException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The leases of one guarded call. The call is their first user; each {@link Step} and a transaction
 * are others. They are released when the last user leaves. Safe for use by many threads.
 */
final class Hold {
  private static final System.Logger LOG = System.getLogger("io.holdfast.spring");

  /**
   * A lease, and how long its lock stays taken after the release.
   *
   * @param endsPeriod whether the release reports the outcome of the lease's period
   */
  record Part(Lease lease, Duration keepFor, boolean endsPeriod) {
    Part(Lease lease, Duration keepFor) {
      this(lease, keepFor, false);
    }
  }

  private final List<Part> parts;
  private final Consumer<Hold> watchForLoss;
  private final CompletableFuture<LossReason> lost = new CompletableFuture<>();
  private final CompletableFuture<Boolean> finished = new CompletableFuture<>();
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  private final CompletableFuture<Throwable> failed = new CompletableFuture<>();
  private final CompletableFuture<Boolean> entered = new CompletableFuture<>();
  private final Activity activity = new Activity();
  private final Turns turns = new Turns();
  private final Progress progress = new Progress();
  private final boolean keepsAfterFailure;

  private volatile @Nullable Thread caller;
  private volatile boolean cancelled;
  private volatile boolean keeps = true;

  /** The method's last run succeeded after the call had failed, and nothing has failed since. */
  private volatile boolean succeededLate;

  /** The method's last run was rolled back, or a future in its result has failed. */
  private volatile boolean undone;

  private volatile boolean mayGiveBack;

  /**
   * A loss or a close has cancelled its future or subscription. The work behind that may still run.
   */
  private volatile boolean mayOutlastRelease;

  private boolean watched;
  private int users = 1;

  /**
   * @param watchForLoss arranges that {@link #lose} is called
   */
  Hold(List<Part> parts, boolean keepsAfterFailure, Consumer<Hold> watchForLoss) {
    this.parts = List.copyOf(parts);
    this.keepsAfterFailure = keepsAfterFailure;
    this.watchForLoss = watchForLoss;
  }

  List<Part> parts() {
    return parts;
  }

  List<Lease> leases() {
    return parts.stream().map(Part::lease).toList();
  }

  /** How long the lock of a part stays taken after the release. */
  Duration keepFor(Part part) {
    boolean kept = keeps || (succeededLate && !undone);
    return kept && (keepsAfterFailure || !isCutShort(part)) ? part.keepFor : Duration.ZERO;
  }

  /** Work that returns after this may have stopped early, so it is no success. */
  private static boolean isCutShort(Part part) {
    return !part.lease.isValid() && !part.lease.isReleased();
  }

  boolean isCutShort() {
    return parts.stream().anyMatch(Hold::isCutShort);
  }

  /** Whether a publisher must be cancelled now. */
  boolean cancelsIfCutShort() {
    boolean isCutShort = isCutShort();
    if (isCutShort) {
      mayOutlastRelease = true;
    }
    return isCutShort;
  }

  /**
   * From now on, closing the client frees no lock before the last user has left.
   *
   * @param thread the one that runs the work, if it is tied to one
   * @throws LeaseLostException if the client has begun to close
   */
  void beginWork(@Nullable Thread thread) {
    parts.forEach(part -> part.lease.scoped(thread));
  }

  Activity activity() {
    return activity;
  }

  void calledBy(Thread thread) {
    caller = thread;
  }

  boolean isCalledBy(Thread thread) {
    return thread.equals(caller);
  }

  /** The call has passed all other advice. */
  void enter() {
    entered.complete(true);
    progress.begin();
    succeededLate = false;
    undone = false;
  }

  /** The listener runs on the method's thread, before its first run. */
  void onEntered(Runnable listener) {
    CompletableFuture<Void> unused = entered.thenRun(listener);
  }

  /** If advice had given up on this run, the work is done although the call has failed. */
  void methodSucceeded() {
    succeededLate = failed.isDone();
    progress.succeed();
  }

  /**
   * For a thread on which work has ended normally. Code that is interrupted commonly restores the
   * flag and returns, so such a run does not complete its period.
   */
  void failIfInterrupted() {
    if (!Thread.currentThread().isInterrupted() || progress.isVoid()) {
      return;
    }
    for (Part part : parts) {
      if (part.endsPeriod && part.lease.isValid()) {
        progress.makeVoid();
        warnOfFailure(part.lease, "its thread was interrupted, so its work may be unfinished");
      }
    }
  }

  private static void warnOfFailure(Lease lease, String why) {
    LOG.log(
        Level.WARNING,
        "attempt %d at period %s of '%s' counts as failed: %s"
            .formatted(lease.attempt(), lease.period().orElseThrow(), lease.lock(), why));
  }

  Progress progress() {
    return progress;
  }

  /** The method may give its period back, and its transaction then still ends normally. */
  void allowGivingBack() {
    mayGiveBack = true;
  }

  /** The work of the last run is void, whatever the method itself reports. */
  void undone() {
    undone = true;
  }

  Turns turns() {
    return turns;
  }

  /** The subscriber has cancelled, which is neither a failure nor a success. */
  void cancelled() {
    cancelled = true;
    endWithoutSuccess();
  }

  private void endWithoutSuccess() {
    if (!entered.isDone() || !keepsAfterFailure) {
      keeps = false;
    }
  }

  /** Nothing is kept for a call that other advice rejected. */
  void failed(Throwable thrown) {
    endWithoutSuccess();
    succeededLate = false;
    progress.callFailed();
    failed.complete(thrown);
  }

  /** The caller's transaction has undone the work. A cancellation causes that too. */
  void rolledBack() {
    if (!cancelled) {
      failed(new IllegalStateException("the transaction of its caller did not commit its work"));
    }
  }

  void onFailure(Consumer<Throwable> listener) {
    CompletableFuture<Void> unused = failed.thenAccept(listener);
  }

  /** A lease that the method has released by itself is not lost. */
  void requireNoLoss() {
    leases().stream().filter(lease -> !lease.isReleased()).forEach(Lease::requireValid);
  }

  void requireValid() {
    if (mayGiveBack) {
      requireNoLoss();
    } else {
      leases().forEach(Lease::requireValid);
    }
  }

  void lose(LossReason reason) {
    lost.complete(reason);
  }

  boolean isLost() {
    return lost.isDone();
  }

  private synchronized boolean watchAsFirst() {
    boolean first = !watched;
    watched = true;
    return first;
  }

  /** The work should stop, because a lease is lost or the client is closing. */
  void onStop(Runnable listener) {
    CompletableFuture<Void> unused = loss().thenRun(listener);
  }

  /**
   * A lock is gone. Not called for a closing client, whose locks stand: a cancelled future or
   * subscription would end, and so free them, while the work behind it still runs.
   */
  void onLost(Runnable listener) {
    CompletableFuture<Void> unused =
        loss()
            .thenAccept(
                reason -> {
                  if (reason != LossReason.CLOSED) {
                    mayOutlastRelease = true;
                    listener.run();
                  }
                });
  }

  private CompletableFuture<LossReason> loss() {
    if (watchAsFirst()) {
      watchForLoss.accept(this);
    }
    return lost;
  }

  /** The call has its outcome; a step or a transaction may still keep the leases. */
  void onFinished(Runnable listener) {
    CompletableFuture<Void> unused = finished.thenRun(listener);
  }

  boolean isFinished() {
    return finished.isDone();
  }

  /** Whether the outcome for the caller is settled. */
  boolean isAnswered() {
    return finished.isDone() || failed.isDone();
  }

  void onReleased(Runnable listener) {
    CompletableFuture<Void> unused = released.thenRun(listener);
  }

  /** Adds a user, who must leave; false if the last one has left. */
  synchronized boolean retain() {
    if (users == 0) {
      return false;
    }
    users++;
    return true;
  }

  synchronized boolean isInUse() {
    return users > 0;
  }

  private synchronized boolean leaveAsLast() {
    return --users == 0;
  }

  /**
   * Ends the call's use, and waits for the release if it was the last.
   *
   * @throws LeaseLostException if a lease was lost
   */
  void finish() {
    if (finished.complete(true)) {
      leave();
    }
  }

  /** As {@link #finish}, without waiting. Only the first call counts. */
  CompletableFuture<Void> finishAsync() {
    return finished.complete(true) ? leaveAsync() : CompletableFuture.allOf();
  }

  /** For a call whose caller has gone. */
  void abandon() {
    CompletableFuture<Void> unused = finishAsync();
  }

  /**
   * @throws LeaseLostException if a lease was lost
   */
  void leave() {
    if (!leaveAsLastOrValid()) {
      return;
    }
    if (parts.size() == 1 && !mayOutlastRelease) {
      Part part = parts.get(0);
      try {
        if (!part.endsPeriod) {
          part.lease.finish(keepFor(part));
        } else if (recordsSuccess(part)) {
          failedIfCutShort(part).succeed();
        } else {
          releaseWithoutSuccess(part);
        }
      } finally {
        released.complete(true);
      }
    } else {
      try {
        releaseAll().join();
      } catch (CompletionException failure) {
        throw unchecked(failure);
      }
    }
  }

  /**
   * A closing client would still record a success. After this release, the attempt to do so throws.
   */
  private static Lease failedIfCutShort(Part part) {
    if (isCutShort(part)) {
      CompletableFuture<Void> unused = part.lease.releaseAsync();
    }
    return part.lease;
  }

  private void releaseWithoutSuccess(Part part) {
    warnIfReleasedByWork(part);
    try {
      if (progress.hasBegun()) {
        part.lease.release();
      } else {
        part.lease.giveBack();
      }
    } catch (RuntimeException failure) {
      notReleased(part.lease, failure);
    }
  }

  /** A success that may be unrecorded is thrown, unlike a release that is merely late. */
  private boolean recordsSuccess(Part part) {
    return progress.hasSucceeded() && !part.lease.isReleased();
  }

  private void warnIfReleasedByWork(Part part) {
    if (progress.hasSucceeded()
        && part.lease.reportedOutcome().orElse(null) == JobRun.Outcome.FAILED) {
      warnOfFailure(
          part.lease,
          "the method released or closed its own lease, so the period can run again. Leave the release to @HoldfastLock");
    }
  }

  /** For a user without a caller, who could be told of a loss. */
  void leaveUnheard() {
    if (leaveAsLast()) {
      CompletableFuture<Void> unused =
          releaseAll()
              .whenComplete(
                  (done, thrown) -> {
                    if (thrown != null) {
                      LOG.log(
                          Level.WARNING,
                          "after its caller was answered, work ended under %s: %s"
                              .formatted(this, cause(thrown).getMessage()));
                    }
                  });
    }
  }

  CompletableFuture<Void> leaveAsync() {
    try {
      return leaveAsLastOrValid() ? releaseAll() : CompletableFuture.allOf();
    } catch (LeaseLostException lostBefore) {
      return CompletableFuture.failedFuture(lostBefore);
    }
  }

  /**
   * The last user learns of a loss from the release. Any other checks before that can begin.
   *
   * @throws LeaseLostException if it is not the last and a lease was lost; it has left all the same
   */
  private synchronized boolean leaveAsLastOrValid() {
    boolean last = leaveAsLast();
    if (!last) {
      requireValid();
    }
    return last;
  }

  private CompletableFuture<Void> releaseAll() {
    return CompletableFuture.allOf(
            parts.stream().map(this::release).toArray(CompletableFuture<?>[]::new))
        .whenComplete((done, failure) -> released.complete(true));
  }

  private CompletableFuture<?> release(Part part) {
    if (!part.endsPeriod) {
      return mayOutlastRelease && isCutShort(part)
          ? leaveLost(part.lease, keepFor(part))
          : part.lease.finishAsync(keepFor(part));
    }
    if (recordsSuccess(part)) {
      return failedIfCutShort(part).succeedAsync();
    }
    warnIfReleasedByWork(part);
    return (progress.hasBegun() ? part.lease.releaseAsync() : part.lease.giveBackAsync())
        .handle(
            (done, failure) -> {
              if (failure != null) {
                notReleased(part.lease, unchecked(failure));
              }
              return true;
            });
  }

  /** Unlike {@link Lease#finish}, it leaves the delay of a forced release in place. */
  private static CompletableFuture<?> leaveLost(Lease lease, Duration keepFor) {
    CompletableFuture<Void> loss = CompletableFuture.runAsync(lease::requireValid, Runnable::run);
    return lease.releaseAsync(keepFor).handle((done, failure) -> true).thenCompose(left -> loss);
  }

  private static void notReleased(Lease lease, RuntimeException failure) {
    if (failure instanceof OutcomeUnknownException || failure instanceof UnavailableException) {
      LOG.log(
          Level.WARNING,
          "lock '%s' is released later, at the latest when the session ends: %s"
              .formatted(lease.lock(), failure.getMessage()));
      return;
    }
    throw failure;
  }

  /** The failure of a future, without the wrapper that dependent stages add. */
  static Throwable cause(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }

  /** Waits for a future, and throws its failure without a wrapper. */
  static void await(CompletableFuture<?> future) throws InterruptedException {
    try {
      future.get();
    } catch (ExecutionException failure) {
      throw unchecked(new CompletionException(failure.getCause()));
    }
  }

  private static RuntimeException unchecked(Throwable failure) {
    return cause(failure) instanceof RuntimeException cause
        ? cause
        : new CompletionException(failure);
  }

  @Override
  public String toString() {
    return leases().toString();
  }
}
