package io.holdfast.chaos.holdfast.workload;

import io.holdfast.chaos.workload.WorkloadContext;
import io.holdfast.client.HoldMode;
import io.holdfast.client.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Checks what applications believe about their leases: while {@code isValid()} is true no other
 * client holds the lock, every loss is reported, and every call ends in time.
 */
final class Beliefs {
  /**
   * How much too late a call may end or a loss may be reported. An acquire that does not want to
   * wait gives the service a third of the request timeout to answer.
   */
  private static final Duration GRACE = Duration.ofSeconds(2);

  /** The same if threads compete for the machine. */
  private static final Duration GRACE_OF_THREADS = Duration.ofSeconds(3);

  private static final long LOOK_NANOS = 20_000_000;
  private static final long STOOD_STILL_NANOS_MIN = 500_000_000;

  /** Only a late timer shows that this thread did not run, so a call gets many. */
  private static final long STEP_NANOS_MAX = 100_000_000;

  private final WorkloadContext context;
  private final long graceNanos;
  private final Map<Lease, Belief> beliefs = new LinkedHashMap<>();

  /** By lock: who kept it last, and for how long no other client can get it. */
  private final Map<String, Kept> kept = new HashMap<>();

  private boolean looking = true;
  private long lookDueNanos;

  /** The caller of a client. */
  interface Program {
    /** Whether the caller still waits for an answer. */
    default boolean isAlive() {
      return true;
    }

    /** Since when it has not been paused; in the future while it is. */
    default long runsSinceNanos() {
      return 0;
    }
  }

  private record Kept(Lease by, long untilNanos) {}

  private static final class Belief {
    private final Application holder;
    private boolean toldOfLoss;
    private long invalidSinceNanos = -1;

    private Belief(Application holder) {
      this.holder = holder;
    }
  }

  Beliefs(WorkloadContext context) {
    this.context = context;
    boolean hasThreads = HoldfastEnvironment.of(context).threads().isPresent();
    this.graceNanos = (hasThreads ? GRACE_OF_THREADS : GRACE).toNanos();
  }

  private long now() {
    return context.environment().nowNanos();
  }

  void violated(String sentence) {
    context.problem(ApplicationWorkload.NAME, sentence);
  }

  /**
   * An application got a lease and relies on it from now on. If its process has died meanwhile, no
   * one does, and its client tells of no loss.
   */
  void relies(Application holder, Lease lease) {
    if (!holder.isAlive()) {
      return;
    }
    Belief belief = new Belief(holder);
    beliefs.put(lease, belief);
    lease.onLost(why -> belief.toldOfLoss = true);
    Kept before = kept.get(lease.lock());
    if (before != null && before.by.token() < lease.token() && now() < before.untilNanos) {
      violated(lease + " was granted during the keepFor time of " + before.by);
    }
    look(lease.lock());
  }

  /** An application no longer relies on a lease. Call this before the release. */
  void drops(Lease lease) {
    beliefs.remove(lease);
  }

  /** An application released a lease and asked that the lock stay taken for a while. */
  void keeps(Lease lease, long untilNanos) {
    kept.put(lease.lock(), new Kept(lease, untilNanos));
  }

  /** The process has ended, and its beliefs with it. */
  void died(Application holder) {
    beliefs.values().removeIf(belief -> belief.holder == holder);
  }

  /** For how long a busy machine has not let this process run. What was due then is not judged. */
  private long stoodStillNanos(long dueNanos) {
    long lateNanos = now() - dueNanos;
    return lateNanos > STOOD_STILL_NANOS_MIN ? lateNanos : 0;
  }

  void keepLooking() {
    if (looking) {
      boolean stoodStill = lookDueNanos != 0 && stoodStillNanos(lookDueNanos) > 0;
      beliefs.keySet().stream().map(Lease::lock).distinct().toList().forEach(this::look);
      List.copyOf(beliefs.entrySet())
          .forEach(it -> lookForLoss(it.getKey(), it.getValue(), stoodStill));
      lookDueNanos = now() + LOOK_NANOS;
      context.environment().after(LOOK_NANOS, this::keepLooking);
    }
  }

  void stopLooking() {
    looking = false;
  }

  private void look(String lock) {
    List<Lease> valid = new ArrayList<>();
    int permits = 0;
    boolean exclusive = false;
    for (Lease lease : beliefs.keySet()) {
      if (lease.lock().equals(lock) && lease.isValid()) {
        valid.add(lease);
        exclusive |= lease.mode() == HoldMode.EXCLUSIVE;
        permits += lease.mode() == HoldMode.SEMAPHORE ? 1 : 0;
      }
    }
    if ((exclusive && valid.size() > 1) || permits > Application.PERMITS) {
      violated("conflicting leases are valid at the same time: " + valid);
      valid.forEach(this::drops);
    }
  }

  /** If the application has not learned of the loss by this time, it is a violation. */
  long lossToldNanos() {
    return graceNanos + 5 * LOOK_NANOS;
  }

  /**
   * @param stoodStill whether this process was stopped, so that no callback can have run
   */
  private void lookForLoss(Lease lease, Belief belief, boolean stoodStill) {
    if (lease.isValid() || belief.toldOfLoss || belief.holder.isPaused() || stoodStill) {
      belief.invalidSinceNanos = -1;
    } else if (belief.invalidSinceNanos < 0) {
      belief.invalidSinceNanos = now();
    } else if (now() - belief.invalidSinceNanos > graceNanos) {
      violated("the holder was not notified that it lost " + lease);
      drops(lease);
    }
  }

  /**
   * A call must end by this time, unless its process is paused.
   *
   * @param what for people
   */
  <T> CompletableFuture<T> ends(
      Program caller, String what, Duration time, CompletableFuture<T> call) {
    long beginsNanos = Math.max(now(), caller.runsSinceNanos());
    lookForEnd(caller, what, beginsNanos + time.toNanos() + graceNanos, call);
    return call;
  }

  private void lookForEnd(Program caller, String what, long untilNanos, CompletableFuture<?> call) {
    long restNanos = Math.max(untilNanos, caller.runsSinceNanos() + graceNanos) - now();
    if (call.isDone()) {
      return;
    }
    if (restNanos > 0) {
      long stepNanos = Math.min(restNanos, STEP_NANOS_MAX);
      long dueNanos = now() + stepNanos;
      context
          .environment()
          .after(stepNanos, () -> lookForEnd(caller, what, postponed(untilNanos, dueNanos), call));
    } else if (caller.isAlive()) {
      violated(caller + ": " + what + " did not complete in time");
    }
  }

  /**
   * Adds the time that a timer has lost, to the deadline or, if that has passed, to the present.
   */
  private long postponed(long untilNanos, long dueNanos) {
    long lostNanos = stoodStillNanos(dueNanos);
    return lostNanos == 0 ? untilNanos : Math.max(untilNanos, now()) + lostNanos;
  }
}
