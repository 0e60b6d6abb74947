package io.holdfast.chaos.workload;

import io.holdfast.chaos.driver.Expiry;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The leases that a service granted to one workload, from which its pauses and deadlines derive. A
 * service may grant more than a client asks for, and a driver may claim less than was granted, so
 * the longer of the two counts. Thread-safe.
 */
public final class Leases {
  /** Much more than an election and a reconnection need. */
  private static final Duration RECOVERY = Duration.ofSeconds(15);

  /** A driver that mistakes the unit of its claim must not make a run last for days. */
  private static final Duration CLAIM_MAX = Duration.ofMinutes(2);

  private final Duration ordinaryTtl;
  private final Expiry expiry;
  private final AtomicLong longestNanos = new AtomicLong();
  private final Refusals refusals = new Refusals();

  /**
   * No lease was granted yet.
   *
   * @param ordinaryTtl the one that the user chose
   */
  public Leases(Duration ordinaryTtl, Expiry expiry) {
    this.ordinaryTtl = ordinaryTtl;
    this.expiry = expiry;
  }

  /** Notes for how long a client is certain of a hold. {@link Caller} does so by itself. */
  public void note(long remainingNanos) {
    long maxNanos = longer(CLAIM_MAX, ordinaryTtl).toNanos();
    longestNanos.accumulateAndGet(Math.min(remainingNanos, maxNanos), Math::max);
  }

  /** The lease of a client that asked for this TTL. */
  public Duration granted(Duration asked) {
    return longer(asked, Duration.ofNanos(longestNanos.get()));
  }

  /** The time from that client's last renewal until the service frees its locks. */
  public Duration freedAfter(Duration asked) {
    return granted(asked).multipliedBy(expiry.ttls()).plus(expiry.delay());
  }

  /**
   * The time after which it is a violation if those locks are still refused. It allows for one more
   * change of leader, which restarts the lease.
   */
  public Duration deadline(Duration asked) {
    Duration ttl = longer(asked, ordinaryTtl);
    return freedAfter(ttl).plus(granted(ttl)).plus(RECOVERY);
  }

  /** The deadline for a client with the ordinary TTL, or a shorter one. */
  public Duration deadline() {
    return deadline(ordinaryTtl);
  }

  /**
   * A lock that clients have asked for in vain for twice the time after which the service frees it.
   * Only a time without faults can show whether it is stuck.
   */
  public Optional<String> overdueLock(long nowNanos) {
    return refusals.longerThan(2 * freedAfter(ordinaryTtl).toNanos(), nowNanos);
  }

  Duration freedAfter() {
    return freedAfter(ordinaryTtl);
  }

  Refusals refusals() {
    return refusals;
  }

  static Duration longer(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? other : one;
  }
}
