package io.holdfast.checker;

import io.holdfast.checker.explain.Finding;
import io.holdfast.checker.explain.Replay;
import io.holdfast.checker.history.History;
import io.holdfast.checker.locks.ForcedOrder;
import io.holdfast.checker.locks.LockExplanation;
import io.holdfast.checker.model.Decidable;
import io.holdfast.checker.model.ForcedOrderModel;
import io.holdfast.checker.model.LockRules;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.search.PartitionSearch;
import io.holdfast.checker.sweep.Contradictions;
import io.holdfast.checker.sweep.LockSweep;
import io.holdfast.checker.time.Deadline;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence;
import io.holdfast.checker.verdict.Method;
import java.util.Optional;

/** A procedure that has decided the partition in one pass, without a search. */
interface OnePass extends Procedure {
  /** Valid or invalid. */
  Conclusion conclusion();

  /** Ids of the operations of a valid history in an order that the model allows. */
  int[] order();

  @Override
  default Optional<Conclusion> run(long stepsMax) {
    return Optional.of(conclusion());
  }

  @Override
  default Method method() {
    return Method.FORCED_ORDER;
  }

  @Override
  default Replay.Route witness() {
    return new Replay.Route(order(), Replay.Guide.NONE);
  }

  /**
   * Decides the partition; empty when it needs a search.
   *
   * @param hasForm whether the operations have the form that a lock's forced order needs
   */
  static <S> Optional<OnePass> decide(Partition<S> partition, boolean hasForm) {
    Model<S> model = partition.model();
    History history = partition.history();
    int[] ids = partition.ids();
    return byModel(partition)
        .or(() -> hasForm ? byForcedOrder(model, history, ids) : Optional.empty())
        .or(() -> Sequential.decide(model, history, ids, partition.budget()))
        .or(
            () ->
                Contradictions.find(model, history, ids)
                    .map(finding -> new OfContradiction<>(partition, finding)));
  }

  private static <S> Optional<OnePass> byModel(Partition<S> partition) {
    return partition.model() instanceof Decidable<S> model
        ? model
            .decide(partition.history(), partition.ids())
            .map(decision -> new OfModel<>(partition, decision))
        : Optional.empty();
  }

  private static <S> Optional<OnePass> byForcedOrder(Model<S> model, History history, int[] ids) {
    LockRules rules = model instanceof ForcedOrderModel lock ? lock.forcedOrder() : null;
    if (rules == null) {
      return Optional.empty();
    }
    ForcedOrder order = new ForcedOrder(history, ids, rules);
    return order.result() == ForcedOrder.Result.NEEDS_SEARCH
        ? Optional.empty()
        : Optional.of(new OfLock<>(model, history, ids, order));
  }

  /** A few grants of a lock contradict each other, whatever the other operations did. */
  record OfContradiction<S>(Partition<S> partition, Finding finding) implements OnePass {
    @Override
    public Conclusion conclusion() {
      return Conclusion.INVALID;
    }

    @Override
    public long steps() {
      return partition.ids().length;
    }

    /** As much of an order as is soon found. */
    @Override
    public int[] order() {
      return goodPrefix().order();
    }

    private Replay.Route goodPrefix() {
      return LockSweep.of(
              partition.model(), partition.history(), partition.ids(), partition.budget())
          .map(LockSweep::goodPrefix)
          .orElse(new Replay.Route(new int[0], Replay.Guide.NONE));
    }

    @Override
    public Evidence counterexample(Deadline soon) {
      return Explanations.of(finding, this::goodPrefix, partition, soon);
    }
  }

  /** The order of a lock's grants is told by their tokens or returns. */
  record OfLock<S>(Model<S> model, History history, int[] ids, ForcedOrder found)
      implements OnePass {
    @Override
    public Conclusion conclusion() {
      return found.result() == ForcedOrder.Result.VALID ? Conclusion.VALID : Conclusion.INVALID;
    }

    @Override
    public long steps() {
      return found.steps();
    }

    @Override
    public int[] order() {
      return found.order();
    }

    @Override
    public Evidence counterexample(Deadline soon) {
      return new LockExplanation<>(model, history, ids, found).counterexample(soon);
    }
  }

  /** The model's own procedure has decided. */
  record OfModel<S>(Partition<S> partition, Decidable.Decision<S> decision) implements OnePass {
    private static final long STEPS_MAX = 1_000_000;

    @Override
    public Conclusion conclusion() {
      return decision instanceof Decidable.Order ? Conclusion.VALID : Conclusion.INVALID;
    }

    @Override
    public long steps() {
      return partition.ids().length;
    }

    @Override
    public int[] order() {
      return ((Decidable.Order<S>) decision).order();
    }

    /** A search among the few operations that contradict each other. */
    @Override
    public Evidence counterexample(Deadline soon) {
      Decidable.Conflict<S> conflict = (Decidable.Conflict<S>) decision;
      History history = partition.history();
      PartitionSearch<S> search =
          new PartitionSearch<>(conflict.model(), history, conflict.ids(), partition.budget());
      Optional<Conclusion> conclusion = search.run(STEPS_MAX);
      search.abandon();
      if (!conclusion.equals(Optional.of(Conclusion.INVALID))) {
        return new Evidence.Unexplained();
      }
      int[] prefix = conflict.prefix();
      if (prefix.length == 0) {
        prefix = Explanations.longestOrder(partition);
      }
      return search.counterexample(partition.model(), partition.ids(), prefix, soon);
    }
  }
}
