package io.holdfast.client.internal.files;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Reads a small file as editors and shells save it: UTF-8 with or without a byte order mark, or
 * UTF-16 with one. The message of an exception is the cause alone, without the file's name or any
 * of its content.
 */
public final class TextFile {
  private static final String BYTE_ORDER_MARK = Character.toString(0xFEFF);
  private static final int CHUNK_BYTES = 8_192;

  private TextFile() {}

  /**
   * The text of a file or pipe, without byte order mark.
   *
   * @throws IOException if it cannot be read, is longer than {@code bytesMax}, or is not text
   */
  public static String read(Path file, int bytesMax) throws IOException {
    byte[] bytes = bytes(file, bytesMax);
    Charset charset = charsetOf(bytes);
    String text;
    try {
      text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      throw new IOException(
          "it is binary, or it is not UTF-8 text or UTF-16 with a byte order mark", e);
    }
    if (text.indexOf(0) >= 0) {
      throw new IOException("it is binary, or UTF-16 without a byte order mark; save it as UTF-8");
    }
    return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
  }

  /**
   * The bytes of a file or pipe.
   *
   * @throws IOException if it cannot be read or is longer than {@code bytesMax}
   */
  public static byte[] bytes(Path file, int bytesMax) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException("it is a directory");
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    byte[] chunk = new byte[CHUNK_BYTES];
    try (InputStream in = Files.newInputStream(file)) {
      // Plain reads, which also work where the file is a pipe and has no size or position.
      int length;
      while (bytes.size() <= bytesMax && (length = in.read(chunk)) >= 0) {
        bytes.write(chunk, 0, length);
      }
    } catch (NoSuchFileException e) {
      throw new IOException("no such file", e);
    } catch (AccessDeniedException e) {
      throw new IOException("permission denied", e);
    }
    if (bytes.size() > bytesMax) {
      throw new IOException("it is longer than " + bytesMax + " bytes");
    }
    return bytes.toByteArray();
  }

  /** The encoding that the byte order mark names; UTF-8 without one. */
  private static Charset charsetOf(byte[] bytes) {
    int mark = bytes.length < 2 ? 0 : (bytes[0] & 0xFF) << 8 | (bytes[1] & 0xFF);
    return mark == 0xFEFF || mark == 0xFFFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
  }
}
