package io.holdfast.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.text.MaskingWriter;
import io.holdfast.pages.ShellQuotes;

/** Writes an argument of a printed command so that a POSIX shell reads back exactly that text. */
public final class ShellWord {
  private ShellWord() {}

  /** The text as one word. */
  public static String of(String text) {
    if (MaskingWriter.masked(text).equals(text)) {
      return ShellQuotes.word(text);
    }
    // Our output masks invisible characters, and dash lacks $'...', so printf has to make them.
    StringBuilder escaped = new StringBuilder();
    for (byte unit : text.getBytes(UTF_8)) {
      boolean isLiteral = unit >= ' ' && unit <= '~' && unit != '\\';
      escaped.append(isLiteral ? Character.toString(unit) : "\\0%03o".formatted(unit));
    }
    return "\"$(printf %b " + ShellQuotes.quoted(escaped.toString()) + ")\"";
  }
}
