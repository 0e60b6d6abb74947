package io.holdfast.spring;

import io.holdfast.client.CurrentLease;
import io.holdfast.client.JobPeriod;
import io.holdfast.client.JobRun;
import io.holdfast.client.Lease;
import io.holdfast.client.PeriodLock;
import io.holdfast.client.PeriodResult;
import io.holdfast.spring.HoldfastSkips.Reason;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Asks for the period of one tick. A tick is skipped if it is not granted, or if the application
 * begins to stop first.
 */
final class PeriodClaim implements Guard.Request {
  private final LockGuard.LockPlan plan;
  private final PeriodLock lock;
  private final Standbys standbys;
  private final Runnable staleReadCheck;

  PeriodClaim(LockGuard.LockPlan plan, List<String> names, JobPeriod period) {
    if (names.size() != 1) {
      throw JobSchedule.refusal(plan.method(), "a job has one lock, but its name yields " + names);
    }
    this.plan = plan;
    this.standbys = plan.instance().standbys();
    this.staleReadCheck = plan.instance().traps().beforeAcquire(plan.method());
    this.lock = plan.periodOptions().applyTo(plan.lock(names.get(0)).oncePer(period));
  }

  /** Whether the call is part of a run that has a period of the lock already. */
  static boolean isNested(List<String> names, Guard.Enclosing enclosing) {
    return Stream.concat(
            names.stream().flatMap(name -> CurrentLease.of(name).stream()),
            enclosing.calls().stream().flatMap(hold -> hold.leases().stream()))
        .anyMatch(lease -> names.contains(lease.lock()) && lease.period().isPresent());
  }

  @Override
  public Optional<Hold> admit() throws InterruptedException {
    Interruption interruption = new Interruption();
    Runnable withdrawal = interruption::begin;
    PeriodResult result;
    standbys.add(withdrawal);
    try {
      result = UpdateTraps.byGuard(() -> lock.acquire(plan.waitFor()));
    } catch (InterruptedException | RuntimeException failure) {
      if (standbys.isWithdrawal(failure)) {
        return withdrawn();
      }
      throw failure;
    } finally {
      standbys.remove(withdrawal);
      interruption.end();
    }
    return settle(result);
  }

  @Override
  public CompletableFuture<Optional<Hold>> admitAsync() {
    if (standbys.isStopping()) {
      return CompletableFuture.completedFuture(withdrawn());
    }
    CompletableFuture<Optional<Hold>> admission = new CompletableFuture<>();
    CompletableFuture<PeriodResult> request = lock.acquireAsync(plan.waitFor());
    Runnable withdrawal = () -> request.cancel(false);
    standbys.add(withdrawal);
    CompletableFuture<?> unused =
        request
            .thenApply(this::settle)
            .whenComplete(
                (hold, failure) -> {
                  standbys.remove(withdrawal);
                  if (failure != null && standbys.isWithdrawal(Hold.cause(failure))) {
                    admission.complete(withdrawn());
                  } else if (failure != null) {
                    admission.completeExceptionally(Hold.cause(failure));
                  } else if (!admission.complete(hold)) {
                    hold.ifPresent(Hold::abandon);
                  }
                });
    CompletableFuture<?> unusedWithdrawal =
        admission.whenComplete((hold, failure) -> withdrawal.run());
    return admission;
  }

  private Optional<Hold> settle(PeriodResult result) {
    return switch (result.status()) {
      case GRANTED -> start(hold(result.lease()));
      case RUNNING -> skip(result, Reason.RUNNING, Level.INFO);
      case DONE -> skip(result, Reason.DONE, hasSucceeded(result) ? Level.INFO : Level.WARNING);
      case SUPERSEDED -> skip(result, Reason.SUPERSEDED, Level.WARNING);
    };
  }

  private Optional<Hold> start(Hold hold) {
    if (standbys.isStopping()) {
      hold.abandon(); // No work has begun, so this gives the period back.
      return withdrawn();
    }
    hold.onEntered(staleReadCheck);
    return Optional.of(hold);
  }

  private Optional<Hold> withdrawn() {
    String why = "the application is stopping, and leaves the period to other instances";
    plan.instance().skips().add(plan.method(), Reason.STOPPING, Level.INFO, why);
    return Optional.empty();
  }

  private static boolean hasSucceeded(PeriodResult result) {
    return result.run().filter(run -> run.outcome() == JobRun.Outcome.SUCCEEDED).isPresent();
  }

  private static Hold hold(Lease lease) {
    Hold hold =
        new Hold(
            List.of(new Hold.Part(lease, Duration.ZERO, true)),
            false,
            it -> lease.onLost(it::lose));
    hold.allowGivingBack();
    return hold;
  }

  private Optional<Hold> skip(PeriodResult result, Reason reason, Level level) {
    plan.instance().skips().add(plan.method(), reason, level, result.toString());
    return Optional.empty();
  }
}
