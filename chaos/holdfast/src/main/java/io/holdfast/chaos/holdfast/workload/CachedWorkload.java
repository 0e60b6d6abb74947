package io.holdfast.chaos.holdfast.workload;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.workload.Caller;
import io.holdfast.chaos.workload.FinalAcquires;
import io.holdfast.chaos.workload.Judgement;
import io.holdfast.chaos.workload.Loops;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.WorkloadContext;
import io.holdfast.checker.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Each client has a cached lock of its own that two of its threads take again and again, and all
 * read under one cached shared lock. Now and then they take each other's locks, and a client
 * without a cache takes any of them.
 */
record CachedWorkload() implements Workload {
  private static final int THREADS = 2;
  private static final int USES_MAX = 4;
  private static final long HOLD_NANOS_MAX = 20_000_000;
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  /** The part of the rounds that begin with a pause of their client for about its TTL. */
  private static final double PAUSES = 0.02;

  @Override
  public String name() {
    return "cached-locks";
  }

  @Override
  public String description() {
    return "Threads reuse cached locks while rivals recall them: conflicting leases never overlap,"
        + " and a token repeats only within one hold.";
  }

  /** Also keeps it out of {@code all}, which must work on clusters that cannot cache yet. */
  @Override
  public boolean dependsOnSpeed() {
    return true;
  }

  @Override
  public Set<Capability> needs() {
    return Set.of(Capability.CACHING, Capability.SHARED, Capability.LEASES, Capability.TOKENS);
  }

  @Override
  public List<Judgement> judgements() {
    return List.of(
        Judgement.ByCheck.of("local leases", history -> LocalLeases.of(history).findings()));
  }

  @Override
  public Optional<String> missingEvidence(History history) {
    return LocalLeases.of(history).missingEvidence();
  }

  @Override
  public Running start(WorkloadContext context) {
    return new Caching(context);
  }

  private final class Caching extends Loops implements Running {
    private final List<String> locks = new ArrayList<>();
    private final List<Caller> clients = new ArrayList<>();
    private final String shared;
    private final Caller rival;
    private final RandomGenerator random;

    Caching(WorkloadContext context) {
      super(context, name());
      this.random = context.environment().random();
      for (int number = 0; number < context.load().clients(); number++) {
        String own = context.prefix() + "lock-" + number;
        LockDriver driver = context.newDriver("client-" + number, context.load().sessionTtl());
        locks.add(own);
        Caller client = new Caller(context, driver);
        clients.add(client);
        for (int thread = 0; thread < THREADS; thread++) {
          Caller caller = new Caller(context, driver);
          repeat(() -> round(caller, client.owner(), own), (USES_MAX + 1) * THREADS);
        }
      }
      shared = context.prefix() + "shared";
      locks.add(shared);
      rival = new Caller(context, context.newDriver("rival", context.load().sessionTtl()));
      clients.add(rival);
      repeat(() -> use(rival, LockRequest.exclusive(anyLock(), rival.owner(), timeout()), 1), 4);
    }

    private String anyLock() {
      return locks.get(random.nextInt(locks.size()));
    }

    private Duration timeout() {
      return random.nextInt(4) == 0 ? Duration.ZERO : PATIENCE;
    }

    /** A client caches each lock in one mode only, so it has no cause of its own to give it up. */
    private CompletableFuture<Void> round(Caller caller, String owner, String own) {
      if (context.has(Capability.CLIENT_FAULTS) && random.nextDouble() < PAUSES) {
        long ttlNanos = context.load().sessionTtl().toNanos();
        caller.driver().pause(random.nextLong(ttlNanos / 2, ttlNanos * 3 / 2));
      }
      int draw = random.nextInt(10);
      String lock = draw < 6 ? own : draw < 8 ? shared : anyLock();
      LockRequest request =
          lock.equals(shared)
              ? LockRequest.shared(lock, owner, timeout())
              : LockRequest.exclusive(lock, owner, timeout());
      return use(caller, request.withCaching(), 1 + random.nextInt(USES_MAX));
    }

    private CompletableFuture<Void> use(Caller caller, LockRequest request, int times) {
      return caller
          .acquire(request)
          .thenCompose(held -> ifPresent(held, own -> hold(caller, own, times - 1)));
    }

    private CompletableFuture<Void> hold(Caller caller, Caller.Held held, int timesLeft) {
      CompletableFuture<Void> released =
          pause(random.nextLong(HOLD_NANOS_MAX)).thenCompose(over -> caller.giveBack(held));
      return timesLeft == 0
          ? released
          : released.thenCompose(done -> use(caller, held.wish(), timesLeft));
    }

    /** The clients are still open, so the last acquires must recall what they have cached. */
    @Override
    public CompletableFuture<Void> finish() {
      return new FinalAcquires(this)
          .all(rival, locks)
          .thenCompose(done -> Caller.closeAll(clients.stream()));
    }
  }
}
