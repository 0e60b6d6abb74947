package io.holdfast.spring;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of one call at one guard. Retry advice repeats clones of an invocation, and a
 * reactive retry subscribes again to its result; both share the invocation's attributes. Safe for
 * use by many threads.
 */
final class Attempts {
  private final GuardedMethod method;
  private final List<Hold> holds = new CopyOnWriteArrayList<>();
  private volatile @Nullable Throwable failure;

  Attempts(GuardedMethod method) {
    this.method = method;
  }

  /** The guard has admitted an attempt. */
  void begin(Hold hold) {
    failure = null;
    holds.add(hold);
    hold.onReleased(() -> holds.remove(hold));
  }

  /** One for each attempt or subscription that is in progress. */
  List<Hold> holds() {
    return holds;
  }

  void failed(Throwable thrown) {
    failure = thrown;
  }

  /**
   * @param tick whether the caller is the scheduler, which subscribes to one publisher for ever
   * @throws IllegalStateException if skipping would report a failed call as a success
   */
  void requireSkippable(boolean tick) {
    Throwable earlier = failure;
    if (earlier != null && !tick) {
      throw new IllegalStateException(
          "the retry of " + method + " cannot run: this instance does not get the lock again",
          earlier);
    }
  }
}
