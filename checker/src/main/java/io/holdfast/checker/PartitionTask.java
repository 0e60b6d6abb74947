package io.holdfast.checker;

import io.holdfast.checker.explain.Faults;
import io.holdfast.checker.explain.Narrator;
import io.holdfast.checker.explain.Replay;
import io.holdfast.checker.time.Deadline;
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
  /** Steps of a procedure before the next one gets a turn. */
  private static final long STEPS_PER_TURN = 1024;

  /** Made in advance, because a full heap may not have the space. */
  private static final Undecided FULL_HEAP = Undecided.ofFullHeap();

  private final Partition<S> partition;
  private final Function<Partition<S>, List<Procedure>> choice;
  private final ModelAudit<S> audit;

  /** Empty until the task first runs. */
  private List<Procedure> procedures = List.of();

  /** Those that may still decide. */
  private final List<Procedure> running = new ArrayList<>();

  private @Nullable Procedure decider;
  private @Nullable Conclusion conclusion;
  private Evidence evidence = new Evidence.Unexplained();
  private long nanos;

  /** The chosen procedures must include one that gives up only for lack of memory. */
  PartitionTask(
      Partition<S> partition, Function<Partition<S>, List<Procedure>> choice, ModelAudit<S> audit) {
    this.audit = audit;
    this.partition = partition;
    this.choice = choice;
  }

  @Nullable Conclusion conclusion() {
    return conclusion;
  }

  /**
   * Runs for about this many steps, or until the deadline, or until it is stopped.
   *
   * @return steps done
   */
  long run(long stepsMax, Deadline deadline, BooleanSupplier stop) {
    long began = System.nanoTime();
    long before = steps();
    try {
      deadline.run(() -> takeTurns(before + stepsMax, stop));
    } catch (OutOfMemoryError e) {
      // The budget is only an estimate. If it was too high, the other partitions must still be
      // checked.
      giveUp(FULL_HEAP);
    } catch (RuntimeException thrown) {
      throw audited(thrown, deadline);
    }
    nanos += System.nanoTime() - began;
    return steps() - before;
  }

  /** Whether there is a conclusion afterwards. */
  private boolean takeTurns(long untilSteps, BooleanSupplier stop) {
    if (procedures.isEmpty()) {
      procedures = choice.apply(partition);
      running.addAll(procedures);
    }
    while (conclusion == null) {
      Deadline.poll();
      takeTurn();
      if (steps() >= untilSteps || stop.getAsBoolean()) {
        break;
      }
    }
    return conclusion != null;
  }

  private void takeTurn() {
    Procedure next = Collections.min(running, Comparator.comparingLong(Procedure::cost));
    Conclusion found = next.run(STEPS_PER_TURN).orElse(null);
    if (found == Conclusion.UNKNOWN) {
      next.releaseMemory();
      running.remove(next);
    } else if (found != null) {
      decider = next;
      releaseMemory();
      if (found == Conclusion.VALID) {
        // A witness counts only once it is replayed.
        Replay.Route route = next.witness();
        Replay.verify(partition.model(), partition.history(), partition.ids(), route);
        evidence = new Evidence.Witness(route.order());
      }
      conclusion = found;
    }
    if (conclusion == null && running.isEmpty()) {
      giveUp(
          new Undecided(
              Cause.MEMORY,
              ("The search reached the memory limit (%s MiB for all keys) after %s steps on this"
                      + " key; raise the memory limit.")
                  .formatted(partition.budget().limitBytes() >> 20, steps())));
    }
  }

  private void releaseMemory() {
    while (!running.isEmpty()) {
      running.remove(running.size() - 1).releaseMemory();
    }
  }

  /** Ends the task undecided. */
  void giveUp(Undecided why) {
    releaseMemory();
    conclusion = Conclusion.UNKNOWN;
    evidence = why;
  }

  /** Adds to an undecided verdict what would shorten the search. */
  void advise() {
    List<?> states = procedures.stream().flatMap(it -> it.latestStates().stream()).toList();
    if (evidence instanceof Undecided why && why.cause() != Cause.STOPPED && !states.isEmpty()) {
      evidence =
          new Undecided(why.cause(), why.explanation() + audit.advice(partition.ids(), states));
    }
  }

  /** Blames the model for a counterexample if there is a witness against it. */
  void auditModel(Deadline deadline) {
    if (evidence instanceof Evidence.Counterexample why) {
      evidence = audit.fault(partition, deadline).map(why::byFaultyModel).orElse(why);
    }
  }

  /** A model that breaks its contract can make the search or its own step throw. */
  private RuntimeException audited(RuntimeException thrown, Deadline deadline) {
    return audit
        .fault(partition, deadline)
        .<RuntimeException>map(witness -> new IllegalStateException(witness, thrown))
        .orElse(thrown);
  }

  long steps() {
    long steps = 0;
    for (Procedure procedure : procedures) {
      steps += procedure.steps();
    }
    return steps;
  }

  /**
   * Finds out why the partition is invalid. Without the time or memory for that, it stays invalid.
   *
   * @param soon when to use the shortest explanation so far
   */
  void explain(Deadline soon, Deadline deadline) {
    Procedure refuter = Objects.requireNonNull(decider);
    try {
      evidence = deadline.run(() -> refuter.counterexample(soon)).orElse(evidence);
      if (evidence instanceof Evidence.Counterexample why) {
        Narrator narrator = new Narrator(partition.model(), partition.history());
        Evidence.Counterexample named = narrator.named(why);
        evidence =
            deadline.run(() -> Faults.named(named, partition.history(), narrator)).orElse(named);
      }
    } catch (OutOfMemoryError e) {
      evidence = new Evidence.Unexplained();
    } catch (RuntimeException thrown) {
      throw audited(thrown, deadline);
    }
  }

  /** The verdict; only once there is a conclusion. */
  PartitionVerdict verdict(String key) {
    return new PartitionVerdict(
        key,
        Objects.requireNonNull(conclusion),
        partition.ids().length,
        decider == null ? Method.SEARCH : decider.method(),
        steps(),
        Duration.ofNanos(nanos),
        evidence);
  }
}
