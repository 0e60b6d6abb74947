package io.holdfast.client;

import io.holdfast.api.Reply;
import io.holdfast.client.internal.common.ClientLog;
import io.holdfast.client.internal.common.Ignored;
import io.holdfast.client.internal.session.LeaseCore;
import io.holdfast.client.internal.session.ScopedWork;
import io.holdfast.client.internal.work.Workers;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A term that is tied to its work: it ends when the work fails, the work is notified when it ends,
 * and the hold is released only after the work has stopped.
 *
 * <p>The term itself and each call of the work count as one step in progress. The thread that ends
 * the last step stops the work. Neither the work nor the core is called under the monitor.
 */
final class WorkTerm {
  /** What the candidate does after a term. */
  enum Next {
    CAMPAIGN,
    /** The term was resigned, which work may do whenever it fails. */
    CAMPAIGN_AT_LIMITED_RATE,
    BACK_OFF,
    CLOSE
  }

  private interface Call {
    void run() throws Exception;
  }

  private record End(LossReason reason, Next next, long atNanos) {}

  private final Calls calls;
  private final LeaseCore won;
  private final BiFunction<Leadership, WorkTerm, TermWork> factory;
  private final Executor background;

  /** The term's own use of the hold, which outlasts the work's lease. */
  private final Lease hold;

  /** The threads that are in a call of the work. */
  private final List<Thread> threads = new CopyOnWriteArrayList<>();

  private final ScopedWork scope;
  private final CompletableFuture<Next> stopped = new CompletableFuture<>();
  private final CompletableFuture<Reply> released = new CompletableFuture<>();
  private volatile @Nullable End end;

  /** Whether {@link #isLeader} has been false, as it is for a moment after a system suspend. */
  private volatile boolean doubted;

  /** Guarded by this, as the next two. At first, the term and its preparation. */
  private int steps = 2;

  private @Nullable TermWork started;
  private @Nullable Thread starting;

  WorkTerm(Calls calls, LeaseCore won, BiFunction<Leadership, WorkTerm, TermWork> factory) {
    this.calls = calls;
    this.won = won;
    this.hold = new Lease(calls, won);
    this.factory = factory;
    this.scope =
        Objects.requireNonNull(
            won.beginWork(new Workers(threads)), "a closing session has no waits");
    this.background = calls.callbacks()::alarm;
  }

  /** Inside the core, as is the one call of {@code over}. */
  void begin(Consumer<Next> over) {
    won.onEnd(
        () -> {
          if (isLost()) {
            background.execute(() -> end(Next.CAMPAIGN, Runnable::run, true));
            // The service may still have the hold. Deposed work gets a TTL to stop.
            calls.later(won.session().ttlNanos(), () -> hold.release(0, Ignored.INSTANCE));
          }
          CompletableFuture<Void> unused = stopped.thenAccept(over);
        });
    background.execute(this::prepare);
  }

  private void prepare() {
    call(
        () -> {
          Lease lease = new Lease(calls, won, this::leaseReleased);
          TermWork work = factory.apply(new Leadership(lease, this), this);
          work.schedule(() -> start(work));
        });
    stepEnded(Runnable::run);
  }

  private void start(TermWork work) {
    synchronized (this) {
      if (end != null || isLost() || started != null) {
        return;
      }
      steps++;
      started = work;
      starting = Thread.currentThread();
    }
    call(
        () -> {
          try {
            work.start();
          } finally {
            startEnded();
          }
        });
    stepEnded(Runnable::run);
  }

  private synchronized void startEnded() {
    starting = null;
    if (end != null) {
      boolean unused = Thread.interrupted(); // It must not cut the stop short.
    }
  }

  private void call(Call call) {
    threads.add(Thread.currentThread());
    try {
      call.run();
    } catch (Throwable thrown) {
      failed(thrown);
    } finally {
      threads.remove(Thread.currentThread());
    }
  }

  private void failed(Throwable thrown) {
    if (!isLost() && end(Next.BACK_OFF, background, true)) {
      log(Level.ERROR, "has failed; resigning, and campaigning again after a pause", thrown);
    } else if (!(thrown instanceof InterruptedException
        || thrown.getCause() instanceof InterruptedException)) {
      log(Level.WARNING, "threw an exception after the end of its term", thrown);
    }
  }

  /** Blocking work has returned. It is complete unless it had a reason to give up. */
  void workReturned() {
    if (!isLeader() || doubted) {
      beginResignation();
    } else if (end(Next.CLOSE, background, false)) {
      log(Level.INFO, "has returned while it was leading; leaving the election", null);
    }
  }

