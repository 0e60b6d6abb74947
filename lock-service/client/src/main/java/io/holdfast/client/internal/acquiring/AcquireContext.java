package io.holdfast.client.internal.acquiring;

import io.holdfast.client.internal.common.CoreListener;
import io.holdfast.client.internal.common.CoreSettings;
import io.holdfast.client.internal.routing.Link;
import io.holdfast.client.internal.session.SessionCore;
import io.holdfast.client.spi.ClientRuntime;
import java.util.Set;

/** What an {@link Acquisition} needs of its client. */
public interface AcquireContext {
  ClientRuntime runtime();

  CoreSettings settings();

  CoreListener listener();

  Link link();

  /** The acquires that stand by, and plain ones from their first pause. */
  Set<Acquisition> standbys();

  /**
   * The shared session; a new one if there is none or it has ended.
   *
   * @param ttlMillis its TTL, or 0 for that of the client
   */
  SessionCore sharedSession(long ttlMillis);

  boolean isClosed();
}
