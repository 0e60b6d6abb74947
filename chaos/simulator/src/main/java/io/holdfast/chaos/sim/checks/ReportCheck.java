package io.holdfast.chaos.sim.checks;

import io.holdfast.api.Grant;
import io.holdfast.api.Holder;
import io.holdfast.api.JobFilter;
import io.holdfast.api.JobRow;
import io.holdfast.api.JobState;
import io.holdfast.api.JobStatus;
import io.holdfast.api.PeriodEntry;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.Run;
import io.holdfast.chaos.sim.checks.ReportModel.Span;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.DirectClient;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Fleet;
import io.holdfast.chaos.sim.plan.JobCalendar;
import io.holdfast.chaos.sim.plan.JobCaller;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.view.LockView;
import io.holdfast.raft.sim.SimWorld;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/**
 * Lists the jobs through any peer, and compares them with a {@link ReportModel}: each bad period is
 * reported, and no good one.
 */
public final class ReportCheck implements Ledger.Listener {
  /** The model counts a gap period by period. */
  private static final int COUNT_MAX = 3_000;

  private static final Set<JobState> TROUBLE =
      Set.of(JobState.FAILING, JobState.LATE, JobState.OVERRUNNING, JobState.MISSED);

  private final SimWorld world;
  private final Cluster cluster;
  private final Fleet fleet;
  private final PeriodCheck periods;
  private final RandomGenerator random;
  private final AttemptCheck attempts;
  private final Map<Span, Long> counts = new HashMap<>();

  /** The runs whose release had an outcome and an exit code. */
  private final Set<Grant> reported = new HashSet<>();

  private long changedIndex;
  private long judgedMillis;

  ReportCheck(
      SimWorld world, Cluster cluster, Fleet fleet, PeriodCheck periods, AttemptCheck attempts) {
    this.attempts = attempts;
    this.world = world;
    this.cluster = cluster;
    this.fleet = fleet;
    this.periods = periods;
    this.random = world.random().of("reports", 0);
  }

  @Override
  public void changed(LockView view, List<Holder> granted) {
    changedAt(view.changedAt(), !fleet.isBurst() && random.nextInt(3) == 0);
  }

  @Override
  public void applied(Ledger.Entry entry) {
    if (entry.command() instanceof Command.Release release
        && release.outcome() != null
        && entry.result() instanceof CommandResult.Released
        && hasExitCodes(release)) {
      reported.add(new Grant(release.lock().value(), release.token().value()));
    }
    if (entry.result() instanceof CommandResult.JobRepaired
        || entry.result() instanceof CommandResult.JobReset
        || entry.result() instanceof CommandResult.JobsRetired) {
      changedAt(entry.index(), true);
    }
  }

  private boolean hasExitCodes(Command.Release release) {
    return cluster
        .ledger()
        .hold(release.lock().value(), release.token().value())
        .filter(hold -> hold.asked.period() != null)
        .filter(hold -> attempts.callerOf(hold.asked) != JobCaller.PLAIN)
        .isPresent();
  }

  private void changedAt(long index, boolean looks) {
    changedIndex = index;
    if (looks) {
      world.afterMillis(random.nextLong(10), this::look);
    }
  }

  long changedIndex() {
    return changedIndex;
  }

  /** Empty if the job has no record. */
  Optional<ReportModel> modelOf(String lock, long nowMillis) {
    PeriodModel model = periods.modelOf(lock);
    return Optional.ofNullable(model.lastAttempt())
        .flatMap(last -> cluster.ledger().hold(lock, model.lastGrant().token()))
        .map(hold -> new ReportModel(attempts.optionsOf(hold), fleet.calendar(), model, nowMillis));
  }

  /** The wall time of the latest list that was compared. */
  public long judgedMillis() {
    return judgedMillis;
  }

  /** Asks one peer. A list is compared unless the jobs have changed since it was made. */
  public void look() {
    ServicePeer peer = cluster.peers().get(random.nextInt(cluster.peers().size()));
    JobFilter all = new JobFilter(JobFilter.ALL, "", false);
    new DirectClient("")
        .send(
            peer,
            new Request.ListJobs("", "", fleet.jobs().size(), false, all),
            reply -> {
              if (reply instanceof Reply.JobPage page && page.index() >= changedIndex) {
                long nowMillis = Objects.requireNonNull(page.scan()).nowMillis();
                fleet.jobs().forEach(job -> compare(job, page, nowMillis));
                judgedMillis = Math.max(judgedMillis, nowMillis);
              }
            });
  }

