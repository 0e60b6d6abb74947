package io.holdfast.chaos.kit;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What a driver knows about the hold that one try may grant; all of it is optional. Call {@link
 * #lose} at any time and on any thread, and the other methods inside {@code tryLock}.
 */
public final class Hold {
  /** The server's clock may run faster than ours. */
  private static final double TRUSTED_SHARE_OF_TTL = 0.95;

  final CompletableFuture<Boolean> lost = new CompletableFuture<>();
  @Nullable Long token;
  long ttlMillis;
  private final long waitMillis;
  private @Nullable Callable<Boolean> renew;
  private @Nullable LongSupplier remainingMillis;
  private volatile long sentNanos = System.nanoTime();

  Hold(long ttlMillis, long waitMillis) {
    this.ttlMillis = ttlMillis;
    this.waitMillis = waitMillis;
  }

  /**
   * How long this try may wait. It is at most half the TTL, and 0 without {@link
   * Driver.Option#WAIT}.
   */
  public long waitMillis() {
    return waitMillis;
  }

  /** Sets the fencing token. */
  public void token(long token) {
    this.token = token;
  }

  /** Sets the TTL that the service granted, if it differs from the client's. */
  public void ttlMillis(long ttlMillis) {
    this.ttlMillis = ttlMillis;
  }

  /** Sets what restarts the TTL, three times per TTL. It returns false if the lock is lost. */
  public void renew(Callable<Boolean> renew) {
    this.renew = renew;
  }

  /** Replaces the count of the TTL with the library's own. It must not block. */
  public void remainingMillis(LongSupplier remainingMillis) {
    this.remainingMillis = remainingMillis;
  }

  /** Reports that the lock is lost. */
  public void lose() {
    lost.complete(true);
  }

  boolean renews() {
    return renew != null;
  }

  long validMillis() {
    if (lost.isDone()) {
      return 0;
    }
    double counted = ttlMillis * TRUSTED_SHARE_OF_TTL - (System.nanoTime() - sentNanos) / 1e6;
    return Math.max(0, remainingMillis == null ? (long) counted : remainingMillis.getAsLong());
  }

  /** Also after the TTL has passed, because the service's decision is under test. */
  void renewOnce() throws Exception {
    if (renew != null && !lost.isDone()) {
      long nowNanos = System.nanoTime();
      if (renew.call()) {
        sentNanos = nowNanos;
      } else {
        lose();
      }
    }
  }
}
