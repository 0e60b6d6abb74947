package io.holdfast.client;

import io.holdfast.api.Skip;
import io.holdfast.client.internal.ClientCore;
import io.holdfast.client.internal.acquiring.Acquisition;
import io.holdfast.client.internal.acquiring.Acquisition.Wish;
import io.holdfast.client.internal.cache.LocalLease;
import io.holdfast.client.internal.cache.LockCache;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.session.Holding;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One acquire of the application, as a blocking call or a future. An interrupt or the completion of
 * the future withdraws it. If the lock was granted all the same, the client releases it.
 *
 * @param <L> the result for the application: a lease or a group of leases
 */
final class Competition<L> {
  private final DistributedLock.Context context;

  /** What the service is asked for. A blocking acquire first removes the locks that it reuses. */
  private Wish wish;

  private final Function<List<Lease>, L> join;
  private final Consumer<L> giveBack;
  private final boolean standsBy;
  private volatile @Nullable Acquisition acquisition;

  Competition(
      DistributedLock.Context context,
      Wish wish,
      Function<List<Lease>, L> join,
      Consumer<L> giveBack) {
    this(context, wish, join, giveBack, false);
  }

  Competition(
      DistributedLock.Context context,
      Wish wish,
      Function<List<Lease>, L> join,
      Consumer<L> giveBack,
      boolean standsBy) {
    this.standsBy = standsBy;
    this.context = context;
    this.wish = wish;
    this.join = join;
    this.giveBack = giveBack;
  }

  /** The result for the application; empty if the lock was not granted in time. */
  private Optional<L> joined(List<? extends Holding> cores) {
    return cores.isEmpty() ? Optional.empty() : Optional.of(join.apply(leases(cores)));
  }

  private List<Lease> leases(List<? extends Holding> cores) {
    // Spares the usual case a stream.
    return cores.size() == 1
        ? List.of(lease(cores.get(0)))
        : cores.stream().map(this::lease).toList();
  }

  /** Why the period was not granted, once the result is empty; null if the service has not said. */
  @Nullable Skip skip() {
    Acquisition known = acquisition;
    return known == null ? null : known.skip();
  }

  private Lease lease(Holding core) {
    Lease lease = new Lease(context.calls(), core);
    core.usedBy(lease);
    return lease;
  }

  /** Waits even if interrupted, and keeps its place in the queue. */
  Optional<L> awaitUninterruptibly() {
    return await(attempt -> Calls.join(attempt.found));
  }

