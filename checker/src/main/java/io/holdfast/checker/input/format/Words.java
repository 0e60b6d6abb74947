package io.holdfast.checker.input.format;

import java.util.Arrays;

/** Makes strings of a parser's characters. A short one that repeats is made only once. */
final class Words {
  private static final int SLOTS = 1 << 10;
  private static final int LENGTH_MAX = 32;

  private final char[][] spellings = new char[SLOTS][];
  private final String[] words = new String[SLOTS];

  String of(char[] text, int from, int length) {
    if (length > LENGTH_MAX) {
      return new String(text, from, length);
    }
    int hash = 0;
    for (int i = from; i < from + length; i++) {
      hash = 31 * hash + text[i];
    }
    int slot = (hash ^ (hash >>> 10)) & (SLOTS - 1);
    char[] known = spellings[slot];
    boolean same = known != null && known.length == length;
    for (int i = 0; same && i < length; i++) {
      same = known[i] == text[from + i];
    }
    if (!same) {
      spellings[slot] = Arrays.copyOfRange(text, from, from + length);
      words[slot] = new String(text, from, length);
    }
    return words[slot];
  }
}
