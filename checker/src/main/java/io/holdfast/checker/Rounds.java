package io.holdfast.checker;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs the threads of {@link Recorder#repeat}. */
final class Rounds {
  /** A thread that has begun so many rounds in a row runs alone. */
  private static final int ROUNDS_ALONE_MAX = 4;

  /** About a time slice, so that the thread is on a processor when another one gets a processor. */
  private static final Duration WAIT_MAX = Duration.ofMillis(4);

  /** Counts from the start. A busy kernel can keep all threads on one processor for seconds. */
  private static final Duration WAITS_END = Duration.ofSeconds(40);

  private final AtomicInteger begun = new AtomicInteger();
  private final long startNanos = System.nanoTime();
  private final boolean waitsForCompany;
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private final AtomicInteger starting;
  private final AtomicInteger running;

  private Rounds(int threads, boolean waitsForCompany) {
    this.waitsForCompany = waitsForCompany;
    starting = new AtomicInteger(threads);
    running = new AtomicInteger(threads);
  }

  /**
   * Fails without waiting for the others, which may wait for a lock that the failed thread holds.
   */
  static void run(int threads, int rounds, boolean waitsForCompany, Recorder.Round work) {
    Rounds all = new Rounds(threads, waitsForCompany);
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
      int ticket = 0;
      int alone = 0;
      for (int round = 0; round < rounds && !ended.isDone(); round++) {
        if (waitsForCompany) {
          if (alone >= ROUNDS_ALONE_MAX) {
            awaitCompany(ticket);
          }
          int before = ticket;
          ticket = begun.incrementAndGet();
          alone = ticket == before + 1 ? alone + 1 : 0;
        }
        work.run(thread, round);
      }
      if (running.decrementAndGet() == 0) {
        ended.complete(true);
      }
    } catch (Throwable thrown) {
      ended.completeExceptionally(thrown);
    }
  }

  /**
   * On a busy machine, each thread would otherwise finish within its first time slice. It spins,
   * because calls only overlap while two threads are on processors.
   */
  private void awaitCompany(int ticket) {
    long untilNanos =
        Math.min(System.nanoTime() - startNanos + WAIT_MAX.toNanos(), WAITS_END.toNanos());
    while (begun.get() == ticket
        && running.get() > 1
        && System.nanoTime() - startNanos < untilNanos) {
      Thread.onSpinWait();
    }
  }
}
