package io.holdfast.shedlock;

import io.holdfast.api.Limits;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LockNames;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/**
 * Takes the locks of ShedLock from Holdfast. Safe for use by many threads.
 *
 * <ul>
 *   <li>The lock of a node that died is free after the TTL of the client's session, not only after
 *       {@code lockAtMostFor}.
 *   <li>{@code lockAtMostFor} ends the hold of a job that hangs. Durations are measured by one
 *       clock each; the clocks of the nodes need not agree.
 *   <li>{@code lockAtLeastFor} is kept by the service after the job has ended, also if the node
 *       stops then. It is not kept for a node that dies while the job runs.
 *   <li>A job finds its fencing token by {@link io.holdfast.client.CurrentLease#get}.
 * </ul>
 */
public final class HoldfastLockProvider implements ExtensibleLockProvider {
  private static final System.Logger SKIPS = System.getLogger("io.holdfast.shedlock.skips");

  private final LongAdder skipped = new LongAdder();
  private final HoldfastClient client;
  private final String prefix;

  /** A provider whose locks have the names that ShedLock gives them. */
  public HoldfastLockProvider(HoldfastClient client) {
    this(client, "");
  }

  /**
   * A provider whose locks have a prefix before the names that ShedLock gives them.
   *
   * @param prefix for instance {@code "billing/"}; a whole name that is not valid is {@linkplain
   *     LockNames#escape escaped}
   */
  public HoldfastLockProvider(HoldfastClient client, String prefix) {
    this.client = client;
    this.prefix = prefix;
  }

  /**
   * Checks the durations of a job.
   *
   * @throws IllegalArgumentException if {@code lockAtMostFor} is over 365 days or {@code
   *     lockAtLeastFor} is over one day
   */
  public static void requireSupported(String job, Duration lockAtMostFor, Duration lockAtLeastFor) {
    if (lockAtMostFor.compareTo(Duration.ofMillis(Limits.HOLD_MILLIS_MAX)) > 0) {
      throw new IllegalArgumentException(
          "lockAtMostFor of '%s' is %s, but Holdfast allows at most 365 days; write \"365d\""
              .formatted(job, lockAtMostFor));
    }
    if (lockAtLeastFor.compareTo(Duration.ofMillis(Limits.KEEP_MILLIS_MAX)) > 0) {
      throw new IllegalArgumentException(
          "lockAtLeastFor of '%s' is %s, but Holdfast allows at most one day; write \"1d\""
              .formatted(job, lockAtLeastFor));
    }
  }

  static void requireSupported(LockConfiguration configuration) {
    requireSupported(
        configuration.getName(),
        configuration.getLockAtMostFor(),
        configuration.getLockAtLeastFor());
  }

  /** How many runs were skipped because their lock was taken. */
  public long skipped() {
    return skipped.sum();
  }

  /**
   * Takes the lock if it is free.
   *
   * @return empty if it is not; the skip is logged and {@linkplain #skipped counted}
   * @throws io.holdfast.client.HoldfastException if the service refuses or cannot be reached
   * @throws IllegalArgumentException if a duration is too long; the lock is not taken
   * @throws LockException if the thread is interrupted
   */
  @Override
  public Optional<SimpleLock> lock(LockConfiguration configuration) {
    requireSupported(configuration);
    long askedNanos = System.nanoTime();
    try {
      String name = LockNames.of(prefix, configuration.getName());
      Optional<Lease> granted = client.lock(name).tryAcquire();
      if (granted.isEmpty()) {
        skipped.increment();
        SKIPS.log(
            Level.INFO,
            () ->
                "skipped job '%s': lock '%s' is held by another run, or kept by lockAtLeastFor"
                    .formatted(configuration.getName(), name));
      }
      return granted.map(lease -> LeaseLock.begin(configuration, lease, askedNanos));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new LockException(
          "interrupted while acquiring lock '" + configuration.getName() + "'", interrupted);
    }
  }
}
