package io.holdfast.server.gateway.connection;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.ProtocolCodec;
import io.holdfast.api.Reply;
import io.vertx.core.http.HttpServerResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The HTTP form of the error {@code overloaded}. Released clients read only the status line of a
 * refused upgrade, so every such response has the reason phrase that they recognise.
 */
public final class OverloadResponse {
  private static final int STATUS = ErrorCode.OVERLOADED.httpStatus();
  private static final String REASON = "Cluster Overloaded";
  private static final String RETRY_AFTER_SECONDS = "1";

  private OverloadResponse() {}

  /** Sets the head of a response whose body is the problem. */
  public static void setHead(HttpServerResponse response) {
    response
        .setStatusCode(STATUS)
        .setStatusMessage(REASON)
        .putHeader("retry-after", RETRY_AFTER_SECONDS);
  }

  /** The whole response, for a connection that is closed without being set up. */
  static byte[] encode(String message) {
    byte[] body =
        ProtocolCodec.encodeProblem(Reply.Failed.of(ErrorCode.OVERLOADED, message), STATUS);
    byte[] head =
        String.join(
                "\r\n",
                "HTTP/1.1 " + STATUS + " " + REASON,
                "content-type: application/problem+json",
                "retry-after: " + RETRY_AFTER_SECONDS,
                "connection: close",
                "content-length: " + body.length,
                "\r\n")
            .getBytes(StandardCharsets.US_ASCII);
    return ByteBuffer.allocate(head.length + body.length).put(head).put(body).array();
  }
}
