package io.holdfast.locks.command;

import java.util.Arrays;

/** A value for every {@link Limit}. Immutable. */
public final class LimitsInForce {
  /** The limits of a new cluster. */
  public static final LimitsInForce DEFAULTS = new LimitsInForce(defaults());

  private final long[] values;

  private LimitsInForce(long[] values) {
    this.values = values;
  }

  private static long[] defaults() {
    long[] values = new long[Limit.count()];
    for (Limit limit : Limit.values()) {
      values[limit.number()] = limit.defaultValue();
    }
    return values;
  }

  public long get(Limit limit) {
    return values[limit.number()];
  }

  /** Whether all limits that the first release does not know have their defaults. */
  public boolean isFormer() {
    for (int number = Limit.FORMER_COUNT; number < Limit.count(); number++) {
      if (values[number] != Limit.ofNumber(number).defaultValue()) {
        return false;
      }
    }
    return true;
  }

  /**
   * The same limits but one.
   *
   * @throws IllegalArgumentException if the value is outside the limit's own bounds
   */
  public LimitsInForce with(Limit limit, long value) {
    if (value < limit.min() || value > limit.max()) {
      throw new IllegalArgumentException(
          limit.field()
              + " is "
              + value
              + "; the allowed range is "
              + limit.min()
              + " to "
              + limit.max());
    }
    long[] changed = values.clone();
    changed[limit.number()] = value;
    return new LimitsInForce(changed);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof LimitsInForce that && Arrays.equals(values, that.values);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(values);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    for (Limit limit : Limit.values()) {
      text.append(text.isEmpty() ? "" : ", ").append(limit.field()).append('=').append(get(limit));
    }
    return text.toString();
  }
}
