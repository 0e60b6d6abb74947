package io.holdfast.locks.command;

/** How a client describes itself, cut to what is shown beside a hold, a wait or a run. */
public final class ShortText {
  private static final int CHARACTERS_MAX = 120;

  /** Bytes of UTF-8 of a result at most. */
  public static final int BYTES_MAX = 3 * CHARACTERS_MAX + 3;

  private ShortText() {}

  public static String of(String text) {
    if (text.length() <= CHARACTERS_MAX) {
      return text;
    }
    boolean halves = Character.isHighSurrogate(text.charAt(CHARACTERS_MAX - 1));
    return text.substring(0, CHARACTERS_MAX - (halves ? 1 : 0)) + "...";
  }
}
