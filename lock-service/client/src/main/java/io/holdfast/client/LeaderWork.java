package io.holdfast.client;

/** What a leader does, starts or stops; see {@link Election#lead(LeaderWork)}. */
@FunctionalInterface
public interface LeaderWork {
  /** Runs once in a term. It may block. An exception is logged, and ends the term. */
  void run(Leadership leadership) throws Exception;
}
