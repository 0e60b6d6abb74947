package io.holdfast.chaos.hold;

import static io.holdfast.chaos.workload.Loops.ifPresent;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.workload.Caller;
import io.holdfast.chaos.workload.Caller.Held;
import io.holdfast.chaos.workload.Loops;
import io.holdfast.chaos.workload.WorkloadContext;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Shows that releases work, and renewals if the driver makes them. A lock whose releases and
 * renewals all fail breaks no rule of a model, because its leases simply expire.
 *
 * <p>A release works if it is confirmed, and a rival then gets the lock before the lease would have
 * ended. Renewals work if a holder keeps its lock against a rival for half a lease longer than the
 * service takes to free it. One success is enough. A fault may spoil a trial, so they are repeated
 * until after the faults.
 *
 * <p>Its state belongs to the workloads' loop.
 */
public final class HoldTrials {
  /** The name of their operations in reports. */
  public static final String NAME = "hold-trials";

  /** The beginning of their locks' names. */
  public static final String PREFIX = NAME + "/";

  private static final int TRIALS_AFTER_FAULTS = 3;
  private static final Duration WAIT = Duration.ofSeconds(2);
  private static final Duration RIVAL_WAIT = Duration.ofMillis(100);
  private static final long STEP_NANOS = 250_000_000;
  private static final long PAUSE_NANOS = 1_000_000_000;

  private static final String NO_LOCK = "no trial got its lock";

  private enum Goal {
    RELEASE,
    RENEWAL,
    NONE
  }

  private final WorkloadContext context;
  private final Loops loops;
  private final Duration ttl;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile Goal goal = Goal.RELEASE;

  /** How the last trial that got its lock went wrong. */
  private volatile String flaw = NO_LOCK;

  private int trials;
  private int trialsMax = Integer.MAX_VALUE;

  /** The context has the prefix {@link #PREFIX}. */
  public HoldTrials(WorkloadContext context) {
    this.context = context;
    this.loops = new Loops(context, NAME);
    this.ttl = context.load().sessionTtl();
  }

  /** Begins the trials. */
  public void start() {
    trials++;
    Trial trial = new Trial(PREFIX + trials);
    // A driver's call may never return.
    CompletableFuture<Void> overdue = loops.pause(2 * context.leases().deadline().toNanos());
    var unused =
        CompletableFuture.anyOf(trial.run(), overdue).whenComplete((done, failure) -> next());
  }

  private void next() {
    if (goal == Goal.NONE || trials >= trialsMax) {
      ended.complete(null);
    } else {
      context.environment().after(PAUSE_NANOS, this::start);
    }
  }

  /** Call it when the faults have ended. Completes after a success, or a few more trials. */
  public CompletableFuture<Void> finish() {
    trialsMax = trials + TRIALS_AFTER_FAULTS;
    return ended;
  }

  /** What was not seen to work, and why; empty if everything was. For any thread. */
  public Optional<String> unprovenWhy() {
    return switch (goal) {
      case RELEASE ->
          Optional.of("no release was seen to work: " + flaw + "; check the driver's unlock");
      case RENEWAL ->
          Optional.of(
              "the driver renews, but no hold outlived its TTL: "
                  + flaw
                  + "; check the driver's renew");
      case NONE -> Optional.empty();
    };
  }

  private long nowNanos() {
    return context.environment().nowNanos();
  }

  /** Each has its own clients and locks, so that it meets nothing that another has left. */
  private final class Trial {
    private final String lock;
    private final Caller holder;
    private final Caller rival;

    /** A fault may free a lock by itself, as by ending its holder's connection. */
    private final BooleanSupplier hadFault = context.recorder().watchForFaults();

    Trial(String lock) {
      this.lock = lock;
      this.holder = new Caller(context, context.newDriver("holder", ttl));
      this.rival = new Caller(context, context.newDriver("rival", ttl));
    }

    /** The rival connects first, which may take longer than a lease. */
    CompletableFuture<Void> run() {
      return acquire(rival, lock + ".probe", WAIT)
          .thenCompose(probe -> ifPresent(probe, rival::giveBack))
          .thenCompose(connected -> acquire(holder, lock, WAIT))
          .thenCompose(held -> ifPresent(held, goal == Goal.RELEASE ? this::release : this::keep))
          .whenComplete(
              (done, failure) -> {
                var unused = Caller.closeAll(Stream.of(holder, rival));
              });
    }

    private CompletableFuture<Optional<Held>> acquire(Caller caller, String name, Duration wait) {
      return caller.acquire(LockRequest.exclusive(name, caller.owner(), wait));
    }

    private CompletableFuture<Void> release(Held held) {
      long sentNanos = nowNanos();
      long leaseNanos = held.hold().remainingNanos();
      return holder
          .giveBack(held)
          .thenCompose(
              done -> {
                if (holder.unknown() > 0) {
                  flaw = "the release failed";
                  return completedFuture(null);
                }
                flaw = "a rival did not get the released lock in time";
                return acquire(rival, lock, Collections.max(List.of(WAIT, ttl)))
                    .thenCompose(
                        won -> {
                          boolean isInTime = won.isPresent() && nowNanos() - sentNanos < leaseNanos;
                          if (isInTime && !hadFault.getAsBoolean() && goal == Goal.RELEASE) {
                            boolean renews = held.hold().renews() && context.has(Capability.LEASES);
                            goal = renews ? Goal.RENEWAL : Goal.NONE;
                            flaw = NO_LOCK;
                          }
                          return ifPresent(won, rival::giveBack);
                        });
              });
    }

    private CompletableFuture<Void> keep(Held held) {
      Duration time =
          context.leases().freedAfter(ttl).plus(context.leases().granted(ttl).dividedBy(2));
      return keep(held, nowNanos() + time.toNanos());
    }

    private CompletableFuture<Void> keep(Held held, long untilNanos) {
      boolean isLast = nowNanos() >= untilNanos;
      long unknown = rival.unknown();
      if (!holder.certify(held)) {
        flaw = "the holder lost its lease";
        return holder.giveBack(held);
      }
      return acquire(rival, lock, RIVAL_WAIT)
          .thenCompose(
              won -> {
                if (won.isPresent()) {
                  flaw = "a rival got the lock";
                  return rival.giveBack(won.get()).thenCompose(done -> holder.giveBack(held));
                } else if (isLast) {
                  flaw = "the rival got no answer";
                  goal = rival.unknown() == unknown ? Goal.NONE : goal;
                  return holder.giveBack(held);
                }
                return loops.pause(STEP_NANOS).thenCompose(over -> keep(held, untilNanos));
              });
    }
  }
}
