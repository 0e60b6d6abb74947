/**
 * Chooses the peer, and carries requests to it and answers back. Start with {@link
 * io.holdfast.client.internal.routing.Link}, through which the other parts send each {@link
 * io.holdfast.client.internal.routing.Call}. {@code Search} decides when to dial, probe and move,
 * {@code Connections} does it, and {@code OpenCalls} repeats a request until it has an answer.
 *
 * <p>A client leaves a peer because another one has served it, and only an answer that needed a
 * quorum counts as service. Otherwise a peer that is cut off would keep its clients until their
 * sessions expire, or all clients would keep moving while the whole cluster is slow.
 */
@NullMarked
package io.holdfast.client.internal.routing;

import org.jspecify.annotations.NullMarked;
