package io.holdfast.cli.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.PeriodCalendar;
import io.holdfast.api.Times;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationsTest {
  private static final Pattern RELEASED_PART =
      Pattern.compile("\\G(\\d{1,11})\\s?(ms|[smhdw])\\s?");
  private static final Map<String, Long> UNITS =
      Map.of(
          "ms",
          1L,
          "s",
          1_000L,
          "m",
          60_000L,
          "h",
          3_600_000L,
          "d",
          86_400_000L,
          "w",
          604_800_000L);

  private final Random random = new Random(1);

  @Test
  void whatEitherReleasedGrammarAcceptsMeansTheSameInEveryOption() {
    int durations = 0;
    int periods = 0;
    for (int draw = 0; draw < 30_000; draw++) {
      String text = drawText();
      durations += assertMeans(text, releasedDuration(text));
      periods += assertMeans(text, releasedPeriod(text));
    }
    assertThat(durations).isGreaterThan(2_000);
    assertThat(periods).isGreaterThan(2_000);
  }

  private static int assertMeans(String text, Optional<Duration> released) {
    if (released.isEmpty()) {
      return 0;
    }
    long millis = released.get().toMillis();
    assertThat(new Durations().convert(text)).as(text).hasMillis(millis);
    assertThat(Times.offsetMillis(text)).as(text).isEqualTo(millis);
    if (text.endsWith("M")) {
      assertThatThrownBy(() -> PeriodCalendar.millisOf("every", text))
          .hasMessageContaining("month");
    } else {
      assertThat(PeriodCalendar.millisOf("every", text)).as(text).isEqualTo(millis);
    }
    return 1;
  }

  private String drawText() {
    if (random.nextInt(50) == 0) {
      return oneOf("0", "minute", "Hour", " day ", "WEEK", "999999999999h");
    }
    StringBuilder text = new StringBuilder(oneOf("", "", "", " ", "0"));
    do {
      text.append(random.nextLong(1L << random.nextInt(1, random.nextBoolean() ? 8 : 42)))
          .append(oneOf("", "", "", " ", "\t"))
          .append(oneOf("ms", "s", "m", "h", "d", "w", "MS", "S", "M", "H", ""))
          .append(oneOf("", "", "", " ", "\n"));
    } while (random.nextBoolean());
    return text.toString();
  }

  private String oneOf(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  /** How ebe6e567 reads --wait and its like. */
  private static Optional<Duration> releasedDuration(String given) {
    String text = given.equals("0") ? "0s" : given.toLowerCase(Locale.ROOT);
    if (!text.matches("\\d{1,12}(ms|s|m|h)")) {
      return Optional.empty();
    }
    return Optional.of(
        text.endsWith("ms")
            ? Duration.ofMillis(Long.parseLong(text.substring(0, text.length() - 2)))
            : Duration.parse("PT" + text));
  }

  /** How ebe6e567 reads --every and --offset, which end at 366 days. */
  private static Optional<Duration> releasedPeriod(String given) {
    String text =
        Map.of("minute", "1m", "hour", "1h", "day", "1d", "week", "1w")
            .getOrDefault(given.strip().toLowerCase(Locale.ROOT), given.strip());
    Matcher part = RELEASED_PART.matcher(text);
    Duration sum = Duration.ZERO;
    int end = 0;
    while (part.find()) {
      sum =
          sum.plus(
              Duration.ofMillis(UNITS.get(part.group(2)))
                  .multipliedBy(Long.parseLong(part.group(1))));
      end = part.end();
    }
    return end < text.length() || sum.toDays() > 366 ? Optional.empty() : Optional.of(sum);
  }

  @Test
  void aPrintedDurationCanBeTypedIn() {
    for (int draw = 0; draw < 1_000; draw++) {
      long millis = random.nextLong(1L << random.nextInt(40));
      assertThat(Durations.parse(Durations.exact(millis))).hasMillis(millis);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "15min,PT15M",
    "30sec,PT30S",
    "2 Days 1 hour,P2DT1H",
    "daily,P1D",
    "hourly,PT1H",
    "weekly,P7D"
  })
  void theUsualSpellingsAreAccepted(String text, Duration length) {
    assertThat(Durations.parse(text)).isEqualTo(length);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "10", "-1s", "1.5h", "1h30", "1month", "1:30", "999999999999w", "forever"})
  void otherTextIsRefused(String text) {
    assertThatThrownBy(() -> Durations.parse(text)).hasMessageContaining("is not a duration");
  }

  @Test
  void anOptionWithAUnitOfItsOwnTakesANumberOrADuration() {
    assertThat(new InUnits.WholeSeconds().convert("-1")).isEqualTo(-1);
    assertThat(new InUnits.WholeSeconds().convert("2min")).isEqualTo(120);
    assertThat(new InUnits.WholeMinutes().convert("1h30m")).isEqualTo(90);
    assertThat(new InUnits.WholeMillis().convert("2s")).isEqualTo(2_000);
    assertThat(new InUnits.Millis().convert("1s")).isEqualTo(1_000);
    assertThat(new InUnits.Minutes().convert("0.5")).isEqualTo(0.5);
    assertThat(new InUnits.Minutes().convert("1d")).isEqualTo(1_440);
    assertThatThrownBy(() -> new InUnits.WholeSeconds().convert("1500ms"))
        .hasMessageStartingWith("1 s 500 ms is not a whole number of seconds");
  }
}
