package io.holdfast.client.internal.files;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** An element in the Distinguished Encoding Rules of ASN.1. */
record Der(int tag, byte[] content) {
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
   * @throws IllegalArgumentException if the content is not elements in a row
   */
  List<Der> children() {
    List<Der> all = new ArrayList<>();
    for (ByteBuffer rest = ByteBuffer.wrap(content); rest.hasRemaining(); ) {
      all.add(next(rest));
    }
    return all;
  }

  private static Der next(ByteBuffer der) {
    try {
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
      byte[] content = new byte[length];
      der.get(content);
      return new Der(tag, content);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("it is truncated", e);
    }
  }
}
