package io.holdfast.cli.text;

import io.holdfast.api.Lengths;
import java.time.Duration;
import java.util.StringJoiner;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads durations such as {@code 500ms}, {@code 10s}, {@code 2m}, {@code 1h}. */
public final class Durations implements ITypeConverter<Duration> {
  /** Stands for a wait without an end. */
  public static final Duration FOREVER = Duration.ofSeconds(Long.MAX_VALUE);

  @Override
  public Duration convert(String text) {
    return text.equalsIgnoreCase("forever") ? FOREVER : parse(text);
  }

  /**
   * A {@link Lengths length of time}.
   *
   * @throws TypeConversionException if it is none
   */
  public static Duration parse(String text) {
    return Lengths.parse(text)
        .orElseThrow(
            () ->
                new TypeConversionException(
                    "'"
                        + text
                        + "' is not a duration: write a number with a unit, as in 500ms, 10s, 2m, 1h30m, 1d"));
  }

  /**
   * Writes a duration for people, rounded down, in the largest unit of which it has at least two.
   */
  public static String rounded(Duration time) {
    if (time.toMinutes() < 2) {
      return time.toSeconds() + " s";
    }
    if (time.toHours() < 2) {
      return time.toMinutes() + " min";
    }
    return time.toDays() < 2 ? time.toHours() + " h" : time.toDays() + " days";
  }

  /** Writes a duration for people, exactly: {@code 24 h}, {@code 1 min 30 s}, {@code 500 ms}. */
  public static String exact(long millis) {
    Duration time = Duration.ofMillis(millis);
    long[] parts = {
      time.toHours(), time.toMinutesPart(), time.toSecondsPart(), time.toMillisPart()
    };
    String[] units = {"h", "min", "s", "ms"};
    StringJoiner text = new StringJoiner(" ").setEmptyValue("0 s");
    for (int i = 0; i < parts.length; i++) {
      if (parts[i] != 0) {
        text.add(parts[i] + " " + units[i]);
      }
    }
    return text.toString();
  }

  public static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  /** The value of {@code waitMillis} in a request. */
  public static long waitMillis(Duration wait) {
    return wait.equals(FOREVER) ? -1 : wait.toMillis();
  }
}
