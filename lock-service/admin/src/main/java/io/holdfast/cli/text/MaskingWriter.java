package io.holdfast.cli.text;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.HexFormat;

/**
 * Keeps text that clients chose from controlling the terminal or reordering a line. Control,
 * bidirectional and other invisible characters are written as JSON escapes, so JSON output keeps
 * its meaning.
 */
public final class MaskingWriter extends Writer {
  private final PrintWriter target;
  private final Kept kept;

  /** The invisible characters that are written as they are. */
  private enum Kept {
    NONE,
    LINE_ENDS,
    LINE_ENDS_AND_RETURNS;

    boolean includes(String text, int at) {
      return switch (this) {
        case NONE -> false;
        case LINE_ENDS -> text.charAt(at) == '\n' || text.startsWith("\r\n", at);
        case LINE_ENDS_AND_RETURNS -> text.charAt(at) == '\n' || text.charAt(at) == '\r';
      };
    }
  }

  private MaskingWriter(PrintWriter target, Kept kept) {
    this.kept = kept;
    this.target = target;
  }

  /** A writer that masks everything but line ends. */
  public static PrintWriter around(PrintWriter target) {
    return new PrintWriter(new MaskingWriter(target, Kept.LINE_ENDS), true);
  }

  /** The same for a stream whose progress line is redrawn after a carriage return. */
  public static PrintWriter aroundProgress(PrintWriter target) {
    return new PrintWriter(new MaskingWriter(target, Kept.LINE_ENDS_AND_RETURNS), true);
  }

  /** The text with every invisible character escaped, line ends included. */
  public static String masked(String text) {
    return masked(text, Kept.NONE);
  }

  private static String masked(String text, Kept kept) {
    StringBuilder masked = new StringBuilder(0);
    int copied = 0;
    for (int at = 0; at < text.length(); ) {
      int character = text.codePointAt(at);
      int next = at + Character.charCount(character);
      if (isInvisible(character) && !kept.includes(text, at)) {
        masked.append(text, copied, at);
        for (char unit : Character.toChars(character)) {
          masked.append("\\u").append(HexFormat.of().toHexDigits(unit));
        }
        copied = next;
      }
      at = next;
    }
    return copied == 0 ? text : masked.append(text, copied, text.length()).toString();
  }

  private static boolean isInvisible(int character) {
    int type = Character.getType(character);
    return type == Character.CONTROL
        || type == Character.FORMAT
        || type == Character.LINE_SEPARATOR
        || type == Character.PARAGRAPH_SEPARATOR;
  }

  @Override
  public void write(char[] text, int offset, int length) {
    target.write(masked(new String(text, offset, length), kept));
  }

  @Override
  public void flush() {
    target.flush();
  }

  @Override
  public void close() {
    target.close();
  }
}
