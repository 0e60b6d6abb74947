package io.holdfast.chaos.run;

import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * When a run gives up, whatever it is waiting for. Only faults that its verdict needs postpone
 * that, and never beyond the duration that its {@link RunBudget} has stated. Thread-safe.
 */
final class Deadline {
  /** For writing the pages after the last search. */
  private static final long PAGES_MILLIS = 5_000;

  /** For all searches together, however long the cluster took to close. */
  private static final long SEARCHES_MILLIS_MIN = 20_000;

  /** Longer than any run, and far from an overflow. */
  private static final long NEVER_MILLIS = Long.MAX_VALUE / 8;

  private final RunBudget budget;
  private final LongSupplier nowMillis;

  /** How many of the faults that the verdict needs are in progress. */
  private int needed;

  /** When the last of them ended. */
  private long neededUntilMillis;

  /** What the scenes have added, once they have begun. */
  private long scenesMillis;

  /** When the checker's searches must have ended; negative before the first. */
  private long searchesEndMillis = -1;

  private volatile Supplier<String> awaited = () -> "its faults to end";

  Deadline(RunBudget budget, LongSupplier nowMillis) {
    this.budget = budget;
    this.nowMillis = nowMillis;
  }

  /** Something that a run waits for. */
  @FunctionalInterface
  interface Wait {
    void run() throws InterruptedException;
  }

  RunBudget budget() {
    return budget;
  }

  /** Runs a fault that the verdict needs. The time that it takes extends the run. */
  void extendFor(Wait fault) throws InterruptedException {
    synchronized (this) {
      needed++;
    }
    try {
      fault.run();
    } finally {
      synchronized (this) {
        needed--;
        neededUntilMillis = nowMillis.getAsLong();
      }
    }
  }

  synchronized void extendForScenes() {
    scenesMillis = budget.scenesMillis();
  }

  /** As far as is known now. It never moves back. */
  synchronized long endMillis() {
    return budget.endMillis(needed > 0 ? nowMillis.getAsLong() : neededUntilMillis) + scenesMillis;
  }

  /** Names what the run waits for from now on. */
  void awaits(Supplier<String> what) {
    awaited = what;
  }

  String giveUpWhy() {
    return "the run gave up waiting for %s, because it ends within %s; if the service is only slow, state how late it frees a lock as 'freesAfter' and raise --time-limit"
        .formatted(
            awaited.get(),
            endMillis() > budget.endMillis() ? "its stated duration" : "5 min of its time limit");
  }

  /**
   * The time for the next search of the checker: most of what is left, so that one which cannot end
   * leaves the others the time to find a violation.
   */
  synchronized Duration checkingTime() {
    long now = nowMillis.getAsLong();
    if (searchesEndMillis < 0) {
      long end = Math.min(endMillis(), NEVER_MILLIS) + RunBudget.REPORT_MILLIS - PAGES_MILLIS;
      searchesEndMillis = Math.max(end, now + SEARCHES_MILLIS_MIN);
    }
    return Duration.ofMillis(Math.max(0, searchesEndMillis - now) * 3 / 4);
  }
}
