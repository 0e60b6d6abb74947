package io.holdfast.checker.input.format;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.util.BitSet;
import java.util.OptionalInt;
import java.util.function.IntPredicate;

/** Decodes text, and remembers its last character and the lines that have malformed bytes. */
public final class Decoded extends Reader {
  /** Replaces malformed bytes. No well-formed text has this half of a surrogate pair alone. */
  private static final char MALFORMED = 0xDC00;

  private final Reader in;
  private final BitSet malformed = new BitSet();

  /** The lines that begin with a semicolon. */
  private final BitSet comments = new BitSet();

  private int line = 1;
  private boolean blank = true;
  private char last;

  Decoded(InputStream bytes, Charset charset) {
    in =
        new InputStreamReader(
            bytes,
            charset
                .newDecoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .replaceWith(String.valueOf(MALFORMED)));
  }

  public boolean endsWithLineBreak() {
    return last == '\n' || last == '\r';
  }

  public boolean isEdnComment(int number) {
    return comments.get(number);
  }

  /** The first line so far that has malformed bytes and is not skipped. */
  public OptionalInt firstMalformedLine(IntPredicate skipped) {
    return malformed.stream().filter(skipped.negate()).findFirst();
  }

  @Override
  public int read(char[] buffer, int offset, int length) throws IOException {
    int count = in.read(buffer, offset, length);
    for (int i = offset; i < offset + count; i++) {
      char next = buffer[i];
      if (next > '\r' && next < MALFORMED && !blank) {
        last = next;
        continue;
      }
      if (next == '\n' || next == '\r') {
        line += next == '\n' && last == '\r' ? 0 : 1;
        blank = true;
      } else if (next == MALFORMED && !Character.isHighSurrogate(last)) {
        malformed.set(line);
        buffer[i] = 0xFFFD;
        blank = false;
      } else if (blank && next > ' ') {
        comments.set(line, next == ';');
        blank = false;
      }
      last = next;
    }
    return count;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
