package io.holdfast.spring;

import io.holdfast.client.AcquireTimeoutException;
import io.holdfast.client.CurrentLease;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.HoldMode;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseGroup;
import io.holdfast.client.LockSet;
import io.holdfast.spring.FailedHolds.Failed;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Collects the leases of one call: shares of those that its caller holds, and new ones.
 *
 * <p>A call that would be skipped first asks whether the hold of a {@linkplain FailedHolds failed
 * call} still exists. If that hold has ended, it may have been the obstacle a moment ago, so the
 * call tries once more.
 */
final class Claim implements Guard.Request {
  private final LockGuard.LockPlan plan;
  private final LockGuard.Instance instance;
  private final List<String> names;
  private final Guard.Enclosing enclosing;
  private final List<Failed> failedBefore;
  private final Runnable staleReadCheck;
  private final Map<String, Hold.Part> parts = new HashMap<>();
  private final List<TransactionHolds.Idle> borrowed = new ArrayList<>();

  Claim(LockGuard.LockPlan plan, List<String> names, Guard.Enclosing enclosing) {
    this.plan = plan;
    this.instance = plan.instance();
    this.names = names;
    this.enclosing = enclosing;
    this.failedBefore = instance.failures().of(names);
    this.staleReadCheck = instance.traps().beforeAcquire(plan.method());
  }

  @Override
  public Optional<Hold> admit() throws InterruptedException {
    try {
      String[] missing = shareHeld();
      Optional<List<Lease>> acquired = UpdateTraps.byGuard(() -> acquire(missing, plan.waitFor()));
      List<Failed> failed = acquired.isEmpty() ? failedHolds() : List.of();
      if (!failed.isEmpty()) {
        Hold.await(requireEnded(failed));
        acquired = UpdateTraps.byGuard(() -> acquire(missing, Duration.ZERO));
      }
      return acquired.isPresent() ? Optional.of(settle(acquired.get())) : skip();
    } catch (InterruptedException | RuntimeException failure) {
      giveUp();
      explain(failure);
      throw failure;
    }
  }

  private Optional<List<Lease>> acquire(String[] missing, Duration wait)
      throws InterruptedException {
    if (missing.length == 0) {
      return Optional.of(List.of());
    }
    if (missing.length == 1) {
      DistributedLock lock = plan.lock(missing[0]);
      return (plan.skip() ? lock.tryAcquire(wait) : Optional.of(lock.acquire(wait))).map(List::of);
    }
    if (missing.length > ManyLocks.PER_REQUEST_MAX) {
      return acquireMany(missing, wait);
    }
    LockSet locks = plan.locks(missing);
    return (plan.skip() ? locks.tryAcquire(wait) : Optional.of(locks.acquire(wait)))
        .map(LeaseGroup::leases);
  }

  private Optional<List<Lease>> acquireMany(String[] missing, Duration wait)
      throws InterruptedException {
    try {
      return Optional.of(ManyLocks.acquire(plan::locks, missing, wait));
    } catch (AcquireTimeoutException busy) {
      if (plan.skip()) {
        return Optional.empty();
      }
      throw busy;
    }
  }

  /** Cancelling the future withdraws the request. */
  @Override
  public CompletableFuture<Optional<Hold>> admitAsync() {
    try {
      String[] missing = shareHeld();
      if (missing.length == 0) {
        return CompletableFuture.completedFuture(Optional.of(settle(List.of())));
      }
      Admission admission = new Admission(missing);
      admission.ask(plan.waitFor());
      return admission.result;
    } catch (RuntimeException failure) {
      giveUp();
      throw failure;
    }
  }

  /** The steps of {@link #admit} without a thread. */
  private final class Admission {
    private final CompletableFuture<Optional<Hold>> result = new CompletableFuture<>();
    private final String[] missing;
    private volatile boolean repeated;

    Admission(String[] missing) {
      this.missing = missing;
    }

    void ask(Duration wait) {
      if (missing.length == 1) {
        follow(plan.lock(missing[0]).acquireAsync(wait), List::of);
      } else if (missing.length > ManyLocks.PER_REQUEST_MAX) {
        follow(ManyLocks.acquireAsync(plan::locks, missing, wait), leases -> leases);
      } else {
        follow(plan.locks(missing).acquireAsync(wait), LeaseGroup::leases);
      }
    }

    private <T> void follow(CompletableFuture<T> request, Function<T, List<Lease>> leases) {
      CompletableFuture<?> unused =
          request.whenComplete(
              (granted, failure) -> {
                if (failure == null) {
                  granted(settle(leases.apply(granted)));
                } else if (plan.skip() && Hold.cause(failure) instanceof AcquireTimeoutException) {
                  busy();
                } else {
                  fail(failure);
                }
              });
      CompletableFuture<?> unusedWithdrawal =
          result.whenComplete((hold, failure) -> request.cancel(false));
    }

