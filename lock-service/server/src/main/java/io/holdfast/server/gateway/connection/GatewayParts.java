package io.holdfast.server.gateway.connection;

import io.holdfast.api.Limits;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LimitsInForce;
import io.holdfast.server.gateway.access.AuditLog;
import io.holdfast.server.gateway.access.Gatekeeper;
import io.holdfast.server.gateway.access.GatewaySettings;
import io.holdfast.service.PeerPort;

/** What all event loops of one gateway share. Everything in it may be used by any thread. */
public record GatewayParts(
    GatewaySettings settings,
    PeerPort peer,
    OpenConnections connections,
    Admission admission,
    Monitors monitors,
    Handshakes handshakes,
    Gatekeeper gatekeeper,
    GatewayMetrics metrics,
    ClientLog clientLog,
    AuditLog auditLog) {

  /** Counts and records that a client has no valid credentials. */
  public void refusedClient(String from) {
    metrics.add(GatewayCounter.UNAUTHORIZED);
    clientLog.unauthorized(from);
    auditLog.unauthorized(from);
  }

  /** Counts and records that a principal lacks a permission. */
  public void refusedPermission(String principal, String from, Reply.Failed refusal) {
    metrics.add(GatewayCounter.FORBIDDEN);
    auditLog.forbidden(principal, from, refusal);
  }

  /**
   * The error for a request that could not be decoded. The codec knows only the widest range of a
   * TTL, so its error is given the range of this cluster, which a corrected request has to meet.
   */
  public Reply.Failed undecodable(Reply.Failed failure) {
    if (!"ttlMillis".equals(failure.field())) {
      return failure;
    }
    LimitsInForce limits = peer.limits();
    String message =
        failure
            .message()
            .replace(
                "from " + Limits.TTL_MILLIS_MIN + " to " + Limits.TTL_MILLIS_MAX,
                "from "
                    + limits.get(Limit.TTL_FLOOR_MILLIS)
                    + " to "
                    + limits.get(Limit.TTL_CEILING_MILLIS));
    return Reply.Failed.of(failure.error(), "ttlMillis", failure.value(), message);
  }

  /** Whether the answer to a request belongs in the audit trail. */
  public boolean isAudited(String principal, Request request) {
    return AuditLog.records(request.op())
        || (request instanceof Request.CloseSession && gatekeeper.isAdministrator(principal));
  }

  /** Counts and logs that a connection is one too many. */
  public void refusedConnection(String from) {
    metrics.add(GatewayCounter.CONNECTIONS_REFUSED);
    clientLog.tooManyConnections(from);
  }

  /** Counts and logs that a new connection has waited long, because the peer is overloaded. */
  void delayedConnection(int waiting) {
    metrics.add(GatewayCounter.CONNECTIONS_DELAYED);
    clientLog.delayed(waiting);
  }

  /** Counts and logs that a client had to give way, because the peer keeps most for it. */
  void cutOff(String from) {
    metrics.add(GatewayCounter.SLOW_CLIENTS);
    clientLog.hoarding(from);
  }

  /** A sign of life came that asks for an answer; a connection that brings too many is closed. */
  public void pinged(ConnectionState connection) {
    if (connection.pinged(System.nanoTime())) {
      metrics.add(GatewayCounter.MALFORMED);
      clientLog.malformed(connection.address(), ClientLog.Fault.PINGS);
    }
  }

  /** Counts and logs that a request is one too many. */
  public void refusedRequest() {
    metrics.add(GatewayCounter.OVERLOADED);
    clientLog.overloaded("limit.requests-in-flight is reached, or one client's share of it");
  }

  public void connectionFailed(Throwable fault) {
    metrics.add(GatewayCounter.MALFORMED);
    clientLog.connectionFailed(fault);
  }
}
