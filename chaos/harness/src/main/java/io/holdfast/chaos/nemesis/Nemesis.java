package io.holdfast.chaos.nemesis;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import java.io.IOException;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** A kind of fault. It has no state; the {@link Injection} knows what was done. */
public interface Nemesis {
  /** Name as in {@code --faults}; lower case, no spaces. */
  String name();

  /** One sentence: what it does and what it attacks. */
  String description();

  /** What it needs for itself when faults overlap. By default it runs alone. */
  default Scope scope() {
    return Scope.CLUSTER;
  }

  /**
   * Why {@code --faults all} and a night leave it out; empty if they include it. A run that names
   * it still gets it.
   */
  default Optional<String> onlyByNameWhy() {
    return Optional.empty();
  }

  /** Sets up what the fault needs. Called when the peers are ready, and before clients start. */
  default void prepare(ClusterUnderTest cluster) throws IOException, InterruptedException {}

  /** Why this cluster cannot have the fault; empty if it can. Called before the first fault. */
  default Optional<String> unsupportedWhy(ClusterUnderTest cluster) {
    return Optional.empty();
  }

  /**
   * False if it is unsupported because this cluster has nothing that it could hit, as with a
   * partition of one peer. A run that names any other unsupported fault is unknown.
   */
  default boolean canAffect(ClusterUnderTest cluster) {
    return true;
  }

  /**
   * Why it ends every hold by design, as a restore from a backup does; empty if holds must survive
   * it. The hold around such a fault gets the workloads' TTL instead of a long one.
   */
  default Optional<String> endsHoldsWhy() {
    return Optional.empty();
  }

  /**
   * Whether a correct server may exit because of it, as on a full disk. Otherwise such an exit is a
   * violation. A kill or stop through the cluster is never one. By default, every fault may end a
   * server unless its scope is the network or the clients. {@link Targets#endanger} says which.
   */
  default boolean mayEndServers() {
    return scope() != Scope.LINKS && scope() != Scope.INTERFACE && scope() != Scope.CLIENTS;
  }

  /**
   * Whether its author has said which servers it may end. If not, the exit of a server that the
   * fault did not hit makes the run unknown instead of invalid.
   */
  default boolean declaresExits() {
    return true;
  }

  /**
   * Whether a schedule may give it any shape. It must then work if it lasts a millisecond, on a
   * peer that is still starting, and on all peers, and it must take its peers from {@link
   * Targets#draw}.
   */
  default boolean takesShapes() {
    return false;
  }

  /** Whether it hits a majority or more even if a shape aims it at one peer. */
  default boolean alwaysHitsMajority() {
    return false;
  }

  /** Whether it hits every peer, whatever its shape. */
  default boolean alwaysHitsAll() {
    return false;
  }

  /**
   * Whether it gets the shape all-peers only if the user selects that shape, or a fault of this
   * sort that {@linkplain #alwaysHitsAll always hits all}.
   */
  default boolean hitsAllOnlyOnRequest() {
    return false;
  }

  /**
   * Makes the fault.
   *
   * @param choices draws which peers it hits and how; seeded by the schedule, so that a repeated
   *     run chooses the same
   * @return what was done, even if only a part succeeded; the caller heals it in any case
   * @throws IOException if nothing could be done
   */
  Injection inject(ClusterUnderTest cluster, RandomGenerator choices)
      throws IOException, InterruptedException;

  /** A fault that was made. */
  interface Injection {
    /** What was done to whom: "killed peer 2, the leader". */
    String description();

    /**
     * Whether the peers that it does not hit are a majority and reach each other. Then clients must
     * still be served.
     */
    default boolean sparesMajority() {
      return false;
    }

    /**
     * Why it cannot have touched the service, such as a disk that the service does not use; empty
     * if it can. Such a fault does not count.
     */
    default Optional<String> harmlessWhy() {
      return Optional.empty();
    }

    /**
     * Proves from outside that the fault works. Called at least half a second after the injection
     * unless it {@linkplain Nemesis#takesShapes takes shapes}, and again after a failure if another
     * fault may have hidden the effect.
     *
     * @return how it was seen: "peer 2's process is gone"
     * @throws NemesisException when it did nothing; this fails the run
     */
    String verify() throws NemesisException, IOException, InterruptedException;

    /**
     * Undoes the fault, in whatever state the peers are. Called once, also after a failed {@link
     * #verify}. Waits until the cause is gone, not until the cluster has recovered.
     */
    void heal() throws IOException, InterruptedException;
  }
}
