package io.holdfast.checker;

import io.holdfast.checker.explain.Finding;
import io.holdfast.checker.explain.Replay;
import io.holdfast.checker.history.History;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.search.MemoryBudget;
import io.holdfast.checker.search.PartitionSearch;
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
      Finding finding,
      Supplier<Replay.Route> goodPrefix,
      Partition<S> partition,
      long deadlineNanos) {
    Model<S> model = partition.model();
    History history = partition.history();
    int[] ids = partition.ids();
    return bySearch(model, history, ids, partition.budget(), deadlineNanos)
        .filter(Counterexample::minimalProven)
        .orElseGet(() -> finding.counterexample(model, history, ids, goodPrefix.get()));
  }

  /** The counterexample of a short search; empty if that does not refute the operations. */
  static <S> Optional<Counterexample> bySearch(
      Model<S> model, History history, int[] ids, MemoryBudget budget, long deadlineNanos) {
    if (ids.length > SEARCHED_MAX) {
      return Optional.empty();
    }
    PartitionSearch<S> search = new PartitionSearch<>(model, history, ids, budget);
    Optional<Conclusion> found = search.run(STEPS_MAX + STEPS_PER_OPERATION_MAX * ids.length);
    search.abandon();
    return found
        .filter(conclusion -> conclusion == Conclusion.INVALID)
        .map(invalid -> search.counterexample(deadlineNanos));
  }
}
