package io.holdfast.api;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One lock of an all-or-nothing acquire.
 *
 * @param token its fencing token
 */
public record Grant(String lock, long token) {
  // On JDK 17, the first call of a record's generated equals leaves a reference to its class in the
  // JDK, which keeps the class loader of an undeployed application alive.
  @Override
  public final boolean equals(@Nullable Object other) {
    return other instanceof Grant that && token == that.token && Objects.equals(lock, that.lock);
  }

  @Override
  public final int hashCode() {
    return 31 * Objects.hashCode(lock) + Long.hashCode(token);
  }
}
