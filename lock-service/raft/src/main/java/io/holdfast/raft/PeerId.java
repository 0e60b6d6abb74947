package io.holdfast.raft;

import org.jspecify.annotations.Nullable;

/**
 * The identity of one peer of a cluster. After a peer was removed, its identity is never used
 * again.
 *
 * @param value 1 to 65,535
 */
public record PeerId(int value) implements Comparable<PeerId> {
  public static final int MAX_VALUE = 65_535;

  public PeerId {
    if (value < 1 || value > MAX_VALUE) {
      throw new IllegalArgumentException("peer id " + value + " is outside 1.." + MAX_VALUE);
    }
  }

  @Override
  public int compareTo(PeerId other) {
    return Integer.compare(value, other.value);
  }

  // Written out, because the generated methods are slow until C2 has compiled their callers.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PeerId that && value == that.value;
  }

  @Override
  public int hashCode() {
    return value;
  }

  @Override
  public String toString() {
    return "peer-" + value;
  }
}
