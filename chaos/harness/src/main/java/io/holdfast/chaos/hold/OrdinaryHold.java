package io.holdfast.chaos.hold;

import io.holdfast.chaos.hold.ContendedHold.State;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The hold with the ordinary TTL that accompanies a long one. Only such a lease is renewed or
 * expires during a fault. If its client does not renew, it may be over before the fault begins, and
 * is then replaced. Its state belongs to the workloads' loop.
 */
final class OrdinaryHold {
  /** How long a fault waits for it, because its counting does not depend on it. */
  private static final long OPENING_NANOS_MAX = 3_000_000_000L;

  private final String name;
  private final Function<String, ContendedHold> opener;
  private final LongSupplier nowNanos;
  private ContendedHold hold;
  private long openedNanos;
  private int opened;

  /** False for a replacement that was never fresh, since the next would fare no better. */
  private boolean replaceable = true;

  private boolean met;

  /**
   * Begins to open.
   *
   * @param longHold the name of the hold that it accompanies
   * @param opener opens a hold with the given name
   */
  OrdinaryHold(String longHold, Function<String, ContendedHold> opener, LongSupplier nowNanos) {
    this.name = nameBeside(longHold);
    this.opener = opener;
    this.nowNanos = nowNanos;
    this.hold = open();
  }

  /** The name that it and its replacements share. */
  static String nameBeside(String longHold) {
    return longHold + "-lease";
  }

  private ContendedHold open() {
    openedNanos = nowNanos.getAsLong();
    ContendedHold next = opener.apply(name + "." + ++opened);
    next.omitFreeLock();
    return next;
  }

  /** Works toward a fresh lease, and returns whether a fault should wait no longer. */
  boolean prepare() {
    if (met || hold.isFresh()) {
      replaceable = true;
      return true;
    }
    if (hold.state() == State.STANDING && replaceable) {
      replaceable = false;
      hold.close();
      hold = open();
      return false;
    }
    return hold.state() != State.OPENING || nowNanos.getAsLong() - openedNanos > OPENING_NANOS_MAX;
  }

  /** A fault begins. A hold that is not in place by now would only delay the next one. */
  ContendedHold meet() {
    met = true;
    if (hold.state() == State.OPENING) {
      hold.close();
    }
    return hold;
  }

  void close() {
    hold.close();
  }
}
