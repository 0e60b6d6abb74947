package io.holdfast.spring;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.TriggerContext;

/**
 * A task and its trigger, joined so that each run has its {@link Tick} on the thread. Spring shows
 * the scheduled time nowhere but in the trigger's result. Safe for use by many threads.
 *
 * <p>On a pool, one tick is pending at a time. A scheduler with a thread per task asks for the next
 * tick while the run starts, and its executor may reject a run unseen. So a run takes the latest
 * pending tick that is due, and the oldest if none is.
 */
final class StampedTask implements SchedulingAwareRunnable, Trigger {
  private static final int PENDING_MAX = 10_000;

  /** A timer may fire early by this part of its delay. */
  private static final int EARLY_DIVISOR = 20;

  private record Pending(Tick tick, Instant dueFrom, Clock clock) {}

  private final Runnable task;
  private final Trigger trigger;
  private final Consumer<Clock> onSchedule;
  private final Deque<Pending> pending = new ArrayDeque<>();

  /**
   * @param onSchedule gets the scheduler's clock before each tick is scheduled
   */
  StampedTask(Runnable task, Trigger trigger, Consumer<Clock> onSchedule) {
    this.task = task;
    this.trigger = trigger;
    this.onSchedule = onSchedule;
  }

  @Override
  public @Nullable Instant nextExecution(TriggerContext context) {
    Clock clock = context.getClock();
    onSchedule.accept(clock);
    Instant next = trigger.nextExecution(context);
    if (next != null) {
      Duration early = Duration.between(clock.instant(), next).dividedBy(EARLY_DIVISOR);
      Tick tick = new Tick(task.toString(), trigger, next, clock.getZone());
      add(new Pending(tick, next.minus(early), clock));
    }
    return next;
  }

  private synchronized void add(Pending next) {
    if (pending.size() == PENDING_MAX) {
      pending.removeFirst();
    }
    pending.addLast(next);
  }

  private synchronized Tick take() {
    for (Iterator<Pending> latestFirst = pending.descendingIterator(); latestFirst.hasNext(); ) {
      Pending next = latestFirst.next();
      if (!latestFirst.hasNext() || !next.clock.instant().isBefore(next.dueFrom)) {
        latestFirst.remove();
        return next.tick;
      }
    }
    throw new IllegalStateException(
        task + " does not run: the scheduler started it without a tick, so it has no period");
  }

  @Override
  public void run() {
    Tick.Scope scope = take().enter();
    try {
      task.run();
    } finally {
      scope.close();
    }
  }

  @Override
  public boolean isLongLived() {
    return task instanceof SchedulingAwareRunnable aware && aware.isLongLived();
  }

  @Override
  public @Nullable String getQualifier() {
    return task instanceof SchedulingAwareRunnable aware ? aware.getQualifier() : null;
  }

  @Override
  public String toString() {
    return task.toString();
  }
}
