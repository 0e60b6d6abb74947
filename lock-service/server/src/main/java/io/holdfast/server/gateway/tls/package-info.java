/**
 * TLS on the client port. Start with {@link io.holdfast.server.gateway.tls.ServerOptions}, which
 * configures Vert.x from the settings. {@link io.holdfast.server.gateway.tls.PortSecrets} reads and
 * renews the key and the trust, and {@link io.holdfast.server.gateway.tls.HandshakeEngine} runs the
 * JDK's engine or BoringSSL.
 *
 * <p>The cryptography of a handshake never runs on an event loop, where a burst of new clients
 * would delay the established ones. And a key is used only with its own certificate: while an
 * operator replaces the two files in turn, the port would otherwise refuse every client.
 */
@NullMarked
package io.holdfast.server.gateway.tls;

import org.jspecify.annotations.NullMarked;
