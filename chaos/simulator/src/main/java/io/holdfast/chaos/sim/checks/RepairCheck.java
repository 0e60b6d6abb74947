package io.holdfast.chaos.sim.checks;

import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.checks.PeriodModel.Try;
import io.holdfast.chaos.sim.checks.ReportModel.Span;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.PeriodClaim;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A repair settles the period or gap that it names, or else the newest one in trouble. It is
 * refused only if there is none, or while that period or an earlier one runs.
 */
public final class RepairCheck implements Ledger.Listener {
  private static final String CHECK = "job-repair";

  private record Asked(Request.RepairJob request, long term, long atMillis, Optional<Span> meant) {}

  private final SimWorld world;
  private final Cluster cluster;
  private final PeriodCheck periods;
  private final ReportCheck reports;
  private final List<Asked> undecided = new ArrayList<>();

  RepairCheck(SimWorld world, Cluster cluster, PeriodCheck periods, ReportCheck reports) {
    this.world = world;
    this.cluster = cluster;
    this.periods = periods;
    this.reports = reports;
  }

  /**
   * The leader gets this request now.
   *
   * @param term the leader's
   * @return the check of its reply
   */
  public Consumer<Reply> asks(Request.RepairJob request, long term) {
    String lock = request.lock();
    long nowMillis = cluster.wallClocks().trueMillis();
    Optional<ReportModel> model = reports.modelOf(lock, nowMillis);
    Optional<Span> meant = model.flatMap(it -> meant(it, request.periodMillis()));
    Asked asked = new Asked(request, term, nowMillis, meant);
    undecided.add(asked);
    long changedIndex = reports.changedIndex();
    return reply -> {
      if (!(reply instanceof Reply.Failed failed)) {
        return;
      }
      if (failed.error().definite()) {
        undecided.remove(asked);
      }
      if (failed.error().retryable() || !failed.error().definite()) {
        world.coverage().exempt("job-repair: no decision, " + failed.error().wireName());
      } else if (reports.changedIndex() != changedIndex) {
        world.coverage().exempt("job-repair: refused while the job changed");
      } else if (meant.isEmpty()) {
        world.coverage().mark("jobs: nothing to repair");
      } else if (isBlocked(lock, meant.get())) {
        world.coverage().mark("jobs: repair refused during a run");
      } else if (!model.orElseThrow().isRecent(meant.get())
          && !model.get().onRecord().contains(meant.get())) {
        world.coverage().exempt("job-repair: period no longer on record");
      } else {
        world.violate(CHECK, "%s of %s gets %s".formatted(request, meant.get(), reply));
      }
    };
  }

  private static Optional<Span> meant(ReportModel model, long millis) {
    return millis == 0
        ? model.newest(it -> it.isBad() || model.isLate(it))
        : model.spanOf(millis).filter(it -> !it.isSettled());
  }

  private boolean canGrow(String lock, Span span) {
    return span.beginMillis()
        > Objects.requireNonNull(periods.modelOf(lock).lastAttempt()).periodMillis();
  }

  private boolean isBlocked(String lock, Span span) {
    Try running = periods.modelOf(lock).running();
    return running != null && running.periodMillis() <= span.beginMillis();
  }

  @Override
  public void applied(Ledger.Entry entry) {
    if (entry.result() instanceof CommandResult.JobRepaired result && result.periodMillis() != 0) {
      for (int at = undecided.size() - 1; at >= 0; at--) {
        if (repairs(undecided.get(at), result, entry)) {
          undecided.remove(at);
          return;
        }
      }
      world.violate(CHECK, "%s is not what any of %s may do".formatted(result, undecided));
    }
  }

  /**
   * Applies the repair to the model if this request explains it. The job may have changed since the
   * leader chose the period, and a later leader chooses by its own time.
   */
  private boolean repairs(Asked asked, CommandResult.JobRepaired result, Ledger.Entry entry) {
    PeriodClaim through = Objects.requireNonNull(((Command.RepairJob) entry.command()).through());
    String lock = asked.request.lock();
    long named = asked.request.periodMillis();
    boolean forwarded = entry.id().term() != asked.term;
    long millis = (named != 0 || forwarded) ? named : asked.meant.map(Span::beginMillis).orElse(0L);
    Optional<ReportModel> model =
        reports.modelOf(lock, forwarded ? cluster.wallClocks().trueMillis() : asked.atMillis);
    Span span = model.flatMap(it -> meant(it, millis)).orElse(null);
    if (span == null
        || !lock.equals(result.lock().value())
        || span.beginMillis() != result.periodMillis()
        // Two requests can mean one gap, which has grown between them.
        || !span.contains(through.periodMillis())
        || (model.orElseThrow().lastPeriodOf(span) > through.periodMillis() && canGrow(lock, span))
        || isBlocked(lock, span)) {
      return false;
    }
    world.coverage().mark("jobs: repaired a " + span.outcome().wireName() + " period");
    periods
        .modelOf(lock)
        .repair(
            span.beginMillis(),
            span.endMillis(),
            model.orElseThrow().onRecord().get(0).beginMillis());
    periods.modelOf(lock).succeedByHand(model.get().lastPeriodOf(span));
    return true;
  }
}
