package io.holdfast.spring;

import java.util.ArrayList;
import java.util.List;

/**
 * Counts the threads and coroutines that are running the code of one reactive call. A cancellation
 * does not stop them, so the hold ends only when the count is zero. Safe for use by many threads.
 */
final class Activity {
  private final List<Runnable> waiting = new ArrayList<>();
  private int running;
  private boolean closing;
  private volatile boolean cancelled;

  /** A subscription of this call is being cancelled. */
  void cancel() {
    cancelled = true;
  }

  boolean wasCancelled() {
    return cancelled;
  }

  /** Returns false after the activity has been closed and has become idle. */
  synchronized boolean enter() {
    if (closing && running == 0) {
      return false;
    }
    running++;
    return true;
  }

  void leave() {
    List<Runnable> due;
    synchronized (this) {
      if (--running > 0) {
        return;
      }
      due = List.copyOf(waiting);
      waiting.clear();
    }
    due.forEach(Runnable::run);
  }

  /** Runs the action as soon as nothing is running. */
  void whenIdle(Runnable action) {
    synchronized (this) {
      if (running > 0) {
        waiting.add(action);
        return;
      }
    }
    action.run();
  }

  /** As {@link #whenIdle}, and from then on nothing can enter. */
  void close(Runnable action) {
    synchronized (this) {
      closing = true;
    }
    whenIdle(action);
  }
}
