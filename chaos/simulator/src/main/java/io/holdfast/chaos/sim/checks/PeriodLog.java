package io.holdfast.chaos.sim.checks;

import io.holdfast.api.JobRecord;
import io.holdfast.api.RunOutcome;
import io.holdfast.api.Skip;
import io.holdfast.chaos.sim.checks.PeriodModel.Refusal;
import io.holdfast.chaos.sim.checks.PeriodModel.Try;
import io.holdfast.chaos.sim.cluster.Backup;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.Ledger.Asked;
import io.holdfast.chaos.sim.cluster.Ledger.Entry;
import io.holdfast.chaos.sim.cluster.Ledger.Stake;
import io.holdfast.chaos.sim.plan.Jobs;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.PeriodClaim;
import io.holdfast.locks.view.JobView;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Follows the log with a {@link PeriodModel} for each job. Every grant, refusal and record must be
 * the model's, and a standby is answered by the entry that decides its period. It notes in each
 * {@link JobStart} what the log did with it.
 */
final class PeriodLog implements Ledger.Listener {
  private static final String CHECK = "period";

  private final SimWorld world;
  private final Cluster cluster;
  private final LostRuns losses;
  private final Function<Asked, JobStart> starts;
  private final Map<String, PeriodModel> models = new LinkedHashMap<>();

  /** What the current entry did, with periods. */
  private final List<Stake> ended = new ArrayList<>();

  private final List<Stake> began = new ArrayList<>();

  PeriodLog(SimWorld world, Cluster cluster, LostRuns losses, Function<Asked, JobStart> starts) {
    this.world = world;
    this.cluster = cluster;
    this.losses = losses;
    this.starts = starts;
    Jobs.LOCKS.forEach(lock -> models.put(lock, new PeriodModel()));
  }

  void restoredFrom(Backup backup) {
    LockStateMachine saved = backup.load();
    models.forEach(
        (lock, model) ->
            recordOf(saved, lock)
                .ifPresent(
                    record -> {
                      world.coverage().mark("period: record restored from a backup");
                      model.restore(
                          record, backup.isUnconfirmed(lock, record.lastAttempt().token()));
                    }));
  }

  private static Optional<JobRecord> recordOf(LockStateMachine state, String lock) {
    return state.jobs().list(lock, "", 1).stream().map(JobView::record).findFirst();
  }

  private PeriodModel modelOf(Asked asked) {
    return modelOf(asked.items().get(0).lock().value());
  }

  PeriodModel modelOf(String lock) {
    return Objects.requireNonNull(models.get(lock));
  }

  private static PeriodClaim claimOf(Asked asked) {
    return Objects.requireNonNull(asked.period());
  }

  @Override
  public void ended(Stake stake, Entry entry) {
    if (stake.asked.period() != null && !stake.isKept()) {
      ended.add(stake);
    }
  }

  /** The run is over, and its retry delay begins. */
  @Override
  public void kept(Stake hold, Entry entry) {
    if (hold.asked.period() != null) {
      ended.add(hold);
    }
  }

  @Override
  public void began(Stake stake, Entry entry) {
    if (stake.asked.period() != null) {
      began.add(stake);
    }
  }

  /** An entry first ends holds and then grants, and each step may answer standbys. */
  @Override
  public void reached(Entry entry, LockStateMachine state) {
    if (entry.command() instanceof Command.ResetJob reset) {
      reset(reset, entry.result());
    } else if (entry.command() instanceof Command.RetireJobs retire) {
      retire(retire, entry.result());
    }
    ended.stream().filter(Stake::isHold).forEach(hold -> endRun(hold, entry));
    began.stream().filter(this::owesConfirmation).forEach(it -> it.confirmedIndex = Long.MAX_VALUE);
    ended.removeIf(it -> it.isHold() || isGranted(it) || isRefused(it.asked, "standby"));
    ended.removeIf(this::leavesWithItsDelay);
    began.forEach(this::begin);
    ended.removeIf(it -> isRefused(it.asked, "standby"));
    ended.forEach(wait -> endWait(wait, entry));
    ended.clear();
    began.clear();
    if (entry.command() instanceof Command.Start start) {
      confirm(start, entry);
    } else if (entry.result() instanceof CommandResult.Skipped) {
      Asked.by(entry.command()).ifPresent(this::skip);
    }
    cluster.ledger().open().forEach(stake -> requireGrantable(stake, entry));
    models.forEach((lock, model) -> compare(lock, model, entry, state));
  }

