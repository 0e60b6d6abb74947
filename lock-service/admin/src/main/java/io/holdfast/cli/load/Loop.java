package io.holdfast.cli.load;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Callers that each make one pair of acquire and release after another, when a {@link Timetable}
 * says. A pair that fails is counted, and its caller goes on. Start it once. Thread-safe.
 *
 * <p>A blocking caller waits for the due time on its own thread, so that no hand-off adds to its
 * latency. Asynchronous callers share one clock, so that thousands of them cost no threads.
 */
public final class Loop {
  private final Timetable timetable;
  private final LongAdder errors = new LongAdder();
  private final AtomicReference<@Nullable Throwable> firstError = new AtomicReference<>();

  /** Has a thread only once an asynchronous caller has waited. */
  private final ScheduledExecutorService clock =
      Executors.newSingleThreadScheduledExecutor(Loop::clockThread);

  /** Running blocking callers, asynchronous pairs in flight, and one more until the end. */
  private final AtomicInteger busy = new AtomicInteger(1);

  private final CountDownLatch idle = new CountDownLatch(1);
  private final CountDownLatch ended = new CountDownLatch(1);

  /** The origin of the timetable, as all times here a value of {@link System#nanoTime}. */
  private volatile long startNanos;

  /** Once the loop has ended, no pair that is due after this begins. */
  private volatile long endNanos;

  /** What ended a blocking caller before its time, if anything did. */
  private volatile @Nullable Error crash;

  /** A caller of a blocking API. */
  public interface Caller {
    /** Makes one pair. Its due time has passed, by far if the system kept the caller waiting. */
    void pair(long dueNanos) throws Exception;
  }

  /** A caller of an asynchronous API. */
  public interface AsyncCaller {
    /** As {@link Caller#pair}, without waiting for it. */
    CompletableFuture<?> pair(long dueNanos);
  }

  public Loop(Timetable timetable) {
    this.timetable = timetable;
  }

  /** The latency of something that ends now; at least 1. */
  public static long microsSince(long dueNanos) {
    return Math.max(1, (System.nanoTime() - dueNanos) / 1_000);
  }

  /**
   * Starts blocking callers. An interrupt ends one.
   *
   * @param threads has one for each caller
   */
  public void start(List<? extends Caller> callers, Executor threads) {
    // On a machine that the first callers already load, starting the others can take minutes.
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    busy.addAndGet(callers.size());
    for (int i = 0; i < callers.size(); i++) {
      int number = i;
      threads.execute(
          () -> {
            started.join();
            repeat(number, callers.get(number));
          });
    }
    startNanos = System.nanoTime();
    started.complete(true);
  }

  /** Starts asynchronous callers. */
  public void start(List<? extends AsyncCaller> callers) {
    startNanos = System.nanoTime();
    for (int number = 0; number < callers.size(); number++) {
      schedule(number, callers.get(number));
    }
  }

  private void repeat(int number, Caller caller) {
    try {
      while (true) {
        long now = System.nanoTime();
        long due = nextDue(number, now);
        boolean hasEnded = due - now > 0 ? ended.await(due - now, NANOSECONDS) : hasEnded();
        if (hasEnded && due - endNanos > 0) {
          return;
        }
        try {
          caller.pair(due);
        } catch (InterruptedException e) {
          throw e;
        } catch (Exception failure) {
          count(failure);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (Error e) {
      crash = e;
    } finally {
      leave();
    }
  }

  private void schedule(int number, AsyncCaller caller) {
    long now = System.nanoTime();
    long due = nextDue(number, now);
    if (due - now <= 0) {
      begin(number, caller, due);
      return;
    }
    try {
      var unused = clock.schedule(() -> begin(number, caller, due), due - now, NANOSECONDS);
    } catch (RejectedExecutionException over) {
      // The loop has ended, and this caller does not begin again.
    }
  }

  private void begin(int number, AsyncCaller caller, long due) {
    busy.incrementAndGet();
    if (hasEnded()) {
      leave();
      return;
    }
    var unused =
        caller
            .pair(due)
            .whenComplete(
                (done, failure) -> {
                  if (failure != null) {
                    count(failure instanceof CompletionException ? failure.getCause() : failure);
                  }
                  schedule(number, caller);
                  leave();
                });
  }

  private long nextDue(int caller, long now) {
    return startNanos + timetable.nextNanos(caller, now - startNanos);
  }

  private boolean hasEnded() {
    return ended.getCount() == 0;
  }

  private void count(@Nullable Throwable failure) {
    firstError.compareAndSet(null, failure);
    errors.increment();
  }

  private void leave() {
    if (busy.decrementAndGet() == 0) {
      idle.countDown();
    }
  }

  /**
   * Ends the loop. Blocking callers still make the pairs that are due by now, so that none escapes
   * the measurement. Asynchronous ones begin no further pair. Later calls do nothing.
   */
  public synchronized void end() {
    if (!hasEnded()) {
      endNanos = System.nanoTime();
      ended.countDown();
      clock.shutdownNow();
      leave();
    }
  }

  /**
   * Ends the loop and waits for its callers. Returns how many are still busy.
   *
   * @throws IllegalStateException if a blocking caller threw an {@link Error}
   */
  public int awaitEnd(Duration timeout) throws InterruptedException {
    end();
    boolean isIdle = idle.await(timeout.toNanos(), NANOSECONDS);
    if (crash != null) {
      throw new IllegalStateException("a client crashed: " + crash, crash);
    }
    return isIdle ? 0 : busy.get();
  }

  /** The number of pairs that have failed. */
  public long errors() {
    return errors.sum();
  }

  public Optional<Throwable> firstError() {
    return Optional.ofNullable(firstError.get());
  }

  private static Thread clockThread(Runnable work) {
    Thread thread = new Thread(work, "holdfast-bench-clock");
    thread.setDaemon(true);
    return thread;
  }
}
