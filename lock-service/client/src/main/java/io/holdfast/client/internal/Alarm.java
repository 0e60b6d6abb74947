package io.holdfast.client.internal;

import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.client.spi.ClientRuntime.Cancellable;
import org.jspecify.annotations.Nullable;

/** One timer for the earliest of several times that have not come yet. */
final class Alarm {
  private final ClientRuntime runtime;
  private final Runnable task;
  private @Nullable Long atNanos;
  private @Nullable Cancellable timer;

  Alarm(ClientRuntime runtime, Runnable task) {
    this.runtime = runtime;
    this.task = task;
  }

  /** Whether the time has come. If not, it is noted for {@link #set}. */
  boolean isDue(long nanos) {
    boolean due = runtime.nanoTime() - nanos >= 0;
    if (!due) {
      at(nanos);
    }
    return due;
  }

  /** Notes a time for {@link #set}. */
  void at(long nanos) {
    if (atNanos == null || nanos - atNanos < 0) {
      atNanos = nanos;
    }
  }

  /** Runs the task at the earliest time that was noted since {@link #cancel}, if any. */
  void set() {
    if (atNanos != null) {
      timer = runtime.schedule(Math.max(0, atNanos - runtime.nanoTime()), task);
    }
  }

  void cancel() {
    atNanos = null;
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }
}
