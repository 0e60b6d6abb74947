package io.holdfast.checker.input.format;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.Charsets;
import org.apache.commons.io.input.BOMInputStream;

/**
 * A user's text before it is decoded, for the checker and the harness.
 *
 * @param bytes without the byte order mark
 * @param charset the one that the mark names, or else UTF-8
 */
public record Encoded(InputStream bytes, Charset charset) {
  static Encoded of(InputStream source) throws IOException {
    BOMInputStream in =
        BOMInputStream.builder()
            .setInputStream(source)
            .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
            .get();
    return new Encoded(in, Charsets.toCharset(in.getBOMCharsetName(), StandardCharsets.UTF_8));
  }

  /** The text of a small file or pipe. The caller names the file in an error. */
  public static String read(Path file) throws IOException {
    Encoded content = of(new ByteArrayInputStream(Files.readAllBytes(file)));
    try {
      ByteBuffer bytes = ByteBuffer.wrap(content.bytes.readAllBytes());
      String text = content.charset.newDecoder().decode(bytes).toString();
      if (text.indexOf(0) >= 0) {
        throw new IOException(
            "it is binary, or UTF-16 without a byte order mark; save it as UTF-8");
      }
      return text;
    } catch (CharacterCodingException e) {
      throw new IOException("it is not UTF-8 text, nor UTF-16 with a byte order mark", e);
    }
  }
}
