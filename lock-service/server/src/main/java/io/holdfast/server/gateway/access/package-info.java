/**
 * Who may use the client port, and within which limits. {@link
 * io.holdfast.server.gateway.access.Gatekeeper} identifies a client and decides what it may ask,
 * {@link io.holdfast.server.gateway.access.AuditLog} records refusals and what administrators did,
 * and {@link io.holdfast.server.gateway.access.GatewaySettings} has the limits and timeouts.
 *
 * <p>HTTP and streams ask the same gatekeeper, and keep no rules of their own. Otherwise a request
 * that one protocol refuses could be sent through the other. Any thread may call these classes.
 */
@NullMarked
package io.holdfast.server.gateway.access;

import org.jspecify.annotations.NullMarked;
