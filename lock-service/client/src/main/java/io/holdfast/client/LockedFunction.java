package io.holdfast.client;

import org.jspecify.annotations.Nullable;

/**
 * Work with a result that runs under a lock; see {@link DistributedLock#call}.
 *
 * @param <L> {@link Lease} or {@link LeaseGroup}
 * @param <T> the result
 * @param <E> the checked exception of the work, if any
 */
@FunctionalInterface
public interface LockedFunction<L, T extends @Nullable Object, E extends Exception> {
  /** Does the work and returns its result. */
  T call(L lease) throws E;
}
