package io.holdfast.spring;

import io.holdfast.api.Limits;
import io.holdfast.client.AcquireTimeoutException;
import io.holdfast.client.CurrentLease;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.HoldMode;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseGroup;
import io.holdfast.client.LockSet;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.format.datetime.standard.DurationFormatterUtils;

/** Gets the leases for methods with {@link HoldfastLock}. */
final class LockGuard implements Guard<HoldfastLock> {
  private static final Duration KEEP_MAX = Duration.ofMillis(Limits.KEEP_MILLIS_MAX);

  private final Supplier<HoldfastClient> client;
  private final UnaryOperator<String> placeholders;

  /** The holds of calls whose work is tied to no thread. */
  private final Set<Hold> asynchronous = ConcurrentHashMap.newKeySet();

  LockGuard(Supplier<HoldfastClient> client, UnaryOperator<String> placeholders) {
    this.client = client;
    this.placeholders = placeholders;
  }

  @Override
  public Plan prepare(Method method, HoldfastLock wish, Consumer<String> risk) {
    boolean skip = wish.whenBusy() == WhenBusy.SKIP;
    if (skip) {
      GuardedMethod.requireSkippable(method);
    }
    Duration waitFor = duration(wish.waitFor());
    Duration keepFor = duration(wish.keepFor());
    if (waitFor.isNegative()) {
      risk.accept("waitFor must not be negative; " + waitFor + " counts as 0s");
      waitFor = Duration.ZERO;
    }
    if (keepFor.isNegative() || keepFor.compareTo(KEEP_MAX) > 0) {
      Duration nearest = keepFor.isNegative() ? Duration.ZERO : KEEP_MAX;
      risk.accept("keepFor must be from 0s to 1d; " + keepFor + " counts as " + nearest);
      keepFor = nearest;
    }
    return new LockPlan(
        client,
        asynchronous,
        new LockName(placeholders.apply(wish.value()), method, risk),
        waitFor,
        skip,
        keepFor,
        new KeptFailures(keepFor),
        wish.interruptOnLoss(),
        wish.releaseOnReturn());
  }

  private Duration duration(String text) {
    return DurationFormatterUtils.detectAndParse(placeholders.apply(text));
  }

  private record LockPlan(
      Supplier<HoldfastClient> client,
      Set<Hold> asynchronous,
      LockName name,
      Duration waitFor,
      boolean skip,
      Duration keepFor,
      KeptFailures failures,
      boolean interruptOnLoss,
      boolean releaseOnReturn)
      implements Plan {
    @Override
    public Optional<Hold> admit(@Nullable Object[] arguments, Enclosing enclosing)
        throws InterruptedException {
      Claim claim = new Claim(this, name.of(arguments), enclosing);
      try {
        return claim.settle(acquire(claim.shareHeld()));
      } catch (InterruptedException | RuntimeException failed) {
        claim.giveUp();
        claim.explain(failed);
        throw failed;
      }
    }

    private Optional<List<Lease>> acquire(String[] names) throws InterruptedException {
      if (names.length == 0) {
        return Optional.of(List.of());
      }
      if (names.length == 1) {
        DistributedLock lock = client.get().lock(names[0]);
        return (skip ? lock.tryAcquire(waitFor) : Optional.of(lock.acquire(waitFor))).map(List::of);
      }
      LockSet locks = client.get().locks(names);
      return (skip ? locks.tryAcquire(waitFor) : Optional.of(locks.acquire(waitFor)))
          .map(LeaseGroup::leases);
    }

    @Override
    public CompletableFuture<Optional<Hold>> admitAsync(
        @Nullable Object[] arguments, Enclosing enclosing) {
      Claim claim = new Claim(this, name.of(arguments), enclosing);
      try {
        String[] names = claim.shareHeld();
        if (names.length == 0) {
          return CompletableFuture.completedFuture(claim.settle(Optional.of(List.of())));
        }
        return names.length == 1
            ? claim.settleLater(client.get().lock(names[0]).acquireAsync(waitFor), List::of)
            : claim.settleLater(
                client.get().locks(names).acquireAsync(waitFor), LeaseGroup::leases);
      } catch (RuntimeException failed) {
        claim.giveUp();
        throw failed;
      }
    }
  }

  /** Collects the leases of one call: shares of those that its caller holds, and new ones. */
  private static final class Claim {
    private final LockPlan plan;
    private final List<String> names;
    private final Enclosing enclosing;
    private final Map<String, Hold.Part> parts = new HashMap<>();
    private final List<TransactionHolds.Idle> borrowed = new ArrayList<>();

    Claim(LockPlan plan, List<String> names, Enclosing enclosing) {
      this.plan = plan;
      this.names = names;
      this.enclosing = enclosing;
    }

    /** Returns the names that must still be acquired. */
    String[] shareHeld() {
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
                    enclosing.transaction().borrow(name, plan.waitFor);
                idle.ifPresent(borrowed::add);
                return idle.map(it -> it.part().lease());
              });
    }

    Optional<Hold> settle(Optional<List<Lease>> acquired) {
      if (acquired.isEmpty()) {
        Optional<IllegalStateException> refusal = plan.failures.refusal(names);
        if (refusal.isPresent()) {
          throw refusal.get();
        }
        giveUp();
        return Optional.empty();
      }
      acquired.get().forEach(lease -> parts.put(lease.lock(), new Hold.Part(lease, plan.keepFor)));
      Hold hold =
          new Hold(
              names.stream().map(name -> Objects.requireNonNull(parts.get(name))).toList(),
              it -> it.leases().forEach(lease -> lease.onLost(why -> it.lose())));
      hold.onFinished(() -> borrowed.forEach(enclosing.transaction()::giveBack));
      List<String> granted = acquired.get().stream().map(Lease::lock).toList();
      granted.forEach(plan.failures::remove);
      hold.onKeptFailure(failure -> granted.forEach(lock -> plan.failures.add(lock, failure)));
      return Optional.of(hold);
    }

    <T> CompletableFuture<Optional<Hold>> settleLater(
        CompletableFuture<T> request, Function<T, List<Lease>> leases) {
      CompletableFuture<Optional<Hold>> admission = new CompletableFuture<>();
      CompletableFuture<?> unused =
          request.whenComplete(
              (granted, failure) -> {
                if (failure == null) {
                  Hold hold = settle(Optional.of(leases.apply(granted))).orElseThrow();
                  plan.asynchronous.add(hold);
                  hold.onFinished(() -> plan.asynchronous.remove(hold));
                  if (!admission.complete(Optional.of(hold))) {
                    plan.asynchronous.remove(hold);
                    giveUp();
                  }
                  return;
                }
                giveUp();
                if (plan.skip && Hold.cause(failure) instanceof AcquireTimeoutException) {
                  plan.failures
                      .refusal(names)
                      .ifPresentOrElse(
                          admission::completeExceptionally,
                          () -> admission.complete(Optional.empty()));
                } else {
                  explain(Hold.cause(failure));
                  admission.completeExceptionally(Hold.cause(failure));
                }
              });
      CompletableFuture<?> unusedWithdrawal =
          admission.whenComplete((hold, failure) -> request.cancel(false));
      return admission;
    }

    /** Adds a hint to the timeout of a call that may have waited for its own caller. */
    void explain(Throwable failure) {
      if (failure instanceof AcquireTimeoutException) {
        plan.asynchronous.stream()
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

    void giveUp() {
      for (Hold.Part part : parts.values()) {
        CompletableFuture<Void> unused = part.lease().releaseAsync();
      }
      borrowed.forEach(enclosing.transaction()::giveBack);
    }
  }
}
