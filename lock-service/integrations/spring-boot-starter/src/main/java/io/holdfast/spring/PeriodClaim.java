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

/** Asks for the period of one tick. A tick that is not granted is skipped. */
final class PeriodClaim implements Guard.Request {
  private final LockGuard.LockPlan plan;
  private final PeriodLock lock;

  PeriodClaim(LockGuard.LockPlan plan, List<String> names, JobPeriod period) {
    if (names.size() != 1) {
      throw JobSchedule.refusal(plan.method(), "a job has one lock, but its name yields " + names);
    }
    PeriodLock unlimited = plan.lock(names.get(0)).oncePer(period);
    this.plan = plan;
    this.lock = plan.maxAttempts() == 0 ? unlimited : unlimited.maxAttempts(plan.maxAttempts());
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
    return settle(lock.acquire(plan.waitFor()));
  }

  @Override
  public CompletableFuture<Optional<Hold>> admitAsync() {
    CompletableFuture<Optional<Hold>> admission = new CompletableFuture<>();
    CompletableFuture<PeriodResult> request = lock.acquireAsync(plan.waitFor());
    CompletableFuture<?> unused =
        request
            .thenApply(this::settle)
            .whenComplete(
                (hold, failure) -> {
                  if (failure != null) {
                    admission.completeExceptionally(Hold.cause(failure));
                  } else if (!admission.complete(hold)) {
                    hold.ifPresent(Hold::abandon);
                  }
                });
    CompletableFuture<?> unusedWithdrawal =
        admission.whenComplete((hold, failure) -> request.cancel(false));
    return admission;
  }

  private Optional<Hold> settle(PeriodResult result) {
    return switch (result.status()) {
      case GRANTED -> Optional.of(hold(result.lease()));
      case RUNNING -> skip(result, Reason.RUNNING, Level.INFO);
      case DONE -> skip(result, Reason.DONE, hasSucceeded(result) ? Level.INFO : Level.WARNING);
      case SUPERSEDED -> skip(result, Reason.SUPERSEDED, Level.WARNING);
    };
  }

  private static boolean hasSucceeded(PeriodResult result) {
    return result.run().filter(run -> run.outcome() == JobRun.Outcome.SUCCEEDED).isPresent();
  }

  private static Hold hold(Lease lease) {
    Hold hold =
        new Hold(
            List.of(new Hold.Part(lease, Duration.ZERO, true)),
            false,
            it -> lease.onLost(why -> it.lose()));
    hold.allowGivingBack();
    return hold;
  }

  private Optional<Hold> skip(PeriodResult result, Reason reason, Level level) {
    plan.instance().skips().add(plan.method(), reason, level, result.toString());
    return Optional.empty();
  }
}
