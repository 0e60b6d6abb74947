package io.holdfast.spring;

import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Gets the lease for methods with {@link LeaderOnly}. */
final class LeaderGuard implements Guard<LeaderOnly> {
  private static final System.Logger LOG = System.getLogger("io.holdfast.spring");

  private record LeaderPlan(
      HoldfastElections elections,
      String election,
      boolean interruptOnLoss,
      boolean releaseOnReturn)
      implements Plan {
    @Override
    public Optional<Hold> admit(@Nullable Object[] arguments, Enclosing enclosing) {
      return elections.share(election);
    }

    @Override
    public CompletableFuture<Optional<Hold>> admitAsync(
        @Nullable Object[] arguments, Enclosing enclosing) {
      return CompletableFuture.completedFuture(admit(arguments, enclosing));
    }
  }

  private final Supplier<HoldfastElections> elections;
  private final UnaryOperator<String> placeholders;

  LeaderGuard(Supplier<HoldfastElections> elections, UnaryOperator<String> placeholders) {
    this.elections = elections;
    this.placeholders = placeholders;
  }

  @Override
  public Plan prepare(Method method, LeaderOnly wish, Consumer<String> risk) {
    GuardedMethod.requireSkippable(method);
    LeaderPlan plan =
        new LeaderPlan(
            elections.get(),
            placeholders.apply(wish.value()),
            wish.interruptOnLoss(),
            wish.releaseOnReturn());
    if (plan.election.contains("{") || LockName.hasVariable(plan.election)) {
      LOG.log(
          Level.WARNING,
          "the election '%s' of %s is literal text: @LeaderOnly takes no expressions. For a lock per value use @HoldfastLock"
              .formatted(plan.election, method));
    }
    plan.elections.standFor(plan.election);
    return plan;
  }
}
