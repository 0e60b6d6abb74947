package io.holdfast.chaos.workload;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.chaos.driver.LockRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Lets a fresh client ask for a lock of a workload whose own clients have only been waiting for it.
 * One slow call does not show whether the lock is stuck or its client is, but a refusal or a grant
 * to another client does. The workload must {@linkplain Workload#recordsEveryHold record every
 * hold}. Its state belongs to the workloads' loop.
 */
public final class SecondClient implements Workload.Running {
  private static final Duration WAIT = Duration.ofSeconds(1);
  private static final long PAUSE_NANOS = 250_000_000;

  /** The workloads' own timeouts stay within this, so their calls need no second client. */
  private static final int LEASES_OF_SILENCE = 3;

  private final WorkloadContext context;
  private final Loops loops;
  private int clients;

  private SecondClient(WorkloadContext context) {
    this.context = context;
    this.loops = new Loops(context, "second-client");
  }

  /** Begins to watch the workload of this context. */
  public static Workload.Running start(WorkloadContext context) {
    SecondClient client = new SecondClient(context);
    client.look();
    return client;
  }

  private void look() {
    if (loops.isDraining()) {
      return;
    }
    Duration ttl = context.load().sessionTtl();
    long silenceNanos = LEASES_OF_SILENCE * context.leases().freedAfter(ttl).toNanos();
    CompletableFuture<Void> unused =
        Loops.ifPresent(
                context
                    .leases()
                    .refusals()
                    .silentFor(silenceNanos, context.environment().nowNanos()),
                lock -> {
                  Caller caller =
                      new Caller(context, context.newDriver("second-" + ++clients, ttl));
                  return ask(caller, lock).thenCompose(done -> caller.driver().close());
                })
            .handle(
                (done, failure) -> {
                  context.environment().after(PAUSE_NANOS, this::look);
                  return null;
                });
  }

  /** Goes on until it gets the lock, which keeps the lock overdue and so postpones the faults. */
  private CompletableFuture<Void> ask(Caller caller, String lock) {
    if (loops.isDraining()) {
      return completedFuture(null);
    }
    return caller
        .acquire(LockRequest.exclusive(lock, caller.owner(), WAIT))
        .thenCompose(
            held ->
                held.isPresent()
                    ? caller.giveBack(held.get())
                    : loops.pause(PAUSE_NANOS).thenCompose(over -> ask(caller, lock)));
  }

  /** Does not wait for its call, on which no verdict depends any more. */
  @Override
  public CompletableFuture<Void> drain() {
    return loops.drain();
  }

  @Override
  public CompletableFuture<Void> finish() {
    return completedFuture(null);
  }
}
