package io.holdfast.server.gateway.connection;

import java.util.concurrent.atomic.AtomicInteger;

/** What one client has open on this peer, over all its connections. */
public final class ClientShare {
  private final String client;

  /** Requests without an answer. */
  final AtomicInteger requests = new AtomicInteger();

  /** Connections in use; guarded by {@link OpenConnections}. */
  int connections;

  /** Connections and calls that refer to this object; guarded by {@link Admission}. */
  int users;

  ClientShare(String client) {
    this.client = client;
  }

  /** A principal, or an address if clients need no credentials. */
  String client() {
    return client;
  }
}
