package io.holdfast.cli.text;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps text that clients chose from controlling the terminal or reordering a line. Control,
 * bidirectional and other invisible characters are written as JSON escapes, so JSON output keeps
 * its meaning.
 */
public final class MaskingWriter extends Writer {
  private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");
  private static final Pattern LINE_END = Pattern.compile("\r?\n");
  private static final Pattern LINE_END_OR_RETURN = Pattern.compile("[\r\n]");

  private final PrintWriter target;
  private final Pattern kept;

  private MaskingWriter(PrintWriter target, Pattern kept) {
    this.kept = kept;
    this.target = target;
  }

  /** A writer that masks everything but line ends. */
  public static PrintWriter around(PrintWriter target) {
    return new PrintWriter(new MaskingWriter(target, LINE_END), true);
  }

  /** The same for a stream whose progress line is redrawn after a carriage return. */
  public static PrintWriter aroundProgress(PrintWriter target) {
    return new PrintWriter(new MaskingWriter(target, LINE_END_OR_RETURN), true);
  }

  /** The text with every invisible character escaped, line ends included. */
  public static String masked(String text) {
    return INVISIBLE
        .matcher(text)
        .replaceAll(found -> Matcher.quoteReplacement(escaped(found.group())));
  }

  private static String escaped(String character) {
    StringBuilder escapes = new StringBuilder();
    character
        .chars()
        .forEach(unit -> escapes.append("\\u").append(HexFormat.of().toHexDigits((char) unit)));
    return escapes.toString();
  }

  @Override
  public void write(char[] text, int offset, int length) {
    String all = new String(text, offset, length);
    int from = 0;
    for (Matcher end = kept.matcher(all); end.find(); from = end.end()) {
      target.write(masked(all.substring(from, end.start())) + end.group());
    }
    target.write(masked(all.substring(from)));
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
