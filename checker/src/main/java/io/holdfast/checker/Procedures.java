package io.holdfast.checker;

import io.holdfast.checker.explain.Finding;
import io.holdfast.checker.explain.Replay;
import io.holdfast.checker.model.FencedLock;
import io.holdfast.checker.model.LeasedMutex;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Overwriting;
import io.holdfast.checker.model.OwnerMutex;
import io.holdfast.checker.search.PartitionSearch;
import io.holdfast.checker.sweep.LockSweep;
import io.holdfast.checker.time.Deadline;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence;
import io.holdfast.checker.verdict.Method;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Chooses the procedures for a partition. */
final class Procedures {
  private Procedures() {}

  /** The general search alone. */
  static <S> List<Procedure> searchOnly(Partition<S> partition) {
    return List.of(new BySearch<>(partition, true));
  }

  /**
   * A single pass if one decides the partition. Otherwise the search and a second procedure: each
   * decides histories that the other cannot.
   *
   * @param hasForm whether the operations have the form that a lock's forced order needs
   */
  static <S> List<Procedure> withShortcuts(Partition<S> partition, boolean hasForm) {
    return OnePass.decide(partition, hasForm)
        .map(List::<Procedure>of)
        .orElseGet(() -> searches(partition));
  }

  private static <S> List<Procedure> searches(Partition<S> partition) {
    if (partition.model() instanceof LeasedMutex lock) {
      return withoutTokens(lock, partition);
    }
    Procedure search = new BySearch<>(partition, true);
    return partition.model() instanceof Overwriting
        ? List.of(
            search,
            new ByPlainSearch<>(partition),
            new Alone<>(partition, true),
            new Alone<>(partition, false))
        : List.of(search, new BySweep<>(partition));
  }

  /** An order in which no lease expires is found by the faster procedures of a mutex. */
  private static List<Procedure> withoutTokens(LeasedMutex lock, Partition<?> partition) {
    Procedure search = new ByReleases(lock, partition);
    if (!Set.of("acquire", "tryAcquire", "release").containsAll(partition.history().functions())) {
      return List.of(search);
    }
    Partition<OwnerMutex.Hold> mutex = by(OwnerMutex.plain(), partition);
    return OnePass.decide(mutex, true)
        .map(pass -> List.of(pass.conclusion() == Conclusion.VALID ? pass : search))
        .orElseGet(() -> List.of(search, new WithoutExpiry(mutex)));
  }

  private static <S> Partition<S> by(Model<S> model, Partition<?> partition) {
    return new Partition<>(model, partition.history(), partition.ids(), partition.budget());
  }

  /** Gives up if there is no order without an expiry. */
  private static final class WithoutExpiry extends BySweep<OwnerMutex.Hold> {
    WithoutExpiry(Partition<OwnerMutex.Hold> mutex) {
      super(mutex);
    }

    @Override
    public Optional<Conclusion> run(long stepsMax) {
      return super.run(stepsMax).map(it -> it == Conclusion.VALID ? it : Conclusion.UNKNOWN);
    }

    @Override
    public long cost() {
      return steps();
    }
  }

  /** Searches with {@link LeasedMutex#knowingReleases}. */
  private static final class ByReleases extends BySearch<LeasedMutex.State> {
    private final Partition<?> plain;

    ByReleases(LeasedMutex lock, Partition<?> plain) {
      super(by(lock.knowingReleases(plain.history(), plain.ids()), plain), true);
      this.plain = plain;
    }

    /** Its own core leaves out the releases on which it relies, so it is the second choice. */
    @Override
    public Evidence counterexample(Deadline soon) {
      var search =
          Explanations.refuted(plain.model(), plain.history(), plain.ids(), plain.budget());
      if (search.isPresent()) {
        return search.get().counterexample(soon);
      }
      Evidence.Counterexample why = (Evidence.Counterexample) super.counterexample(soon);
      return new Evidence.Counterexample(
          why.violation(),
          why.summary(),
          why.steps(),
          why.decisive(),
          why.minimal(),
          false,
          why.prefix(),
          why.refusals(),
          why.inferred());
    }
  }

  private static class BySearch<S> implements Procedure {
    /** Steps of the sweep for each step of the search. */
    static final long WEIGHT = 4;

