package io.holdfast.bench.worker;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Counts how often a lock was granted while another client held it. For several threads. */
final class Exclusion {
  private final Map<String, AtomicReference<@Nullable Object>> holders = new ConcurrentHashMap<>();
  private final Map<String, AtomicLong> tokens = new ConcurrentHashMap<>();
  private final LongAdder overlaps = new LongAdder();

  AtomicReference<@Nullable Object> holderOf(String lock) {
    return holders.computeIfAbsent(lock, name -> new AtomicReference<>());
  }

  /**
   * Called between the grant and the release.
   *
   * @param holdNanos how long to keep the lock; only a grant during that time is seen to overlap
   */
  void pass(AtomicReference<@Nullable Object> holder, Object client, long holdNanos) {
    if (!holder.compareAndSet(null, client)) {
      overlaps.increment();
    }
    if (holdNanos > 0) {
      LockSupport.parkNanos(holdNanos);
    }
    holder.compareAndSet(client, null);
  }

  AtomicLong highestTokenOf(String lock) {
    return tokens.computeIfAbsent(lock, name -> new AtomicLong());
  }

  /**
   * Called between the grant and the release. A lower token than an earlier one shows a hold that
   * was used after it had passed on. An equal one is valid: the leases of a cached lock share it.
   */
  void pass(AtomicLong highest, long token) {
    if (highest.get() != token && highest.accumulateAndGet(token, Math::max) > token) {
      overlaps.increment();
    }
  }

  long overlaps() {
    return overlaps.sum();
  }
}
