package io.holdfast.checker.history;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The one form in which the built-in models compare values, however they were recorded. */
public final class PlainValues {
  private static final int DIGITS_MAX = 400;
  private static final int DEPTH_MAX = 250;
  private static final int SHOWN_MAX = 200;

  /** Ends the text of a value that contains itself. */
  private static final int SORTED_MAX = 1 << 24;

  /** A value that is nested deeper than {@link #DEPTH_MAX}, or contains itself. */
  private static final class TooDeep extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private PlainValues() {}

  /**
   * A deep copy in normal form. Whole numbers become {@code Long}, other numbers {@code Double}
   * where that loses no digit, characters and character sequences {@code String}, and arrays and
   * collections {@code List}. The elements of a set are sorted. An {@code Optional} becomes its
   * content. Objects of other classes are kept, and compared with their {@code equals}.
   */
  public static @Nullable Object of(@Nullable Object value) {
    return of(value, null);
  }

  /** The same; with {@code arrays}, primitive arrays are kept there instead of being boxed. */
  static @Nullable Object of(@Nullable Object value, @Nullable ArrayCopies arrays) {
    try {
      return copy(value, 0, arrays);
    } catch (TooDeep e) {
      return value;
    }
  }

  private static @Nullable Object copy(
      @Nullable Object value, int depth, @Nullable ArrayCopies arrays) {
    if (value == null
        || value instanceof String
        || value instanceof Long
        || value instanceof LockValue
        || value instanceof Boolean
        || value instanceof ArrayCopies.Copy) {
      return value;
    }
    if (value instanceof Literal literal) {
      return copy(literal.value(), depth, arrays);
    }
    if (depth > DEPTH_MAX) {
      throw new TooDeep();
    }
    if (value instanceof Number number) {
      return number(number);
    }
    if (value instanceof CharSequence || value instanceof Character) {
      return value.toString();
    }
    if (value instanceof AtomicBoolean flag) {
      return flag.get();
    }
    if (value instanceof Optional<?> optional) {
      return copy(optional.orElse(null), depth + 1, arrays);
    }
    if (value instanceof Map<?, ?> map) {
      Map<@Nullable Object, @Nullable Object> copy = new LinkedHashMap<>();
      map.forEach(
          (key, its) -> copy.put(copy(key, depth + 1, arrays), copy(its, depth + 1, arrays)));
      return copy;
    }
    boolean isArray = value.getClass().isArray();
    if (arrays != null && isArray && !(value instanceof Object[])) {
      return arrays.of(value);
    }
    return isArray || value instanceof Collection ? list(value, depth, arrays) : value;
  }

  private static List<@Nullable Object> list(
      Object elements, int depth, @Nullable ArrayCopies arrays) {
    Object array = elements instanceof Collection<?> all ? all.toArray() : elements;
    List<@Nullable Object> list = new ArrayList<>(Array.getLength(array));
    if (array instanceof Object[] objects) {
      for (Object element : objects) {
        list.add(copy(element, depth + 1, arrays));
      }
    } else {
      for (int i = 0; i < Array.getLength(array); i++) {
        list.add(copy(Array.get(array, i), depth + 1, arrays));
      }
    }
    if (elements instanceof Set) {
      // Equal sets must become equal lists. Equal elements have equal hash codes.
      list.sort(
          Comparator.<@Nullable Object>comparingInt(it -> it == null ? 0 : it.hashCode())
              .thenComparing(it -> ValueText.of(it, SORTED_MAX)));
    }
    return list;
  }

  private static Object number(Number number) {
    if (number instanceof Integer
        || number instanceof Short
        || number instanceof Byte
        || number instanceof AtomicInteger
        || number instanceof AtomicLong
        || number instanceof LongAdder) {
      return number.longValue();
    }
    if (number instanceof BigInteger big) {
      return ofNumber(big);
    }
    if (number instanceof Double || number instanceof Float) {
      return Double.isFinite(number.doubleValue())
          ? ofNumber(new BigDecimal(number.toString()))
          : (Object) number.doubleValue();
    }
    if (number instanceof BigDecimal exact) {
      Object plain = ofNumber(exact);
      boolean rounded =
          plain instanceof Double near
              && (near.isInfinite() || BigDecimal.valueOf(near).compareTo(exact) != 0);
      return rounded ? exact.stripTrailingZeros() : plain;
    }
    return number;
  }

  /** A whole number as an integer, so that 1.0 equals 1; any other as a double. */
  public static Object ofNumber(BigDecimal number) {
    if (number.signum() == 0) {
      return 0L;
    }
    long digits = (long) number.precision() - number.scale();
    boolean whole = digits > 0 && digits <= DIGITS_MAX && number.stripTrailingZeros().scale() <= 0;
    return whole ? ofNumber(number.toBigInteger()) : (Object) number.doubleValue();
  }

  /** A {@code Long} if the number has at most 64 bits; otherwise the number itself. */
  public static Object ofNumber(BigInteger number) {
    return number.bitLength() < Long.SIZE ? (Object) number.longValue() : number;
  }

  /** Whether the copy has the same classes throughout, so that it can replace the value. */
  static boolean isAlike(@Nullable Object value, @Nullable Object copy) {
    if (value == null || copy == null || value.getClass() != copy.getClass()) {
      return value == null && copy == null;
    }
    if (value == copy) {
      return true;
    }
    if (value instanceof Map<?, ?> map && copy instanceof Map<?, ?> other) {
      return areAlike(map.keySet(), other.keySet()) && areAlike(map.values(), other.values());
    }
    return value instanceof List<?> list ? areAlike(list, (List<?>) copy) : value.equals(copy);
  }

  private static boolean areAlike(Collection<?> values, Collection<?> copies) {
    var others = copies.iterator();
    for (Object value : values) {
      if (!others.hasNext() || !isAlike(value, others.next())) {
        return false;
      }
    }
    return true;
  }

  /** The truth value of a Boolean or of a word for one; {@code null} for anything else. */
  public static @Nullable Boolean truth(@Nullable Object value) {
    if (value instanceof Boolean said) {
      return said;
    }
    return switch (value instanceof String word ? word.strip().toLowerCase(Locale.ROOT) : "") {
      case "true", "yes", "ok", "success" -> true;
      case "false", "no", "fail", "failed", "busy" -> false;
      default -> null;
    };
  }

  /**
   * The value for an explanation, with its texts in quotes so that "3" differs from 3. Arrays
   * appear by content, and a long value is shortened.
   */
  public static String shown(@Nullable Object value) {
    return ValueText.of(value, SHOWN_MAX);
  }

  /** The text; of a long one, what is around its first difference from the other. */
  public static String excerpt(String text, String other) {
    if (text.length() <= SHOWN_MAX) {
      return text;
    }
    int from =
        Math.max(0, Arrays.mismatch(text.toCharArray(), other.toCharArray()) - SHOWN_MAX / 2);
    int to = Math.min(text.length(), from + SHOWN_MAX);
    return (from > 0 ? "... " : "") + text.substring(from, to) + (to < text.length() ? " ..." : "");
  }
}
