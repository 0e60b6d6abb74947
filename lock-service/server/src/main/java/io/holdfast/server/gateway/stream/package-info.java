/**
 * The stream protocol of the client libraries, over length-prefixed frames or a WebSocket. Start
 * with {@link io.holdfast.server.gateway.stream.StreamConnection}: after {@code hello}, many
 * requests may be in flight, and answers and events leave as they are ready.
 *
 * <p>A stream lives on one event loop, and its requests in flight and its unread bytes are bounded.
 * Otherwise one client that stops reading would fill the peer's heap.
 */
@NullMarked
package io.holdfast.server.gateway.stream;

import org.jspecify.annotations.NullMarked;
