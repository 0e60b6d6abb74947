package io.holdfast.server.gateway.http;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;

/**
 * Reads the rest of a request's body after the answer has left.
 *
 * <p>If the peer closed the connection at once, more of the body would reset it, and the client
 * could lose the answer (RFC 9112 §9.6). So the peer reads and drops the rest for a moment, and
 * then cuts off a client that goes on sending.
 */
final class BodyDrain {
  private static final long BYTES_MAX = 4L << 20;
  private static final long MILLIS_MAX = 1_000;

  private final HttpConnection connection;
  private long dropped;

  private BodyDrain(HttpConnection connection) {
    this.connection = connection;
  }

  /** Closes the request's connection once the client has sent all, or enough. On its loop. */
  static void drop(HttpServerRequest request) {
    HttpConnection connection = request.connection();
    if (request.isEnded()) {
      connection.close();
      return;
    }
    BodyDrain rest = new BodyDrain(connection);
    request.handler(part -> rest.take(part.length()));
    request.endHandler(unused -> connection.close());
    Vertx.currentContext().owner().setTimer(MILLIS_MAX, unused -> connection.close());
  }

  private void take(int bytes) {
    dropped += bytes;
    if (dropped > BYTES_MAX) {
      connection.close();
    }
  }
}
