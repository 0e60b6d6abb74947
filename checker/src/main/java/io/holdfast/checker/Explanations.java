package io.holdfast.checker;

import io.holdfast.checker.explain.Finding;
import io.holdfast.checker.explain.Replay;
import io.holdfast.checker.history.History;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.search.MemoryBudget;
import io.holdfast.checker.search.PartitionSearch;
import io.holdfast.checker.time.Deadline;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence.Counterexample;
import java.util.Optional;
import java.util.function.Supplier;

/** Explains histories that were refuted without the general search. */
final class Explanations {
  private static final int SEARCHED_MAX = 50_000;
  private static final long STEPS_MAX = 10_000;
  private static final long STEPS_PER_OPERATION_MAX = 4;

  private Explanations() {}

  /** A minimal counterexample if the search soon refutes the history too, else the finding. */
  static <S> Counterexample of(
      Finding finding, Supplier<Replay.Route> goodPrefix, Partition<S> partition, Deadline soon) {
    Model<S> model = partition.model();
    History history = partition.history();
    int[] ids = partition.ids();
    return refuted(model, history, ids, partition.budget())
        .map(search -> search.counterexample(soon))
        .filter(Counterexample::minimalProven)
        .orElseGet(() -> finding.counterexample(model, history, ids, goodPrefix.get()));
  }

  /** A short search that has refuted the operations, if it could. */
  static <S> Optional<PartitionSearch<S>> refuted(
      Model<S> model, History history, int[] ids, MemoryBudget budget) {
    if (ids.length > SEARCHED_MAX) {
      return Optional.empty();
    }
    PartitionSearch<S> search = new PartitionSearch<>(model, history, ids, budget);
    Optional<Conclusion> found = search.run(stepsMax(ids));
    search.abandon();
    return found.filter(conclusion -> conclusion == Conclusion.INVALID).map(invalid -> search);
  }

  /** As much of an order of the partition as a short search finds. */
  static <S> int[] longestOrder(Partition<S> partition) {
    int[] ids = partition.ids();
    return ids.length > SEARCHED_MAX
        ? new int[0]
        : new PartitionSearch<>(partition.model(), partition.history(), ids, partition.budget())
            .longestOrder(stepsMax(ids));
  }

  private static long stepsMax(int[] ids) {
    return STEPS_MAX + STEPS_PER_OPERATION_MAX * ids.length;
  }
}
