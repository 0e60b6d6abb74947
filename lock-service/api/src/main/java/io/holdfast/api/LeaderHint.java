package io.holdfast.api;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Who leads.
 *
 * @param peer the peer's name
 * @param clientAddress {@code host:port} of its client port
 */
public record LeaderHint(String peer, String clientAddress) {
  /** Every new client compares hints, and the JVM is slow to link its first generated equals. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof LeaderHint hint
        && Objects.equals(peer, hint.peer)
        && Objects.equals(clientAddress, hint.clientAddress);
  }

  @Override
  public int hashCode() {
    return Objects.hash(peer, clientAddress);
  }
}
