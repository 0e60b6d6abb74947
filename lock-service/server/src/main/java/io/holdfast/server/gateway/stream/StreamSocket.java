package io.holdfast.server.gateway.stream;

import io.holdfast.api.ServerMessage;
import io.holdfast.server.gateway.connection.UnreadBytes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.streams.ReadStream;
import java.util.List;

/** Carries the messages of a stream. Used on its event loop only. */
public abstract class StreamSocket {
  private final ReadStream<Buffer> incoming;
  private final SocketAddress remote;
  private final UnreadBytes unread;

  StreamSocket(ReadStream<Buffer> incoming, SocketAddress remote, UnreadBytes unread) {
    this.incoming = incoming;
    this.remote = remote;
    this.unread = unread;
  }

  /** Sends messages, in one write unless they are large; stops when the client is overfull. */
  abstract void write(List<ServerMessage> messages);

  /** Sends the reason for a close, even to an overfull client and during {@link #write}. */
  abstract void writeLast(ServerMessage message);

  /** Sends the smallest possible sign of life to the client and to proxies in between. */
  abstract void writeSignOfLife();

  /** Closes after all written bytes have left. */
  abstract void close();

  /** Counts the bytes that were sent and not yet read. */
  final UnreadBytes unread() {
    return unread;
  }

  /** Reads nothing more until {@link #resumeReading}. */
  final void pauseReading() {
    incoming.pause();
  }

  final void resumeReading() {
    incoming.resume();
  }

  /** For the log. */
  final String remote() {
    return String.valueOf(remote);
  }
}
