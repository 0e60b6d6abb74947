package io.holdfast.chaos.workload;

import io.holdfast.chaos.driver.LockRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Load for high rates: as many locks as clients, released as soon as they are granted. */
record ManyLocksWorkload() implements Workload {
  private static final Duration TIMEOUT = Duration.ofMillis(100);
  private static final double OPERATIONS_PER_ROUND = 2;

  @Override
  public String name() {
    return "many-locks";
  }

  @Override
  public String description() {
    return "Clients compete for as many locks as there are clients and release them at once, for"
        + " rates of thousands per second.";
  }

  @Override
  public boolean dependsOnSpeed() {
    return true;
  }

  @Override
  public boolean recordsEveryHold() {
    return true;
  }

  @Override
  public List<Judgement> judgements() {
    return List.of(new Judgement.ByModel("", "leased-lock"));
  }

  @Override
  public Running start(WorkloadContext context) {
    return new Competition(context);
  }

  private final class Competition extends Loops implements Running {
    private final List<String> locks;
    private final List<Caller> callers = new ArrayList<>();

    Competition(WorkloadContext context) {
      super(context, name());
      int clients = context.load().clients();
      this.locks = IntStream.range(0, clients).mapToObj(it -> context.prefix() + it).toList();
      for (int client = 0; client < clients; client++) {
        Caller caller =
            new Caller(context, context.newDriver("client-" + client, context.load().sessionTtl()));
        callers.add(caller);
        repeat(() -> round(caller), OPERATIONS_PER_ROUND);
      }
    }

    private CompletableFuture<Void> round(Caller caller) {
      String lock = locks.get(context.environment().random().nextInt(locks.size()));
      return caller
          .acquire(LockRequest.exclusive(lock, caller.owner(), TIMEOUT))
          .thenCompose(held -> ifPresent(held, caller::release));
    }

    @Override
    public CompletableFuture<Void> finish() {
      return new FinalAcquires(this)
          .all(callers.get(0), locks)
          .thenCompose(done -> Caller.closeAll(callers.stream()));
    }
  }
}
