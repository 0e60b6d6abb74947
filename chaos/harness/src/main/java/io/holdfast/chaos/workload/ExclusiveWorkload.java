package io.holdfast.chaos.workload;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.workload.Caller.Held;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Clients that compete for a few exclusive locks.
 *
 * @param manner what they do besides
 */
public record ExclusiveWorkload(String name, String description, Manner manner)
    implements Workload {
  private static final int LOCKS = 3;
  private static final double OPERATIONS_PER_ROUND = 2;
  private static final long WAIT_MILLIS_MAX = 2_000;
  private static final long HOLD_MILLIS_MAX = 15;
  private static final long NANOS_PER_MILLI = 1_000_000;

  /**
   * How often clients do something else than acquire and release, as parts of all rounds, from 0 to
   * 1.
   *
   * @param reads rounds that only read who holds a lock
   * @param longHolds rounds that hold for about a TTL, and record meanwhile that they are certain
   *     of it
   * @param pauses holds during which the client is paused for longer than its TTL
   * @param crashes holds during which the client dies
   */
  public record Manner(double reads, double longHolds, double pauses, double crashes) {}

  @Override
  public String description(Set<Capability> capabilities) {
    return description()
        + (capabilities.contains(Capability.TOKENS) ? " Tokens always increase." : "");
  }

  @Override
  public Set<Capability> needs() {
    if (manner.pauses() + manner.crashes() > 0) {
      return Set.of(Capability.LEASES, Capability.CLIENT_FAULTS);
    }
    // A few reads can be left out; a workload that mostly reads cannot do without them.
    return manner.reads() > 0.5 ? Set.of(Capability.READS, Capability.TOKENS) : Set.of();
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
    return start(context, name -> context.newDriver(name, context.load().sessionTtl()));
  }

  /** Begins with other clients than the environment's, which are opened by name. */
  public Running start(WorkloadContext context, Function<String, LockDriver> drivers) {
    return new Competition(this, context, drivers);
  }

  private static final class Competition extends Loops implements Running {
    private final ExclusiveWorkload workload;
    private final Function<String, LockDriver> drivers;
    private final KeyRing keys;
    private final List<Competitor> competitors = new ArrayList<>();

    Competition(
        ExclusiveWorkload workload, WorkloadContext context, Function<String, LockDriver> drivers) {
      super(context, workload.name());
      this.workload = workload;
      this.drivers = drivers;
      this.keys = new KeyRing(context.prefix(), LOCKS, Integer.MAX_VALUE);
      for (int client = 0; client < context.load().clients(); client++) {
        Competitor competitor = new Competitor(client);
        competitors.add(competitor);
        repeat(competitor::round, OPERATIONS_PER_ROUND);
      }
    }

    @Override
    public CompletableFuture<Void> finish() {
      Caller last = new Caller(context, drivers.apply("last"));
      List<String> locks = new ArrayList<>();
      for (int slot = 0; slot < keys.slots(); slot++) {
        locks.add(keys.name(slot));
      }
      return new FinalAcquires(this)
          .all(last, locks)
          .thenCompose(done -> last.driver().close())
          .thenCompose(
              done -> Caller.closeAll(competitors.stream().map(competitor -> competitor.caller)));
    }

    private final class Competitor {
      private final int number;
      private Caller caller;

      Competitor(int number) {
        this.number = number;
        this.caller = new Caller(context, drivers.apply("client-" + number));
      }

      CompletableFuture<Void> round() {
        RandomGenerator random = context.environment().random();
        String lock = keys.use(random.nextInt(LOCKS));
        if (random.nextDouble() < workload.manner.reads()) {
          return caller.read(lock);
        }
        boolean tries = random.nextInt(5) == 0;
        Duration wait =
            tries ? Duration.ZERO : Duration.ofMillis(1 + random.nextLong(WAIT_MILLIS_MAX));
        return caller
            .acquire(LockRequest.exclusive(lock, caller.owner(), wait))
            .thenCompose(held -> ifPresent(held, this::use));
      }

      private CompletableFuture<Void> use(Held held) {
        RandomGenerator random = context.environment().random();
        Manner manner = workload.manner;
        double drawn = random.nextDouble();
        if (drawn < manner.crashes()) {
          caller.driver().crash();
          caller = new Caller(context, drivers.apply("client-" + number));
          return CompletableFuture.completedFuture(null);
        }
        drawn -= manner.crashes();
        Duration asked = context.load().sessionTtl();
        long ttlNanos = context.leases().granted(asked).toNanos();
        if (drawn < manner.pauses()) {
          long nanos = context.leases().freedAfter(asked).toNanos() + random.nextLong(ttlNanos / 2);
          caller.pause(held, nanos);
          return pause(nanos + NANOS_PER_MILLI).thenCompose(over -> caller.giveBack(held));
        }
        drawn -= manner.pauses();
        if (drawn < manner.longHolds()) {
          return hold(held, ttlNanos / 2 + random.nextLong(ttlNanos));
        }
        return pause(random.nextLong(HOLD_MILLIS_MAX * NANOS_PER_MILLI))
            .thenCompose(over -> caller.release(held));
      }

      /** Records from time to time that the hold is certain, as a careful application checks. */
      private CompletableFuture<Void> hold(Held held, long leftNanos) {
        if (!caller.certify(held)) {
          return caller.giveBack(held);
        }
        if (leftNanos <= 0 || isDraining()) {
          return caller.release(held);
        }
        long stepNanos = context.leases().granted(context.load().sessionTtl()).toNanos() / 5;
        return pause(stepNanos).thenCompose(over -> hold(held, leftNanos - stepNanos));
      }
    }
  }
}
