package io.holdfast.service;

/** The time of the current turn, and how long ago this peer applied an entry. */
final class PeerClock {
  private final AppliedTimes appliedTimes = new AppliedTimes();
  private long nowNanos;

  /** The time at which the current turn began. */
  long nowNanos() {
    return nowNanos;
  }

  void setNow(long value) {
    nowNanos = value;
  }

  /** Remembers how much is applied by now. */
  void noteApplied(long index) {
    appliedTimes.note(index, nowNanos);
  }

  /** How long ago an entry was applied, at least, as far as this peer remembers. */
  long millisSince(long index) {
    return appliedTimes.millisSince(index, nowNanos);
  }
}
