package io.holdfast.chaos.holdfast.workload;

import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.workload.Caller;
import io.holdfast.chaos.workload.FinalAcquires;
import io.holdfast.chaos.workload.Judgement;
import io.holdfast.chaos.workload.Loops;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.WorkloadContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Locks that are taken and released, and watchers who must be told of every grant, in order. */
record WatchWorkload() implements Workload {
  private static final int LOCKS = 3;
  private static final int WATCHERS = 2;

  /** Each connects to a random peer. */
  private static final int MOVING_CLIENTS = 5;

  private static final long HOLD_MILLIS_MAX = 20;
  private static final long CATCH_UP_NANOS = 3_000_000_000L;
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  @Override
  public String name() {
    return "watch";
  }

  @Override
  public String description() {
    return "Watchers receive every grant once and in order, across reconnects and leader "
        + "changes, or are notified of a gap.";
  }

  @Override
  public List<Judgement> judgements() {
    return List.of(
        new Judgement.ByModel("lock-", "leased-lock"),
        Judgement.ByCheck.of("watched grants", Watched::findings));
  }

  @Override
  public Running start(WorkloadContext context) {
    return new Watching(context);
  }

  private final class Watching extends Loops implements Running {
    private final List<WatchRecorder> watchers = new ArrayList<>();
    private final List<Caller> callers = new ArrayList<>();

    Watching(WorkloadContext context) {
      super(context, name());
      for (int number = 0; number < WATCHERS; number++) {
        watchers.add(new WatchRecorder(context, this, number, 1));
      }
      watchers.add(new WatchRecorder(context, this, WATCHERS, MOVING_CLIENTS));
      for (int client = 0; client < context.load().clients(); client++) {
        Caller caller =
            new Caller(context, context.newDriver("client-" + client, context.load().sessionTtl()));
        callers.add(caller);
        repeat(() -> round(caller), 2);
      }
    }

    private CompletableFuture<Void> round(Caller caller) {
      String lock = context.prefix() + "lock-" + context.environment().random().nextInt(LOCKS);
      return caller
          .acquire(LockRequest.exclusive(lock, caller.owner(), PATIENCE))
          .thenCompose(held -> ifPresent(held, own -> use(caller, own)));
    }

    private CompletableFuture<Void> use(Caller caller, Caller.Held held) {
      long holdNanos = context.environment().random().nextLong(HOLD_MILLIS_MAX * 1_000_000);
      return pause(holdNanos).thenCompose(over -> caller.release(held));
    }

    /** Watchers get some time to be told of the last grants. */
    @Override
    public CompletableFuture<Void> finish() {
      List<String> locks = new ArrayList<>();
      for (int number = 0; number < LOCKS; number++) {
        locks.add(context.prefix() + "lock-" + number);
      }
      return new FinalAcquires(this)
          .all(callers.get(0), locks)
          .thenCompose(done -> pause(CATCH_UP_NANOS))
          .thenCompose(
              done -> {
                List<CompletableFuture<Void>> closing = new ArrayList<>();
                callers.forEach(caller -> closing.add(caller.driver().close()));
                watchers.forEach(watcher -> closing.add(watcher.close()));
                return CompletableFuture.allOf(closing.toArray(CompletableFuture[]::new));
              });
    }
  }
}