  private void compare(Fleet.Job job, Reply.JobPage page, long nowMillis) {
    ReportModel model = modelOf(job.lock(), nowMillis).orElse(null);
    JobRow row =
        page.jobs().stream().filter(it -> it.lock().equals(job.lock())).findAny().orElse(null);
    if (row == null || model == null) {
      if (row != null || model != null) {
        violate(job, nowMillis, row == null ? "is not listed" : "is listed without a run");
      }
      return;
    }
    JobStatus status = Objects.requireNonNull(row.status());
    boolean hasStandby =
        cluster.ledger().open().stream()
            .anyMatch(it -> !it.isHold() && it.lock.value().equals(job.lock()));
    long startedMillis = row.job().lastAttempt().startedMillis();
    JobState expected = model.state(model.spans, hasStandby, startedMillis);
    if (status.state() == expected && expected.isTrouble() == TROUBLE.contains(expected)) {
      world.coverage().mark("jobs: state " + expected.wireName());
    } else if (status.state() != expected
        && status.state() == model.state(model.onRecord(), hasStandby, startedMillis)) {
      world.coverage().exempt("job-report: missed period no longer on record");
    } else {
      violate(
          job, nowMillis, "is %s instead of %s: %s".formatted(status.state(), expected, status));
    }
    if (row.overdue() != model.isOverdue()) {
      violate(
          job, nowMillis, (row.overdue() ? "is overdue too early: " : "is not overdue: ") + row);
    }
    if (status.dueMillis() != shown(model.dueMillis())
        || status.nextMillis() != shown(model.newest().endMillis())) {
      violate(job, nowMillis, "has a wrong due or next time: " + status);
    }
    if (!model.isDueKnown()) {
      world.coverage().exempt("job-report: due time unknown");
    } else if (fleet.calendar().naming() != JobCalendar.Naming.CALENDAR) {
      world.coverage().exempt("job-report: later periods unknown without a calendar");
    }
    compareHistory(job, model, row, nowMillis);
  }

  /** The history shows only entries of the model, in order, and all that must be on record. */
  private void compareHistory(Fleet.Job job, ReportModel model, JobRow row, long nowMillis) {
    JobStatus status = Objects.requireNonNull(row.status());
    List<Span> onRecord = model.onRecord();
    List<JobStatus.Period> left = new ArrayList<>(status.periods());
    for (Span span : model.spans) {
      if (!left.isEmpty() && left.get(0).entry().periodMillis() == span.beginMillis()) {
        JobStatus.Period listed = left.remove(0);
        if (!shows(row, listed.entry(), span) || !hasCount(listed, span)) {
          violate(job, nowMillis, "shows %s instead of %s".formatted(listed, span));
        }
      } else if (onRecord.contains(span)) {
        violate(job, nowMillis, "omits %s from %s".formatted(span, status.periods()));
      }
    }
    if (!left.isEmpty()) {
      violate(job, nowMillis, "invents " + left.get(0));
    } else if (!model.isRecent(onRecord.get(0))) {
      world.coverage().mark("jobs: bad period before the recent ones");
    }
  }

  /** The exit code that the work under this token reports. */
  public static int exitCodeOf(long token) {
    return (int) (token % 5);
  }

  private boolean shows(JobRow row, PeriodEntry entry, Span span) {
    long token = span.last() == null ? -1 : span.last().token();
    Run run = row.job().lastAttempt();
    return entry.outcome() == span.outcome()
        && entry.attempts() == span.attempts()
        && entry.endMillis() == shown(span.endMillis())
        && Objects.equals(
            entry.exitCode(),
            reported.contains(new Grant(row.lock(), token)) ? exitCodeOf(token) : null)
        && (token != run.token()
            || entry.durationMillis() == Math.max(0, run.endedMillis() - run.startedMillis()));
  }

  private static long shown(long millis) {
    return millis == ReportModel.UNKNOWN ? 0 : millis;
  }

  private boolean hasCount(JobStatus.Period listed, Span span) {
    if (fleet.calendar().naming() != JobCalendar.Naming.CALENDAR) {
      return listed.count() <= 1;
    }
    return Math.min(listed.count(), COUNT_MAX) == counts.computeIfAbsent(span, this::count);
  }

  private long count(Span span) {
    long count =
        LongStream.iterate(span.beginMillis(), it -> it < span.endMillis(), fleet.calendar()::next)
            .limit(COUNT_MAX)
            .count();
    if (count == COUNT_MAX) {
      world.coverage().exempt("job-report: gap too long to count");
    }
    return count;
  }

  private void violate(Fleet.Job job, long nowMillis, String what) {
    world.violate("job-report", "at " + Instant.ofEpochMilli(nowMillis) + ", " + job + " " + what);
  }
}
