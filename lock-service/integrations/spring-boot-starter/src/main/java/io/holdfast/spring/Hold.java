package io.holdfast.spring;

import io.holdfast.client.InvalidRequestException;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.OutcomeUnknownException;
import io.holdfast.client.UnavailableException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * The leases of one guarded call. The call is their first user, and a transaction is another; they
 * are released when the last user leaves. Safe for use by many threads.
 */
final class Hold {
  private static final System.Logger LOG = System.getLogger("io.holdfast.spring");

  /** A lease, and how long its lock stays taken after the release. */
  record Part(Lease lease, Duration keepFor) {}

  private final List<Part> parts;
  private final Consumer<Hold> watchForLoss;
  private final CompletableFuture<Boolean> lost = new CompletableFuture<>();
  private final CompletableFuture<Boolean> finished = new CompletableFuture<>();
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  private final CompletableFuture<Throwable> keptFailure = new CompletableFuture<>();
  private volatile boolean keeps = true;
  private int users = 1;

  /**
   * @param watchForLoss arranges that {@link #lose} is called
   */
  Hold(List<Part> parts, Consumer<Hold> watchForLoss) {
    this.parts = List.copyOf(parts);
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
    return keeps ? part.keepFor : Duration.ZERO;
  }

  /** The locks are free at once after the release, whatever {@code keepFor} says. */
  void keepNothing() {
    keeps = false;
  }

  /** The work has failed, and {@code keepFor} applies all the same. */
  void keepAfter(Throwable failure) {
    if (keeps) {
      keptFailure.complete(failure);
    }
  }

  /** The caller's transaction has undone the work. */
  void keepAfterRollback() {
    keepAfter(new IllegalStateException("the transaction of its caller did not commit its work"));
  }

  void onKeptFailure(Consumer<Throwable> listener) {
    CompletableFuture<Void> unused = keptFailure.thenAccept(listener);
  }

  void requireValid() {
    leases().forEach(Lease::requireValid);
  }

  void lose() {
    lost.complete(true);
  }

  void onLost(Runnable listener) {
    watchForLoss.accept(this);
    CompletableFuture<Void> unused = lost.thenRun(listener);
  }

  /** The call's own work has ended; a transaction may still keep the leases. */
  void onFinished(Runnable listener) {
    CompletableFuture<Void> unused = finished.thenRun(listener);
  }

  boolean isFinished() {
    return finished.isDone();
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
    if (!leaveAsLast()) {
      requireStillHeld();
    } else if (parts.size() == 1) {
      Part part = parts.get(0);
      try {
        part.lease.release(keepFor(part));
      } catch (RuntimeException failure) {
        notReleased(part.lease, failure);
      } finally {
        released.complete(true);
      }
    } else {
      try {
        releaseAll().join();
      } catch (CompletionException failed) {
        throw unchecked(failed);
      }
    }
  }

  CompletableFuture<Void> leaveAsync() {
    return leaveAsLast() ? releaseAll() : CompletableFuture.allOf().thenRun(this::requireStillHeld);
  }

  /** An invalid lease is no loss if the other user has released it meanwhile. */
  private synchronized void requireStillHeld() {
    if (users > 0) {
      requireValid();
    }
  }

  private CompletableFuture<Void> releaseAll() {
    return CompletableFuture.allOf(
            parts.stream().map(this::release).toArray(CompletableFuture<?>[]::new))
        .whenComplete((done, failure) -> released.complete(true));
  }

  private CompletableFuture<Boolean> release(Part part) {
    return part.lease
        .releaseAsync(keepFor(part))
        .handle(
            (done, failure) -> {
              if (failure != null) {
                notReleased(part.lease, unchecked(failure));
              }
              return true;
            });
  }

  private static void notReleased(Lease lease, RuntimeException failure) {
    if (failure instanceof OutcomeUnknownException || failure instanceof UnavailableException) {
      LOG.log(
          Level.WARNING,
          "lock '%s' is released later, at the latest when the session ends: %s"
              .formatted(lease.lock(), failure.getMessage()));
      return;
    }
    if (failure instanceof InvalidRequestException) {
      // A peer that refuses keepFor leaves the lock held.
      CompletableFuture<Void> unused = lease.releaseAsync();
    }
    throw failure;
  }

  /** The failure of a future, without the wrapper that dependent stages add. */
  static Throwable cause(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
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
