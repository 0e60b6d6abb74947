package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/**
 * The number of a grant of one lock. Later grants of the lock always have greater tokens. So a
 * resource that remembers the greatest one can refuse a holder whose lease is over.
 *
 * @param value 1 or more
 */
public record FencingToken(long value) implements Comparable<FencingToken> {
  /** Refuses numbers that are no token. */
  public FencingToken {
    if (value < 1) {
      throw new IllegalArgumentException("token is " + value + "; tokens start at 1");
    }
  }

  @Override
  public int compareTo(FencingToken other) {
    return Long.compare(value, other.value);
  }

  // Written out, because the generated methods are slow until C2 has compiled their callers.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof FencingToken that && value == that.value;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(value);
  }

  @Override
  public String toString() {
    return Long.toString(value);
  }
}
