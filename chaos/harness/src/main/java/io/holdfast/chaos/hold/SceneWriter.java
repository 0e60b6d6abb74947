package io.holdfast.chaos.hold;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.workload.Caller.Held;
import io.holdfast.chaos.workload.Loops;
import io.holdfast.chaos.workload.WorkloadContext;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A client of a {@link Scene} that acquires and releases one lock without a pause. Its state
 * belongs to the workloads' loop.
 */
final class SceneWriter {
  private static final Duration WAIT = Duration.ofSeconds(2);

  private final WorkloadContext context;
  private final Contender client;
  private final String lock;
  private Optional<Held> kept = Optional.empty();
  private boolean isInFlight;
  private long answeredNanos;

  SceneWriter(WorkloadContext context, Contender client, String lock) {
    this.context = context;
    this.client = client;
    this.lock = lock;
  }

  /**
   * The lock of the write that was answered last. One whose next write is in flight shows less,
   * because that write may explain a stale read.
   */
  static String newestLock(List<SceneWriter> writers) {
    return writers.stream()
        .max(
            Comparator.comparing((SceneWriter it) -> !it.isInFlight)
                .thenComparingLong(it -> it.answeredNanos))
        .orElseThrow()
        .lock;
  }

  /** Goes on until it is stopped, is not granted the lock, or has had it this many times. */
  CompletableFuture<Void> write(int times, BooleanSupplier stopped) {
    if (times == 0 || stopped.getAsBoolean()) {
      return completedFuture(null);
    }
    return tracked(client.hold(lock, WAIT))
        .thenCompose(
            granted -> {
              // Without leases the driver says nothing of its TTL, so no hold may last.
              if (stopped.getAsBoolean() && context.has(Capability.LEASES)) {
                kept = granted;
                return completedFuture(null);
              }
              return Loops.ifPresent(
                  granted,
                  held ->
                      tracked(client.release(held)).thenCompose(done -> write(times - 1, stopped)));
            });
  }

  /** Releases the lock if {@link #write} has ended with an acquire. */
  CompletableFuture<Void> finish() {
    return Loops.ifPresent(kept, client::release);
  }

  private <T> CompletableFuture<T> tracked(CompletableFuture<T> call) {
    isInFlight = true;
    return call.whenComplete(
        (result, failure) -> {
          isInFlight = false;
          answeredNanos = context.environment().nowNanos();
        });
  }
}
