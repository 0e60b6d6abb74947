package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/**
 * A row of {@link Reply.ClusterState}.
 *
 * @param clientAddress {@code host:port} of its client port, or null when not known
 * @param matchIndex the end of the peer's log as far as the leader knows; 0 if unknown
 * @param lag entries it is behind the leader; 0 when not known
 * @param silentMillis time since its last message; -1 if unknown
 * @param supportedLevel the highest feature level that it supports; -1 if unknown
 * @param build null if it has not announced one lately, as earlier releases never do
 * @param roundTripMicros from the responding peer to this one and back; -1 if unknown
 * @param linkFailure why the responding peer's connections to this one keep failing, or null
 */
public record PeerRow(
    String peer,
    @Nullable String clientAddress,
    PeerRole role,
    long matchIndex,
    long lag,
    long silentMillis,
    int supportedLevel,
    @Nullable PeerBuild build,
    long roundTripMicros,
    @Nullable String linkFailure) {}
