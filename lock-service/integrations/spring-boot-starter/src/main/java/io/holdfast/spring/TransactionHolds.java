package io.holdfast.spring;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The holds that a transaction keeps after their calls have ended. A later call in the transaction
 * borrows one instead of waiting for it, one call at a time. Safe for use by many threads.
 */
final class TransactionHolds {
  /** An empty map of the JDK does not pin the class loader of a redeployed application. */
  private static final ThreadLocal<Map<String, Idle>> OF_THREAD =
      ThreadLocal.withInitial(ConcurrentHashMap::new);

  record Idle(Hold hold, Hold.Part part) {}

  private final Map<String, Idle> byLock;

  TransactionHolds() {
    this(new ConcurrentHashMap<>());
  }

  private TransactionHolds(Map<String, Idle> byLock) {
    this.byLock = byLock;
  }

  /** Spans the suspended transactions of the thread too. */
  static TransactionHolds ofThread() {
    return new TransactionHolds(OF_THREAD.get());
  }

  void add(Hold hold) {
    for (Hold.Part part : hold.parts()) {
      Idle idle = new Idle(hold, part);
      hold.onFinished(() -> giveBack(idle));
      hold.onReleased(() -> byLock.remove(part.lease().lock(), idle));
    }
  }

  /** Lends nothing if {@code keepFor} would have outlasted the caller's wait. */
  Optional<Idle> borrow(String lock, Duration waitFor) {
    Idle idle = byLock.get(lock);
    boolean lent =
        idle != null
            && idle.hold.keepFor(idle.part).compareTo(waitFor) <= 0
            && byLock.remove(lock, idle)
            && idle.hold.isInUse();
    return lent ? Optional.ofNullable(idle) : Optional.empty();
  }

  void giveBack(Idle idle) {
    String lock = idle.part.lease().lock();
    byLock.putIfAbsent(lock, idle);
    if (!idle.hold.isInUse()) {
      byLock.remove(lock, idle);
    }
  }
}
