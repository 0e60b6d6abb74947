/**
 * The client port, in front of a peer. Start with {@link io.holdfast.server.gateway.Gateway}, which
 * opens the port, connects the packages below this one, and drains them at a stop. Each {@code
 * GatewayLoop} serves the connections of one Vert.x event loop and enforces their timeouts.
 *
 * <p>No event loop blocks, and what crosses to the peer's own loop and back is handed over in
 * batches. One blocked loop would delay the keep-alives of all its clients, and they would lose
 * their leases.
 *
 * <p>{@code http} uses {@code stream}. Both, and {@code tls}, use {@code connection}, and all use
 * {@code access}.
 */
@NullMarked
package io.holdfast.server.gateway;

import org.jspecify.annotations.NullMarked;
