package io.holdfast.chaos.workload;

import java.time.Duration;

/** Lets tests of other packages make a lock overdue without a workload. */
public final class Overdue {
  private Overdue() {}

  /** A client asks for the lock, and does not get it. */
  public static void ask(Leases leases, String lock, long nowNanos, Duration timeout) {
    leases.refusals().asked(lock, nowNanos, timeout.toNanos());
  }
}
