package io.holdfast.chaos.run;

import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * When a run gives up, whatever it is waiting for. Only faults that its verdict needs postpone
 * that, and never beyond the duration that its {@link RunBudget} has stated. Thread-safe.
 */
final class Deadline {
  private final RunBudget budget;
  private final LongSupplier nowMillis;

  /** How many of the faults that the verdict needs are in progress. */
  private int needed;

  /** When the last of them ended. */
  private long neededUntilMillis;

  /** What the scenes have added, once they have begun. */
  private long scenesMillis;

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

  /** The time for the next search of the checker. */
  Duration checkingTime() {
    return RunBudget.checkingTime(endMillis() - nowMillis.getAsLong());
  }
}