    private void granted(Hold hold) {
      instance.asynchronous().add(hold);
      hold.onFinished(() -> instance.asynchronous().remove(hold));
      if (!result.complete(Optional.of(hold))) {
        instance.asynchronous().remove(hold);
        giveUp();
      }
    }

    private void busy() {
      List<Failed> failed = repeated ? List.of() : failedHolds();
      if (failed.isEmpty()) {
        result.complete(skip());
        return;
      }
      repeated = true;
      CompletableFuture<?> unused =
          requireEnded(failed)
              .thenRun(() -> ask(Duration.ZERO))
              .whenComplete(
                  (asked, failure) -> {
                    if (failure != null) {
                      fail(failure);
                    }
                  });
    }

    private void fail(Throwable failure) {
      giveUp();
      explain(Hold.cause(failure));
      result.completeExceptionally(Hold.cause(failure));
    }
  }

  /** Returns the names that must still be acquired. */
  private String[] shareHeld() {
    for (String name : names) {
      held(name).ifPresent(lease -> parts.put(name, new Hold.Part(lease.share(), Duration.ZERO)));
    }
    return names.stream().filter(name -> !parts.containsKey(name)).toArray(String[]::new);
  }

  private Optional<Lease> held(String name) {
    return CurrentLease.of(name)
        .filter(lease -> lease.mode() == HoldMode.EXCLUSIVE)
        .or(
            () ->
                enclosing.calls().stream()
                    .filter(Hold::isInUse)
                    .flatMap(hold -> hold.leases().stream())
                    .filter(lease -> lease.lock().equals(name))
                    .findFirst())
        .or(
            () -> {
              Optional<TransactionHolds.Idle> idle =
                  enclosing.transaction().borrow(name, plan.waitFor());
              idle.ifPresent(borrowed::add);
              return idle.map(it -> it.part().lease());
            });
  }

  /** The failed holds that may have been in the way. A tick is skipped regardless. */
  private List<Failed> failedHolds() {
    return enclosing.tick()
        ? List.of()
        : Stream.concat(failedBefore.stream(), instance.failures().of(names).stream())
            .filter(failed -> !parts.containsKey(failed.lock()))
            .distinct()
            .toList();
  }

  private CompletableFuture<Void> requireEnded(List<Failed> failed) {
    return instance.failures().requireEnded(failed, instance.client().get().reads());
  }

  private Optional<Hold> skip() {
    giveUp();
    instance
        .skips()
        .add(
            plan.method(),
            HoldfastSkips.Reason.BUSY,
            Level.INFO,
            (names.size() == 1 ? "lock '%s'" : "one of the locks '%s'")
                    .formatted(String.join("', '", names))
                + " is held by another call, or kept after one");
    return Optional.empty();
  }

  private Hold settle(List<Lease> acquired) {
    acquired.forEach(lease -> parts.put(lease.lock(), new Hold.Part(lease, plan.keepFor())));
    Hold hold =
        new Hold(
            names.stream().map(name -> Objects.requireNonNull(parts.get(name))).toList(),
            plan.keepAfterFailure(),
            it -> it.leases().forEach(lease -> lease.onLost(it::lose)));
    if (!acquired.isEmpty()) {
      hold.onEntered(staleReadCheck);
    }
    if (plan.oncePerPeriod()) {
      hold.allowGivingBack();
    }
    hold.onFinished(() -> borrowed.forEach(enclosing.transaction()::giveBack));
    FailedHolds failures = instance.failures();
    failures.of(acquired.stream().map(Lease::lock).toList()).forEach(failures::remove);
    hold.onFailure(
        failure -> {
          for (Lease lease : acquired) {
            Failed failed = failures.add(lease, failure);
            Hold.Part part = Objects.requireNonNull(parts.get(lease.lock()));
            hold.onReleased(() -> failures.released(failed, hold.keepFor(part)));
          }
        });
    return hold;
  }

  /** Adds a hint to the timeout of a call that may have waited for its own caller. */
  private void explain(Throwable failure) {
    if (failure instanceof AcquireTimeoutException) {
      instance.asynchronous().stream()
          .flatMap(hold -> hold.leases().stream())
          .map(Lease::lock)
          .filter(name -> names.contains(name) && !parts.containsKey(name))
          .findAny()
          .ifPresent(
              name ->
                  failure.addSuppressed(
                      new IllegalStateException(
                          "a future or publisher of this application holds '"
                              + name
                              + "'. If this call is part of its work, it cannot re-enter the lock:"
                              + " call a method without @HoldfastLock, or chain a guarded Mono")));
    }
  }

  private void giveUp() {
    for (Hold.Part part : parts.values()) {
      CompletableFuture<Void> unused = part.lease().releaseAsync();
    }
    borrowed.forEach(enclosing.transaction()::giveBack);
  }
}
