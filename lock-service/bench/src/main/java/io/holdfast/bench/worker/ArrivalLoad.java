package io.holdfast.bench.worker;

import io.holdfast.bench.worker.Windows.Activity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * An open loop: acquires are due at random times with a fixed mean rate (a Poisson process),
 * however fast the system responds. Latency counts from the due time, and every acquire that was
 * due is made, so a stall shows in all acquires that it delays (no coordinated omission).
 *
 * <p>Each client has a lock of its own. A free client claims the next due time and sleeps until
 * then, so no dispatcher thread adds a hand-off to the latency.
 */
public final class ArrivalLoad implements AutoCloseable {
  /** Gives every system the same due times. */
  private static final long SEED = 1;

  /** Lets the clients' threads start before the first acquire is due. */
  private static final long LEAD_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final long HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long BACKLOG_SECONDS_MAX = 120;

  private final LockSystem system;
  private final LockSystem.Clients connections;
  private final ExecutorService threads;
  private final List<Client> clients = new ArrayList<>();

  /**
   * @param measured the latencies of all acquires, failed ones included; its errors are the failed
   *     acquires and releases
   */
  record Outcome(Measured measured, long failedAcquires) {}

  /** Opens the clients. Each acquires once, so that no measurement includes opening a session. */
  public ArrivalLoad(LockSystem system, int count, String prefix) throws Exception {
    this.system = system;
    this.connections = system.open(count);
    this.threads = Executors.newFixedThreadPool(count);
    List<Callable<Boolean>> firstPairs = new ArrayList<>();
    for (int number = 0; number < count; number++) {
      Client client = new Client(number, prefix + number);
      clients.add(client);
      firstPairs.add(client::connect);
    }
    await(firstPairs.stream().map(threads::submit).toList());
  }

  /** Makes acquires due while the activity runs, and then waits for the last of them. */
  Outcome measure(int perSecond, Activity activity) throws Exception {
    Run run = new Run(perSecond);
    Windows windows = new Windows(run.latencies, system::memberPids);
    Measured measured = windows.around(() -> run.during(activity));
    String first = run.firstError.get();
    Measured errors = Measured.errors(run.errors.sum(), first == null ? "" : first);
    return new Outcome(measured.plus(errors), run.failedAcquires.sum());
  }

  private static void await(List<Future<Boolean>> tasks) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(BACKLOG_SECONDS_MAX);
    for (Future<Boolean> task : tasks) {
      try {
        task.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      } catch (ExecutionException e) {
        throw new IOException("a client failed: " + e.getCause(), e);
      } catch (TimeoutException e) {
        throw new IOException("acquires are still pending after " + BACKLOG_SECONDS_MAX + " s", e);
      }
    }
  }

  @Override
  public void close() throws IOException {
    threads.shutdownNow();
    connections.close();
  }

  private final class Run {
    private final Recorder latencies = new Recorder(Measured.SIGNIFICANT_DIGITS);
    private final LongAdder errors = new LongAdder();
    private final LongAdder failedAcquires = new LongAdder();
    private final AtomicReference<@Nullable String> firstError = new AtomicReference<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final Random random = new Random(SEED);
    private final double meanGapNanos;
    private long lastDueNanos;
    private volatile long endNanos;

    Run(int perSecond) {
      this.meanGapNanos = 1e9 / perSecond;
    }

    void during(Activity activity) throws Exception {
      begin();
      List<Future<Boolean>> loops =
          clients.stream().map(client -> threads.submit(() -> serve(client))).toList();
      try {
        TimeUnit.NANOSECONDS.sleep(LEAD_NANOS);
        activity.run();
      } finally {
        endNanos = System.nanoTime();
        ended.countDown();
      }
      await(loops);
    }

    private synchronized void begin() {
      lastDueNanos = System.nanoTime() + LEAD_NANOS;
    }

    private synchronized long claimDueNanos() {
      lastDueNanos += (long) (random.nextExponential() * meanGapNanos);
      return lastDueNanos;
    }

    private boolean serve(Client client) throws Exception {
      while (true) {
        long dueNanos = claimDueNanos();
        if (ended.await(dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
            && dueNanos - endNanos > 0) {
          return true;
        }
        LockClient lock = client.lock();
        try {
          acquire(lock, dueNanos);
          LockSupport.parkNanos(HOLD_NANOS);
          lock.release();
        } catch (InterruptedException closed) {
          throw closed;
        } catch (Exception failure) {
          errors.increment();
          firstError.compareAndSet(null, String.valueOf(failure));
          client.abandonLock();
        }
      }
    }

    private void acquire(LockClient lock, long dueNanos) throws Exception {
      try {
        lock.acquire();
      } catch (Exception failure) {
        failedAcquires.increment();
        throw failure;
      } finally {
        latencies.recordValue(Math.max(1, (System.nanoTime() - dueNanos) / 1_000));
      }
    }
  }

  /** Used by one thread at a time. */
  private final class Client {
    private final int number;
    private final String prefix;
    private int abandonedLocks;
    private @Nullable LockClient lock;

    Client(int number, String prefix) {
      this.number = number;
      this.prefix = prefix;
    }

    boolean connect() throws Exception {
      LockClient first = lock();
      first.acquire();
      first.release();
      return true;
    }

    LockClient lock() throws Exception {
      if (lock == null) {
        lock = connections.client(number, prefix + "-" + abandonedLocks);
      }
      return lock;
    }

    /** A call that failed may have left the lock held, so the client continues with another. */
    void abandonLock() {
      abandonedLocks++;
      lock = null;
    }
  }
}
