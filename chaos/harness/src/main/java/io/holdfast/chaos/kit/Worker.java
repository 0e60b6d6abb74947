package io.holdfast.chaos.kit;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A thread of the application: it acquires, renews and unlocks, and ends when it has neither a task
 * nor a hold. There is no pool, because after a failed unlock a reentrant lock would take the
 * thread for its holder.
 */
final class Worker {
  private static final int RENEWALS_PER_TTL = 3;

  /** A library may identify a holder by the name of its thread. */
  private static final AtomicLong THREADS = new AtomicLong();

  private final Consumer<Throwable> log;
  private final Queue<Runnable> tasks = new ArrayDeque<>();

  /** When each hold is renewed next. Only the worker's thread uses it. */
  private final Map<Hold, Long> dueNanos = new HashMap<>();

  private boolean isRunning;

  Worker(Consumer<Throwable> log) {
    this.log = log;
  }

  /** For any thread. Starts a new thread if the last one has ended. */
  synchronized void execute(Runnable task) {
    tasks.add(task);
    notifyAll();
    if (!isRunning) {
      new Thread(this::run, "worker-" + THREADS.incrementAndGet()).start();
      isRunning = true;
    }
  }

  /** Renews the hold from now on. Called in a task. */
  void keep(Hold hold) {
    long millis = hold.ttlMillis / RENEWALS_PER_TTL + 1;
    dueNanos.put(hold, System.nanoTime() + MILLISECONDS.toNanos(millis));
  }

  /** Renews it no more. Called in a task. */
  void drop(Hold hold) {
    dueNanos.remove(hold);
  }

  private void run() {
    for (Runnable task = next(); task != null; task = next()) {
      task.run();
    }
  }

  /** A task comes first, so that slow renewals cannot put off a release for ever. */
  private synchronized @Nullable Runnable next() {
    while (tasks.isEmpty() && !dueNanos.isEmpty()) {
      var first = dueNanos.entrySet().stream().min(Map.Entry.comparingByValue()).orElseThrow();
      long nanos = first.getValue() - System.nanoTime();
      if (nanos <= 0) {
        return () -> renew(first.getKey());
      }
      try {
        NANOSECONDS.timedWait(this, nanos);
      } catch (InterruptedException e) {
        log.accept(e);
      }
    }
    isRunning = !tasks.isEmpty();
    return tasks.poll();
  }

  private void renew(Hold hold) {
    try {
      hold.renewOnce();
    } catch (Exception | Error e) {
      log.accept(e);
    }
    keep(hold);
  }
}
