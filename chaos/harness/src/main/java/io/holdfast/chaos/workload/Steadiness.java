package io.holdfast.chaos.workload;

import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out since when a service has granted a free lock promptly, with a client of its own and
 * outside the history. A busy machine causes elections without any fault, and each restarts the
 * leases. Its state belongs to the workloads' loop.
 */
final class Steadiness {
  /** Most waits are over before this, and need no further client. */
  private static final long START_NANOS = 2_000_000_000;

  private static final long PAUSE_NANOS = 250_000_000;
  private static final Duration PROMPT = Duration.ofSeconds(1);

  private final WorkloadContext context;
  private long sinceNanos;
  private long askedNanos = Long.MAX_VALUE;
  private boolean stopped;
  private boolean hasFailed;

  /** Begins to watch. */
  Steadiness(WorkloadContext context) {
    this.context = context;
    this.sinceNanos = now();
    context.environment().after(START_NANOS, this::start);
  }

  /** The end of the last request that failed or was slow, or else the beginning of the watch. */
  long sinceNanos() {
    return now() - askedNanos > PROMPT.toNanos() ? now() : sinceNanos;
  }

  void stop() {
    stopped = true;
  }

  private void start() {
    if (!stopped) {
      ask(context.environment().newDriver(context.options("probe", context.load().sessionTtl())));
    }
  }

  private void ask(LockDriver driver) {
    if (stopped) {
      var unused = driver.close();
      return;
    }
    askedNanos = now();
    // A failed request may have left a hold, or have met a lock that no release frees.
    String lock = context.prefix() + "probe." + (hasFailed ? askedNanos : sinceNanos);
    CompletableFuture<Void> unused =
        driver
            .acquire(LockRequest.exclusive(lock, "probe", PROMPT))
            .thenCompose(hold -> hold.orElseThrow().release())
            .handle(
                (released, failure) -> {
                  hasFailed |= failure != null;
                  sinceNanos = failure == null ? sinceNanos() : now();
                  askedNanos = Long.MAX_VALUE;
                  context.environment().after(PAUSE_NANOS, () -> ask(driver));
                  return null;
                });
  }

  private long now() {
    return context.environment().nowNanos();
  }
}
