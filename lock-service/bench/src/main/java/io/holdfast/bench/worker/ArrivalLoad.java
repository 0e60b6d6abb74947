package io.holdfast.bench.worker;

import io.holdfast.bench.worker.Windows.Activity;
import io.holdfast.cli.load.Loop;
import io.holdfast.cli.load.Timetable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * An open loop of {@link Timetable#poisson} arrivals, in which each client has a lock of its own.
 * It times the acquires, and makes every one that was due.
 */
public final class ArrivalLoad implements AutoCloseable {
  /** Lets the clients' threads start before the first acquire is due. */
  private static final Duration LEAD = Duration.ofMillis(20);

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
    Recorder latencies = new Recorder(Measured.SIGNIFICANT_DIGITS);
    LongAdder failedAcquires = new LongAdder();
    List<Loop.Caller> callers =
        clients.stream()
            .<Loop.Caller>map(client -> due -> client.pair(due, latencies, failedAcquires))
            .toList();
    Loop loop = new Loop(Timetable.poisson(perSecond, LEAD));
    Measured measured =
        new Windows(latencies, system::memberPids).around(() -> run(loop, callers, activity));
    return new Outcome(measured.plus(Measured.errorsOf(loop)), failedAcquires.sum());
  }

  private void run(Loop loop, List<Loop.Caller> callers, Activity activity) throws Exception {
    loop.start(callers, threads);
    try {
      TimeUnit.NANOSECONDS.sleep(LEAD.toNanos());
      activity.run();
    } finally {
      loop.end();
    }
    if (loop.awaitEnd(Duration.ofSeconds(BACKLOG_SECONDS_MAX)) > 0) {
      throw new IOException("acquires are still pending after " + BACKLOG_SECONDS_MAX + " s");
    }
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

    void pair(long dueNanos, Recorder latencies, LongAdder failedAcquires) throws Exception {
      try {
        LockClient held = acquire(dueNanos, latencies, failedAcquires);
        LockSupport.parkNanos(HOLD_NANOS);
        held.release();
      } catch (Exception failure) {
        // The call may have left the lock held, so the client continues with another.
        abandonedLocks++;
        lock = null;
        throw failure;
      }
    }

    private LockClient acquire(long dueNanos, Recorder latencies, LongAdder failures)
        throws Exception {
      try {
        LockClient wanted = lock();
        wanted.acquire();
        return wanted;
      } catch (Exception failure) {
        failures.increment();
        throw failure;
      } finally {
        latencies.recordValue(Loop.microsSince(dueNanos));
      }
    }
  }
}
