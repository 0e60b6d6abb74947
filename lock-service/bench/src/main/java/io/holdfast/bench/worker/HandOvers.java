package io.holdfast.bench.worker;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Recorder;

/** Times how long a lock takes to pass between two clients with a connection each. */
final class HandOvers {
  /** Before each timed step. Lets a waiter reach the queue, and the cluster become idle. */
  private static final long SETTLE_MILLIS = 10;

  private final LockSystem.Clients clients;
  private final ExecutorService threads;
  private final Recorder latencies = new Recorder(Measured.SIGNIFICANT_DIGITS);
  private volatile boolean ending;

  private HandOvers(LockSystem.Clients clients, ExecutorService threads) {
    this.clients = clients;
    this.threads = threads;
  }

  /** Repeats the hand-over, each time with a new lock. */
  static Measured measure(
      LockSystem system, Workload.HandOver kind, int warmUp, int seconds, int extra)
      throws Exception {

    String prefix = kind.prefix() + System.nanoTime() + "/";
    ExecutorService threads = Executors.newFixedThreadPool(2);
    try (LockSystem.Clients clients = system.open(2)) {
      HandOvers handOvers = new HandOvers(clients, threads);
      Future<Boolean> loop = threads.submit(() -> handOvers.repeat(prefix, kind.recall()));
      TimeUnit.SECONDS.sleep(warmUp);
      Measured measured =
          new Windows(handOvers.latencies, system::memberPids).measure(seconds, extra);
      handOvers.ending = true;
      loop.get(1, TimeUnit.MINUTES);
      return measured;
    } finally {
      threads.shutdownNow();
    }
  }

  private boolean repeat(String prefix, boolean recall) throws Exception {
    for (int i = 0; !ending; i++) {
      long nanos = recall ? byRecall(prefix + i) : byRelease(prefix + i);
      latencies.recordValue(Math.max(1, nanos / 1_000));
    }
    return true;
  }

  /** From the holder's call of release to the grant of a client that is already queued. */
  private long byRelease(String lock) throws Exception {
    LockClient holder = clients.client(0, lock);
    LockClient next = clients.client(1, lock);
    holder.acquire();
    Future<Long> granted = threads.submit(() -> grantTime(next));
    TimeUnit.MILLISECONDS.sleep(SETTLE_MILLIS);
    long began = System.nanoTime();
    holder.release();
    return granted.get() - began;
  }

  /** From a call of acquire to its grant, while the lock is idle in another client's cache. */
  private long byRecall(String lock) throws Exception {
    LockClient holder = clients.cachedClient(0, lock);
    LockClient next = clients.client(1, lock);
    holder.acquire();
    holder.release();
    TimeUnit.MILLISECONDS.sleep(SETTLE_MILLIS);
    long began = System.nanoTime();
    return grantTime(next) - began;
  }

  private static long grantTime(LockClient client) throws Exception {
    client.acquire();
    long granted = System.nanoTime();
    client.release();
    return granted;
  }
}
