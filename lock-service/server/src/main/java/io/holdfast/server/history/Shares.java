package io.holdfast.server.history;

import com.google.common.base.CharMatcher;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Counts bytes by the first segment of the lock's name, so that the segments with the most are
 * evicted first. Clients choose the segments, so these are hashed onto a fixed number of shares.
 */
final class Shares {
  static final int COUNT = 4_096;

  /**
   * The first segment of a name without a slash ends before its first digit, so {@code order-1} and
   * {@code order-2} have the same. Such names get only these few shares, or names that differ in
   * letters would spread over all, and make a quiet segment the largest.
   */
  private static final int OF_PLAIN_NAMES = 256;

  private static final CharMatcher DIGIT = CharMatcher.inRange('0', '9');

  private final long[] bytes = new long[COUNT];
  private long total;

  static int of(String lock) {
    int slash = lock.indexOf('/');
    return slash < 0
        ? hash(beforeFirstDigit(lock), OF_PLAIN_NAMES)
        : OF_PLAIN_NAMES + hash(lock.substring(0, slash), COUNT - OF_PLAIN_NAMES);
  }

  private static String beforeFirstDigit(String name) {
    int digit = DIGIT.indexIn(name);
    return digit < 0 ? name : name.substring(0, digit);
  }

  /** A number below the bound. It is part of the file's format. */
  static int hash(String text, int bound) {
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    return (int) (crc.getValue() % bound);
  }

  void add(int share, long more) {
    bytes[share] += more;
    total += more;
  }

  long bytes(int share) {
    return bytes[share];
  }

  long total() {
    return total;
  }

  /** The size to which the largest shares must shrink for the total to fit. */
  long levelFor(long totalMax) {
    long[] rising = bytes.clone();
    Arrays.sort(rising);
    long left = totalMax;
    for (int i = 0; i < COUNT; i++) {
      long equalPart = left / (COUNT - i);
      if (rising[i] > equalPart) {
        return equalPart;
      }
      left -= rising[i];
    }
    return totalMax;
  }
}
