package io.holdfast.server.config;

import io.holdfast.client.internal.files.TextFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.Charsets;
import org.apache.commons.io.input.BOMInputStream;

/** Decodes the files that an operator writes: the configuration, principals and PEM files. */
public final class TextFiles {
  private TextFiles() {}

  /**
   * The text of a file or pipe, in the encoding that its byte order mark names, or else in UTF-8.
   *
   * @throws IOException with the cause alone, without the file's name or any of its content
   */
  public static String read(Path file, int bytesMax) throws IOException {
    try (BOMInputStream in =
        BOMInputStream.builder()
            .setByteArray(TextFile.bytes(file, bytesMax))
            .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
            .get()) {
      Charset charset = Charsets.toCharset(in.getBOMCharsetName(), StandardCharsets.UTF_8);
      String text = charset.newDecoder().decode(ByteBuffer.wrap(in.readAllBytes())).toString();
      if (text.indexOf(0) >= 0) {
        throw new IOException(
            "it is binary, or UTF-16 without a byte order mark; save it as UTF-8");
      }
      return text;
    } catch (CharacterCodingException e) {
      throw new IOException(
          "it is binary, or it is not UTF-8 text or UTF-16 with a byte order mark", e);
    }
  }
}
