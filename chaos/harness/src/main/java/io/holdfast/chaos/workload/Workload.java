package io.holdfast.chaos.workload;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.checker.history.History;
import io.holdfast.checker.model.Model;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * What some clients do, and the rules that judge what they saw. It has no state: each run has its
 * own {@link Running}.
 */
public interface Workload {
  /** Name as in {@code --workload}. */
  String name();

  /** The beginning of its locks' names. */
  default String prefix() {
    return name() + "/";
  }

  /** One sentence: what it does and what it would catch. */
  String description();

  /** The same, with what it also checks of a system that has these capabilities. */
  default String description(Set<Capability> capabilities) {
    return description();
  }

  /**
   * Whether the judgements must find the history valid under every fault. The others show what goes
   * wrong without fencing tokens, and a run that is long enough must find them invalid.
   */
  default boolean mustHold() {
    return true;
  }

  /** Whether a slow machine can make it invalid. Such a workload runs only if asked for by name. */
  default boolean dependsOnSpeed() {
    return false;
  }

  /** The capabilities that it needs of the driver. */
  default Set<Capability> needs() {
    return Set.of();
  }

  /** Whether its clients use HTTP, which a simulation does not have. */
  default boolean needsHttp() {
    return false;
  }

  /**
   * Whether a simulation runs it as part of {@code all}. A new workload does not, because that
   * would change what every recorded seed does.
   */
  default boolean isSimulatedByDefault() {
    return true;
  }

  /**
   * Whether its locks are exclusive, and a client that keeps one goes on to record a keep-alive or
   * a release. A lock that is refused long after its last recorded lease is then a violation.
   */
  default boolean recordsEveryHold() {
    return false;
  }

  /** How its part of a history is judged; each judgement sees the keys it names. */
  List<Judgement> judgements();

  /** Models of its own, which a {@link Judgement.ByModel} can name like those of the checker. */
  default List<Model<?>> models() {
    return List.of();
  }

  /**
   * Any positive value means that an operation must succeed before the healing; 0 that none must.
   */
  default double leastTraffic() {
    return 0.05;
  }

  /** What its part of a history lacks for a verdict, besides traffic; the run is then unknown. */
  default Optional<String> missingEvidence(History history) {
    return Optional.empty();
  }

  /** Begins. Called inside a task, like the methods of the returned object. */
  Running start(WorkloadContext context);

  /** A running workload. */
  interface Running {
    /**
     * Starts nothing more; completes when everything under way has ended.
     *
     * <p>Called after the faults are healed.
     */
    CompletableFuture<Void> drain();

    /**
     * After the drain: reads everything once more and takes every lock, which must be possible by
     * now. Failures are in the history or in {@link Problems}.
     */
    CompletableFuture<Void> finish();
  }
}
