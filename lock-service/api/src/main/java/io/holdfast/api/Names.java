package io.holdfast.api;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The rules for names, and the sentence for each broken rule. Clients check early with it, but the
 * service decides.
 */
public final class Names {
  private static final String SPAN = "-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}";

  /** Later versions of the standard may add something at the end. */
  private static final Pattern TRACEPARENT =
      Pattern.compile("00" + SPAN + "|(?!00|ff)[0-9a-f]{2}" + SPAN + "(-.*)?");

  private Names() {}

  /**
   * Says what is wrong with a lock name: UTF-8 of 1 to 512 bytes, no control characters, segments
   * separated by single slashes, no slash at either end, no segment {@code .} or {@code ..}.
   *
   * @return the problem and its fix, or null when the name is good
   */
  public static @Nullable String lockProblem(String name) {
    String problem = textProblem(name, 1, Limits.LOCK_NAME_BYTES_MAX);
    if (problem != null) {
      return problem;
    }
    if (name.charAt(0) == '/' || name.charAt(name.length() - 1) == '/') {
      return "must not begin or end with '/'; remove it";
    }
    if (name.contains("//")) {
      return "must not contain an empty segment; write one '/' between segments";
    }
    if (name.indexOf('.') >= 0 && hasDotSegment(name)) {
      return "must not contain the segment '.' or '..', which HTTP clients resolve away";
    }
    return null;
  }

  private static boolean hasDotSegment(String name) {
    String framed = "/" + name + "/";
    return framed.contains("/./") || framed.contains("/../");
  }

  /**
   * Says what is wrong with a prefix of lock names: at most 512 bytes of UTF-8, no control
   * characters. The empty prefix stands for every lock.
   *
   * @return the problem and its fix, or null when the prefix is good
   */
  public static @Nullable String prefixProblem(String prefix) {
    return textProblem(prefix, 0, Limits.LOCK_NAME_BYTES_MAX);
  }

  /**
   * Says what is wrong with a text that must have no control characters (U+0000 to U+001F and
   * U+007F to U+009F, written out because Unicode tables differ between Java versions, and every
   * peer must decide alike).
   *
   * @param bytesMin fewest bytes of UTF-8
   * @param bytesMax most bytes of UTF-8
   * @return the problem and its fix, or null when the text is good
   */
  public static @Nullable String textProblem(String text, int bytesMin, int bytesMax) {
    for (char c : text.toCharArray()) {
      if (c < 0x20 || (c >= 0x7f && c < 0xa0)) {
        return String.format("must not contain control characters; remove U+%04X", (int) c);
      }
    }
    return freeTextProblem(text, bytesMin, bytesMax);
  }

  /**
   * Returns the text if {@link #textProblem} finds nothing wrong with it.
   *
   * @throws IllegalArgumentException naming the field and its problem
   */
  public static String requireText(String field, String text, int bytesMin, int bytesMax) {
    String problem = textProblem(text, bytesMin, bytesMax);
    if (problem != null) {
      throw new IllegalArgumentException(field + " " + problem);
    }
    return text;
  }

  /**
   * Says what is wrong with the length of a text whose characters are free.
   *
   * @return the problem and its fix, or null when the text is good
   */
  static @Nullable String freeTextProblem(String text, int bytesMin, int bytesMax) {
    int bytes = utf8Bytes(text);
    if (bytes < 0) {
      return "must be well-formed Unicode; remove the lone surrogate";
    }
    if (bytes < bytesMin) {
      return "must not be empty";
    }
    if (bytes > bytesMax) {
      return "has " + bytes + " bytes of UTF-8; at most " + bytesMax + " are allowed";
    }
    return null;
  }

  /** The length of a text in UTF-8; -1 if a surrogate stands alone, which has no UTF-8 form. */
  public static int utf8Bytes(String text) {
    char[] chars = text.toCharArray();
    int bytes = 0;
    for (int at = 0; at < chars.length; at++) {
      char c = chars[at];
      if (c < 0x80) {
        bytes++;
      } else if (c < 0x800) {
        bytes += 2;
      } else if (!Character.isSurrogate(c)) {
        bytes += 3;
      } else if (Character.isHighSurrogate(c)
          && at + 1 < chars.length
          && Character.isLowSurrogate(chars[at + 1])) {
        bytes += 4;
        at++;
      } else {
        return -1;
      }
    }
    return bytes;
  }

  /** Whether the text names a trace and a span, as the header {@code traceparent} of the W3C. */
  public static boolean isTraceparent(String text) {
    return TRACEPARENT.matcher(text).matches();
  }
}
