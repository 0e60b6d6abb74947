package io.holdfast.service.admission;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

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

  // Written out, because the generated methods are slow until C2 has compiled their callers.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PeerState that
        && live == that.live
        && ready == that.ready
        && detail.equals(that.detail)
        && shortage.equals(that.shortage);
  }

  @Override
  public int hashCode() {
    return Objects.hash(live, ready, detail, shortage);
  }

  /** Of a peer that is short of nothing, or serves nothing anyway. */
  public PeerState(boolean live, boolean ready, String detail) {
    this(live, ready, detail, Optional.empty());
  }
}
