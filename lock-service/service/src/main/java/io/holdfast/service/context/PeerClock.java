package io.holdfast.service.context;

/** The time of the current turn, and how long ago this peer applied an entry. */
public final class PeerClock {
  private final AppliedTimes appliedTimes = new AppliedTimes();
  private long nowNanos;

  /** The time at which the current turn began. */
  public long nowNanos() {
    return nowNanos;
  }

  public void setNow(long value) {
    nowNanos = value;
  }

  /** Remembers how much is applied by now. */
  public void noteApplied(long index) {
    appliedTimes.note(index, nowNanos);
  }

  /** How long ago an entry was applied, at least, as far as this peer remembers. */
  public long millisSince(long index) {
    return appliedTimes.millisSince(index, nowNanos);
  }
}
