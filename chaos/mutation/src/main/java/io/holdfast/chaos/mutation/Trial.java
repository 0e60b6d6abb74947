package io.holdfast.chaos.mutation;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The runs of one mutant so far. One thread at a time. */
final class Trial {
  /** Allows for the first run of a JVM, which loads and interprets everything. */
  private static final Duration CPU_BASE = Duration.ofSeconds(15);

  private static final int CPU_FACTOR = 5;

  private final Mutant mutant;
  private final int runsMax;
  private int runs;
  private int changed;
  private @Nullable Verdict ended;

  Trial(Mutant mutant, int runsMax) {
    this.mutant = mutant;
    this.runsMax = runsMax;
  }

  Mutant mutant() {
    return mutant;
  }

  boolean isOpen() {
    return ended == null && runs < runsMax;
  }

  /** The verdict, if no further run follows. */
  Verdict verdict() {
    if (ended != null) {
      return ended;
    }
    return runs == 0 ? new Verdict.Unreached() : new Verdict.Survived(runs, changed);
  }

  /** Repeats a clean run with the mutant. */
  void attempt(Run run, Run.Result clean, Simulator simulator) {
    Duration cpuMax = CPU_BASE.plusNanos(CPU_FACTOR * clean.cpuNanos());
    try {
      // A mutant may have damaged static state, so a failure must also end with the mutant. If it
      // does not, a new JVM tells whether that was this mutant or an earlier one.
      for (int jvm = 0; jvm < 2; jvm++) {
        Run.Result result = simulator.run(run, mutant, cpuMax);
        String check = result.check();
        if (check == null) {
          runs++;
          changed += result.hash() == clean.hash() ? 0 : 1;
          return;
        }
        if (simulator.run(run, null, cpuMax).check() == null) {
          ended = new Verdict.Killed(run, check, result.message());
          return;
        }
        simulator.close();
      }
      ended = new Verdict.Aborted(run, "still failing after the mutant was removed");
    } catch (Simulator.Aborted aborted) {
      ended = new Verdict.Aborted(run, String.valueOf(aborted.getMessage()));
    }
  }
}
