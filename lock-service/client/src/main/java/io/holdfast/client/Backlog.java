package io.holdfast.client;

import io.holdfast.client.internal.common.ClientLog;
import java.lang.System.Logger.Level;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Warns once for each stall of a queue of callbacks. Safe for use by many threads. */
final class Backlog {
  private final String warning;
  private final Executor later;
  private final AtomicLong queued = new AtomicLong();
  private final AtomicLong begun = new AtomicLong();
  private final AtomicBoolean watching = new AtomicBoolean();
  private volatile long reportedAt = -1;

  /**
   * @param later runs a task after the time for which the queue may stall
   */
  Backlog(String warning, Executor later) {
    this.warning = warning;
    this.later = later;
  }

  /** Counts a callback as waiting until the result runs it. */
  Runnable add(Runnable callback) {
    queued.incrementAndGet();
    watch();
    return () -> {
      begun.incrementAndGet();
      callback.run();
    };
  }

  private void watch() {
    long before = begun.get();
    if (queued.get() > before && watching.compareAndSet(false, true)) {
      later.execute(
          () -> {
            if (begun.get() == before && reportedAt != before) {
              reportedAt = before;
              ClientLog.log(Level.WARNING, warning, null);
            }
            watching.set(false);
            watch();
          });
    }
  }
}
