package io.holdfast.chaos.sim.checks;

import io.holdfast.api.Holder;
import io.holdfast.api.JobFilter;
import io.holdfast.api.JobRow;
import io.holdfast.api.JobState;
import io.holdfast.api.JobStatus;
import io.holdfast.api.PeriodEntry;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.checks.ReportModel.Period;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.DirectClient;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Fleet;
import io.holdfast.locks.LockView;
import io.holdfast.raft.sim.SimWorld;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Lists the jobs through any peer, and compares them with a {@link ReportModel}: each bad period is
 * reported, and no good one.
 */
public final class ReportCheck implements Ledger.Listener {
  private static final int RECENT_PERIODS = 15;

  private final SimWorld world;
  private final Cluster cluster;
  private final Fleet fleet;
  private final PeriodCheck periods;
  private final RandomGenerator random;
  private long changedIndex;
  private long judgedMillis;

  ReportCheck(SimWorld world, Cluster cluster, Fleet fleet, PeriodCheck periods) {
    this.world = world;
    this.cluster = cluster;
    this.fleet = fleet;
    this.periods = periods;
    this.random = world.random().of("reports", 0);
  }

  @Override
  public void changed(LockView view, List<Holder> granted) {
    changedIndex = view.changedAt();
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
    PeriodModel attempts = periods.modelOf(job.lock());
    if (attempts.firstAttempt() == null) {
      return;
    }
    JobRow row =
        page.jobs().stream().filter(it -> it.lock().equals(job.lock())).findAny().orElse(null);
    if (row == null) {
      violate(job, nowMillis, "is not listed");
      return;
    }
    ReportModel model = new ReportModel(job, fleet.calendar(), attempts, nowMillis);
    JobStatus status = Objects.requireNonNull(row.status());
    JobState expected =
        model.state(
            cluster.ledger().open().stream()
                .anyMatch(it -> !it.isHold() && it.lock.value().equals(job.lock())),
            row.job().lastAttempt().startedMillis());
    world.coverage().mark("jobs: state " + expected.wireName());
    if (status.state() != expected) {
      violate(
          job, nowMillis, "is %s instead of %s: %s".formatted(status.state(), expected, status));
    } else if (row.overdue() != model.isOverdue()) {
      violate(job, nowMillis, row.overdue() ? "is overdue too early" : "is not overdue");
    } else {
      compareHistory(job, model, status, nowMillis);
    }
  }

  /** The history has the recent periods and the newest bad one, each as the model has it. */
  private void compareHistory(Fleet.Job job, ReportModel model, JobStatus status, long nowMillis) {
    NavigableMap<Long, Period> shown = new TreeMap<>();
    for (JobStatus.Period listed : status.periods()) {
      PeriodEntry entry = listed.entry();
      Period period = new Period(entry.outcome(), entry.attempts());
      NavigableMap<Long, Period> real =
          model.periods.subMap(entry.periodMillis(), true, entry.endMillis(), false);
      if (!real.containsKey(entry.periodMillis())
          || fleet.calendar().next(real.lastKey()) != entry.endMillis()
          || real.size() != listed.count()
          || !real.values().stream().allMatch(period::equals)) {
        violate(job, nowMillis, "shows %s instead of %s".formatted(listed, real));
      }
      shown.putAll(real);
    }
    int newer = 0;
    boolean hasNewerBad = false;
    for (var period : model.periods.descendingMap().entrySet()) {
      boolean isNewestBad = period.getValue().isBad() && !hasNewerBad;
      if (!shown.containsKey(period.getKey()) && (newer < RECENT_PERIODS || isNewestBad)) {
        violate(job, nowMillis, "omits %s from %s".formatted(period, status.periods()));
      } else if (isNewestBad && newer >= RECENT_PERIODS) {
        world.coverage().mark("jobs: bad period before the recent ones");
      }
      hasNewerBad |= isNewestBad;
      newer++;
    }
  }

  private void violate(Fleet.Job job, long nowMillis, String what) {
    world.violate("job-report", "at " + Instant.ofEpochMilli(nowMillis) + ", " + job + " " + what);
  }
}
