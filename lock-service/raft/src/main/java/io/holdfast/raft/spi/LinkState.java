package io.holdfast.raft.spi;

import org.jspecify.annotations.Nullable;

/**
 * What a transport knows about its connection to one peer.
 *
 * @param roundTripMicros -1 if unknown
 * @param failure why connections to the peer keep failing; null if they do not
 */
public record LinkState(long roundTripMicros, @Nullable String failure) {
  public static final LinkState UNKNOWN = new LinkState(-1, null);
}
