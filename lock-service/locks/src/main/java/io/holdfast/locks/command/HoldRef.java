package io.holdfast.locks.command;

import io.holdfast.api.FencingToken;
import org.jspecify.annotations.Nullable;

/** Names a hold. No other hold of the lock ever has its token. */
public record HoldRef(LockName lock, FencingToken token) implements Comparable<HoldRef> {
  // Written out, because the generated methods are slow until C2 has compiled their callers.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof HoldRef that && lock.equals(that.lock) && token.equals(that.token);
  }

  @Override
  public int hashCode() {
    return 31 * lock.hashCode() + token.hashCode();
  }

  @Override
  public int compareTo(HoldRef other) {
    int byLock = lock.compareTo(other.lock);
    return byLock != 0 ? byLock : token.compareTo(other.token);
  }
}
