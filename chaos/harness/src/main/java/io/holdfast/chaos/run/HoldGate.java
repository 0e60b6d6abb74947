package io.holdfast.chaos.run;

import io.holdfast.chaos.hold.Holds;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.workload.OverdueLocks;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Delays faults until a contended hold is in place, so that they count. While the service grants
 * nothing, it is the {@linkplain Recovery deadline for recovery} that ends the wait. The schedule's
 * clock stops meanwhile, which keeps the intervals between later faults. Thread-safe.
 */
final class HoldGate {
  private static final long POLL_MILLIS = 20;

  /** The wait while the service is {@linkplain #isStalled stalled}. */
  private static final long STALLED_MILLIS_MAX = 2_000;

  /** The wait once a lock is stuck. Those of the holds may be stuck as well. */
  private static final long STUCK_MILLIS_MAX = 10_000;

  private static final int TIMEOUTS_MAX = 3;

  private final Holds holds;
  private final LongSupplier nowMillis;
  private final Recovery recovery;
  private final long waitMillisMax;
  private final AtomicLong postponedMillis = new AtomicLong();
  private final AtomicInteger timeouts = new AtomicInteger();
  private final AtomicBoolean hasStuckLock = new AtomicBoolean();
  private volatile OverdueLocks overdue;
  private volatile Consumer<String> announce = line -> {};

  HoldGate(Holds holds, LongSupplier nowMillis, Recovery recovery, long waitMillisMax) {
    this.recovery = recovery;
    this.holds = holds;
    this.nowMillis = nowMillis;
    this.waitMillisMax = waitMillisMax;
    this.overdue = new OverdueLocks(List.of(), nowMillis);
  }

  /**
   * Watches these locks from now on.
   *
   * @param lines gets what the user should know of the waits
   */
  void watch(OverdueLocks locks, Consumer<String> lines) {
    overdue = locks;
    announce = lines;
  }

  private boolean isAnyLockStuck() {
    Optional<String> lock = overdue.stuck(recovery.calmMillis());
    if (lock.isPresent() && !hasStuckLock.getAndSet(true)) {
      announce.accept("lock " + lock.get() + " seems stuck, so the run waits for no other");
    }
    return lock.isPresent();
  }

  /** Sets the schedule's clock to zero. */
  void startSchedule() {
    postponedMillis.set(nowMillis.getAsLong());
  }

  long scheduleMillis() {
    return nowMillis.getAsLong() - postponedMillis.get();
  }

  /** Waits until every peer is ready and the service grants locks. No fault may be active. */
  void awaitRecovery(BooleanSupplier stopped) throws InterruptedException {
    long due = scheduleMillis();
    while (!stopped.getAsBoolean() && !recovery.isRecovered()) {
      pause(due);
    }
  }

  /** Waits until the overdue locks have been granted, or one has had the time to prove stuck. */
  void awaitLocks(BooleanSupplier stopped) throws InterruptedException {
    long due = scheduleMillis();
    Set<String> awaited = new HashSet<>();
    while (!stopped.getAsBoolean() && !isAnyLockStuck()) {
      Optional<String> lock = overdue.awaited(recovery.isOutage());
      if (lock.isEmpty()) {
        return;
      }
      lock.filter(awaited::add)
          .ifPresent(it -> announce.accept("waiting for the overdue lock " + it));
      pause(due);
    }
  }

  /** Waits until the fault would meet a hold. */
  void awaitHold(Nemesis nemesis, BooleanSupplier stopped) throws InterruptedException {
    await(() -> stopped.getAsBoolean() || holds.prepare(nemesis.endsHoldsWhy()), true);
  }

  /** Waits for a hold and begins the fault's span of it; empty if there is none in time. */
  Optional<Holds.Span> join(Nemesis nemesis, BooleanSupplier stopped) {
    AtomicReference<Holds.Span> joined = new AtomicReference<>();
    try {
      await(
          () -> {
            holds.join(nemesis.endsHoldsWhy(), false).ifPresent(joined::set);
            return joined.get() != null || stopped.getAsBoolean();
          },
          false);
    } catch (InterruptedException stoppedEarly) {
      Thread.currentThread().interrupt();
    }
    return Optional.ofNullable(joined.get()).or(() -> holds.join(nemesis.endsHoldsWhy(), true));
  }

  /** Waits until the service has answered the rival after the last fault. */
  void awaitSettled(BooleanSupplier stopped) throws InterruptedException {
    await(() -> stopped.getAsBoolean() || holds.isSettled(), true);
  }

  /**
   * @param outlastsOutages false for a fault that has begun, because it suspends the deadline
   */
  private void await(BooleanSupplier over, boolean outlastsOutages) throws InterruptedException {
    long due = scheduleMillis();
    long began = nowMillis.getAsLong();
    long polled = began;
    long waited = 0;
    while (!over.getAsBoolean()) {
      long now = nowMillis.getAsLong();
      // Other lanes may keep suspending the deadline, so even this wait has a limit.
      boolean excused =
          outlastsOutages && recovery.isOutage() && now - began < 2 * recovery.limitMillis();
      waited += excused ? 0 : now - polled;
      polled = now;
      long max = isAnyLockStuck() ? Math.min(STUCK_MILLIS_MAX, waitMillisMax) : waitMillisMax;
      if (waited >= max || (waited >= STALLED_MILLIS_MAX && isStalled())) {
        timeouts.incrementAndGet();
        return;
      }
      pause(due);
    }
    timeouts.set(0);
  }

  /**
   * Whether several waits in a row timed out, or one did and a lock is stuck or none was ever
   * granted. A service that is only slow gets the full time again, because faults that did not wait
   * would keep it from ever granting a hold.
   */
  private boolean isStalled() {
    return timeouts.get() >= (recovery.hasGrants() && !hasStuckLock.get() ? TIMEOUTS_MAX : 1);
  }

  private void pause(long dueMillis) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    postponedMillis.accumulateAndGet(nowMillis.getAsLong() - dueMillis, Math::max);
  }
}
