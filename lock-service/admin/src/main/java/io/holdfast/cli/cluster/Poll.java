package io.holdfast.cli.cluster;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;

/** Waits for a state of another process, which only a probe can reveal. */
public final class Poll {
  private static final long INTERVAL_MILLIS = 20;

  private Poll() {}

  /**
   * Returns once the probe returns true. A probe that throws is retried.
   *
   * @throws TimeoutException with the probe's last exception as its cause
   */
  public static void until(Duration timeout, Callable<Boolean> probe)
      throws InterruptedException, TimeoutException {
    long deadline = System.nanoTime() + timeout.toNanos();
    Exception last = null;
    do {
      try {
        if (probe.call()) {
          return;
        }
      } catch (InterruptedException interrupted) {
        throw interrupted;
      } catch (Exception notYet) {
        last = notYet;
      }
      Thread.sleep(INTERVAL_MILLIS);
    } while (System.nanoTime() - deadline < 0);
    TimeoutException late = new TimeoutException("timed out after " + timeout.toSeconds() + " s");
    late.initCause(last);
    throw late;
  }
}
