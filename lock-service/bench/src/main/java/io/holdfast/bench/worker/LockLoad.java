package io.holdfast.bench.worker;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * A closed loop on a thread for each client: acquire, release, again. The same for every system, by
 * the blocking calls an application would use.
 */
public final class LockLoad implements AutoCloseable {
  private static final long PAUSE_AFTER_ERROR_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long CHECKED_HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long CHECKED_MILLIS_MIN = 100;
  private static final long END_PATIENCE_MILLIS = 60_000;

  private final LockSystem system;
  private final LockSystem.Clients clients;
  private final Recorder latencies = new Recorder(Measured.SIGNIFICANT_DIGITS);
  private final Exclusion exclusion = new Exclusion();
  private final LongAdder errors = new LongAdder();
  private final AtomicReference<@Nullable String> firstError = new AtomicReference<>();
  private final List<Thread> threads = new ArrayList<>();

  /** On a machine that the first clients already load, starting the others can take minutes. */
  private final CompletableFuture<@Nullable Void> started = new CompletableFuture<>();

  private volatile long holdNanos;
  private volatile boolean ending;

  /**
   * Opens the clients and begins.
   *
   * @param locks number of locks they share
   * @param cached whether the clients cache their locks
   */
  public LockLoad(LockSystem system, int count, int locks, String prefix, boolean cached)
      throws Exception {
    this.system = system;
    this.clients = system.open(count);
    for (int i = 0; i < count; i++) {
      String lock = prefix + (i % locks);
      LockClient client = cached ? clients.cachedClient(i, lock) : clients.client(i, lock);
      threads.add(new Thread(() -> loop(client, lock), "client-" + i));
    }
    threads.forEach(Thread::start);
    started.complete(null);
  }

  /**
   * Warms up, then measures. In the first half of the warm-up each lock is held long enough for an
   * overlapping grant to be seen. Without a warm-up, that follows the measurement.
   *
   * @param warmUpSeconds not counted
   * @param seconds that count
   * @param extra most seconds that are added to replace disturbed ones
   */
  public Measured measure(int warmUpSeconds, int seconds, int extra) throws Exception {
    long halfMillis = TimeUnit.SECONDS.toMillis(warmUpSeconds) / 2;
    holdLocks(halfMillis);
    TimeUnit.MILLISECONDS.sleep(halfMillis);
    Windows windows = new Windows(latencies, system::memberPids);
    Measured measured = windows.measure(seconds, extra);
    holdLocks(CHECKED_MILLIS_MIN - halfMillis);
    String first = firstError.get();
    return measured
        .plus(Measured.errors(errors.sum(), first == null ? "" : first))
        .withOverlaps(exclusion.overlaps());
  }

  private void holdLocks(long millis) throws InterruptedException {
    if (millis > 0) {
      holdNanos = CHECKED_HOLD_NANOS;
      TimeUnit.MILLISECONDS.sleep(millis);
      holdNanos = 0;
    }
  }

  private void loop(LockClient client, String lock) {
    AtomicReference<@Nullable Object> holder = exclusion.holderOf(lock);
    AtomicLong highestToken = exclusion.highestTokenOf(lock);
    started.join();
    while (!ending) {
      long began = System.nanoTime();
      try {
        client.acquire();
        exclusion.pass(holder, client, holdNanos);
        if (client.hasLocalToken()) {
          exclusion.pass(highestToken, client.token());
        }
        client.release();
        latencies.recordValue(Math.max(1, (System.nanoTime() - began) / 1_000));
      } catch (Exception failure) {
        errors.increment();
        firstError.compareAndSet(null, String.valueOf(failure));
        LockSupport.parkNanos(PAUSE_AFTER_ERROR_NANOS);
      }
    }
  }

  /** Ends the loops, then the clients. A loop that waits for ever is interrupted in the end. */
  @Override
  public void close() throws IOException {
    ending = true;
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(END_PATIENCE_MILLIS);
    try {
      for (Thread thread : threads) {
        TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
        thread.interrupt();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    clients.close();
  }
}
