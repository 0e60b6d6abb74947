package io.holdfast.checker;

import io.holdfast.checker.explain.Replay;
import io.holdfast.checker.time.Deadline;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence;
import io.holdfast.checker.verdict.Method;
import java.util.List;
import java.util.Optional;

/** One way to decide a partition, in small pieces. Used by one thread at a time. */
interface Procedure {
  /**
   * Continues for about this many steps.
   *
   * @return the conclusion; {@link Conclusion#UNKNOWN} if it gives up; empty if there is more to do
   */
  Optional<Conclusion> run(long stepsMax);

  /** Steps done so far. */
  long steps();

  /** Its steps, weighted. Of the procedures of a partition, the first with the least runs next. */
  default long cost() {
    return steps();
  }

  /** How the verdict names it. */
  Method method();

  /** After a valid conclusion: the order, which the caller replays. */
  Replay.Route witness();

  /**
   * After an invalid conclusion: why.
   *
   * @param soon when to use the best explanation so far
   */
  Evidence counterexample(Deadline soon);

  /** After {@link #releaseMemory}: a sample of the model's states that it has reached. */
  default List<?> latestStates() {
    return List.of();
  }

  /** Returns its share of the memory budget. The evidence remains available. */
  default void releaseMemory() {}
}
