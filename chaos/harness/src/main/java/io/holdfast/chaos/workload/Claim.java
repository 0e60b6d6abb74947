package io.holdfast.chaos.workload;

import java.util.Optional;

/** The time for which a driver has claimed one hold, across its renewals. For one thread. */
public final class Claim {
  /**
   * A rival got a lock within the time that its holder's driver claimed.
   *
   * @param ageNanos from the holder's request or last renewal to the rival's grant
   */
  public record Loss(String lock, long ageNanos) {}

  private long renewedNanos;
  private long endNanos;
  private long longestNanos;

  /**
   * Nothing is claimed yet.
   *
   * @param askedNanos when the holder sent its request
   */
  public Claim(long askedNanos) {
    this.renewedNanos = askedNanos;
  }

  /** Notes what the driver claims now. A renewal shows as an end that has moved. */
  public void note(long nowNanos, long remainingNanos) {
    long untilNanos = nowNanos + Math.min(remainingNanos, Long.MAX_VALUE - nowNanos);
    if (remainingNanos > 0 && untilNanos > endNanos) {
      renewedNanos += longestNanos == 0 ? 0 : untilNanos - endNanos;
      endNanos = untilNanos;
    }
    longestNanos = Math.max(longestNanos, remainingNanos);
  }

  /** The holder gives the lock back. */
  public void end(long nowNanos) {
    endNanos = Math.min(endNanos, nowNanos);
  }

  /** Whether the holder relied on the lock at this time. */
  public boolean covers(long nanos) {
    return nanos < endNanos;
  }

  /** The longest remaining time that the driver has reported. */
  public long leaseNanos() {
    return longestNanos;
  }

  /** The loss, if a rival's grant at this time is one. */
  public Optional<Loss> lossAt(String lock, long nanos) {
    return covers(nanos) ? Optional.of(new Loss(lock, nanos - renewedNanos)) : Optional.empty();
  }
}
