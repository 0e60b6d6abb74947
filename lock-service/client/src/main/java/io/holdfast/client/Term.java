package io.holdfast.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** What a {@link Candidate} does between a win and its next campaign. */
interface Term {
  /** What the candidate does after a term. */
  enum Next {
    CAMPAIGN,
    /** The term was resigned, which work may do whenever it fails. */
    CAMPAIGN_AT_LIMITED_RATE,
    BACK_OFF,
    CLOSE
  }

  /** Inside the core, as is the one call of {@code over}. */
  void begin(Consumer<Next> over);

  /** Any thread, as the methods below. */
  boolean isLeader();

  /**
   * Ends the term voluntarily, unless it has ended.
   *
   * @param stopper runs the application's code that is due now
   */
  void end(Executor stopper);

  /** Waits for the work and the release, within {@link #stopNanosLeft}. */
  void awaitRelease();

  /** Stops the work, if any. Completes when the calling thread may close the term's session. */
  CompletableFuture<?> vacate();

  /** How much longer a caller should wait for the work of a term that has ended. */
  long stopNanosLeft();
}
