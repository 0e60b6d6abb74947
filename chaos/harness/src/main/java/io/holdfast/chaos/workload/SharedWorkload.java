package io.holdfast.chaos.workload;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.workload.Caller.Held;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Locks that several may hold at once: shared and exclusive, or permits of a semaphore.
 *
 * <p>Their models know no leases, so holds must end by a release alone: sessions live long here,
 * and holds are short. That TTL is {@linkplain ChosenTtl tried} if a late grant may have outlived
 * it.
 *
 * @param permits all permits of the semaphores; 0 for shared and exclusive locks
 */
record SharedWorkload(String name, String description, int permits) implements Workload {
  private static final int LOCKS = 2;
  private static final int USES_MAX = 40;
  private static final long WAIT_MILLIS_MAX = 2_000;
  private static final long HOLD_MILLIS_MAX = 40;
  private static final Duration TTL_MIN = Duration.ofSeconds(20);

  @Override
  public Set<Capability> needs() {
    return Set.of(permits == 0 ? Capability.SHARED : Capability.SEMAPHORES);
  }

  @Override
  public List<Judgement> judgements() {
    return List.of(new Judgement.ByModel("", permits == 0 ? "rw-lock" : "semaphore:" + permits));
  }

  @Override
  public Running start(WorkloadContext context) {
    Loops loops = new Loops(context, name);
    KeyRing keys = new KeyRing(context.prefix(), LOCKS, USES_MAX);
    ChosenTtl chosen = ChosenTtl.atLeast(TTL_MIN, context);
    Overlaps overlaps = new Overlaps();
    List<Caller> callers = new ArrayList<>();
    for (int client = 0; client < context.load().clients(); client++) {
      Caller caller =
          new Caller(context, context.newDriver("client-" + client, chosen.ttl()), false);
      callers.add(caller);
      loops.repeat(() -> round(loops, keys, caller, overlaps), 2);
    }
    return new Running() {
      @Override
      public CompletableFuture<Void> drain() {
        return loops.drain();
      }

      @Override
      public CompletableFuture<Void> finish() {
        List<String> last = List.of(keys.name(0) + ".last", keys.name(1) + ".last");
        return new FinalAcquires(loops)
            .all(callers.get(0), permits == 0 ? last : List.of())
            .thenCompose(done -> Caller.closeAll(callers.stream()))
            .thenCompose(closed -> chosen.confirmIfLeased(overlaps.losses()));
      }
    };
  }

  private CompletableFuture<Void> round(
      Loops loops, KeyRing keys, Caller caller, Overlaps overlaps) {
    WorkloadContext context = loops.context;
    RandomGenerator random = context.environment().random();
    int slot = random.nextInt(LOCKS);
    String lock = keys.use(slot);
    long unknownBefore = caller.unknown();
    long askedNanos = context.environment().nowNanos();
    return caller
        .acquire(wish(random, lock, caller.owner()))
        .thenCompose(
            held -> Loops.ifPresent(held, own -> use(loops, caller, own, askedNanos, overlaps)))
        .thenAccept(
            done -> {
              if (caller.unknown() > unknownBefore) {
                keys.renew(slot, lock);
              }
            });
  }

  private LockRequest wish(RandomGenerator random, String lock, String owner) {
    Duration patience =
        random.nextInt(6) == 0
            ? Duration.ZERO
            : Duration.ofMillis(1 + random.nextLong(WAIT_MILLIS_MAX));
    if (permits > 0) {
      return LockRequest.permits(lock, owner, 1 + random.nextInt(2), permits, patience);
    }
    return random.nextInt(3) == 0
        ? LockRequest.exclusive(lock, owner, patience)
        : LockRequest.shared(lock, owner, patience);
  }

  private static CompletableFuture<Void> use(
      Loops loops, Caller caller, Held held, long askedNanos, Overlaps overlaps) {
    Environment environment = loops.context.environment();
    overlaps.granted(held, askedNanos, environment.nowNanos());
    long holdNanos = environment.random().nextLong(HOLD_MILLIS_MAX * 1_000_000);
    return loops
        .pause(holdNanos)
        .thenRun(() -> overlaps.released(held))
        .thenCompose(over -> caller.release(held));
  }
}
