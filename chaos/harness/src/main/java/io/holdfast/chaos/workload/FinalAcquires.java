package io.holdfast.chaos.workload;

import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.workload.Caller.Held;
import io.holdfast.pages.Html;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * After the healing a new client must get every lock within {@link Leases#deadline} (liveness).
 * That time begins again whenever the service stalls, up to a limit. If its last call gets no
 * answer, a second client must fail too. One such lock makes a run invalid, so no wait for another
 * begins afterwards.
 */
public final class FinalAcquires {
  private static final long PAUSE_NANOS = 100_000_000;

  private static final int DEADLINES_MAX = 3;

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
      chain =
          chain.thenCompose(
              done -> isAnyStuck() ? CompletableFuture.completedFuture(null) : one(caller, lock));
    }
    return chain;
  }

  private boolean isAnyStuck() {
    return context.problems().all().stream().anyMatch(it -> it.lock() != null);
  }

  private CompletableFuture<Void> one(Caller caller, String lock) {
    return with(
        caller,
        lock,
        context.load().sessionTtl(),
        held -> caller.read(lock).thenCompose(read -> caller.release(held)));
  }

  /**
   * Acquires a lock and passes it to {@code use}, or records a problem. Neither happens if only a
   * second client gets the lock.
   *
   * @param ttl that its earlier holders asked for
   */
  public CompletableFuture<Void> with(
      Caller caller, String lock, Duration ttl, Function<Held, CompletableFuture<Void>> use) {
    long deadlineNanos = context.leases().deadline(ttl).toNanos();
    Wait wait = new Wait(caller, lock, deadlineNanos);
    return wait.run(use, () -> wait.isUnanswered ? askAfresh(lock, deadlineNanos) : wait.report());
  }

  /** The unanswered call may have left a hold, so this client gets the whole deadline too. */
  private CompletableFuture<Void> askAfresh(String lock, long deadlineNanos) {
    Caller second = new Caller(context, context.newDriver("second", context.load().sessionTtl()));
    Wait wait = new Wait(second, lock, deadlineNanos);
    return wait.run(second::giveBack, wait::report).thenCompose(done -> second.driver().close());
  }

  /** The wait for one lock. */
  private final class Wait {
    private final Caller caller;
    private final String lock;
    private final long deadlineNanos;
    private final long beganNanos = context.environment().nowNanos();
    private final Steadiness steadiness = new Steadiness(context);
    private boolean isUnanswered;

    Wait(Caller caller, String lock, long deadlineNanos) {
      this.caller = caller;
      this.lock = lock;
      this.deadlineNanos = deadlineNanos;
    }

    CompletableFuture<Void> run(
        Function<Held, CompletableFuture<Void>> use, Supplier<CompletableFuture<Void>> otherwise) {
      return ask()
          .whenComplete((held, failure) -> steadiness.stop())
          .thenCompose(held -> held.map(use).orElseGet(otherwise));
    }

    /**
     * Asks again after a refusal, because a client may first try peers that are no longer members.
     */
    CompletableFuture<Optional<Held>> ask() {
      long endNanos =
          Math.min(
              steadiness.sinceNanos() + deadlineNanos, beganNanos + DEADLINES_MAX * deadlineNanos);
      long leftNanos = endNanos - context.environment().nowNanos();
      if (leftNanos <= 0) {
        return CompletableFuture.completedFuture(Optional.empty());
      }
      long unknown = caller.unknown();
      return caller
          .acquire(LockRequest.exclusive(lock, caller.owner(), Duration.ofNanos(leftNanos)))
          .whenComplete((held, failure) -> isUnanswered = caller.unknown() > unknown)
          .thenCompose(
              held ->
                  held.isPresent()
                      ? CompletableFuture.completedFuture(held)
                      : loops.pause(PAUSE_NANOS).thenCompose(over -> ask()));
    }

    CompletableFuture<Void> report() {
      String waited = Html.seconds((context.environment().nowNanos() - beganNanos) / 1_000_000);
      return holder(caller, lock)
          .thenAccept(
              holder ->
                  loops.problem(
                      "lock %s could not be acquired after the faults ended, in %s of waiting; %s"
                          .formatted(lock, waited, holder),
                      lock));
    }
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
