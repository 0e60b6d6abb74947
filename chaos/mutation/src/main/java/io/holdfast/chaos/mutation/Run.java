package io.holdfast.chaos.mutation;

import io.holdfast.chaos.sim.SimAttack;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One test: a seed of an attack. */
record Run(SimAttack attack, long seed) implements Serializable {
  /**
   * How a run ended.
   *
   * @param check the check that failed, or null
   * @param message of that check
   * @param hash of everything that happened
   * @param reached the indexes of the mutants whose probes were executed
   */
  record Result(@Nullable String check, String message, long hash, long cpuNanos, BitSet reached)
      implements Serializable {}

  /** The runs of an inclusive range of seeds, in the order in which a mutant meets them. */
  static List<Run> of(long firstSeed, long lastSeed) {
    List<Run> runs = new ArrayList<>();
    for (long seed = firstSeed; seed <= lastSeed; seed++) {
      for (SimAttack attack : SimAttack.values()) {
        runs.add(new Run(attack, seed));
      }
    }
    return runs;
  }

  @Override
  public String toString() {
    return attack.title() + " seed " + seed;
  }
}
