package io.holdfast.spring;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;

/** Schedules the tasks of jobs as {@link StampedTask}s, and passes all others on unchanged. */
final class StampingScheduler implements TaskScheduler {
  private final TaskScheduler scheduler;
  private final Collection<JobSchedule> jobs;

  /**
   * @param jobs a view that includes those of beans which are created later
   */
  StampingScheduler(TaskScheduler scheduler, Collection<JobSchedule> jobs) {
    this.scheduler = scheduler;
    this.jobs = jobs;
  }

  @Override
  public @Nullable ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
    String name = task.toString();
    List<JobSchedule> own =
        jobs.stream().filter(job -> !job.cronsOf(name, trigger).isEmpty()).toList();
    if (own.isEmpty()) {
      return scheduler.schedule(task, trigger);
    }
    StampedTask stamped =
        new StampedTask(
            task,
            trigger,
            clock -> {
              for (JobSchedule job : own) {
                job.cronsOf(name, trigger).forEach(cron -> job.follow(cron, clock));
              }
            });
    return scheduler.schedule(stamped, stamped);
  }

  @Override
  public Clock getClock() {
    return scheduler.getClock();
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable task, Instant startTime) {
    return scheduler.schedule(task, startTime);
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Instant startTime, Duration period) {
    return scheduler.scheduleAtFixedRate(task, startTime, period);
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Duration period) {
    return scheduler.scheduleAtFixedRate(task, period);
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable task, Instant startTime, Duration delay) {
    return scheduler.scheduleWithFixedDelay(task, startTime, delay);
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Duration delay) {
    return scheduler.scheduleWithFixedDelay(task, delay);
  }
}
