package io.holdfast.pages;

import java.util.regex.Pattern;

/** Quotes text so that a POSIX shell reads back exactly that text. */
public final class ShellQuotes {
  /** zsh expands a word that begins with an equals sign. */
  private static final Pattern PLAIN = Pattern.compile("(?!=)[\\w./:,=@%+-]+");

  private ShellQuotes() {}

  /** The text as one argument, in quotes only if it needs them. */
  public static String word(String text) {
    return PLAIN.matcher(text).matches() ? text : quoted(text);
  }

  /** The text in single quotes. */
  public static String quoted(String text) {
    return "'" + escaped(text) + "'";
  }

  /** The text for a place between single quotes. */
  public static String escaped(String text) {
    return text.replace("'", "'\\''");
  }
}
