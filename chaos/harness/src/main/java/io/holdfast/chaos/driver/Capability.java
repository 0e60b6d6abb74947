package io.holdfast.chaos.driver;

import java.util.Set;

/**
 * What a driver and its service offer. Capabilities select the workloads and the checker's model.
 */
public enum Capability {
  /** Each grant has a fencing token, greater than all earlier tokens of its lock. */
  TOKENS,
  /** A hold can expire, and its client knows for how long it is certain. */
  LEASES,
  /** A linearizable read returns the holder of a lock. */
  READS,
  /** Locks have a shared mode. */
  SHARED,
  /** The service has counting semaphores. */
  SEMAPHORES,
  /** Waiters are served in arrival order, and a read returns the length of the queue. */
  FAIRNESS,
  /** A client can be paused and crashed. */
  CLIENT_FAULTS,
  /** A client can keep a released lock, and take it again with the same token until a recall. */
  CACHING,
  /**
   * A hold ends with its connection, and its client {@linkplain LockDriver.Hold#onLoss reports
   * that}. Ignored beside {@link #LEASES}.
   */
  CONNECTIONS;

  /** Whether the holds of such a driver end with their connections. */
  public static boolean tiesToConnections(Set<Capability> capabilities) {
    return capabilities.contains(CONNECTIONS) && !capabilities.contains(LEASES);
  }
}
