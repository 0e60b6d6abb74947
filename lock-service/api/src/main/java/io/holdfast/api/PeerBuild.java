package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/**
 * The binary that a peer runs.
 *
 * @param version such as {@code 0.1.0}
 * @param commit the Git commit of its sources, followed by {@code -dirty} if they had uncommitted
 *     changes; null if the build could not determine it
 */
public record PeerBuild(String version, @Nullable String commit) {}
