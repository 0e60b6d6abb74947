package io.holdfast.service.admission;

import java.util.Optional;

/**
 * The state of a peer, for health checks.
 *
 * @param live false when only a restart can help
 * @param ready whether requests can be served here now: this peer leads, or knows who does
 * @param detail why it is not ready or not live; otherwise what it is doing
 * @param shortage what a peer that is ready has too little of, so that it refuses growth if it
 *     leads
 */
public record PeerState(boolean live, boolean ready, String detail, Optional<String> shortage) {
  public static final PeerState STARTING = new PeerState(true, false, "starting");

  /** Of a peer that is short of nothing, or serves nothing anyway. */
  public PeerState(boolean live, boolean ready, String detail) {
    this(live, ready, detail, Optional.empty());
  }
}
