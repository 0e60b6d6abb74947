package io.holdfast.cli.text;

import java.util.function.Function;
import java.util.function.LongFunction;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads an option that has a unit of its own, such as {@code --seconds}: either a plain number of
 * that unit, or a {@link Durations#parse duration}.
 */
public abstract class InUnits<T> implements ITypeConverter<T> {
  private final Function<String, T> ofNumber;
  private final LongFunction<T> ofMillis;

  private InUnits(Function<String, T> ofNumber, LongFunction<T> ofMillis) {
    this.ofNumber = ofNumber;
    this.ofMillis = ofMillis;
  }

  @Override
  public T convert(String text) {
    try {
      return ofNumber.apply(text);
    } catch (NumberFormatException notPlain) {
      return ofMillis.apply(Durations.parse(text).toMillis());
    }
  }

  /** To Java, {@code 1d} is the number 1. */
  private static double decimal(String text) {
    if (text.strip().matches(".*[dD]")) {
      throw new NumberFormatException(text);
    }
    return Double.parseDouble(text);
  }

  private static int whole(long millis, long unitMillis, String units) {
    if (millis % unitMillis != 0 || millis / unitMillis > Integer.MAX_VALUE) {
      throw new TypeConversionException(
          "%s is not a whole number of %s up to %d"
              .formatted(Durations.exact(millis), units, Integer.MAX_VALUE));
    }
    return (int) (millis / unitMillis);
  }

  /** Milliseconds, which may have a fraction. */
  public static final class Millis extends InUnits<Double> {
    public Millis() {
      super(InUnits::decimal, millis -> (double) millis);
    }
  }

  /** Milliseconds. */
  public static final class WholeMillis extends InUnits<Long> {
    public WholeMillis() {
      super(Long::valueOf, millis -> millis);
    }
  }

  /** Seconds. */
  public static final class WholeSeconds extends InUnits<Integer> {
    public WholeSeconds() {
      super(Integer::valueOf, millis -> whole(millis, 1_000, "seconds"));
    }
  }

  /** Minutes, which may have a fraction. */
  public static final class Minutes extends InUnits<Double> {
    public Minutes() {
      super(InUnits::decimal, millis -> millis / 60_000.0);
    }
  }

  /** Minutes. */
  public static final class WholeMinutes extends InUnits<Integer> {
    public WholeMinutes() {
      super(Integer::valueOf, millis -> whole(millis, 60_000, "minutes"));
    }
  }
}
