package io.holdfast.client;

/**
 * Work without a result that runs under a lock; see {@link DistributedLock#run}.
 *
 * @param <L> {@link Lease} or {@link LeaseGroup}
 * @param <E> the checked exception of the work, if any
 */
@FunctionalInterface
public interface LockedAction<L, E extends Exception> {
  /** Does the work. The lock is released when this method ends. */
  void run(L lease) throws E;
}
