package io.holdfast.locks.command;

import io.holdfast.api.Limits;
import io.holdfast.api.Names;
import org.jspecify.annotations.Nullable;

/**
 * The name of a lock: 1 to 512 bytes of UTF-8, segments separated by {@code /}. No segment is
 * empty, so there is no slash at either end and none doubled; no segment is {@code .} or {@code
 * ..}, which HTTP clients would resolve away; no character is a control character.
 *
 * <p>Names are compared as they are sent, byte by byte: they are not normalised. Normalisation
 * follows Unicode tables that differ between Java versions, and all peers must decide alike for
 * ever.
 */
public record LockName(String value) implements Comparable<LockName> {
  public static final int BYTES_MAX = Limits.LOCK_NAME_BYTES_MAX;

  /**
   * @throws IllegalArgumentException that names the broken rule
   */
  public LockName {
    String problem = Names.lockProblem(value);
    if (problem != null) {
      throw new IllegalArgumentException("lock " + problem);
    }
  }

  public static LockName of(String value) {
    return new LockName(value);
  }

  /** By UTF-16 code units, the order of listings and snapshots. */
  @Override
  public int compareTo(LockName other) {
    return value.compareTo(other.value);
  }

  // Written out, because the generated methods are slow until C2 has compiled their callers.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof LockName that && value.equals(that.value);
  }

  @Override
  public int hashCode() {
    return value.hashCode();
  }

  @Override
  public String toString() {
    return value;
  }
}
