package io.holdfast.chaos.sim.checks;

import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence;
import io.holdfast.checker.verdict.PartitionVerdict;
import io.holdfast.checker.verdict.Verdict;
import io.holdfast.raft.sim.SimWorld;
import java.time.Duration;
import java.util.Map;

/** Lets the checker judge the histories of the clients. */
public final class Judge {
  private static final Duration TIME_LIMIT = Duration.ofSeconds(20);
  private static final long MEMORY_BYTES = 256L << 20;

  private static final String SEPARATOR = "-as-";

  private final SimWorld world;

  public Judge(SimWorld world) {
    this.world = world;
  }

  /** The name of a lock's history for a model. */
  static String name(String lock, String model) {
    return lock + SEPARATOR + model;
  }

  /** The model by which the history of this name is judged. */
  public static String model(String name) {
    return name.substring(name.indexOf(SEPARATOR) + SEPARATOR.length());
  }

  /**
   * Judges each history.
   *
   * @return whether all were decided
   */
  public boolean judge(Map<String, History> histories) {
    boolean decided = true;
    for (Map.Entry<String, History> of : histories.entrySet()) {
      decided &= judge(Models.named(model(of.getKey())), of.getValue());
    }
    return decided;
  }

  private boolean judge(Model<?> model, History history) {
    CheckOptions options =
        CheckOptions.defaults()
            .withTimeLimit(TIME_LIMIT)
            .withMemoryLimitBytes(MEMORY_BYTES)
            .withThreads(1);
    try {
      Verdict verdict = new LinearizabilityChecker(options).judge(model, history).verdict();
      for (PartitionVerdict partition : verdict.partitions()) {
        if (partition.conclusion() == Conclusion.INVALID) {
          world.violate(
              "linearizability",
              "the history of %s is not valid under model %s: %s"
                  .formatted(partition.key(), verdict.model(), summary(partition.evidence())));
        }
      }
      return verdict.conclusion() != Conclusion.UNKNOWN;
    } catch (HistoryException odd) {
      world.violate("linearizability", "the history is malformed: " + odd.getMessage());
      return true;
    }
  }

  private static String summary(Evidence evidence) {
    if (evidence instanceof Evidence.Counterexample counterexample) {
      return counterexample.violation().title()
          + ": "
          + counterexample.summary()
          + " "
          + String.join("; ", counterexample.sentences());
    }
    return evidence.toString();
  }
}
