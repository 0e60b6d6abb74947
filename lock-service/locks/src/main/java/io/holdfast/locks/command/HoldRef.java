package io.holdfast.locks.command;

import io.holdfast.api.FencingToken;

/** Names a hold. No other hold of the lock ever has its token. */
public record HoldRef(LockName lock, FencingToken token) implements Comparable<HoldRef> {
  @Override
  public int compareTo(HoldRef other) {
    int byLock = lock.compareTo(other.lock);
    return byLock != 0 ? byLock : token.compareTo(other.token);
  }
}
