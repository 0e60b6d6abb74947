package io.holdfast.locks;

import io.holdfast.api.PeriodEntry;
import io.holdfast.api.PeriodOutcome;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.PeriodClaim;
import java.util.List;

/** What an administrator does to the records of jobs. None of it disturbs a running attempt. */
final class JobAdministration {
  private final ApplyStep step;

  JobAdministration(ApplyStep step) {
    this.step = step;
  }

  CommandResult reset(LockName name) {
    LockRecord lock = step.state().locks.get(name);
    Job job = lock == null ? null : lock.job;
    if (lock == null || job == null) {
      return new CommandResult.JobReset(name, null);
    }
    if (job.running() != null) {
      return inUse(lock);
    }
    boolean endsDelay = RetryDelay.isActive(lock);
    step.state().change(lock);
    step.state().setJob(lock, null);
    lock.changedAt = step.index();
    if (endsDelay) {
      RetryDelay.lift(step, lock);
    }
    return new CommandResult.JobReset(name, job.record());
  }

  CommandResult retire(String prefix, String after) {
    int max = Command.RetireJobs.JOBS_MAX;
    List<LockRecord> found = LockRanking.page(step.state().jobs::from, prefix, after, max);
    List<LockRecord> batch = found.subList(0, Math.min(max, found.size()));
    int retired = 0;
    for (LockRecord lock : batch) {
      retired += reset(lock.name) instanceof CommandResult.JobReset ? 1 : 0;
    }
    String next = found.size() > max ? batch.get(max - 1).name.value() : "";
    return new CommandResult.JobsRetired(retired, batch.size() - retired, next);
  }

  CommandResult repair(Command.RepairJob repair) {
    LockRecord lock = step.state().locks.get(repair.lock());
    Job job = lock == null ? null : lock.job;
    PeriodClaim claim = repair.through();
    if (lock == null || job == null || claim == null) {
      return new CommandResult.JobRepaired(repair.lock(), 0);
    }
    long from = repair.periodMillis();
    long last = job.record().lastAttempt().periodMillis();
    if (from >= last && job.running() != null) {
      return inUse(lock);
    }
    JobHistory history =
        from > last ? job.history().reaching(from, claim.termsOrNone().timing()) : job.history();
    PeriodEntry entry =
        history.entries().stream()
            .filter(it -> it.periodMillis() == from && it.outcome().isBad())
            .findFirst()
            .orElse(null);
    // The record may have changed since the leader chose the periods.
    if (entry == null || !entry.contains(claim.periodMillis())) {
      return new CommandResult.JobRepaired(lock.name, 0);
    }
    history = history.with(entry.as(PeriodOutcome.REPAIRED));
    boolean endsDelay = from >= last && RetryDelay.isActive(lock);
    step.record(
        lock,
        from < last
            ? job.with(new PackedHistory(history))
            : job.repaired(claim, history, step.wallMillis()));
    if (endsDelay) {
      RetryDelay.lift(step, lock);
    }
    return new CommandResult.JobRepaired(lock.name, from);
  }

  private static CommandResult inUse(LockRecord lock) {
    return new CommandResult.InUse(lock.name, lock.holdCount, lock.waiterCount);
  }
}
