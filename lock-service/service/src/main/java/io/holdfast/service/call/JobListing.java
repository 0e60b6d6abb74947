package io.holdfast.service.call;

import io.holdfast.api.JobFilter;
import io.holdfast.api.JobRow;
import io.holdfast.api.JobScan;
import io.holdfast.api.JobState;
import io.holdfast.api.JobStatus;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.Run;
import io.holdfast.locks.JobHandle;
import io.holdfast.locks.JobHealth;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.view.JobView;
import io.holdfast.locks.view.LockView;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Builds one page of the list of jobs. */
final class JobListing {
  /** What the names and numbers of a run or a waiter count for, of which a job's row has many. */
  private static final int PART_CHARACTERS = 64;

  private static final int PERIOD_CHARACTERS = 48;
  private static final JobFilter UNFILTERED = new JobFilter(JobFilter.ALL, "", false);

  private final LockStateMachine machine;
  private final Replies replies;
  private final Request.ListJobs ask;
  private final long nowMillis;
  private final List<JobRow> rows = new ArrayList<>();
  private int characters;

  JobListing(LockStateMachine machine, Replies replies, Request.ListJobs ask, long nowMillis) {
    this.machine = machine;
    this.replies = replies;
    this.ask = ask;
    this.nowMillis = nowMillis;
  }

  Reply page(long appliedIndex) {
    JobFilter filter = Objects.requireNonNullElse(ask.filter(), UNFILTERED);
    Map<JobState, Integer> counts = new EnumMap<>(JobState.class);
    Iterator<JobHandle> jobs = machine.jobs().handles(ask.prefix(), ask.after());
    String last = "";
    boolean isFull = false;
    for (int left = JobFilter.LOOKED_AT_MAX;
        left > 0 && jobs.hasNext() && (!isFull || filter.counts());
        left--) {
      JobHandle job = jobs.next();
      last = job.name();
      if (filter.matches(last)) {
        JobHealth health = job.health(nowMillis);
        counts.merge(health.state(), 1, Integer::sum);
        isFull = isFull || (filter.matches(health.state()) && !add(job, health));
      }
    }
    String unseenAfter = jobs.hasNext() ? last : "";
    String after = isFull ? rows.get(rows.size() - 1).lock() : unseenAfter;
    JobScan scan =
        filter.counts()
            ? new JobScan(nowMillis, after, counts, unseenAfter)
            : new JobScan(nowMillis, after, new EnumMap<>(JobState.class), "");
    return new Reply.JobPage(
        rows, !after.isEmpty(), appliedIndex, ask.filter() == null ? null : scan);
  }

  /** False if the page has no space for the job. */
  private boolean add(JobHandle job, JobHealth health) {
    if (rows.size() == ask.max()) {
      return false;
    }
    boolean withPeriods = ask.filter() != null;
    JobView view = job.view(withPeriods);
    LockView lock = view.lock();
    JobRow row =
        new JobRow(
            lock.name().value(),
            view.record(),
            view.record().isOverdue(nowMillis),
            lock.holders().isEmpty() ? null : replies.holder(lock.name(), lock.holders().get(0)),
            lock.waiters().stream().map(replies::waiter).toList(),
            lock.waiterCount(),
            JobTimeline.of(view, nowMillis).status(health, withPeriods));
    characters += characters(row);
    return characters <= Queries.PAGE_CHARACTERS_MAX && rows.add(row);
  }

  private static int characters(JobRow row) {
    JobStatus status = Objects.requireNonNull(row.status());
    return row.lock().length()
        + status.schedule().length()
        + PERIOD_CHARACTERS * status.periods().size()
        + characters(row.job().lastAttempt())
        + characters(row.job().lastSuccess())
        + (row.holder() == null
            ? 0
            : PART_CHARACTERS + Queries.characters(row.holder().owner(), row.holder().client()))
        + row.waiters().stream()
            .mapToInt(it -> PART_CHARACTERS + Queries.characters(it.owner(), it.client()))
            .sum();
  }

  private static int characters(@Nullable Run run) {
    return run == null ? 0 : PART_CHARACTERS + Queries.characters(run.owner(), run.client());
  }
}
