package io.holdfast.checker.sweep;

import java.util.Arrays;

/** An immutable set of the unanswered requests that an order has used, by their bits. */
final class Spent {
  static final Spent NOTHING = new Spent(new long[0]);

  /** The last word is never 0. */
  private final long[] words;

  private Spent(long[] words) {
    this.words = words;
  }

  boolean has(int bit) {
    return bit >>> 6 < words.length && (words[bit >>> 6] & 1L << bit) != 0;
  }

  /** How many bits in a row are set from this one on, up to the limit. */
  int run(int from, int limit) {
    int low = 0;
    int high = limit;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (has(from + middle)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  Spent with(int bit) {
    long[] more = Arrays.copyOf(words, Math.max(words.length, (bit >>> 6) + 1));
    more[bit >>> 6] |= 1L << bit;
    return new Spent(more);
  }

  Spent intersection(Spent other) {
    int length = Math.min(words.length, other.words.length);
    while (length > 0 && (words[length - 1] & other.words[length - 1]) == 0) {
      length--;
    }
    long[] common = new long[length];
    Arrays.setAll(common, i -> words[i] & other.words[i]);
    return new Spent(common);
  }

  boolean isSubsetOf(Spent other) {
    if (this == other) {
      return true;
    }
    if (words.length > other.words.length) {
      return false;
    }
    for (int i = 0; i < words.length; i++) {
      if ((words[i] & ~other.words[i]) != 0) {
        return false;
      }
    }
    return true;
  }
}
