package io.holdfast.checker;

import io.holdfast.checker.explain.Finding;
import io.holdfast.checker.explain.Replay;
import io.holdfast.checker.history.History;
import io.holdfast.checker.locks.ForcedOrder;
import io.holdfast.checker.locks.LockExplanation;
import io.holdfast.checker.model.ForcedOrderModel;
import io.holdfast.checker.model.LockRules;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Queue;
import io.holdfast.checker.queues.QueueOrder;
import io.holdfast.checker.search.MemoryBudget;
import io.holdfast.checker.search.PartitionSearch;
import io.holdfast.checker.sweep.Contradictions;
import io.holdfast.checker.sweep.LockSweep;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence;
import java.util.List;
import java.util.Optional;

/** A history that was decided without a search. */
interface FastPath {
  /** Valid or invalid. */
  Conclusion conclusion();

  /** Events looked at. */
  long steps();

  /** Ids of the operations of a valid history in an order that the model allows. */
  int[] order();

  /**
   * Why it is invalid.
   *
   * @param deadlineNanos when to use the best explanation so far, by {@link System#nanoTime}
   */
  Evidence counterexample(long deadlineNanos);

  /**
   * Decides the partition; empty when it needs a search.
   *
   * @param hasForm whether the operations have the form that a lock's forced order needs
   */
  static <S> Optional<FastPath> decide(Partition<S> partition, boolean hasForm) {
    Model<S> model = partition.model();
    History history = partition.history();
    int[] ids = partition.ids();
    MemoryBudget budget = partition.budget();
    return (hasForm ? byForcedOrder(model, history, ids, budget) : Optional.<FastPath>empty())
        .or(() -> Sequential.decide(model, history, ids, budget))
        .or(
            () ->
                Contradictions.find(model, history, ids)
                    .map(finding -> new OfContradiction<>(partition, finding)));
  }

  private static <S> Optional<FastPath> byForcedOrder(
      Model<S> model, History history, int[] ids, MemoryBudget budget) {
    if (model instanceof Queue) {
      QueueOrder order = new QueueOrder(history, ids);
      return order.result() == QueueOrder.Result.NEEDS_SEARCH
          ? Optional.empty()
          : Optional.of(new OfQueue(history, ids, budget, order));
    }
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
  record OfContradiction<S>(Partition<S> partition, Finding finding) implements FastPath {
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
    public Evidence counterexample(long deadlineNanos) {
      return Explanations.of(finding, this::goodPrefix, partition, deadlineNanos);
    }
  }

  /** The order of a lock's grants is told by their tokens or returns. */
  record OfLock<S>(Model<S> model, History history, int[] ids, ForcedOrder found)
      implements FastPath {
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
    public Evidence counterexample(long deadlineNanos) {
      return new LockExplanation<>(model, history, ids, found).counterexample(deadlineNanos);
    }
  }

  /** The order of a queue's elements is told by when they have to leave. */
  record OfQueue(History history, int[] ids, MemoryBudget budget, QueueOrder found)
      implements FastPath {
    private static final long STEPS_MAX = 1_000_000;

    @Override
    public Conclusion conclusion() {
      return found.result() == QueueOrder.Result.VALID ? Conclusion.VALID : Conclusion.INVALID;
    }

    @Override
    public long steps() {
      return ids.length;
    }

    @Override
    public int[] order() {
      return found.order();
    }

    /** A search among the few elements that contradict each other. */
    @Override
    public Evidence counterexample(long deadlineNanos) {
      PartitionSearch<List<Object>> search =
          new PartitionSearch<>(Queue.of(found.contradicting()), history, ids, budget);
      Optional<Conclusion> conclusion = search.run(STEPS_MAX);
      search.abandon();
      return conclusion.equals(Optional.of(Conclusion.INVALID))
          ? search.counterexample(deadlineNanos)
          : new Evidence.Unexplained();
    }
  }
}
