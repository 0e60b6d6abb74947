package io.holdfast.spring;

import io.holdfast.client.Lease;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The holds that a transaction keeps after their calls have ended. A later call in the transaction
 * borrows one instead of waiting for it, one call at a time. Safe for use by many threads.
 */
final class TransactionHolds {
  /** An empty map of the JDK does not pin the class loader of a redeployed application. */
  private static final ThreadLocal<Map<String, Idle>> OF_THREAD =
      ThreadLocal.withInitial(ConcurrentHashMap::new);

  /**
   * @param user the last lease of the hold that the application got from the client. It reports no
   *     end, so its entry stays, and is idle when that lease is released
   */
  record Idle(Hold hold, Hold.Part part, AtomicReference<@Nullable Lease> user) {}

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
      Idle idle = new Idle(hold, part, new AtomicReference<>());
      hold.onFinished(() -> offer(idle, byLock::putIfAbsent));
      hold.onReleased(() -> byLock.remove(part.lease().lock(), idle));
    }
  }

  /** A hold to reuse; none if {@code keepFor} would have outlasted the caller's wait. */
  Optional<Idle> find(String lock, Duration waitFor) {
    Idle idle = byLock.get(lock);
    if (idle == null) {
      return Optional.empty();
    }
    if (!idle.hold.isInUse() || !idle.part.lease().isValid()) {
      byLock.remove(lock, idle);
      return Optional.empty();
    }
    Lease user = idle.user.get();
    if (user != null && !user.isReleased()) {
      // The client works in order, so a pending releaseAsync has taken effect after this call.
      idle.part.lease().share().close();
    }
    boolean free =
        (user == null || user.isReleased())
            && idle.hold.keepFor(idle.part).compareTo(waitFor) <= 0
            && idle.part.lease().keptFor().compareTo(waitFor) <= 0;
    if (!free) {
      return Optional.empty();
    }
    ThreadTransaction.prolong(idle.hold);
    return Optional.of(idle);
  }

  /** For a guarded call, which must give it back. */
  Optional<Idle> borrow(String lock, Duration waitFor) {
    return find(lock, waitFor).filter(idle -> byLock.remove(lock, idle));
  }

  /** Lends the hold of a lease until that is released. Returns false if it is not kept here. */
  boolean lendTo(Lease lease) {
    Idle idle = byLock.get(lease.lock());
    if (idle == null || idle.part.lease().token() != lease.token()) {
      return false;
    }
    idle.user.set(lease);
    return true;
  }

  /** It replaces the borrower's own hold, whose transaction may be an inner one that ends first. */
  void giveBack(Idle idle) {
    offer(idle, byLock::put);
  }

  private void offer(Idle idle, BiConsumer<String, Idle> put) {
    String lock = idle.part.lease().lock();
    put.accept(lock, idle);
    if (!idle.hold.isInUse()) {
      byLock.remove(lock, idle);
    }
  }
}
