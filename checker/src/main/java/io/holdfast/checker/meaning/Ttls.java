package io.holdfast.checker.meaning;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.model.Functions;
import io.holdfast.checker.model.LockRules;
import io.holdfast.pages.Lengths;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts the TTLs of lock operations from their stated unit to whole milliseconds. */
final class Ttls {
  static final String EXPECTED =
      "a length such as \"2s\", or a number without quotes and --ttl-unit";

  private static final BigDecimal MILLIS_MAX = BigDecimal.valueOf(LockRules.TTL_MILLIS_MAX);

  /** Programs print lengths such as {@code 1.5s}, which options do not take. */
  private static final Pattern FRACTION = Pattern.compile("(\\d{1,12}\\.\\d{1,18}) ?([a-z]+)");

  private final @Nullable TimeUnit stated;
  private final boolean needsUnit;

  /** Whether a {@link LockValue} was made by a program, and so is in milliseconds. */
  private final boolean isBuilt;

  private Ttls(Source source, Optional<TimeUnit> unit, boolean needsUnit) {
    stated = unit.orElse(null);
    this.needsUnit = needsUnit;
    isBuilt = source.kind() == Source.Kind.OBJECTS;
  }

  /**
   * Converts the values, which are in normal form. {@link LockValues} rejects a malformed TTL.
   *
   * @param needsUnit whether a bare number without a stated unit is refused
   */
  static void convert(Draft draft, Source source, Optional<TimeUnit> unit, boolean needsUnit) {
    Ttls ttls = new Ttls(source, unit, needsUnit);
    for (int id = 0; id < draft.size(); id++) {
      if (Functions.OF_LOCKS.contains(draft.function(id))) {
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
  }

  /** The value with its TTL in milliseconds; {@code null} if it stays as it is. */
  private @Nullable Object converted(@Nullable Object value, int line) {
    if (value instanceof LockValue lock) {
      Long millis = isBuilt ? null : millis(lock.field("ttl"), line);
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
    } else if (ttl instanceof Duration length) {
      nanos = BigDecimal.valueOf(length.getSeconds(), -9).add(BigDecimal.valueOf(length.getNano()));
    } else if (ttl instanceof Number number && number.doubleValue() > 0) {
      if (stated == null && needsUnit) {
        throw new HistoryException(
            "the ttl %s has no unit, and the verdict depends on it; pass --ttl-unit, as in --ttl-unit ms, or record a length such as \"2s\""
                .formatted(ttl),
            line);
      }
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
