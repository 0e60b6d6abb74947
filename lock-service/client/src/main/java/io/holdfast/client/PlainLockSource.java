package io.holdfast.client;

import java.util.concurrent.locks.Lock;

/**
 * Makes the compiler add {@code Lock asLock()} to {@link DistributedLock} as a bridge method, which
 * programs compiled against the first release call.
 */
interface PlainLockSource {
  Lock asLock();
}