  private boolean isGranted(Stake wait) {
    return began.stream().anyMatch(it -> it.asked.equals(wait.asked));
  }

  /** A later period ends a retry delay, and the delayed standbys are told <em>running</em>. */
  private boolean leavesWithItsDelay(Stake wait) {
    PeriodModel model = modelOf(wait.asked);
    long period = claimOf(wait.asked).periodMillis();
    boolean leaves = model.delayedUntilNanos(period) > 0 && grantsLaterPeriodThan(wait);
    if (leaves) {
      world.coverage().mark("period: retry delay ended by a later period");
      starts.apply(wait.asked).leftWithDelay = true;
      answerRunning(wait.asked);
    }
    return leaves;
  }

  private boolean grantsLaterPeriodThan(Stake stake) {
    return began.stream()
        .filter(it -> it.isHold() && it.lock.equals(stake.lock))
        .anyMatch(it -> claimOf(it.asked).periodMillis() > claimOf(stake.asked).periodMillis());
  }

  /** Whether it is a grant of a kind that its client confirms. */
  private boolean owesConfirmation(Stake stake) {
    PeriodClaim.Terms terms = claimOf(stake.asked).terms();
    return stake.isHold()
        && terms != null
        && terms.confirmsStart()
        && (terms.confirmsEveryStart()
            || ended.stream().anyMatch(wait -> wait.asked.equals(stake.asked)));
  }

  private void confirm(Command.Start start, Entry entry) {
    Stake hold =
        cluster
            .ledger()
            .hold(start.lock().value(), start.token().value())
            .filter(it -> it.end == null && it.session.id() == start.session())
            .orElse(null);
    if ((hold != null) != (entry.result() instanceof CommandResult.Started)) {
      world.violate(CHECK, "%s gets %s, and its hold is %s".formatted(start, entry.result(), hold));
    } else if (hold != null && hold.isUnconfirmed()) {
      hold.confirmedIndex = entry.index();
      world.coverage().mark("period: start confirmed");
    }
  }

  /** An unconfirmed grant costs no attempt, however it ends. */
  private static RunOutcome outcomeOf(Stake hold, Entry end) {
    if (hold.isUnconfirmed()) {
      return RunOutcome.GIVEN_BACK;
    }
    return end.command() instanceof Command.Release release
        ? Objects.requireNonNullElse(release.outcome(), RunOutcome.FAILED)
        : RunOutcome.LOST;
  }

