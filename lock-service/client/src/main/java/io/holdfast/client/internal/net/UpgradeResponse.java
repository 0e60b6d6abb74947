package io.holdfast.client.internal.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.ProtocolCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The answer to the request to leave HTTP: its head, and the body of a 503. */
final class UpgradeResponse {
  private static final int BYTES_MAX = 8 << 10;
  private static final String SWITCHING = "HTTP/1.1 101";
  private static final Pattern UNAVAILABLE = Pattern.compile("HTTP/1\\.. 503");
  private static final Pattern LENGTH = Pattern.compile("(?im)^content-length: *(\\d{1,3})$");

  /** The peer has no capacity for a new connection. */
  static final class NotAdmitted extends IOException {
    private static final long serialVersionUID = 1;

    NotAdmitted(String message) {
      super(message);
    }
  }

  private final StringBuilder text = new StringBuilder();
  private int headBytes;
  private int bodyBytes;

  /**
   * Takes bytes up to the end of the response.
   *
   * @return whether the connection is upgraded; the rest of the buffer are frames
   * @throws IOException if the answer is anything else
   */
  boolean feed(ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      text.append((char) (bytes.get() & 0xff));
      if (headBytes == 0 && text.indexOf("\r\n\r\n", text.length() - 4) >= 0) {
        headBytes = text.length();
        Matcher length = LENGTH.matcher(text); // A peer's problem is short.
        bodyBytes = isUnavailable() && length.find() ? Integer.parseInt(length.group(1)) : 0;
      }
      if (text.length() == headBytes + bodyBytes) {
        check();
        return true;
      }
      if (text.length() > BYTES_MAX) {
        throw new IOException("the upgrade response is too long; is this a Holdfast peer?");
      }
    }
    return false;
  }

  private boolean isUnavailable() {
    return UNAVAILABLE.matcher(text).lookingAt();
  }

  private void check() throws IOException {
    String head = text.substring(0, headBytes);
    if (head.startsWith(SWITCHING)
        && head.toLowerCase(Locale.ROOT).contains("upgrade: holdfast/1\r\n")) {
      return;
    }
    String status = head.substring(0, head.indexOf("\r\n")).replaceAll("[^ -~]", "?");
    byte[] body = text.substring(headBytes).getBytes(ISO_8859_1);
    Optional<String> overload = ProtocolCodec.problemDetail(body, ErrorCode.OVERLOADED);
    if (overload.isPresent() || status.endsWith(" 503 Cluster Overloaded")) {
      throw new NotAdmitted(overload.orElse("the peer admits no new connection"));
    }
    String hint = "; check that this is a Holdfast client port and that the TLS settings match";
    throw new IOException(
        "the peer answered '" + status + "' to the upgrade" + (isUnavailable() ? "" : hint));
  }
}
