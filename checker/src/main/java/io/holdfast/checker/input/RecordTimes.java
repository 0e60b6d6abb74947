package io.holdfast.checker.input;

import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Literal;
import io.holdfast.checker.input.format.Field;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.Temporal;
import java.time.temporal.TemporalAccessor;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reads the call and return times of records, and converts them to nanoseconds in the end. */
final class RecordTimes {
  private static final long SECOND_NANOS = 1_000_000_000;
  static final int SCALE_MAX = 100;
  private static final String EXPECTED = "a number, or a time such as 2024-03-01T10:00:00.123Z";

  private @Nullable String notation;
  private long unitNanos = -1;
  private boolean fractions;
  private @Nullable BigDecimal earliest;

  /** The earliest time as it was written, if the times are dates. */
  private @Nullable Temporal earliestDate;

  private static final class Iso {
    private static final DateTimeFormatter FORMAT =
        new DateTimeFormatterBuilder()
            .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
            .parseLenient()
            .optionalStart()
            .appendOffset("+HH", "Z")
            .toFormatter(Locale.ROOT);
  }

  /** The time in the field; {@code null} if it is empty, infinite or the largest integer. */
  @Nullable BigDecimal read(Fields fields, Field field) {
    Object value = fields.get(field);
    if (value == null || isNever(value)) {
      return null;
    }
    BigDecimal time;
    if (value instanceof Long number) {
      time = BigDecimal.valueOf(number);
      agree(fields, field, "a number", fields.unitNanos(field));
    } else if (fields.recorded(field) instanceof Literal literal
        && literal.value() instanceof BigDecimal exact
        && Math.abs(exact.scale()) <= SCALE_MAX) {
      time = exact;
      fractions = true;
      agree(fields, field, "a number", fields.unitNanos(field));
    } else {
      time = timestamp(fields, field, String.valueOf(value));
    }
    earliest = earliest == null ? time : earliest.min(time);
    return time;
  }

  /** Porcupine's users give an unanswered operation the largest return time there is. */
  private static boolean isNever(@Nullable Object value) {
    return (value instanceof Long number && number == Long.MAX_VALUE)
        || (value instanceof BigInteger big && big.signum() > 0)
        || (value instanceof Number real && real.doubleValue() == Double.POSITIVE_INFINITY);
  }

  private BigDecimal timestamp(Fields fields, Field field, String text) {
    TemporalAccessor time;
    try {
      time =
          Iso.FORMAT.parseBest(
              text.replaceFirst(" ", "T").replace(" ", ""),
              OffsetDateTime::from,
              LocalDateTime::from);
    } catch (DateTimeException e) {
      throw fields.unexpected(field, EXPECTED);
    }
    boolean zoned = time instanceof OffsetDateTime;
    agree(fields, field, zoned ? "a time with an offset" : "a time without offset", SECOND_NANOS);
    Instant instant =
        zoned ? Instant.from(time) : LocalDateTime.from(time).toInstant(ZoneOffset.UTC);
    BigDecimal seconds =
        BigDecimal.valueOf(instant.getEpochSecond()).add(BigDecimal.valueOf(instant.getNano(), 9));
    if (earliest == null || seconds.compareTo(earliest) < 0) {
      earliestDate = (Temporal) time;
    }
    return seconds;
  }

  /** The date from which {@link #nanos} counts; empty if the times are numbers. */
  Optional<Temporal> zero() {
    return Optional.ofNullable(earliestDate);
  }

  private void agree(Fields fields, Field field, String written, long unit) {
    if (notation != null && !notation.equals(written)) {
      throw fields.unexpected(field, notation + ", like the times before it");
    }
    if (notation != null && unit != unitNanos) {
      throw new HistoryException(
          "the names of the time fields imply different units; expected one unit");
    }
    notation = written;
    unitNanos = unit;
  }

  /** Settles the unit once all times are read: the file's, the option's, or the default. */
  void settle(Recording recording) {
    recording.namesTimeUnit = unitNanos > 0;
    if (recording.namesTimeUnit) {
      recording.timeUnit =
          Arrays.stream(TimeUnit.values())
              .filter(it -> it.toNanos(1) == unitNanos)
              .findFirst()
              .orElseThrow();
    } else if (recording.options.timeUnit().isEmpty()) {
      recording.timeUnit = fractions ? TimeUnit.SECONDS : TimeUnit.NANOSECONDS;
    }
    unitNanos = recording.timeUnit.toNanos(1);
  }

  /** A time that {@link #read} returned, once all are read. */
  long nanos(BigDecimal time, int line) {
    BigDecimal since = earliest == null ? time : time.subtract(earliest);
    BigDecimal nanos = since.multiply(BigDecimal.valueOf(unitNanos));
    if (nanos.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) >= 0) {
      throw new HistoryException(
          "a time more than 290 years after the first; expected the unit in the names, as call_ms, or in --time-unit",
          line);
    }
    return nanos.longValue();
  }
}
