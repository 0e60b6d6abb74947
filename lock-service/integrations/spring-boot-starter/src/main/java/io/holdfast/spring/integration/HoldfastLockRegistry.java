package io.holdfast.spring.integration;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.LockNames;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;
import org.springframework.scheduling.TaskScheduler;

/**
 * Locks of Holdfast for Spring Integration: for threads, reentrant, fair. A lock is held until it
 * is unlocked, as long as this process lives; it needs no renewal. One that was locked with a time
 * to live ends after it, unless it is renewed. Safe for use by many threads.
 */
public final class HoldfastLockRegistry
    implements ExpirableLockRegistry<DistributedLock>, RenewableLockRegistry<DistributedLock> {
  private static final Duration NO_END = Duration.ofDays(365);

  private final HoldfastClient client;
  private final String prefix;
  private volatile boolean renewsAutomatically;

  /**
   * @param prefix before the key of each lock, for instance {@code "integration/"}
   */
  public HoldfastLockRegistry(HoldfastClient client, String prefix) {
    this.client = client;
    this.prefix = prefix;
  }

  /**
   * @param lockKey names the lock by its content; see {@link LockNames#of}
   * @throws IllegalArgumentException if the key's text would show its identity
   */
  @Override
  public RegistryLock obtain(Object lockKey) {
    return new RegistryLock(client.lock(LockNames.of(prefix, lockKey)).asLock(), this::holdTime);
  }

  /**
   * Locks that are taken or renewed from now on do not end at their time to live. The session's
   * keep-alives renew them, so the scheduler gets no task.
   */
  @Override
  public void setRenewalTaskScheduler(@Nullable TaskScheduler renewalTaskScheduler) {
    renewsAutomatically = renewalTaskScheduler != null;
  }

  private Duration holdTime(Duration ttl) {
    return renewsAutomatically ? NO_END : ttl;
  }

  /** Does nothing: the registry keeps nothing for locks that are free. */
  @Override
  public void expireUnusedOlderThan(long age) {}

  /**
   * The lock is held until it is unlocked, or for a year.
   *
   * @throws IllegalStateException if the calling thread does not hold it
   */
  @Override
  public void renewLock(Object lockKey) {
    renewLock(lockKey, NO_END);
  }

  /**
   * The lock is held for so long from now, unless it is {@linkplain #setRenewalTaskScheduler
   * renewed automatically}.
   *
   * @throws IllegalStateException if the calling thread does not hold it
   */
  @Override
  public void renewLock(Object lockKey, Duration ttl) {
    try {
      obtain(lockKey).lease().endAfter(holdTime(ttl));
    } catch (IllegalMonitorStateException | LeaseLostException notHeld) {
      throw new IllegalStateException("cannot renew: " + notHeld.getMessage(), notHeld);
    }
  }

  @Override
  public String toString() {
    return "HoldfastLockRegistry[" + prefix + "]";
  }
}
