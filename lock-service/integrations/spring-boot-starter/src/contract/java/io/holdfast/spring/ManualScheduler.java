package io.holdfast.spring;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.support.SimpleTriggerContext;

/** A scheduler with a clock of its own, whose cron tasks run when a test says so. */
final class ManualScheduler extends ThreadPoolTaskScheduler {
  private static final long serialVersionUID = 1L;

  private record Entry(Runnable task, Trigger trigger, Instant due, ScheduledFuture<?> handle) {}

  private final transient List<Entry> entries = new ArrayList<>();
  private volatile Instant now;

  ManualScheduler(Instant start, ZoneId zone) {
    this.now = start;
    setClock(
        new Clock() {
          @Override
          public ZoneId getZone() {
            return zone;
          }

          @Override
          public Clock withZone(ZoneId other) {
            throw new UnsupportedOperationException();
          }

          @Override
          public Instant instant() {
            return now;
          }
        });
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
    ScheduledFuture<?> handle = getScheduledExecutor().schedule(() -> {}, 1, TimeUnit.DAYS);
    add(task, trigger, new SimpleTriggerContext(getClock()), handle);
    return handle;
  }

  private void add(Runnable task, Trigger trigger, SimpleTriggerContext context, ScheduledFuture<?> handle) {
    entries.add(new Entry(task, trigger, Objects.requireNonNull(trigger.nextExecution(context)), handle));
  }

  List<Trigger> triggers() {
    return entries.stream().map(Entry::trigger).toList();
  }

  /** Runs the next tick on time. */
  void tick() {
    tick(0);
  }

  /** Runs the next tick as a pool does, which asks for the following one afterwards. */
  void tick(long lateMillis) {
    Entry entry = take(lateMillis);
    try {
      entry.task.run();
    } finally {
      reschedule(entry);
    }
  }

  /** Returns the next tick's run as with a thread per task, after asking for the following one. */
  Runnable dispatch() {
    Entry entry = take(0);
    reschedule(entry);
    return entry.task;
  }

  private Entry take(long lateMillis) {
    entries.removeIf(entry -> entry.handle.isCancelled());
    Entry entry = entries.stream().min(Comparator.comparing(Entry::due)).orElseThrow();
    entries.remove(entry);
    now = entry.due.plusMillis(lateMillis);
    return entry;
  }

  private void reschedule(Entry entry) {
    SimpleTriggerContext context = new SimpleTriggerContext(getClock());
    context.update(entry.due, now, now);
    add(entry.task, entry.trigger, context, entry.handle);
  }
}
