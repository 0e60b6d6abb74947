package io.holdfast.chaos.workload;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.LockRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Clients that all ask for a free lock at the same instant. The lock is new, or has been idle for
 * any time up to half of the run, and so through faults and the service's own cleanups.
 */
record RaceWorkload() implements Workload {
  private static final int CLIENTS_MAX = 8;
  private static final int NEW_LOCK_EVERY = 4;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Long enough for a second grant to arrive before the first is released. */
  private static final long HOLD_NANOS = 50_000_000;

  @Override
  public String name() {
    return "races";
  }

  @Override
  public String description() {
    return "All clients request a new or long idle lock at the same instant: one gets it at a time.";
  }

  @Override
  public String description(Set<Capability> capabilities) {
    return description()
        + (capabilities.contains(Capability.TOKENS) ? " Tokens always increase." : "");
  }

  @Override
  public boolean isSimulatedByDefault() {
    return false;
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
    return new Races(context);
  }

  private final class Races extends Loops implements Running {
    private final List<Caller> callers = new ArrayList<>();
    private final Set<String> idle = new LinkedHashSet<>();
    private final List<StalledCall> stalls;
    private final CallScenes calls;
    private long rounds;
    private long reuses;

    Races(WorkloadContext context) {
      super(context, name());
      WorkloadContext.Load load = context.load();
      for (int number = 0; number < Math.max(2, Math.min(load.clients(), CLIENTS_MAX)); number++) {
        callers.add(new Caller(context, context.newDriver("client-" + number, load.sessionTtl())));
      }
      repeat(this::round, (2.0 * callers.size() + 1) / load.clients());
      this.stalls = StalledCall.start(this, callers.get(0).driver(), StalledCall.Kind.ACQUIRE);
      this.calls = new CallScenes(this);
    }

    /** Idle lock n has every 2^(n+1)th reuse, as the marks of a ruler. */
    private String nextLock() {
      if (rounds++ % NEW_LOCK_EVERY == 0) {
        return context.prefix() + "new." + rounds;
      }
      String lock = context.prefix() + "idle." + Long.numberOfTrailingZeros(++reuses);
      idle.add(lock);
      return lock;
    }

    private CompletableFuture<Void> round() {
      String lock = nextLock();
      return callers
          .get((int) (rounds % callers.size()))
          .read(lock)
          .thenCompose(
              read ->
                  CompletableFuture.allOf(
                      callers.stream()
                          .map(it -> race(it, lock))
                          .toArray(CompletableFuture[]::new)));
    }

    private CompletableFuture<Void> race(Caller caller, String lock) {
      return caller
          .acquire(LockRequest.exclusive(lock, caller.owner(), TIMEOUT))
          .thenCompose(
              held ->
                  ifPresent(held, own -> pause(HOLD_NANOS).thenCompose(x -> caller.giveBack(own))));
    }

    @Override
    public CompletableFuture<Void> drain() {
      return calls.encore().thenCompose(played -> super.drain());
    }

    @Override
    public CompletableFuture<Void> finish() {
      CompletableFuture<Void> scenes = calls.finish();
      return new FinalAcquires(this)
          .all(callers.get(0), List.copyOf(idle))
          .thenCompose(
              done ->
                  CompletableFuture.allOf(
                      Caller.closeAll(callers.stream()), StalledCall.finish(stalls), scenes));
    }
  }
}
