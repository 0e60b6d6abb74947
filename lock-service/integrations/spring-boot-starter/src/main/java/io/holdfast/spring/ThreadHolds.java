package io.holdfast.spring;

import io.holdfast.client.Lease;
import java.util.ArrayDeque;
import java.util.Deque;

/** The holds of the guarded methods that the calling thread is in. */
final class ThreadHolds {
  private static final ThreadLocal<Deque<Hold>> HOLDS = ThreadLocal.withInitial(ArrayDeque::new);

  private ThreadHolds() {}

  static void enter(Hold hold) {
    HOLDS.get().push(hold);
  }

  static void leave() {
    HOLDS.get().pop();
  }

  static boolean contains(Hold hold) {
    return HOLDS.get().contains(hold);
  }

  /** A lease that the method has released by itself is not lost. */
  static void requireNoLoss() {
    for (Hold hold : HOLDS.get()) {
      hold.leases().stream().filter(lease -> !lease.isReleased()).forEach(Lease::requireValid);
    }
  }
}
