package io.holdfast.bench.worker;

import io.holdfast.cli.load.Loop;
import io.holdfast.cli.load.Timetable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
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
  private static final Duration END_TIMEOUT = Duration.ofMinutes(1);

  private final LockSystem system;
  private final LockSystem.Clients clients;
  private final Recorder latencies = new Recorder(Measured.SIGNIFICANT_DIGITS);
  private final Exclusion exclusion = new Exclusion();
  private final Loop loop = new Loop(Timetable.CLOSED);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private volatile long holdNanos;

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
    List<Loop.Caller> callers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String lock = prefix + (i % locks);
      LockClient client = cached ? clients.cachedClient(i, lock) : clients.client(i, lock);
      callers.add(caller(client, lock));
    }
    loop.start(callers, threads);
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
    return measured.plus(Measured.errorsOf(loop)).withOverlaps(exclusion.overlaps());
  }

  private void holdLocks(long millis) throws InterruptedException {
    if (millis > 0) {
      holdNanos = CHECKED_HOLD_NANOS;
      TimeUnit.MILLISECONDS.sleep(millis);
      holdNanos = 0;
    }
  }

  private Loop.Caller caller(LockClient client, String lock) {
    AtomicReference<@Nullable Object> holder = exclusion.holderOf(lock);
    AtomicLong highestToken = exclusion.highestTokenOf(lock);
    return dueNanos -> {
      try {
        client.acquire();
        exclusion.pass(holder, client, holdNanos);
        if (client.hasLocalToken()) {
          exclusion.pass(highestToken, client.token());
        }
        client.release();
        latencies.recordValue(Loop.microsSince(dueNanos));
      } catch (Exception failure) {
        LockSupport.parkNanos(PAUSE_AFTER_ERROR_NANOS);
        throw failure;
      }
    };
  }

  /** Ends the loops, then the clients. A loop that waits for ever is interrupted in the end. */
  @Override
  public void close() throws IOException {
    try {
      loop.awaitEnd(END_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      threads.shutdownNow();
      clients.close();
    }
  }
}
