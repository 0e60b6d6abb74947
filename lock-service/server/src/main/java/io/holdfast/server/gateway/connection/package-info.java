/**
 * Connections and admission, below any protocol. {@link
 * io.holdfast.server.gateway.connection.GatewayParts} holds what the event loops share. A socket
 * passes {@code NewConnections}, which admits no faster than the peer serves, and is counted by
 * {@code OpenConnections}. Its requests pass {@code Admission}, and answers return through an
 * {@code Outbox}.
 *
 * <p>Everything that a client can use up is bounded and shared out by client: descriptors, memory,
 * requests in flight and the loop's time. So a burst or one greedy client slows the service, but
 * does not starve the keep-alives of the others. The constants were tuned by measurement: compare a
 * change with {@code holdfast compare --parts burst --baseline}.
 */
@NullMarked
package io.holdfast.server.gateway.connection;

import org.jspecify.annotations.NullMarked;