    private final PartitionSearch<S> search;

    BySearch(Partition<S> partition, boolean usesCells) {
      search =
          new PartitionSearch<>(
              partition.model(),
              partition.history(),
              partition.ids(),
              partition.budget(),
              usesCells);
    }

    @Override
    public Optional<Conclusion> run(long stepsMax) {
      return search.run(stepsMax);
    }

    @Override
    public long steps() {
      return search.steps();
    }

    @Override
    public long cost() {
      return WEIGHT * steps();
    }

    @Override
    public Method method() {
      return Method.SEARCH;
    }

    @Override
    public Replay.Route witness() {
      return new Replay.Route(search.order(), Replay.Guide.NONE);
    }

    @Override
    public Evidence counterexample(Deadline soon) {
      return search.counterexample(soon);
    }

    @Override
    public List<?> latestStates() {
      return search.latestStates();
    }

    @Override
    public void releaseMemory() {
      search.abandon();
    }
  }

  /**
   * Tries all writes in the order of their invocations. If they took effect in about that order, it
   * hardly turns back, whereas a search that postpones writes can go astray. It is exponential in
   * unobserved writes, so it begins late and soon gets fewer turns.
   */
  private static final class ByPlainSearch<S> extends BySearch<S> {
    private static final long EQUAL_STEPS = 1_000_000;
    private static final long LATER_PENALTY = 3;
    private static final long DELAY_STEPS_PER_OPERATION = 32;

    private final long delaySteps;

    ByPlainSearch(Partition<S> partition) {
      super(partition, false);
      delaySteps = DELAY_STEPS_PER_OPERATION * partition.ids().length;
    }

    @Override
    public long cost() {
      long later = Math.max(0, steps() - delaySteps - EQUAL_STEPS);
      return WEIGHT * (steps() + delaySteps + LATER_PENALTY * later);
    }
  }

  /** Runs once all before it have given up: a search may have lacked what another one held. */
  private static final class Alone<S> extends BySearch<S> {
    Alone(Partition<S> partition, boolean usesCells) {
      super(partition, usesCells);
    }

    @Override
    public long cost() {
      return Long.MAX_VALUE;
    }
  }

  /** Gives up at once unless the model is a lock that the sweep supports. */
  private static class BySweep<S> implements Procedure {
    /** Steps per operation before the search begins. */
    private static final long HEAD_START = 200;

    /** Tokens guide the search of an exclusive lock well, so there the search begins. */
    private static final long HEAD_START_WITH_TOKENS = -4;

    private final Partition<S> partition;
    private @Nullable LockSweep<S> sweep;
    private long steps;

    /** A witness, or the good prefix that {@link #finding} cannot follow. */
    private Replay.@Nullable Route route;

    private @Nullable Finding finding;

    BySweep(Partition<S> partition) {
      this.partition = partition;
    }

    @Override
    public Optional<Conclusion> run(long stepsMax) {
      if (sweep == null) {
        sweep =
            LockSweep.of(
                    partition.model(), partition.history(), partition.ids(), partition.budget())
                .orElse(null);
      }
      if (sweep == null) {
        return Optional.of(Conclusion.UNKNOWN);
      }
      Conclusion found = sweep.run(stepsMax).orElse(null);
      steps = sweep.steps();
      if (found == Conclusion.VALID) {
        route = sweep.route();
      } else if (found == Conclusion.INVALID) {
        finding = sweep.finding();
        route = sweep.goodPrefix();
      }
      return Optional.ofNullable(found);
    }

    @Override
    public long steps() {
      return steps;
    }

    @Override
    public long cost() {
      long lead = partition.model() instanceof FencedLock ? HEAD_START_WITH_TOKENS : HEAD_START;
      return steps - lead * partition.ids().length;
    }

    @Override
    public Method method() {
      return Method.SEARCH;
    }

    @Override
    public Replay.Route witness() {
      return Objects.requireNonNull(route);
    }

    @Override
    public Evidence counterexample(Deadline soon) {
      return Explanations.of(Objects.requireNonNull(finding), this::witness, partition, soon);
    }

    @Override
    public void releaseMemory() {
      if (sweep != null) {
        sweep.releaseMemory();
        sweep = null;
      }
    }
  }
}
