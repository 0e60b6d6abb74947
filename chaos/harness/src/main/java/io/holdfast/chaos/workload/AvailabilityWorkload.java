package io.holdfast.chaos.workload;

import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.checker.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Clients that each use their own lock, so that only the cluster can make them wait. */
record AvailabilityWorkload() implements Workload {
  private static final Duration PATIENCE = Duration.ofSeconds(2);
  private static final double OPERATIONS_PER_ROUND = 2;

  @Override
  public String name() {
    return "availability";
  }

  @Override
  public String description() {
    return "Clients acquire uncontended locks: while a majority of the peers is healthy, the time"
        + " without a grant is at most "
        + Availability.BOUND.toSeconds()
        + " s. Under the fault neighbour, no client loses its session, and p99 latency grows by a"
        + " factor of at most "
        + Undisturbed.FACTOR
        + ".";
  }

  @Override
  public boolean dependsOnSpeed() {
    return true;
  }

  @Override
  public List<Judgement> judgements() {
    return List.of(
        new Judgement.ByModel("", "leased-lock"),
        Judgement.ByCheck.of("availability", Availability::findings),
        Judgement.ByCheck.of("undisturbed", Undisturbed::findings));
  }

  @Override
  public Optional<String> missingEvidence(History history) {
    return Undisturbed.missingEvidence(history);
  }

  @Override
  public Running start(WorkloadContext context) {
    return new Asking(context);
  }

  private final class Asking extends Loops implements Running {
    private final KeyRing locks;
    private final List<Caller> callers = new ArrayList<>();

    Asking(WorkloadContext context) {
      super(context, name());
      int clients = context.load().clients();
      this.locks = new KeyRing(context.prefix(), clients, Integer.MAX_VALUE);
      for (int client = 0; client < clients; client++) {
        Caller caller =
            new Caller(context, context.newDriver("client-" + client, context.load().sessionTtl()));
        int slot = client;
        callers.add(caller);
        repeat(() -> round(caller, slot), OPERATIONS_PER_ROUND);
      }
    }

    /** The client's own lost attempt may still hold this lock, so do not use it again. */
    private CompletableFuture<Void> round(Caller caller, int slot) {
      String lock = locks.use(slot);
      long unknownBefore = caller.unknown();
      return caller
          .acquire(LockRequest.exclusive(lock, caller.owner(), PATIENCE))
          .thenCompose(held -> ifPresent(held, caller::release))
          .thenAccept(
              done -> {
                if (caller.unknown() > unknownBefore) {
                  locks.renew(slot, lock);
                }
              });
    }

    @Override
    public CompletableFuture<Void> finish() {
      return Caller.closeAll(callers.stream());
    }
  }
}