  private void endRun(Stake hold, Entry entry) {
    RunOutcome outcome = outcomeOf(hold, entry);
    modelOf(hold.asked).end(hold.token, outcome);
    long delayMillis = modelOf(hold.asked).delayAfter(claimOf(hold.asked), world.now());
    // A later period that is waiting ends the delay in the entry that begins it.
    if (hold.keepMillis != delayMillis && !grantsLaterPeriodThan(hold)) {
      world.violate(
          CHECK,
          "%s ends as %s, and is kept for %d ms instead of %d"
              .formatted(hold, outcome, hold.keepMillis, delayMillis));
    }
    world.coverage().mark("period: run " + outcome.wireName());
    world.note("log", () -> entry.index() + " ends " + hold + " as " + outcome);
    JobStart start = starts.apply(hold.asked);
    boolean worked = start.hold == hold;
    if (worked) {
      start.recorded = outcome;
    }
    RunOutcome meant = worked ? start.reported : RunOutcome.GIVEN_BACK;
    if (meant == null && !start.scoped && start.hasClosedClient()) {
      meant = RunOutcome.FAILED; // A client that waits for other work releases a bare lease.
    }
    // A client reports no outcome for a lease that it gave up: at its maximum, or as unconfirmed.
    boolean mayHaveLapsed =
        outcome == RunOutcome.FAILED
            && (start.mayHaveReachedMaximum(hold) || start.wasRefusedAccess());
    if (outcome == RunOutcome.LOST) {
      losses.judge(start, hold, entry);
    } else if (outcome != meant && !mayHaveLapsed) {
      world.violate(CHECK, "%s is recorded as %s instead of %s".formatted(start, outcome, meant));
    } else if (outcome != meant) {
      world
          .coverage()
          .exempt("period: run failed at its maximum hold time or by refused credentials");
    } else if (outcome == RunOutcome.SUCCEEDED && start.toldUnrecorded) {
      world.violate(CHECK, start + " was told that its success is not recorded, but it is");
    } else if (hold.isUnconfirmed() && !(entry.command() instanceof Command.Release)) {
      world.coverage().mark("period: unconfirmed grant ended without a release");
    } else if (outcome == RunOutcome.GIVEN_BACK && !worked) {
      world.coverage().mark("period: unseen grant given back");
    }
  }

  private void begin(Stake stake) {
    JobStart start = starts.apply(stake.asked);
    PeriodClaim claim = claimOf(stake.asked);
    start.stake = stake;
    start.refusedNanos = 0;
    if (claim.periodMillis() != start.periodMillis) {
      world.violate(CHECK, start + " names period " + claim.periodMillis() + " in the log");
    } else if (claim.periodMillis()
        > cluster.wallClocks().latestMillis() + cluster.aheadMillisMax()) {
      world.violate(CHECK, start + " is admitted, although it is far ahead of every peer's clock");
    }
    if (stake.isHold()) {
      PeriodModel model = modelOf(stake.asked);
      Refusal refusal = model.refusal(claim);
      if (refusal != null) {
        world.violate(CHECK, start + " is granted in spite of " + refusal);
      }
      if (world.now() < model.delayedUntilNanos(claim.periodMillis())) {
        world.violate(CHECK, start + " is granted before the retry delay is over");
      }
      Try begun = model.begin(claim.periodMillis(), stake.token);
      start.grants.put(stake.token, begun);
      world.note("log", () -> stake.index + " grants " + begun + " to " + start);
      if (begun.number() > 1) {
        world.coverage().mark("period: further attempt");
      }
    }
  }

  /** Answers the request if the model refuses its period. */
  private boolean isRefused(Asked asked, String who) {
    Refusal refusal = modelOf(asked).refusal(claimOf(asked));
    if (refusal != null) {
      answer(asked, refusal);
      Try cause = Objects.requireNonNull(refusal.cause());
      boolean usedUp =
          refusal.reason() == Skip.Reason.DONE && cause.outcome() != RunOutcome.SUCCEEDED;
      String what = usedUp ? "out of attempts" : refusal.reason().name().toLowerCase(Locale.ROOT);
      world.coverage().mark("period: " + who + " " + what);
    }
    return refusal != null;
  }

  private void answer(Asked asked, Refusal refusal) {
    JobStart start = starts.apply(asked);
    if (start.refusals.isEmpty()) {
      start.tokenAtRefusal =
          modelOf(asked).grants().stream().mapToLong(PeriodModel.Try::token).max().orElse(0);
    }
    start.refusals.add(refusal);
    start.refusedNanos = world.now();
  }

  private void answerRunning(Asked asked) {
    answer(asked, new Refusal(Skip.Reason.RUNNING, modelOf(asked).running()));
  }

