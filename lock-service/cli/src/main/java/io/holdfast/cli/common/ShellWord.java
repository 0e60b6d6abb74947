package io.holdfast.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.text.MaskingWriter;
import java.util.regex.Pattern;

/** Writes an argument of a printed command so that a POSIX shell reads back exactly that text. */
public final class ShellWord {
  /** zsh expands a word that begins with an equals sign. */
  private static final Pattern PLAIN = Pattern.compile("(?!=)[\\w./:,=@%+-]+");

  private ShellWord() {}

  /** The text as one word. */
  public static String of(String text) {
    if (PLAIN.matcher(text).matches()) {
      return text;
    }
    if (MaskingWriter.masked(text).equals(text)) {
      return quoted(text);
    }
    // Our output masks invisible characters, and dash lacks $'...', so printf has to make them.
    StringBuilder escaped = new StringBuilder();
    for (byte unit : text.getBytes(UTF_8)) {
      boolean isLiteral = unit >= ' ' && unit <= '~' && unit != '\\';
      escaped.append(isLiteral ? Character.toString(unit) : "\\0%03o".formatted(unit));
    }
    return "\"$(printf %b " + quoted(escaped.toString()) + ")\"";
  }

  private static String quoted(String text) {
    return "'" + text.replace("'", "'\\''") + "'";
  }
}
