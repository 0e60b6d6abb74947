package io.holdfast.chaos.holdfast;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.holdfast.chaos.driver.Dialect;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a client of the stream protocol behind its relay: the addresses that peers announce in
 * their frames become the relay's. Every other protocol passes unchanged and without delay.
 */
public final class StreamDialect implements Dialect {
  private static final String ADDRESS = "\"clientAddress\":\"";
  private static final String HEAD_END = "\r\n\r\n";
  private static final int HEAD_BYTES_MAX = 16 * 1024;

  /** It has no state. */
  public StreamDialect() {}

  @Override
  public Source answers(InputStream raw, Map<String, String> addresses) {
    DataInputStream in = new DataInputStream(new BufferedInputStream(raw));
    return new Source() {
      private final StringBuilder head = new StringBuilder();
      private @Nullable Source rest;

      @Override
      public byte @Nullable [] next() throws IOException {
        if (rest != null) {
          return rest.next();
        }
        int start = head.length();
        do {
          int next = in.read();
          if (next < 0) {
            return null;
          }
          head.append((char) next);
          if (head.indexOf(HEAD_END, head.length() - HEAD_END.length()) >= 0
              || head.length() == HEAD_BYTES_MAX) {
            boolean framed = head.indexOf("HTTP/1.1 101") == 0 && head.indexOf("holdfast/1") > 0;
            rest = framed ? () -> frame(in, addresses) : Dialect.chunks(in);
          }
        } while (rest == null && in.available() > 0);
        return head.substring(start).getBytes(ISO_8859_1);
      }
    };
  }

  /** Latin-1 maps bytes to characters one to one, so all other bytes stay as they are. */
  private static byte @Nullable [] frame(DataInputStream in, Map<String, String> addresses)
      throws IOException {
    byte[] length = in.readNBytes(Integer.BYTES);
    if (length.length < Integer.BYTES) {
      return null;
    }
    byte[] body = new byte[ByteBuffer.wrap(length).getInt()];
    in.readFully(body);
    String text = new String(body, ISO_8859_1);
    if (text.contains(ADDRESS)) {
      for (Map.Entry<String, String> address : addresses.entrySet()) {
        text = text.replace(ADDRESS + address.getKey() + '"', ADDRESS + address.getValue() + '"');
      }
      body = text.getBytes(ISO_8859_1);
    }
    return ByteBuffer.allocate(Integer.BYTES + body.length).putInt(body.length).put(body).array();
  }
}
