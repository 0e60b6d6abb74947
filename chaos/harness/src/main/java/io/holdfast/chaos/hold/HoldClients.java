package io.holdfast.chaos.hold;

import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockDriver;
import java.util.Optional;

/**
 * Opens the clients of contended holds. Where clients run in processes, the holders of one fault
 * share the process that client faults hit, and their rivals live in the others.
 */
public interface HoldClients {
  /** The earlier holds are over, so later holders may live in another process. */
  void moveHolders();

  /** Opens a holder. */
  LockDriver newHolder(ClientOptions options);

  /** Opens a rival. */
  LockDriver newRival(ClientOptions options);

  /** Opens a rival that reaches only the peer with this number, if that is possible. */
  Optional<LockDriver> newRivalAt(ClientOptions options, int peer);
}
