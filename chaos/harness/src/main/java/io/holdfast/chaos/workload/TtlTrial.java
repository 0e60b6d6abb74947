package io.holdfast.chaos.workload;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.workload.Caller.Held;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** One hold against a rival, which shows for how long a service keeps a lease with some TTL. */
final class TtlTrial {
  private static final Duration WAIT = Duration.ofSeconds(2);
  private static final Duration RIVAL_WAIT = Duration.ofMillis(100);
  private static final long ROUND_NANOS = 200_000_000;
  private static final int REFUSALS_MAX = 3;

  /** How a trial ended. */
  sealed interface Result {}

  /** The holder got no lock. */
  record NotGranted() implements Result {}

  /** The rival did not get the lock before the trial ended. */
  record Kept() implements Result {}

  /**
   * The rival got the lock. Both times count from the holder's request.
   *
   * @param keptNanos when the rival last asked in vain
   * @param takenNanos when it had the lock
   */
  record Taken(long keptNanos, long takenNanos) implements Result {}

  private final Loops loops;
  private final String locks;
  private final Caller holder;
  private final Caller rival;
  private final BooleanSupplier stopped;
  private int attempts;
  private int refusals;
  private long askedNanos;
  private long keptNanos;
  private long answerNanos;

  /**
   * Opens the clients.
   *
   * @param name of the trial, unique in the workload
   * @throws RuntimeException if the driver rejects the TTL
   */
  TtlTrial(WorkloadContext context, String name, Duration ttl, BooleanSupplier stopped) {
    this.loops = new Loops(context, name);
    this.locks = context.prefix() + name + ".";
    this.stopped = stopped;
    this.holder = caller(name + "-holder", ttl);
    this.rival = caller(name + "-rival", context.load().sessionTtl());
  }

  private Caller caller(String name, Duration ttl) {
    WorkloadContext context = loops.context;
    return new Caller(context, context.environment().newDriver(context.options(name, ttl)));
  }

  /**
   * Holds for this long, and closes the clients in the background.
   *
   * @param paused whether the holder is paused meanwhile, so that no renewal hides a cap
   */
  CompletableFuture<Result> run(long nanos, boolean paused) {
    return acquire()
        .thenCompose(
            held -> {
              if (held.isEmpty()) {
                close(completedFuture(null));
                return completedFuture(new NotGranted());
              }
              if (paused) {
                holder.pause(held.get(), nanos);
              }
              return contend(held.get().wish().lock(), nanos)
                  .whenComplete((result, failure) -> close(holder.giveBack(held.get())));
            });
  }

  private void close(CompletableFuture<Void> released) {
    var unusedHolder = released.thenCompose(done -> holder.driver().close());
    var unusedRival = rival.driver().close();
  }

  /** A refusal says something of the TTL only if the rival has just been granted a lock. */
  private CompletableFuture<Optional<Held>> acquire() {
    if (refusals >= REFUSALS_MAX || stopped.getAsBoolean()) {
      return completedFuture(Optional.empty());
    }
    attempts++;
    return isServed()
        .thenCompose(served -> served ? ask() : completedFuture(Optional.<Held>empty()))
        .thenCompose(
            held ->
                held.isPresent()
                    ? completedFuture(held)
                    : loops.pause(ROUND_NANOS).thenCompose(over -> acquire()));
  }

  private CompletableFuture<Optional<Held>> ask() {
    askedNanos = now();
    return holder
        .acquire(LockRequest.exclusive(locks + attempts, holder.owner(), WAIT))
        .whenComplete((held, failure) -> refusals += held != null && held.isEmpty() ? 1 : 0);
  }

  /** Some drivers report an outage like a busy lock, so the last refusal follows a grant. */
  private CompletableFuture<Result> contend(String lock, long nanos) {
    return (now() - askedNanos < nanos ? completedFuture(false) : isServed())
        .thenCompose(
            isLast -> {
              long ageNanos = now() - askedNanos;
              return isGranted(lock, RIVAL_WAIT)
                  .thenCompose(
                      taken -> {
                        if (taken) {
                          return completedFuture(new Taken(keptNanos, answerNanos - askedNanos));
                        }
                        keptNanos = ageNanos;
                        return isLast || stopped.getAsBoolean()
                            ? completedFuture(new Kept())
                            : loops.pause(ROUND_NANOS).thenCompose(over -> contend(lock, nanos));
                      });
            });
  }

  private CompletableFuture<Boolean> isServed() {
    // An acquire with an unknown outcome may have left a hold of the last name.
    return isGranted(locks + "probe." + rival.unknown(), WAIT);
  }

  private CompletableFuture<Boolean> isGranted(String lock, Duration wait) {
    return rival
        .acquire(LockRequest.exclusive(lock, rival.owner(), wait))
        .thenCompose(
            held -> {
              answerNanos = now();
              return Loops.ifPresent(held, rival::giveBack).thenApply(done -> held.isPresent());
            });
  }

  private long now() {
    return loops.context.environment().nowNanos();
  }
}
