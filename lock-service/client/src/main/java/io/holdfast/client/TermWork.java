package io.holdfast.client;

import java.util.concurrent.CompletionStage;

/**
 * The work of one term, for frameworks; see {@link Election#leadWith}. Its methods run on different
 * threads and may block. An exception of any of them is logged, and ends the term.
 */
public interface TermWork {
  /**
   * Chooses when and on which thread the work starts. If the term ends before the task runs, no
   * other method is called.
   */
  default void schedule(Runnable start) {
    start.run();
  }

  /** Starts the work. */
  void start() throws Exception;

  /**
   * Whether the work is treated as by {@link Election#lead(LeaderWork, LeaderWork)}. Read once.
   *
   * <p>Otherwise it is treated as a callback of {@link Election#stand}: it is scheduled on the
   * callback executor, is never interrupted, leads while its lease is valid, and loses that lease
   * when its session closes. A resignation invalidates the lease at once, but the lock is still
   * released only after {@link #stop}. {@link Leadership#resign} waits for the stop for one request
   * timeout at most, and then for the service.
   */
  default boolean isSupervised() {
    return true;
  }

  /**
   * Whether a resignation releases the lock at once instead of after {@link #stop}, so that the
   * next leader's work can overlap with this one. Read once.
   */
  default boolean resignsAtOnce() {
    return false;
  }

  /** A sentence for the error that is logged if the work is slow to stop, or none. Read once. */
  default String slowStopAdvice() {
    return "";
  }

  /** Called if the term ends while {@link #start} runs, unless that method itself has resigned. */
  default void cancel(LossReason reason) {}

  /**
   * Stops the work. Called once, when the term has ended and the other methods have returned or
   * thrown.
   *
   * @param reason {@link LossReason#CLOSED} for every voluntary end
   * @return completes when the work has stopped
   */
  CompletionStage<?> stop(LossReason reason) throws Exception;
}
