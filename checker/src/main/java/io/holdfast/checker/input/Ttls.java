package io.holdfast.checker.input;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.model.LockRules;
import io.holdfast.pages.Lengths;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts the TTLs of lock operations from their stated unit to whole milliseconds. */
final class Ttls {
  static final String EXPECTED =
      "whole milliseconds without quotes, a length such as \"2s\", or any number with --ttl-unit";

  private static final BigDecimal MILLIS_MAX = BigDecimal.valueOf(LockRules.TTL_MILLIS_MAX);

  /** Programs print lengths such as {@code 1.5s}, which options do not take. */
  private static final Pattern FRACTION = Pattern.compile("(\\d{1,12}\\.\\d{1,18}) ?([a-z]+)");

  private final @Nullable TimeUnit stated;
  private boolean hasBareNumbers;

  private Ttls(ReadOptions options) {
    stated = options.ttlUnit().orElse(null);
  }

  /**
   * Converts the values, which are in normal form. {@link LockValues} rejects a malformed TTL.
   *
   * @return whether the unit of every TTL is stated
   */
  static boolean convert(Draft draft, ReadOptions options) {
    Ttls ttls = new Ttls(options);
    for (int id = 0; id < draft.size(); id++) {
      if (LockValues.FUNCTIONS.contains(draft.function(id))) {
        Object input = ttls.converted(draft.input(id), draft.invokedLine(id));
        if (input != null) {
          draft.setInput(id, input);
        }
        Object output = ttls.converted(draft.output(id), draft.returnedLine(id));
        if (output != null) {
          draft.setOutput(id, output);
        }
      }
    }
    return !ttls.hasBareNumbers;
  }

  /** The value with its TTL in milliseconds; {@code null} if it stays as it is. */
  private @Nullable Object converted(@Nullable Object value, int line) {
    if (value instanceof LockValue lock) {
      Long millis = millis(lock.field("ttl"), line);
      return millis == null
          ? null
          : new LockValue(
              lock.token(), lock.owner(), millis, lock.mode(), lock.permits(), lock.limit());
    }
    Map<Object, @Nullable Object> copy = null;
    if (value instanceof Map<?, ?> map) {
      for (Map.Entry<?, ?> field : map.entrySet()) {
        boolean isTtl = String.valueOf(field.getKey()).strip().equalsIgnoreCase("ttl");
        Long millis = isTtl ? millis(field.getValue(), line) : null;
        if (millis != null) {
          if (copy == null) {
            copy = new LinkedHashMap<>(map);
          }
          copy.put(field.getKey(), millis);
        }
      }
    }
    return copy;
  }

  private @Nullable Long millis(@Nullable Object ttl, int line) {
    BigDecimal nanos = null;
    if (ttl instanceof String text) {
      nanos = nanosOf(text);
    } else if (ttl instanceof Number number && number.doubleValue() > 0) {
      hasBareNumbers |= stated == null;
      boolean isMillis = stated == MILLISECONDS && ttl instanceof Long;
      if (stated != null && !isMillis && Double.isFinite(number.doubleValue())) {
        nanos = new BigDecimal(number.toString()).multiply(BigDecimal.valueOf(stated.toNanos(1)));
      }
    }
    if (nanos == null) {
      return null;
    }
    long millis = nanos.movePointLeft(6).min(MILLIS_MAX).longValue();
    if (millis == 0 && nanos.signum() > 0) {
      throw new HistoryException(
          "ttl "
              + Values.shown(ttl)
              + " is less than a millisecond in its stated unit; expected at least 1 ms, or another --ttl-unit",
          line);
    }
    return millis;
  }

  private static @Nullable BigDecimal nanosOf(String text) {
    Matcher fraction = FRACTION.matcher(text);
    boolean hasFraction = fraction.matches();
    BigDecimal factor = hasFraction ? new BigDecimal(fraction.group(1)) : BigDecimal.ONE;
    return Lengths.parse(hasFraction ? "1" + fraction.group(2) : text)
        .map(length -> BigDecimal.valueOf(length.toMillis(), -6).multiply(factor))
        .orElse(null);
  }
}
