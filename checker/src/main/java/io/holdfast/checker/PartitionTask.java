package io.holdfast.checker;

import io.holdfast.checker.explain.Replay;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence;
import io.holdfast.checker.verdict.Evidence.Cause;
import io.holdfast.checker.verdict.Evidence.Undecided;
import io.holdfast.checker.verdict.Method;
import io.holdfast.checker.verdict.PartitionVerdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The check of one partition, done in slices. Several threads may continue it, one at a time.
 *
 * @param <S> type of the model's states
 */
final class PartitionTask<S> {
  /** Steps between two checks of the clock. */
  private static final long STEPS_PER_LOOK = 1024;

  private static final String FULL_HEAP = Undecided.ofFullHeap().explanation();

  private final Partition<S> partition;
  private final String key;
  private final Function<Partition<S>, List<Procedure>> choice;

  /** Empty until the task first runs. */
  private List<Procedure> procedures = List.of();

  /** Those that may still decide. */
  private final List<Procedure> running = new ArrayList<>();

  private @Nullable Procedure decider;
  private @Nullable Conclusion conclusion;
  private @Nullable Undecided undecided;
  private long nanos;

  /** The chosen procedures must include one that gives up only for lack of memory. */
  PartitionTask(
      Partition<S> partition, String key, Function<Partition<S>, List<Procedure>> choice) {
    this.partition = partition;
    this.key = key;
    this.choice = choice;
  }

  int size() {
    return partition.ids().length;
  }

  @Nullable Conclusion conclusion() {
    return conclusion;
  }

  /**
   * Runs for about this many steps, or until the deadline, or until it is stopped.
   *
   * @return steps done
   */
  long run(long stepsMax, long deadlineNanos, BooleanSupplier stop) {
    long began = System.nanoTime();
    long before = steps();
    try {
      if (procedures.isEmpty()) {
        procedures = choice.apply(partition);
        running.addAll(procedures);
      }
      do {
        takeTurn();
      } while (conclusion == null
          && steps() - before < stepsMax
          && System.nanoTime() - deadlineNanos < 0
          && !stop.getAsBoolean());
    } catch (OutOfMemoryError e) {
      // The budget is only an estimate. If it was too high, the other partitions must still be
      // checked.
      giveUp(Cause.MEMORY, FULL_HEAP);
    }
    nanos += System.nanoTime() - began;
    return steps() - before;
  }

  private void takeTurn() {
    Procedure next = Collections.min(running, Comparator.comparingLong(Procedure::cost));
    Conclusion found = next.run(STEPS_PER_LOOK).orElse(null);
    if (found == Conclusion.UNKNOWN) {
      next.releaseMemory();
      running.remove(next);
    } else if (found != null) {
      decider = next;
      conclusion = found;
      releaseMemory();
    }
    if (conclusion == null && running.isEmpty()) {
      giveUp(
          Cause.MEMORY,
          ("The search reached the memory limit (%s MiB for all keys) after %s steps on this key;"
                  + " raise the memory limit.")
              .formatted(partition.budget().limitBytes() >> 20, steps()));
    }
  }

  private void releaseMemory() {
    while (!running.isEmpty()) {
      running.remove(running.size() - 1).releaseMemory();
    }
  }

  /** Ends the task undecided. */
  void giveUp(Cause cause, String explanation) {
    releaseMemory();
    conclusion = Conclusion.UNKNOWN;
    undecided = new Undecided(cause, explanation);
  }

  long steps() {
    long steps = 0;
    for (Procedure procedure : procedures) {
      steps += procedure.steps();
    }
    return steps;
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
        decider == null ? Method.SEARCH : decider.method(),
        steps(),
        Duration.ofNanos(nanos),
        evidence);
  }

  private Evidence witness() {
    Replay.Route route = Objects.requireNonNull(decider).witness();
    Replay.verify(partition.model(), partition.history(), partition.ids(), route);
    return new Evidence.Witness(route.order());
  }

  private Evidence counterexample(long deadlineNanos) {
    return Objects.requireNonNull(decider).counterexample(deadlineNanos);
  }
}
