package io.holdfast.server.gateway.stream;

import io.holdfast.api.FrameBuffer;
import io.holdfast.api.ProtocolCodec;
import io.holdfast.api.ServerMessage;
import io.holdfast.server.gateway.connection.UnreadBytes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.util.Arrays;
import java.util.List;

/** A stream as length-prefixed frames on the socket of an upgraded connection. */
public final class FrameSocket extends StreamSocket {
  /** A frame that holds an empty array: no message at all. */
  private static final byte[] SIGN_OF_LIFE = {0, 0, 0, 2, '[', ']'};

  /** After this many messages the size of the write is checked. */
  private static final int SLICE_MESSAGES = 64;

  private static final int WRITE_BYTES_TARGET = 256 * 1024;

  private final NetSocket socket;
  private final FrameBuffer frames = new FrameBuffer();

  public FrameSocket(NetSocket socket, UnreadBytes unread) {
    super(socket, socket.remoteAddress(), unread);
    this.socket = socket;
  }

  @Override
  void write(List<ServerMessage> messages) {
    for (int from = 0; from < messages.size() && !unread().isOverfull(); from += SLICE_MESSAGES) {
      int to = Math.min(messages.size(), from + SLICE_MESSAGES);
      ProtocolCodec.encodeMessages(messages.subList(from, to), frames);
      if (to == messages.size() || frames.size() > WRITE_BYTES_TARGET) {
        writeOut();
      }
    }
  }

  private void writeOut() {
    int size = frames.size();
    unread().track(size, socket.write(Buffer.buffer(Arrays.copyOf(frames.array(), size))));
    frames.clear();
  }

  @Override
  void writeLast(ServerMessage message) {
    FrameBuffer last = new FrameBuffer();
    ProtocolCodec.encodeMessages(List.of(message), last);
    socket.write(Buffer.buffer(Arrays.copyOf(last.array(), last.size())));
  }

  @Override
  void writeSignOfLife() {
    unread().track(SIGN_OF_LIFE.length, socket.write(Buffer.buffer(SIGN_OF_LIFE)));
  }

  @Override
  void close() {
    socket.close();
  }
}
