package io.holdfast.chaos.holdfast.workload;

import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.workload.Caller;
import io.holdfast.chaos.workload.FinalAcquires;
import io.holdfast.chaos.workload.Judgement;
import io.holdfast.chaos.workload.Loops;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.WorkloadContext;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.LockChange;
import io.holdfast.client.Watch;
import io.holdfast.client.WatchListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Locks that are taken and released, and watchers who must be told of every grant, in order. */
record WatchWorkload() implements Workload {
  private static final int LOCKS = 3;
  private static final int WATCHERS = 2;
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
    private final List<TestClient> watchers = new ArrayList<>();
    private final List<Caller> callers = new ArrayList<>();
    private final List<Watch> watches = new ArrayList<>();

    Watching(WorkloadContext context) {
      super(context, name());
      for (int number = 0; number < WATCHERS; number++) {
        watch(number);
      }
      for (int client = 0; client < context.load().clients(); client++) {
        Caller caller =
            new Caller(context, context.newDriver("client-" + client, context.load().sessionTtl()));
        callers.add(caller);
        repeat(() -> round(caller), 2);
      }
    }

    private void watch(int number) {
      TestClient client = HoldfastEnvironment.newClient(context, "watcher-" + number);
      watchers.add(client);
      long process = context.recorder().newProcess();
      String key = context.prefix() + "seen-" + number;
      WatchListener listener =
          new WatchListener() {
            @Override
            public void changed(LockChange change) {
              Map<String, Object> told = new TreeMap<>();
              told.put("at", change.index());
              told.put("change", change.type().name().toLowerCase(Locale.ROOT));
              told.put("lock", change.lock());
              told.put("granted", change.token());
              context.recorder().invoke(process, "event", key, null).ok(told);
            }

            @Override
            public void reset(long index) {
              context.recorder().invoke(process, "reset", key, null).ok(index);
            }

            @Override
            public void refused(HoldfastException why) {
              problem("a watch was refused: " + why.getMessage());
            }
          };
      watches.add(client.api().watch(context.prefix() + "lock-", listener));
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
                watches.forEach(Watch::close);
                List<CompletableFuture<Void>> closing = new ArrayList<>();
                callers.forEach(caller -> closing.add(caller.driver().close()));
                watchers.forEach(watcher -> closing.add(watcher.close()));
                return CompletableFuture.allOf(closing.toArray(CompletableFuture[]::new));
              });
    }
  }
}
