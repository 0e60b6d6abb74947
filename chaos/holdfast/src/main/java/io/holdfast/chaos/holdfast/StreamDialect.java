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
 * their frames become the relay's. Plain HTTP passes unchanged.
 */
public final class StreamDialect implements Dialect {
  private static final String ADDRESS = "\"clientAddress\":\"";

  /** It has no state. */
  public StreamDialect() {}

  @Override
  public Source answers(InputStream raw, Map<String, String> addresses) {
    DataInputStream in = new DataInputStream(new BufferedInputStream(raw));
    return new Source() {
      private @Nullable Source rest;

      @Override
      public byte @Nullable [] next() throws IOException {
        if (rest != null) {
          return rest.next();
        }
        String head = head(in);
        boolean framed = head.startsWith("HTTP/1.1 101") && head.contains("holdfast/1");
        rest = framed ? () -> frame(in, addresses) : Dialect.chunks(in);
        return head.isEmpty() ? null : head.getBytes(ISO_8859_1);
      }
    };
  }

  private static String head(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    for (int next = in.read(); next >= 0; next = in.read()) {
      head.append((char) next);
      if (head.indexOf("\r\n\r\n", Math.max(0, head.length() - 4)) >= 0) {
        break;
      }
    }
    return head.toString();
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
