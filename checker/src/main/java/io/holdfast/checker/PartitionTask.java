package io.holdfast.checker;

import io.holdfast.checker.explain.Finding;
import io.holdfast.checker.explain.Replay;
import io.holdfast.checker.history.History;
import io.holdfast.checker.model.FencedLock;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.search.MemoryBudget;
import io.holdfast.checker.search.PartitionSearch;
import io.holdfast.checker.sweep.LockSweep;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence;
import io.holdfast.checker.verdict.Evidence.Cause;
import io.holdfast.checker.verdict.Evidence.Undecided;
import io.holdfast.checker.verdict.Method;
import io.holdfast.checker.verdict.PartitionVerdict;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The check of one partition, done in slices. Several threads may continue it, one at a time.
 *
 * @param <S> type of the model's states
 */
final class PartitionTask<S> {
  /** Steps between two checks of the clock. */
  private static final long STEPS_PER_LOOK = 1024;

  /** Steps per operation that the more promising of search and sweep takes before the other. */
  private static final long HEAD_START = 200;

  /** Steps of the sweep for each step of the search after that. */
  private static final long SWEEP_SHARE = 4;

  private static final String FULL_HEAP = Undecided.ofFullHeap().explanation();

  private final Partition<S> partition;
  private final String key;
  private final PartitionSearch<S> search;
  private @Nullable FastPath fastPath;
  private @Nullable LockSweep<S> sweep;
  private boolean triedFastPath;
  private boolean triedSweep;
  private boolean hasForm = true;
  private boolean searchIsOutOfMemory;
  private long sweepSteps;

  /** What the sweep found: a witness, or a good prefix and why nothing can follow. */
  private Replay.@Nullable Route swept;

  private @Nullable Finding finding;
  private @Nullable Conclusion conclusion;
  private @Nullable Undecided undecided;
  private long nanos;

  PartitionTask(Model<S> model, History history, MemoryBudget budget, String key, int[] ids) {
    partition = new Partition<>(model, history, ids, budget);
    this.key = key;
    search = new PartitionSearch<>(model, history, ids, budget);
  }

  int size() {
    return partition.ids().length;
  }

  @Nullable Conclusion conclusion() {
    return conclusion;
  }

  void useOnlyTheSearch() {
    triedFastPath = true;
    triedSweep = true;
  }

  void skipForcedOrder() {
    hasForm = false;
  }

  /**
   * Runs for about this many steps, or until the deadline, or until it is stopped.
   *
   * @return steps done
   */
  long run(long stepsMax, long deadlineNanos, BooleanSupplier stop) {
    long began = System.nanoTime();
    long before = searchedSteps();
    try {
      if (!triedFastPath) {
        triedFastPath = true;
        fastPath = FastPath.decide(partition, hasForm).orElse(null);
        conclusion = fastPath == null ? null : fastPath.conclusion();
      }
      while (conclusion == null
          && searchedSteps() - before < stepsMax
          && System.nanoTime() - deadlineNanos < 0
          && !stop.getAsBoolean()) {
        takeTurn();
      }
    } catch (OutOfMemoryError e) {
      // The budget is only an estimate. If it was too high, the other partitions must still be
      // checked.
      releaseMemory();
      fastPath = null;
      giveUp(Cause.MEMORY, FULL_HEAP);
    }
    nanos += System.nanoTime() - began;
    return searchedSteps() - before;
  }

  /** The search and the sweep share the steps: each decides histories that the other cannot. */
  private void takeTurn() {
    // Tokens guide the search of an exclusive lock well.
    long lead = partition.model() instanceof FencedLock ? -4L * size() : HEAD_START * size();
    boolean maySweep = sweep != null || !triedSweep;
    if (maySweep && (searchIsOutOfMemory || sweepSteps < SWEEP_SHARE * search.steps() + lead)) {
      runSweep();
    } else if (searchIsOutOfMemory) {
      giveUp(
          Cause.MEMORY,
          ("The search reached the memory limit (%s MiB for all keys) after %s steps on this key;"
                  + " raise the memory limit.")
              .formatted(partition.budget().limitBytes() >> 20, searchedSteps()));
    } else {
      Conclusion found = search.run(STEPS_PER_LOOK).orElse(null);
      searchIsOutOfMemory = found == Conclusion.UNKNOWN;
      if (found != null && !searchIsOutOfMemory) {
        conclusion = found;
        releaseMemory();
      }
    }
  }

  private void runSweep() {
    if (!triedSweep) {
      triedSweep = true;
      sweep =
          LockSweep.of(partition.model(), partition.history(), partition.ids(), partition.budget())
              .orElse(null);
    }
    LockSweep<S> running = sweep;
    if (running == null) {
      return;
    }
    Conclusion found = running.run(STEPS_PER_LOOK).orElse(null);
    sweepSteps = running.steps();
    if (found == Conclusion.UNKNOWN) {
      running.releaseMemory();
      sweep = null;
    } else if (found != null) {
      finding = found == Conclusion.INVALID ? running.finding() : null;
      swept = found == Conclusion.INVALID ? running.goodPrefix() : running.route();
      conclusion = found;
      releaseMemory();
    }
  }

  private void releaseMemory() {
    search.abandon();
    if (sweep != null) {
      sweep.releaseMemory();
      sweep = null;
    }
  }

  private long searchedSteps() {
    return search.steps() + sweepSteps;
  }

  /** Ends the task undecided. */
  void giveUp(Cause cause, String explanation) {
    releaseMemory();
    conclusion = Conclusion.UNKNOWN;
    undecided = new Undecided(cause, explanation);
  }

  long steps() {
    return fastPath != null ? fastPath.steps() : searchedSteps();
  }

  /**
   * The verdict, with evidence; only once there is a conclusion.
   *
   * @param explain whether to say why it is invalid
   * @param deadlineNanos when to stop and use the best explanation so far
   */
  PartitionVerdict verdict(boolean explain, long deadlineNanos) {
    Conclusion found = conclusion == null ? Conclusion.UNKNOWN : conclusion;
    Evidence evidence;
    try {
      evidence =
          switch (found) {
            case VALID -> witness();
            case INVALID -> explain ? counterexample(deadlineNanos) : new Evidence.Unexplained();
            case UNKNOWN ->
                undecided != null ? undecided : new Undecided(Cause.STOPPED, "Not checked.");
          };
    } catch (OutOfMemoryError e) {
      // A refutation stands without its explanation, but a witness counts only once replayed.
      found = found == Conclusion.INVALID ? found : Conclusion.UNKNOWN;
      evidence =
          found == Conclusion.INVALID
              ? new Evidence.Unexplained()
              : new Undecided(Cause.MEMORY, FULL_HEAP);
    }
    return new PartitionVerdict(
        key,
        found,
        size(),
        fastPath != null ? Method.FORCED_ORDER : Method.SEARCH,
        steps(),
        Duration.ofNanos(nanos),
        evidence);
  }

  private Evidence witness() {
    Replay.Route route =
        fastPath != null ? new Replay.Route(fastPath.order(), Replay.Guide.NONE) : swept;
    if (route == null) {
      return search.witness();
    }
    Replay.verify(partition.model(), partition.history(), partition.ids(), route);
    return new Evidence.Witness(route.order());
  }

  private Evidence counterexample(long deadlineNanos) {
    if (fastPath != null) {
      return fastPath.counterexample(deadlineNanos);
    }
    Replay.Route prefix = swept;
    return finding == null || prefix == null
        ? search.counterexample(deadlineNanos)
        : Explanations.of(finding, () -> prefix, partition, deadlineNanos);
  }
}
