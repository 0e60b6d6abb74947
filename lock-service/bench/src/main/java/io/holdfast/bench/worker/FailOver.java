package io.holdfast.bench.worker;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The time from a leader's failure to the first grant of an acquire that began after it. An acquire
 * that was in flight proves nothing, because the old leader may have granted it. Thread-safe.
 */
final class FailOver {
  private static final long WAIT_SECONDS_MAX = 60;

  private final CountDownLatch served = new CountDownLatch(1);
  private final CountDownLatch recovered = new CountDownLatch(1);
  private boolean failed;
  private long signalNanos;
  private long certainNanos;
  private long grantNanos;

  /**
   * @param signalNanos just before the signal was sent
   * @param certainNanos when the leader had certainly received it
   */
  synchronized void leaderFailed(long signalNanos, long certainNanos) {
    this.signalNanos = signalNanos;
    this.certainNanos = certainNanos;
    failed = true;
  }

  synchronized void granted(long beganNanos, long nowNanos) {
    served.countDown();
    if (failed && beganNanos - certainNanos >= 0 && recovered.getCount() > 0) {
      grantNanos = nowNanos;
      recovered.countDown();
    }
  }

  void awaitFirstGrant() throws InterruptedException {
    await(served, "before");
  }

  double awaitOutageMillis() throws InterruptedException {
    await(recovered, "after");
    synchronized (this) {
      return (grantNanos - signalNanos) / 1e6;
    }
  }

  private static void await(CountDownLatch latch, String when) throws InterruptedException {
    if (!latch.await(WAIT_SECONDS_MAX, TimeUnit.SECONDS)) {
      throw new IllegalStateException(
          "no grant for " + WAIT_SECONDS_MAX + " s " + when + " the leader's failure");
    }
  }
}
