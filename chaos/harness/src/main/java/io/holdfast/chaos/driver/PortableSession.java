package io.holdfast.chaos.driver;

import java.util.concurrent.CompletableFuture;

/**
 * The session of a hold, for a driver that can use it at any peer. Each call is one request to the
 * peer at {@code host:port}, and fails unless that peer confirms it.
 */
public interface PortableSession {
  /** Ends the session with its holds. */
  CompletableFuture<Void> endAt(String endpoint);

  /** Renews the session. */
  CompletableFuture<Void> renewAt(String endpoint);
}