  Optional<L> await() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException("interrupted before " + wish.locks() + " was requested");
    }
    return await(
        attempt -> {
          try {
            return context.calls().get(attempt.found);
          } catch (InterruptedException interrupted) {
            context.calls().inside(attempt::abandon);
            throw interrupted;
          }
        });
  }

  private <E extends Exception> Optional<L> await(
      LockedFunction<Attempt, List<? extends Holding>, E> outcome) throws E {
    int wanted = wish.locks().size();
    List<Lease> leases = new ArrayList<>(context.listeners().reuse(context, wish));
    try {
      if (leases.size() < wanted) {
        leaveOut(leases);
        context.listeners().beforeAcquire(wish);
        leases.addAll(leases(ask(outcome)));
      }
    } finally {
      if (leases.size() < wanted) {
        leases.forEach(Lease::releaseUnheard);
      }
    }
    if (leases.size() < wanted) {
      return Optional.empty();
    }
    context.listeners().acquired(leases);
    return Optional.of(join.apply(leases));
  }

  private void leaveOut(List<Lease> reused) {
    if (!reused.isEmpty()) {
      List<String> missing = new ArrayList<>(wish.locks());
      reused.forEach(lease -> missing.remove(lease.lock()));
      wish = new Wish(missing, wish.all(), wish.terms(), wish.waitMillis());
    }
  }

  private <E extends Exception> List<? extends Holding> ask(
      LockedFunction<Attempt, List<? extends Holding>, E> outcome) throws E {
    Begun begun = new Begun(ThreadNames.current());
    if (begun.hit != null) {
      return List.of(begun.hit);
    }
    Attempt attempt = new Attempt(begun);
    attempt.begin();
    return outcome.call(attempt);
  }

  /** Inside the core. A task of its own would come after the waiter's next acquire. */
  private void giveBackNow(List<? extends Holding> cores) {
    cores.forEach(core -> lease(core).releaseUnheardNow());
  }

  /**
   * The part of an acquire that runs on the application's thread. For a cached lock that may be
   * all.
   */
  private final class Begun {
    private final @Nullable String waiter;
    private final Observed observed = Observed.begin(context.observer(), wish);
    private final LockCache.@Nullable Arrival arrival;

    /** Null unless the lock was taken from the cache. */
    private final @Nullable LocalLease hit;

    /**
     * @param waiter the thread that waits, or null
     */
    Begun(@Nullable String waiter) {
      this.waiter = waiter;
      this.arrival =
          wish.terms().cached()
              ? context
                  .calls()
                  .cache()
                  .arrive(context.session(), wish.locks().get(0), wish.terms(), waiter)
              : null;
      this.hit = arrival == null ? null : arrival.lease();
      if (hit != null) {
        observed.granted(List.of(hit));
      }
    }

    /**
     * Goes on inside the core.
     *
     * @return withdraws the acquire
     */
    Runnable proceed(Completion<List<? extends Holding>> completion) {
      Wish traced = wish.tracedBy(observed.traceparent());
      if (arrival != null) {
        return context.calls().cache().acquire(arrival, traced, waiter, completion);
      }
      if (standsBy) {
        context.calls().shutdown().watch();
        CallFailure stopping = context.calls().shutdown().reason();
        if (stopping != null) {
          completion.failed(stopping);
          return () -> {};
        }
      }
      ClientCore core = context.calls().core();
      Acquisition begun =
          standsBy
              ? core.standBy(context.session(), traced, waiter, completion)
              : core.acquire(context.session(), traced, waiter, completion);
      acquisition = begun;
      return begun::withdraw;
    }
  }

  /** A synchronous acquire. */
  private final class Attempt {
    private final CompletableFuture<List<? extends Holding>> found = new CompletableFuture<>();
    private final Begun begun;
    private @Nullable Runnable withdrawal;

    Attempt(Begun begun) {
      this.begun = begun;
    }

    void begin() {
      context
          .calls()
          .start(begun.observed.before(Calls.completing(found, Failures::exception)), this::start);
    }

    private void start(Completion<List<? extends Holding>> completion) {
      withdrawal = begun.proceed(completion);
    }

    /** Runs inside the core, so that no lock is granted meanwhile. */
    void abandon() {
      begun.observed.withdrawn();
      if (withdrawal != null) {
        withdrawal.run();
      }
      if (found.isDone() && !found.isCompletedExceptionally()) {
        giveBackNow(found.join());
      }
    }
  }

  /**
   * Without waiting.
   *
   * @param result makes the result of the future; may throw {@link AcquireTimeoutException} or
   *     {@link ClientClosedException}
   */
  <R> CompletableFuture<R> start(Function<Optional<L>, ? extends R> result) {
    AcquireFuture<R> future = new AcquireFuture<>();
    start(result, future, Runnable::run);
    return future;
  }

  /** The same for a future that has its dependents already, so that they all run as callbacks. */
  <R> void start(Function<Optional<L>, ? extends R> result, AcquireFuture<R> future) {
    start(result, future, context.calls().callbacks()::complete);
  }

  /**
   * @param onHit completes the future if the lock is taken from the cache
   */
  private <R> void start(
      Function<Optional<L>, ? extends R> result, AcquireFuture<R> future, Executor onHit) {
    Begun begun = new Begun(null);
    LocalLease hit = begun.hit;
    if (hit != null) {
      Optional<L> found = joined(List.of(hit));
      onHit.execute(() -> hand(found, result, future));
      return;
    }
    new Pending<>(begun, result, future).begin();
  }

  /** An asynchronous acquire. */
  private final class Pending<R> implements Completion<List<? extends Holding>> {
    private final Begun begun;
    private final Function<Optional<L>, ? extends R> result;
    private final AcquireFuture<R> future;

    /** The outcome on its way to the future. The callback or the withdrawal takes it. */
    private final AtomicReference<@Nullable List<? extends Holding>> found =
        new AtomicReference<>();

    private volatile boolean ended;
    private @Nullable Runnable withdrawal;

    Pending(Begun begun, Function<Optional<L>, ? extends R> result, AcquireFuture<R> future) {
      this.begun = begun;
      this.result = result;
      this.future = future;
    }

    void begin() {
      context.calls().start(begun.observed.before(this), it -> withdrawal = begun.proceed(it));
      future.beforeCompletion(
          () -> {
            // A test's runtime runs the next callback within this call, so they would all nest.
            if (!ended) {
              context.calls().inside(this::abandon);
            }
          });
    }

    @Override
    public void succeeded(List<? extends Holding> cores) {
      found.set(cores);
      context.calls().callbacks().complete(this::deliver);
    }

    private void deliver() {
      ended = true;
      List<? extends Holding> cores = found.getAndSet(null);
      if (cores != null) {
        hand(joined(cores), result, future);
      }
    }

    @Override
    public void failed(CallFailure failure) {
      ended = true;
      context
          .calls()
          .callbacks()
          .complete(() -> future.completeExceptionally(Failures.exception(failure)));
    }

    /** Runs inside the core, so that no lock is granted meanwhile. */
    private void abandon() {
      begun.observed.withdrawn();
      if (withdrawal != null) {
        withdrawal.run();
      }
      List<? extends Holding> cores = found.getAndSet(null);
      if (cores != null) {
        giveBackNow(cores);
      }
    }
  }

  private <R> void hand(
      Optional<L> found, Function<Optional<L>, ? extends R> result, CompletableFuture<R> future) {
    boolean taken;
    try {
      taken = future.complete(result.apply(found));
    } catch (AcquireTimeoutException | ClientClosedException refused) {
      taken = future.completeExceptionally(refused);
    }
    if (!taken) {
      found.ifPresent(giveBack);
    }
  }
}
