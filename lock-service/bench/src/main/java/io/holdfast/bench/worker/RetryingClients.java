package io.holdfast.bench.worker;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients that acquire and release in a loop, with the same deadline and retry for every system.
 *
 * <p>The libraries differ in whether a call can be cancelled, so the deadline is enforced from
 * outside: a late call is left to finish on its thread, and the client retries on a new thread over
 * the same connection. The retry takes a new lock, because the late call may still get the old one.
 */
final class RetryingClients implements AutoCloseable {
  private static final long DEADLINE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long PAUSE_AFTER_ERROR_MILLIS = 10;

  private final LockSystem.Clients clients;
  private final FailOver failOver;
  private final List<Thread> supervisors = new ArrayList<>();

  /** Starts the loops. The caller closes {@code clients} afterwards. */
  RetryingClients(LockSystem.Clients clients, int count, String prefix, FailOver failOver) {
    this.clients = clients;
    this.failOver = failOver;
    for (int i = 0; i < count; i++) {
      int number = i;
      supervisors.add(new Thread(() -> supervise(number, prefix + number), "client-" + i));
    }
    supervisors.forEach(Thread::start);
  }

  private void supervise(int number, String prefix) {
    try {
      for (int retry = 0; !Thread.currentThread().isInterrupted(); retry++) {
        new Attempt(number, prefix + "-" + retry).runUntilLateOrFailed();
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private final class Attempt {
    private final int number;
    private final String lock;
    private volatile long callBeganNanos = System.nanoTime();
    private volatile boolean abandoned;

    Attempt(int number, String lock) {
      this.number = number;
      this.lock = lock;
    }

    void runUntilLateOrFailed() throws InterruptedException {
      Thread thread = new Thread(this::loop, lock);
      thread.setDaemon(true);
      thread.start();
      try {
        long left = DEADLINE_NANOS;
        while (left > 0 && thread.isAlive()) {
          TimeUnit.NANOSECONDS.timedJoin(thread, left);
          left = callBeganNanos + DEADLINE_NANOS - System.nanoTime();
        }
      } finally {
        abandoned = true;
      }
    }

    private void loop() {
      try {
        LockClient client = clients.client(number, lock);
        while (!abandoned) {
          long began = System.nanoTime();
          callBeganNanos = began;
          client.acquire();
          callBeganNanos = System.nanoTime();
          if (!abandoned) {
            failOver.granted(began, callBeganNanos);
          }
          client.release();
        }
      } catch (Exception expectedWithoutLeader) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_AFTER_ERROR_MILLIS));
      }
    }
  }

  /** Starts no further call. Calls in flight end when the connections close. */
  @Override
  public void close() {
    supervisors.forEach(Thread::interrupt);
    try {
      for (Thread supervisor : supervisors) {
        supervisor.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
