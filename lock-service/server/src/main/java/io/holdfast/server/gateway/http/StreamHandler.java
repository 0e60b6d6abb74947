package io.holdfast.server.gateway.http;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Frames;
import io.holdfast.api.ProtocolException;
import io.holdfast.api.Reply;
import io.holdfast.server.gateway.access.Gatekeeper;
import io.holdfast.server.gateway.connection.ClientLog;
import io.holdfast.server.gateway.connection.ConnectionState;
import io.holdfast.server.gateway.connection.GatewayCounter;
import io.holdfast.server.gateway.connection.GatewayParts;
import io.holdfast.server.gateway.connection.Outbox;
import io.holdfast.server.gateway.connection.UnreadBytes;
import io.holdfast.server.gateway.stream.FrameSocket;
import io.holdfast.server.gateway.stream.StreamConnection;
import io.holdfast.server.gateway.stream.StreamSocket;
import io.holdfast.server.gateway.stream.TextSocket;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.ServerWebSocket;
import io.vertx.core.http.WebSocketFrameType;
import io.vertx.core.net.NetSocket;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLSession;

/** Turns upgraded connections into streams, and keeps the streams of one event loop. */
public final class StreamHandler {
  private static final String WEB_SOCKET = "websocket";
  private static final short UNSUPPORTED_DATA = 1003;

  private final GatewayParts parts;
  private final Outbox outbox;
  private final Set<StreamConnection> streams = new LinkedHashSet<>();

  public StreamHandler(GatewayParts parts, Outbox outbox) {
    this.parts = parts;
    this.outbox = outbox;
  }

  /** A copy, because the action may end a stream. */
  public List<StreamConnection> streams() {
    return List.copyOf(streams);
  }

  /** Answers a request for the stream. */
  void open(HttpCall call) {
    HttpServerRequest request = call.request();
    String wanted = call.header(HttpHeaders.UPGRADE);
    boolean upgradable =
        request.version() == HttpVersion.HTTP_1_1 && wanted != null && !call.isHead();
    if (upgradable && wanted.equalsIgnoreCase(WEB_SOCKET)) {
      BrowserOrigin.refuseForeign(call);
      openWebSocket(call);
    } else if (upgradable && wanted.equalsIgnoreCase(ConnectionState.STREAM_PROTOCOL)) {
      openFrames(call);
    } else {
      call.response()
          .putHeader(HttpHeaders.UPGRADE, ConnectionState.STREAM_PROTOCOL + ", " + WEB_SOCKET);
      throw new HttpProblem(
          426,
          Reply.Failed.of(
              ErrorCode.INVALID_REQUEST,
              "Upgrade",
              wanted,
              "a stream starts with an upgrade of an HTTP/1.1 connection to "
                  + ConnectionState.STREAM_PROTOCOL
                  + " or "
                  + WEB_SOCKET));
    }
  }

  private void openFrames(HttpCall call) {
    call.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.UPGRADE);
    call.response().putHeader(HttpHeaders.UPGRADE, ConnectionState.STREAM_PROTOCOL);
    StreamConnection.Origin origin = origin(call);
    call.request()
        .toNetSocket()
        .onSuccess(socket -> openFrames(socket, origin))
        .onFailure(
            fault -> {
              parts.clientLog().connectionFailed(fault);
              parts.clientLog().malformed(call.remote(), ClientLog.Fault.UPGRADE);
            });
  }

  private void openFrames(NetSocket socket, StreamConnection.Origin origin) {
    FrameSocket carrier = new FrameSocket(socket, unread(origin));
    StreamConnection stream = register(carrier, origin);
    Frames frames = new Frames();
    socket.handler(bytes -> feed(stream, frames, bytes));
    socket.closeHandler(unused -> stream.close());
    socket.exceptionHandler(
        fault -> {
          parts.clientLog().connectionFailed(fault);
          stream.close();
        });
  }

  private static void feed(StreamConnection stream, Frames frames, Buffer bytes) {
    byte[] array = bytes.getBytes();
    try {
      frames.feed(array, 0, array.length, stream::read);
    } catch (ProtocolException broken) {
      stream.rejected(0, broken.failure());
    }
    stream.received();
  }

  private void openWebSocket(HttpCall call) {
    StreamConnection.Origin origin = origin(call);
    call.request()
        .toWebSocket()
        .onSuccess(socket -> openWebSocket(socket, origin))
        .onFailure(
            fault -> {
              parts.connectionFailed(fault);
              parts.clientLog().malformed(call.remote(), ClientLog.Fault.UPGRADE);
            });
  }

  private void openWebSocket(ServerWebSocket socket, StreamConnection.Origin origin) {
    TextSocket carrier = new TextSocket(socket, unread(origin));
    StreamConnection stream = register(carrier, origin);
    socket.textMessageHandler(
        text -> {
          byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
          stream.read(bytes, 0, bytes.length);
          stream.received();
        });
    socket.frameHandler(
        frame -> {
          if (frame.type() == WebSocketFrameType.PING) {
            parts.pinged(origin.connection());
          }
        });
    socket.pongHandler(unused -> origin.connection().understood());
    socket.binaryMessageHandler(
        unused -> socket.close(UNSUPPORTED_DATA, "send text frames with JSON"));
    socket.closeHandler(unused -> stream.close());
    socket.exceptionHandler(
        fault -> {
          parts.connectionFailed(fault);
          parts.clientLog().malformed(stream.remote(), ClientLog.Fault.WEB_SOCKET);
          stream.close();
        });
  }

  private UnreadBytes unread(StreamConnection.Origin origin) {
    return new UnreadBytes(
        parts.settings().bounds().unreadBytes(), origin.connection()::unread, parts.clientLog());
  }

  private StreamConnection register(StreamSocket socket, StreamConnection.Origin origin) {
    parts.metrics().add(GatewayCounter.STREAMS_OPENED);
    StreamConnection stream =
        new StreamConnection(
            parts,
            outbox,
            socket,
            origin,
            closed -> {
              streams.remove(closed);
              origin.connection().gone();
            });
    origin.connection().beforeGivingWay(stream::givesWay);
    streams.add(stream);
    return stream;
  }

  /** The call has ended, and its connection is a stream from now on. */
  private static StreamConnection.Origin origin(HttpCall call) {
    SSLSession tls = call.request().sslSession();
    String token = Gatekeeper.bearerToken(call.header(HttpHeaders.AUTHORIZATION));
    return new StreamConnection.Origin(call.upgrade(), tls, token);
  }
}
