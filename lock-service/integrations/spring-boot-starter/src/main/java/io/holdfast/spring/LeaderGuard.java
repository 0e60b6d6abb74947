package io.holdfast.spring;

import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Gets the lease for methods with {@link LeaderOnly}. */
final class LeaderGuard implements Guard<LeaderOnly> {
  private record LeaderPlan(
      HoldfastElections elections,
      String election,
      Consumer<Optional<Hold>> outcomes,
      boolean interruptOnLoss,
      boolean releaseOnReturn)
      implements Plan {
    @Override
    public Optional<Hold> admit(@Nullable Object[] arguments, Enclosing enclosing)
        throws InterruptedException {
      Hold.await(elections.decision(election));
      return share();
    }

    @Override
    public CompletableFuture<Optional<Hold>> admitAsync(
        @Nullable Object[] arguments, Enclosing enclosing) {
      CompletableFuture<Optional<Hold>> admission = new CompletableFuture<>();
      CompletableFuture<?> unused =
          elections
              .decision(election)
              .thenApply(decided -> share())
              .whenComplete(
                  (hold, failure) -> {
                    if (failure != null) {
                      admission.completeExceptionally(Hold.cause(failure));
                    } else if (!admission.complete(hold)) {
                      hold.ifPresent(Hold::abandon);
                    }
                  });
      return admission;
    }

    private Optional<Hold> share() {
      Optional<Hold> hold = elections.share(election);
      outcomes.accept(hold);
      return hold;
    }

    @Override
    public Optional<Duration> waitForEarlierAttempt() {
      return Optional.empty();
    }
  }

  private final Supplier<HoldfastElections> elections;
  private final UnaryOperator<String> placeholders;
  private final HoldfastSkips skips;

  LeaderGuard(
      Supplier<HoldfastElections> elections,
      UnaryOperator<String> placeholders,
      HoldfastSkips skips) {
    this.elections = elections;
    this.placeholders = placeholders;
    this.skips = skips;
  }

  /**
   * A follower skips every call, so only the first of a series is logged above DEBUG. Any skip for
   * which no leader is known is also logged as a warning, without delaying the call.
   */
  private Consumer<Optional<Hold>> reportSkips(Method method, String election) {
    AtomicBoolean skipping = new AtomicBoolean();
    HoldfastElections own = elections.get();
    LeaderLookup lookup = own.lookup(election);
    return hold -> {
      boolean again = skipping.getAndSet(hold.isEmpty());
      if (hold.isEmpty()) {
        skips.add(
            method,
            HoldfastSkips.Reason.NOT_LEADER,
            again ? Level.DEBUG : Level.INFO,
            "this instance is not the leader of election '" + election + "'");
        if (own.isRunning()) {
          CompletableFuture<Void> unused =
              lookup
                  .doubt()
                  .thenAccept(
                      doubt ->
                          doubt.ifPresent(
                              why ->
                                  HoldfastSkips.log(
                                      method,
                                      Level.WARNING,
                                      "no instance is known to lead election '"
                                          + election
                                          + "': "
                                          + why)));
        }
      }
    };
  }

  @Override
  public Plan prepare(Method method, LeaderOnly wish) {
    GuardedMethod.requireSkippable(method);
    String election = placeholders.apply(wish.value());
    LockName.parameterIn(election, "#|\\{\\s*\\*?", method)
        .ifPresent(
            parameter -> {
              throw new IllegalArgumentException(
                  "the election '%s' of %s is literal text, so all values of %s would share it: @LeaderOnly takes no expressions. For a lock per value, use @HoldfastLock with {%3$s}"
                      .formatted(election, method, parameter));
            });
    LeaderPlan plan =
        new LeaderPlan(
            elections.get(),
            election,
            reportSkips(method, election),
            wish.interruptOnLoss(),
            wish.releaseOnReturn());
    plan.elections.standFor(plan.election);
    return plan;
  }
}