  private void endWait(Stake wait, Entry entry) {
    if (entry.command() instanceof Command.CancelWait cancel
        && cancel.session() == wait.session.id()
        && cancel.waiting().equals(wait.asked.id())) {
      answerRunning(wait.asked);
    } else if (!Ledger.endsSession(entry, wait.session.id())) {
      world.violate(CHECK, entry.command() + " ends " + wait + ", whose period is open");
    }
  }

  private void skip(Asked asked) {
    if (isRefused(asked, "start")) {
      return;
    }
    if (!isTakenFor(asked)) {
      world.violate(CHECK, starts.apply(asked) + " is skipped, but open and its lock is free");
    }
    answerRunning(asked);
  }

  /** A retry delay never holds up a later period. */
  private boolean isTakenFor(Asked asked) {
    long period = claimOf(asked).periodMillis();
    return cluster.ledger().open().stream()
        .filter(it -> it.isHold() && it.lock.equals(asked.items().get(0).lock()))
        .anyMatch(it -> !it.isKept() || it.isDelay || claimOf(it.asked).periodMillis() >= period);
  }

  private void reset(Command.ResetJob reset, CommandResult result) {
    PeriodModel model = Objects.requireNonNull(models.get(reset.lock().value()));
    boolean refused = result instanceof CommandResult.InUse;
    if ((refused || result instanceof CommandResult.JobReset)
        && refused != (model.running() != null)) {
      world.violate(CHECK, reset + " gets " + result + " after " + model.lastAttempt());
    } else if (result instanceof CommandResult.JobReset) {
      world.coverage().mark("period: reset");
      remove(reset.lock().value());
    }
  }

  private void retire(Command.RetireJobs retire, CommandResult result) {
    if (!(result instanceof CommandResult.JobsRetired told)) {
      return;
    }
    List<String> named =
        Jobs.LOCKS.stream()
            .filter(it -> it.startsWith(retire.prefix()) && modelOf(it).lastAttempt() != null)
            .toList();
    List<String> idle = named.stream().filter(it -> modelOf(it).running() == null).toList();
    if (told.retired() != idle.size() || told.running() != named.size() - idle.size()) {
      world.violate(
          CHECK, "%s gets %s, but %s of %s are idle".formatted(retire, told, idle, named));
    }
    named.forEach(
        it ->
            world
                .coverage()
                .mark(idle.contains(it) ? "period: retired" : "period: running job not retired"));
    idle.forEach(this::remove);
  }

  private void remove(String lock) {
    modelOf(lock).reset();
    if (cluster.ledger().open().stream()
        .filter(it -> !it.isDelay)
        .anyMatch(it -> it.isKept() && it.asked.period() != null && it.lock.value().equals(lock))) {
      world.violate(CHECK, "the retry delay of " + lock + " outlasts its record");
    }
  }

  private void requireGrantable(Stake stake, Entry entry) {
    PeriodClaim claim = stake.isHold() ? null : stake.asked.period();
    Refusal refusal = claim == null ? null : modelOf(stake.asked).refusal(claim);
    if (refusal != null) {
      world.violate(
          CHECK, "%s outlasts entry %d in spite of %s".formatted(stake, entry.index(), refusal));
    } else if (claim != null && !isTakenFor(stake.asked)) {
      world.violate(
          CHECK, "%s waits for a free lock after entry %d".formatted(stake, entry.index()));
    }
  }

  private void compare(String lock, PeriodModel model, Entry entry, LockStateMachine state) {
    JobRecord record = recordOf(state, lock).orElse(null);
    if (!Objects.equals(Try.of(record == null ? null : record.lastAttempt()), model.lastAttempt())
        || !Objects.equals(
            Try.of(record == null ? null : record.lastSuccess()), model.lastSuccess())) {
      world.violate(
          CHECK,
          "after %s, %s has the record %s instead of %s and the success %s"
              .formatted(entry.command(), lock, record, model.lastAttempt(), model.lastSuccess()));
    }
  }
}
