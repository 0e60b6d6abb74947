package io.holdfast.server.gateway.stream;

import io.holdfast.api.ProtocolCodec;
import io.holdfast.api.ServerMessage;
import io.holdfast.server.gateway.connection.UnreadBytes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ServerWebSocket;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A stream as text frames of a WebSocket, one message each. */
public final class TextSocket extends StreamSocket {
  private final ServerWebSocket socket;

  public TextSocket(ServerWebSocket socket, UnreadBytes unread) {
    super(socket, socket.remoteAddress(), unread);
    this.socket = socket;
  }

  @Override
  void write(List<ServerMessage> messages) {
    for (ServerMessage message : messages) {
      if (unread().isOverfull()) {
        return;
      }
      byte[] text = ProtocolCodec.encodeMessage(message);
      unread()
          .track(text.length, socket.writeFinalTextFrame(new String(text, StandardCharsets.UTF_8)));
    }
  }

  @Override
  void writeLast(ServerMessage message) {
    socket.writeTextMessage(
        new String(ProtocolCodec.encodeMessage(message), StandardCharsets.UTF_8));
  }

  @Override
  void writeSignOfLife() {
    socket.writePing(Buffer.buffer());
  }

  @Override
  void close() {
    socket.close();
  }
}
