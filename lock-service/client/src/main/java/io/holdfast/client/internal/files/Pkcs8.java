package io.holdfast.client.internal.files;

import static io.holdfast.client.internal.files.Der.LONG_LENGTH;
import static io.holdfast.client.internal.files.Der.SEQUENCE;

import java.io.ByteArrayOutputStream;
import java.util.HexFormat;

/** Wraps a key in its traditional form into PKCS #8 (RFC 5208), the only one that Java reads. */
final class Pkcs8 {
  private static final int OCTET_STRING = 0x04;

  private static final String VERSION_0 = "020100";
  private static final String RSA_WITH_NULL = "06092a864886f70d0101010500";
  private static final String EC_PUBLIC_KEY = "06072a8648ce3d0201";

  private Pkcs8() {}

  /**
   * @throws IllegalArgumentException if the block is damaged, or is another kind of key
   */
  static byte[] of(PemFile.Block key) {
    byte[] der = key.der();
    return switch (key.label()) {
      case "PRIVATE KEY" -> der;
      case "RSA PRIVATE KEY" -> wrap(element(SEQUENCE, hex(RSA_WITH_NULL)), der);
      case "EC PRIVATE KEY" -> wrap(element(SEQUENCE, hex(EC_PUBLIC_KEY), curveOf(der)), der);
      default -> throw new IllegalArgumentException("it is labelled " + key.label());
    };
  }

  private static byte[] wrap(byte[] algorithm, byte[] key) {
    return element(SEQUENCE, hex(VERSION_0), algorithm, element(OCTET_STRING, key));
  }

  /** The parameters of an ECPrivateKey (RFC 5915, section 3). */
  private static byte[] curveOf(byte[] der) {
    return Der.first(der).children().stream()
        .filter(field -> field.tag() == Der.FIRST_OPTION)
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("it names no curve"))
        .content();
  }

  private static byte[] element(int tag, byte[]... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      content.writeBytes(part);
    }
    ByteArrayOutputStream der = new ByteArrayOutputStream();
    der.write(tag);
    int length = content.size();
    if (length < LONG_LENGTH) {
      der.write(length);
    } else {
      int bytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / 8;
      der.write(LONG_LENGTH + bytes);
      for (int i = bytes - 1; i >= 0; i--) {
        der.write(length >> (8 * i));
      }
    }
    der.writeBytes(content.toByteArray());
    return der.toByteArray();
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }
}
