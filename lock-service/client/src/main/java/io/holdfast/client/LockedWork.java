package io.holdfast.client;

import io.holdfast.api.RunOutcome;
import io.holdfast.client.internal.common.ClientLog;
import io.holdfast.client.internal.work.ReturnedWork;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the application's work under leases and releases them after it: on every path, and on none
 * before the work has ended.
 */
final class LockedWork {
  private static final Set<String> PUBLISHERS =
      Set.of(
          Flow.Publisher.class.getName(),
          "org.reactivestreams.Publisher",
          "kotlinx.coroutines.flow.Flow");

  private static final ClassValue<Boolean> IS_PUBLISHER =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return PUBLISHERS.contains(type.getName())
              || Stream.concat(
                      Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                  .anyMatch(this::get);
        }
      };

  private static final ReturnedWork RETURNED =
      new ReturnedWork(
          value -> IS_PUBLISHER.get(value.getClass()),
          value ->
              new IllegalStateException(
                  "the work returned a "
                      + value.getClass().getName()
                      + ", which the lock cannot cover. Wait for it inside the work, or return a"
                      + " CompletableFuture of its completion, such as mono.toFuture()"),
          future -> {});

  private LockedWork() {}

  /** Completes after all futures inside the value, with whether they succeeded. */
  static CompletableFuture<Boolean> succeeds(@Nullable Object value) {
    return RETURNED.succeeds(value);
  }

  /** The same work as a function, whose result means nothing. */
  static <L, E extends Exception> LockedFunction<L, Boolean, E> function(LockedAction<L, E> work) {
    Objects.requireNonNull(work, "work");
    return held -> {
      work.run(held);
      return true;
    };
  }

  /** Logs that work is skipped because its lock is not free, and returns false. */
  static boolean skip(String lock) {
    ClientLog.log(
        Level.INFO,
        "the work was skipped: lock '" + lock + "' is in use, or kept after an earlier run",
        null);
    return false;
  }

  /**
   * Runs the work on this thread.
   *
   * @param held the leases as the work receives them
   */
  static <L, T extends @Nullable Object, E extends Exception> T call(
      L held, List<Lease> leases, Keep keep, LockedFunction<? super L, T, E> work) throws E {
    return call(held, leases, keep, work, () -> {});
  }

  private static <L, T extends @Nullable Object, E extends Exception> T call(
      L held,
      List<Lease> leases,
      Keep keep,
      LockedFunction<? super L, T, E> work,
      Runnable beforeRelease)
      throws E {
    T result;
    boolean succeeded;
    try {
      try {
        result = begin(held, leases, Thread.currentThread(), work);
        succeeded = RETURNED.await(result);
      } finally {
        beforeRelease.run();
      }
    } catch (Throwable thrown) {
      LeaseLostException lost = release(leases, keep, false).await();
      if (lost != null) {
        thrown.addSuppressed(lost);
      }
      throw thrown;
    }
    LeaseLostException lost = release(leases, keep, succeeded).await();
    if (lost != null) {
      throw Failures.here(lost);
    }
    return result;
  }

  /** Work that returns after it was told to stop may be unfinished. */
  private static FinalRelease release(List<Lease> leases, Keep keep, boolean returned) {
    boolean succeeded = returned;
    for (Lease lease : leases) {
      succeeded &= !lease.isStopping();
    }
    try {
      return new FinalRelease(leases, keep.after(succeeded));
    } catch (IllegalStateException cannotKeep) { // A reused hold can be a cached one.
      leases.forEach(Lease::releaseUnheard);
      throw cannotKeep;
    }
  }

  /** The work gets a share of the thread's lease, which outlasts the unlock and reports a loss. */
  static <T extends @Nullable Object, E extends Exception> T call(
      ThreadLock lock, Duration wait, LockedFunction<? super Lease, T, E> work)
      throws E, InterruptedException {
    Objects.requireNonNull(work, "work");
    long millis = DistributedLock.waitMillis(wait);
    if (!lock.tryLock(millis < 0 ? Long.MAX_VALUE : millis, TimeUnit.MILLISECONDS)) {
      throw Failures.timeout(lock instanceof LockView view ? view.name() : lock.toString());
    }
    Lease share;
    try {
      share = lock.lease().share();
    } catch (RuntimeException lost) {
      unlock(lock);
      throw lost;
    }
    return call(share, List.of(share), Keep.NONE, work, () -> unlock(lock));
  }

  private static void unlock(ThreadLock lock) {
    try {
      lock.unlock();
    } catch (HoldfastException ignored) {
      // The release of the share reports a loss, and an unanswered release is retried.
    }
  }

  /**
   * Calls the work, unless a lease was lost since the grant.
   *
   * @param thread see {@link Lease#scoped}
   */
  private static <L, T extends @Nullable Object, E extends Exception> T begin(
      L held, List<Lease> leases, @Nullable Thread thread, LockedFunction<? super L, T, E> work)
      throws E {
    try {
      for (Lease lease : leases) {
        lease.scoped(thread).requireValid();
      }
    } catch (LeaseLostException lost) {
      leases.forEach(lease -> lease.endsAs(RunOutcome.GIVEN_BACK));
      throw lost;
    }
    List<CurrentLease.Scope> scopes = leases.stream().map(CurrentLease::enter).toList();
    try {
      return work.call(held);
    } finally {
      scopes.forEach(CurrentLease.Scope::close);
    }
  }

  /**
   * Starts the work as a callback of the grant.
   *
   * @param acquire starts an acquire that completes the given future and is withdrawn with it
   * @param leases none for an answer that grants nothing
   */
  static <L, T extends @Nullable Object> CompletableFuture<T> callAsync(
      Consumer<AcquireFuture<L>> acquire,
      Function<L, List<Lease>> leases,
      Keep keep,
      Function<? super L, ? extends CompletionStage<T>> work) {
    Objects.requireNonNull(work, "work");
    AcquireFuture<T> result = new AcquireFuture<>();
    AcquireFuture<L> granted = new AcquireFuture<>();
    CompletableFuture<L> unused =
        granted.whenComplete(
            (held, failure) -> {
              if (failure != null) {
                result.completeExceptionally(failure);
              } else if (result.isDone()) {
                leases.apply(held).forEach(Lease::releaseUnheard);
              } else {
                start(held, leases.apply(held), keep, work, result);
              }
            });
    // A cancellation is not passed on to the work: that would complete its future, not stop it.
    result.beforeCompletion(granted::withdraw);
    acquire.accept(granted);
    return result;
  }

  private static <L, T extends @Nullable Object> void start(
      L held,
      List<Lease> leases,
      Keep keep,
      Function<? super L, ? extends CompletionStage<T>> work,
      CompletableFuture<T> result) {
    CompletionStage<T> stage;
    try {
      stage = begin(held, leases, null, work::apply);
      Objects.requireNonNull(stage, "the work of callAsync returned null instead of a future");
    } catch (Throwable thrown) {
      stage = CompletableFuture.failedFuture(thrown);
    }
    CompletionStage<Ended<T>> unused =
        stage
            .thenCompose(
                value -> RETURNED.succeeds(value).thenApply(all -> new Ended<>(value, all)))
            .whenComplete(
                (ended, failure) -> {
                  if (leases.isEmpty()) {
                    complete(result, ended, failure, null);
                  } else {
                    release(leases, keep, failure == null && ended.succeeded())
                        .then(lost -> complete(result, ended, failure, lost));
                  }
                });
  }

  /**
   * @param succeeded whether all futures inside the value succeeded too
   */
  private record Ended<T extends @Nullable Object>(T value, boolean succeeded) {}

  private static <T extends @Nullable Object> void complete(
      CompletableFuture<T> result,
      Ended<T> ended,
      @Nullable Throwable failure,
      @Nullable LeaseLostException lost) {
    if (failure != null) {
      Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
      Throwable own = cause == null ? failure : cause;
      if (lost != null) {
        own.addSuppressed(lost);
      }
      result.completeExceptionally(own);
    } else if (lost != null) {
      result.completeExceptionally(lost);
    } else {
      result.complete(ended.value());
    }
  }
}
