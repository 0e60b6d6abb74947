package io.holdfast.client.internal.files;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * An element in the Distinguished Encoding Rules of ASN.1.
 *
 * @param encoded its tag, length and content
 */
record Der(int tag, byte[] content, byte[] encoded) {
  static final int SEQUENCE = 0x30;
  static final int FIRST_OPTION = 0xA0;
  static final int LONG_LENGTH = 0x80;
  private static final int LENGTH_BYTES_MAX = 3;

  /**
   * @throws IllegalArgumentException if the bytes do not begin with an element
   */
  static Der first(byte[] bytes) {
    return next(ByteBuffer.wrap(bytes));
  }

  /**
   * @throws IllegalArgumentException if the bytes are not elements in a row
   */
  static List<Der> all(byte[] bytes) {
    List<Der> all = new ArrayList<>();
    for (ByteBuffer rest = ByteBuffer.wrap(bytes); rest.hasRemaining(); ) {
      all.add(next(rest));
    }
    return all;
  }

  List<Der> children() {
    return all(content);
  }

  private static Der next(ByteBuffer der) {
    try {
      int start = der.position();
      int tag = der.get() & 0xFF;
      int length = der.get() & 0xFF;
      if (length >= LONG_LENGTH) {
        int bytes = length - LONG_LENGTH;
        if (bytes > LENGTH_BYTES_MAX) {
          throw new IllegalArgumentException("it is not DER");
        }
        length = 0;
        for (int i = 0; i < bytes; i++) {
          length = (length << 8) | (der.get() & 0xFF);
        }
      }
      int header = der.position() - start;
      byte[] encoded = new byte[header + length];
      der.position(start).get(encoded);
      return new Der(tag, Arrays.copyOfRange(encoded, header, encoded.length), encoded);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("it is truncated", e);
    }
  }
}
