package io.holdfast.server.transport;

import java.util.concurrent.TimeUnit;

/** Reports, at a bounded rate, that a packet is taking long but still grows. For one thread. */
final class SlowPacket {
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final Runnable report;
  private boolean begun;
  private long sinceNanos;

  SlowPacket(Runnable report) {
    this.report = report;
  }

  void partArrived(long nowNanos) {
    if (!begun) {
      begun = true;
      sinceNanos = nowNanos;
    } else if (nowNanos - sinceNanos >= PAUSE_NANOS) {
      sinceNanos = nowNanos;
      report.run();
    }
  }

  void completed() {
    begun = false;
  }
}
