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
