package io.holdfast.chaos.workload;

import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.workload.Caller.Held;
import io.holdfast.pages.Html;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** After the healing a new client must get every lock within {@link Leases#deadline} (liveness). */
public final class FinalAcquires {
  private static final long PAUSE_NANOS = 100_000_000;

  private final Loops loops;
  private final WorkloadContext context;

  public FinalAcquires(Loops loops) {
    this.loops = loops;
    this.context = loops.context;
  }

  /** Acquires, reads and releases each lock in turn. */
  public CompletableFuture<Void> all(Caller caller, List<String> locks) {
    CompletableFuture<Void> chain = CompletableFuture.completedFuture(null);
    for (String lock : locks) {
      chain = chain.thenCompose(done -> one(caller, lock));
    }
    return chain;
  }

  private CompletableFuture<Void> one(Caller caller, String lock) {
    return with(
        caller,
        lock,
        context.load().sessionTtl(),
        held -> caller.read(lock).thenCompose(read -> caller.release(held)));
  }

  /**
   * Acquires a lock and passes it to {@code use}, or records a problem.
   *
   * @param ttl that its earlier holders asked for
   */
  public CompletableFuture<Void> with(
      Caller caller, String lock, Duration ttl, Function<Held, CompletableFuture<Void>> use) {
    long nowNanos = context.environment().nowNanos();
    return until(nowNanos, nowNanos + context.leases().deadline(ttl).toNanos(), caller, lock, use);
  }

  /**
   * Asks again after a refusal, because a client may first try peers that are no longer members.
   */
  private CompletableFuture<Void> until(
      long beganNanos,
      long endNanos,
      Caller caller,
      String lock,
      Function<Held, CompletableFuture<Void>> use) {
    Duration left = Duration.ofNanos(endNanos - context.environment().nowNanos());
    if (left.isNegative() || left.isZero()) {
      String waited = Html.seconds((context.environment().nowNanos() - beganNanos) / 1_000_000);
      return holder(caller, lock)
          .thenAccept(
              holder ->
                  loops.problem(
                      "lock %s could not be acquired after the faults ended, in %s of waiting; %s"
                          .formatted(lock, waited, holder),
                      lock));
    }
    return caller
        .acquire(LockRequest.exclusive(lock, caller.owner(), left))
        .thenCompose(
            held ->
                held.isEmpty()
                    ? loops
                        .pause(PAUSE_NANOS)
                        .thenCompose(over -> until(beganNanos, endNanos, caller, lock, use))
                    : use.apply(held.get()));
  }

  private CompletableFuture<String> holder(Caller caller, String lock) {
    if (!context.canRead()) {
      return CompletableFuture.completedFuture("its holder is unknown");
    }
    return caller
        .driver()
        .read(lock)
        .handle((reading, failure) -> failure == null ? holder(reading) : "it cannot be read");
  }

  private static String holder(LockDriver.Reading reading) {
    return reading.token() == 0
        ? "it is free"
        : reading.owner() + " holds it with token " + reading.token();
  }
}
