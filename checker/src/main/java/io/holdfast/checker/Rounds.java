package io.holdfast.checker;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs the threads of {@link Recorder#repeat}. */
final class Rounds {
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private final AtomicInteger starting;
  private final AtomicInteger running;

  private Rounds(int threads) {
    starting = new AtomicInteger(threads);
    running = new AtomicInteger(threads);
  }

  /**
   * Fails without waiting for the others, which may wait for a lock that the failed thread holds.
   */
  static void run(int threads, int rounds, Recorder.Round work) {
    Rounds all = new Rounds(threads);
    List<Thread> started = new ArrayList<>();
    try {
      for (int number = 0; number < threads; number++) {
        int own = number;
        Thread thread = new Thread(() -> all.runThread(own, rounds, work), "recorder-" + number);
        thread.setDaemon(true);
        thread.start();
        started.add(thread);
      }
      all.ended.get();
    } catch (ExecutionException e) {
      throw new AssertionError("a round failed: " + e.getCause(), e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      AssertionError failure = new AssertionError("interrupted while waiting for the rounds", e);
      started.stream().filter(Thread::isAlive).map(Rounds::stackOf).forEach(failure::addSuppressed);
      throw failure;
    } finally {
      all.ended.complete(false);
      started.forEach(Thread::interrupt);
    }
  }

  private static Throwable stackOf(Thread thread) {
    Throwable stack = new Throwable(thread.getName() + " has not ended");
    stack.setStackTrace(thread.getStackTrace());
    return stack;
  }

  @SuppressWarnings(
      "ThreadPriorityCheck") // A short test would be over before a parked thread wakes.
  private void runThread(int thread, int rounds, Recorder.Round work) {
    starting.decrementAndGet();
    while (starting.get() > 0 && !ended.isDone()) {
      Thread.yield();
    }
    try {
      for (int round = 0; round < rounds && !ended.isDone(); round++) {
        work.run(thread, round);
      }
      if (running.decrementAndGet() == 0) {
        ended.complete(true);
      }
    } catch (Throwable thrown) {
      ended.completeExceptionally(thrown);
    }
  }
}