  boolean isLeader() {
    boolean leads = end == null && won.isValid();
    if (!leads) {
      doubted = true;
    }
    return leads;
  }

  /** Inside the core. */
  private void leaseReleased() {
    doubted = true;
    background.execute(this::beginResignation);
  }

  void resign(Lease lease) {
    if (isLost()) {
      throw lease.lost();
    }
    resignQuietly();
  }

  /** The wait for the work is limited, because its stop may be waiting for the caller. */
  void resignQuietly() {
    beginResignation();
    if (canBeAwaited() && !isLost()) {
      calls.awaitBriefly(released);
    }
  }

  private boolean isLost() {
    return won.loss() != null;
  }

  private void beginResignation() {
    boolean byWork = threads.contains(Thread.currentThread());
    end(Next.CAMPAIGN_AT_LIMITED_RATE, background, !byWork);
  }

  /**
   * Ends the term voluntarily, unless it has ended.
   *
   * @param stopper runs the application's code that is due now
   */
  void end(Executor stopper) {
    end(Next.CLOSE, stopper, true);
  }

  /**
   * Returns whether this call has ended the term. An interrupt may block, so this runs outside the
   * core once the work has started.
   */
  private boolean end(Next next, Executor stopper, boolean cancel) {
    LeaseCore.Loss loss = won.loss();
    LossReason reason = loss == null ? LossReason.CLOSED : LossReason.of(loss);
    TermWork cancelled;
    synchronized (this) {
      if (end != null) {
        return false;
      }
      end = new End(reason, next, calls.nanoTime());
      if (starting != null) {
        starting.interrupt();
      }
      cancelled = cancel && starting != null ? started : null;
    }
    calls.inside(() -> calls.later(calls.requestTimeoutNanos(), this::reportIfRunning));
    if (cancelled == null) {
      stepEnded(stopper);
    } else {
      stopper.execute(
          () -> {
            call(() -> cancelled.cancel(reason));
            stepEnded(Runnable::run);
          });
    }
    calls.inside(() -> {}); // In virtual time, only a task runs the pending callbacks.
    return true;
  }

  private void stepEnded(Executor stopper) {
    TermWork last;
    End how;
    synchronized (this) {
      how = end;
      if (--steps > 0 || how == null) {
        return;
      }
      last = started;
    }
    if (last == null) {
      hold.finished();
      release(how.next());
    } else {
      stopper.execute(() -> stop(last, how));
    }
  }

  private void stop(TermWork work, End how) {
    CompletionStage<?> stopping;
    threads.add(Thread.currentThread());
    try {
      stopping = Objects.requireNonNull(work.stop(how.reason()), "stop returned null");
    } catch (Throwable thrown) {
      stopping = CompletableFuture.failedFuture(thrown);
    } finally {
      threads.remove(Thread.currentThread());
    }
    CompletionStage<?> unused =
        stopping.whenComplete(
            (done, thrown) -> {
              if (thrown != null) {
                log(Level.ERROR, "failed to stop, and may overlap with the next leader's", thrown);
              } else {
                hold.finished();
              }
              release(thrown == null ? how.next() : Next.BACK_OFF);
            });
  }

  private void release(Next next) {
    calls.inside(
        () -> {
          hold.release(0, Calls.completing(released, hold::exception));
          scope.end();
          stopped.complete(next);
        });
  }

  private void reportIfRunning() {
    if (!stopped.isDone()) {
      log(
          Level.ERROR,
          "has not stopped %d ms after the end of its term. Until it does, %s; restart this process if the work hangs"
              .formatted(
                  calls.requestTimeoutNanos() / 1_000_000,
                  won.isHeld() ? "no other instance can lead" : "this instance does not campaign"),
          null);
    }
  }

  /** Waits for the work and the release, within {@link #stopNanosLeft}. */
  void awaitRelease() {
    if (canBeAwaited()) {
      calls.isDoneWithin(stopNanosLeft(), released);
    }
  }

  /** How much longer a caller should wait for the work of a term that has ended. */
  private long stopNanosLeft() {
    End how = end;
    long spentNanos = how == null ? 0 : calls.nanoTime() - how.atNanos();
    return Math.max(0, calls.requestTimeoutNanos() - spentNanos);
  }

  private boolean canBeAwaited() {
    return !Closing.isOwn(scope) && scope.workers().canBeAwaited();
  }

  private void log(Level level, String what, @Nullable Throwable thrown) {
    ClientLog.log(level, "the work of election '" + won.lock() + "' " + what, thrown);
  }
}
