package io.holdfast.chaos.workload;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.checker.history.History;
import java.util.List;
import java.util.Set;

/** A rule by which a part of a history is judged. */
public sealed interface Judgement {
  /** The beginning of the keys it judges, behind the workload's prefix; empty for all. */
  String keys();

  /**
   * Linearizable by a model of the checker.
   *
   * @param keys as {@link #keys}
   * @param model name as in {@code holdfast check --model}, or of one of {@link Workload#models}
   */
  record ByModel(String keys, String model) implements Judgement {
    /** The model for a driver: without leases, every hold must end with a release. */
    public String modelFor(Set<Capability> capabilities) {
      if (!model.equals("leased-lock") || capabilities.contains(Capability.LEASES)) {
        return model;
      }
      return capabilities.contains(Capability.TOKENS) ? "fenced-lock" : "owner-mutex";
    }
  }

  /**
   * A check that the workload brings itself.
   *
   * @param keys as {@link #keys}
   * @param name its name in reports
   */
  record ByCheck(String keys, String name, OwnCheck check) implements Judgement {
    /** A check of all keys. */
    public static ByCheck of(String name, Finder finder) {
      return new ByCheck("", name, finder);
    }
  }

  /** A check that gives the times of its findings as values. */
  interface Finder extends OwnCheck {
    @Override
    List<Finding> findings(History history);

    @Override
    default List<String> violations(History history) {
      return findings(history).stream().map(Finding::text).toList();
    }
  }

  /** Checks a history; must be pure. */
  @FunctionalInterface
  interface OwnCheck {
    /**
     * The problems, one sentence each, the worst first; empty if there are none. The report marks a
     * sentence that contains a time, as in "at 950 ms", on its charts.
     */
    List<String> violations(History history);

    /** The same as values. */
    default List<Finding> findings(History history) {
      return violations(history).stream().map(it -> Finding.ofSentence("", it)).toList();
    }
  }
}
