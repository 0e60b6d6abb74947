package io.holdfast.shedlock;

import io.holdfast.client.CurrentLease;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/** A lease with the durations that ShedLock wants. */
final class LeaseLock extends AbstractSimpleLock {
  private static final System.Logger LOG = System.getLogger("io.holdfast.shedlock");

  private final Lease lease;
  private final CurrentLease.Scope scope;

  /** The moment from which {@code lockAtLeastFor} counts. */
  private final long fromNanos;

  private LeaseLock(
      LockConfiguration configuration, Lease lease, CurrentLease.Scope scope, long fromNanos) {
    super(configuration);
    this.lease = lease;
    this.scope = scope;
    this.fromNanos = fromNanos;
  }

  static SimpleLock begin(LockConfiguration configuration, Lease lease, long fromNanos) {
    try {
      lease.scoped(Thread.currentThread()).endAfter(configuration.getLockAtMostFor());
    } catch (RuntimeException failed) {
      lease.close();
      throw failed;
    }
    return new LeaseLock(configuration, lease, CurrentLease.enter(lease), fromNanos);
  }

  @Override
  protected Optional<SimpleLock> doExtend(LockConfiguration configuration) {
    HoldfastLockProvider.requireSupported(configuration);
    long nowNanos = System.nanoTime();
    try {
      lease.endAfter(configuration.getLockAtMostFor());
      return Optional.of(new LeaseLock(configuration, lease, scope, nowNanos));
    } catch (LeaseLostException lost) {
      // ShedLock does not unlock a lock whose extension failed.
      scope.close();
      lease.close();
      return Optional.empty();
    }
  }

  /** ShedLock unlocks in a finally block, where an exception would hide that of the job. */
  @Override
  protected void doUnlock() {
    scope.close();
    try {
      lease.finish(stillToKeep());
    } catch (LeaseLostException lost) {
      LOG.log(
          Level.WARNING,
          "the job outlasted its lease; unless the client was closed, it may have overlapped with"
              + " another run: "
              + lost.getMessage());
    }
  }

  private Duration stillToKeep() {
    Duration left = lockConfiguration.getLockAtLeastFor().minusNanos(System.nanoTime() - fromNanos);
    return left.isNegative() ? Duration.ZERO : left;
  }
}
