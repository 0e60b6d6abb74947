package io.holdfast.checker.input.format;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The text of a file or a pipe, unpacked and decoded.
 *
 * @param start its beginning, from which the format is recognized
 * @param utf8 all of it as bytes, instead of the reader; {@code null} if it has another encoding
 * @param reader all of it
 * @param decoded how it ends and where it is malformed, once the reader is exhausted
 */
public record TextInput(
    String start, @Nullable InputStream utf8, BufferedReader reader, Decoded decoded) {
  private static final int BUFFER_BYTES = 1 << 16;
  private static final int MAGIC_BYTES = 4;

  /** Other files that users may pass, by their first bytes. */
  private static final Map<String, String> ARCHIVES =
      Map.of(
          "504b0304", "a zip archive or a spreadsheet",
          "28b52ffd", "compressed with zstd",
          "fd377a58", "compressed with xz",
          "425a6839", "compressed with bzip2");

  public static TextInput open(
      String name, InputStream source, LongConsumer progress, Problems problems)
      throws IOException {
    InputStream in = new BufferedInputStream(new Blocking(source, progress), BUFFER_BYTES);
    if (magic(in).startsWith("1f8b")) {
      in = new BufferedInputStream(new GZIPInputStream(in, BUFFER_BYTES));
    }
    String magic = magic(in);
    String archive = ARCHIVES.get(magic);
    if (archive != null) {
      throw problems.at(
          0, 0, "the file is " + archive + "; expected text or gzip: unpack or export it");
    }
    Encoded text = Encoded.of(in);
    Charset charset = text.charset();
    byte[] first = text.bytes().readNBytes(BUFFER_BYTES);
    String start = new String(first, charset);
    in = new SequenceInputStream(new ByteArrayInputStream(first), text.bytes());
    rejectNonText(name, start, problems);
    Decoded decoded = new Decoded(in, charset);
    return new TextInput(
        start,
        charset.equals(StandardCharsets.UTF_8) ? in : null,
        new BufferedReader(decoded),
        decoded);
  }

  private static String magic(InputStream in) throws IOException {
    in.mark(MAGIC_BYTES);
    byte[] bytes = in.readNBytes(MAGIC_BYTES);
    in.reset();
    return HexFormat.of().formatHex(bytes);
  }

  private static void rejectNonText(String name, String start, Problems problems) {
    int line = 1;
    int column = 0;
    for (char one : start.substring(0, Math.min(start.length(), 4096)).toCharArray()) {
      column = one == '\n' ? 0 : column + 1;
      line += one == '\n' ? 1 : 0;
      if (one < ' ' && one != '\033' && !Character.isWhitespace(one)) {
        throw problems.at(
            line,
            column,
            "a byte of value "
                + (int) one
                + ", which suggests a binary file; expected a text file in UTF-8"
                + (start.startsWith("JEPSEN") || name.matches(".*\\.(jepsen|fressian)")
                    ? ": check history.edn in the same directory, or the directory itself"
                    : ""));
      }
    }
  }

  /**
   * Reports progress, and claims that more is always available. Asking a pipe fails with "Illegal
   * seek", and at 0 gzip would end silently between two members.
   */
  private static final class Blocking extends FilterInputStream {
    private final LongConsumer progress;
    private long total;

    Blocking(InputStream in, LongConsumer progress) {
      super(in);
      this.progress = progress;
    }

    @Override
    public int read(byte[] to, int offset, int length) throws IOException {
      int count = in.read(to, offset, length);
      total += Math.max(count, 0);
      progress.accept(total);
      return count;
    }

    @Override
    public int available() {
      return 1;
    }
  }
}
