package io.holdfast.chaos.sim.checks;

import io.holdfast.chaos.sim.cluster.ClientHost;

/** Knows the faults of a run. A loss that none of them can explain is a violation. */
interface Causes {
  /**
   * Whether a fault may have kept the service from this client between that time and now. An
   * orderly close is no fault.
   */
  boolean explain(ClientHost host, long sinceNanos);

  /** The same for a bounded wait whose time is up, which has no time left to find another peer. */
  default boolean explainDelay(ClientHost host, long sinceNanos) {
    return explain(host, sinceNanos);
  }
}
