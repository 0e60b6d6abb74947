package io.holdfast.experiments;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;
import org.springframework.scheduling.config.TriggerTask;
import org.springframework.scheduling.support.SimpleTriggerContext;

/** Fires the one {@code @Scheduled @Async} method of an application at simulated times. */
final class HandScheduler extends ConcurrentTaskScheduler {
  private final List<TriggerTask> tasks = new ArrayList<>();
  private final Queue<Runnable> calls = new ArrayDeque<>();

  HandScheduler() {
    super(null);
  }

  @Override
  public synchronized @Nullable ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
    tasks.add(new TriggerTask(task, trigger));
    return null;
  }

  /** The executor for {@code @Async}. */
  Executor async() {
    return calls::add;
  }

  /** Fires the tick, and returns the call that {@code @Async} has queued for it. */
  synchronized Runnable fire(Instant tick) {
    TriggerTask task = tasks.get(0);
    Clock before = Clock.fixed(tick.minusSeconds(1), ZoneOffset.UTC);
    task.getTrigger().nextExecution(new SimpleTriggerContext(before));
    task.getRunnable().run();
    return calls.remove();
  }
}
