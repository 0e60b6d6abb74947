package io.holdfast.spring.integration;

import io.holdfast.api.Limits;
import io.holdfast.client.Lease;
import io.holdfast.client.ThreadLock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.function.UnaryOperator;
import org.springframework.integration.support.locks.DistributedLock;

/** A lock of the registry. */
public final class RegistryLock implements DistributedLock {
  private final ThreadLock lock;
  private final UnaryOperator<Duration> holdTime;

  /**
   * @param holdTime for how long a lock with a time to live is held
   */
  RegistryLock(ThreadLock lock, UnaryOperator<Duration> holdTime) {
    this.holdTime = holdTime;
    this.lock = lock;
  }

  /**
   * The lease behind the calling thread's lock, with its fencing token.
   *
   * @throws IllegalMonitorStateException if the calling thread does not hold the lock
   */
  public Lease lease() {
    return lock.lease();
  }

  @Override
  public void lock() {
    lock.lock();
  }

  @Override
  public void lock(Duration ttl) {
    requireInRange(ttl);
    lock.lock();
    endAfter(ttl);
  }

  private static void requireInRange(Duration ttl) {
    if (ttl.isNegative() || ttl.compareTo(Duration.ofMillis(Limits.HOLD_MILLIS_MAX)) > 0) {
      throw new IllegalArgumentException("ttl must be from 0 ms to 365 days; it is " + ttl);
    }
  }

  private void endAfter(Duration ttl) {
    try {
      lease().endAfter(holdTime.apply(ttl));
    } catch (RuntimeException failed) {
      try {
        lock.unlock();
      } catch (RuntimeException notReleased) {
        failed.addSuppressed(notReleased);
      }
      throw failed;
    }
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    lock.lockInterruptibly();
  }

  @Override
  public boolean tryLock() {
    return lock.tryLock();
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    return lock.tryLock(time, unit);
  }

  @Override
  public boolean tryLock(Duration waitTime, Duration ttl) throws InterruptedException {
    requireInRange(ttl);
    boolean locked = lock.tryLock(TimeUnit.NANOSECONDS.convert(waitTime), TimeUnit.NANOSECONDS);
    if (locked) {
      endAfter(ttl);
    }
    return locked;
  }

  /**
   * The last unlock waits as {@link Lease#finish} does.
   *
   * @throws io.holdfast.client.LeaseLostException if the lock was lost before; another holder may
   *     have had it
   * @throws IllegalMonitorStateException if the calling thread does not hold the lock
   */
  @Override
  public void unlock() {
    try {
      if (lock.getHoldCount() == 1) {
        lease().finish(Duration.ZERO);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Not supported.
   *
   * @throws UnsupportedOperationException always
   */
  @Override
  public Condition newCondition() {
    return lock.newCondition();
  }

  @Override
  public String toString() {
    return lock.toString();
  }
}
