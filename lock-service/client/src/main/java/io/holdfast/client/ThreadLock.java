package io.holdfast.client;

import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import org.jspecify.annotations.Nullable;

/**
 * A distributed lock that behaves like {@code java.util.concurrent.locks.ReentrantLock}: bound to
 * threads and reentrant, counted by this client. Unlocking after the lease was lost throws {@link
 * LeaseLostException}.
 */
public interface ThreadLock extends Lock {
  /** Whether the calling thread has locked it and not yet unlocked it. The lease may be lost. */
  boolean isHeldByCurrentThread();

  /** How many more times the calling thread has locked it than unlocked it. */
  int getHoldCount();

  /**
   * The lease behind the calling thread's lock, with its token; it is released by {@link #unlock}.
   *
   * @throws IllegalMonitorStateException if the calling thread does not hold the lock
   */
  Lease lease();

  /** As {@link DistributedLock#run}, but reentrant: the work may lock it again. */
  default <E extends Exception> void run(Duration wait, LockedAction<? super Lease, E> work)
      throws E, InterruptedException {
    call(wait, LockedWork.function(work));
  }

  /** As {@link #run(Duration, LockedAction)}, and waits without a time limit. */
  default <E extends Exception> void run(LockedAction<? super Lease, E> work)
      throws E, InterruptedException {
    run(DistributedLock.FOR_EVER, work);
  }

  /** As {@link #run}, with a result; see {@link DistributedLock#call}. */
  default <T extends @Nullable Object, E extends Exception> T call(
      Duration wait, LockedFunction<? super Lease, T, E> work) throws E, InterruptedException {
    return LockedWork.call(this, wait, work);
  }

  /**
   * Not supported: a condition would need its own replicated queue.
   *
   * @throws UnsupportedOperationException always
   */
  @Override
  Condition newCondition();

  /**
   * A lock for many readers or one writer, fair between them. A thread that writes may also read;
   * the lock then stays exclusive until both are unlocked. A thread that only reads must unlock
   * before it can write.
   */
  interface ReadWrite extends ReadWriteLock {
    @Override
    ThreadLock readLock();

    @Override
    ThreadLock writeLock();
  }
}
