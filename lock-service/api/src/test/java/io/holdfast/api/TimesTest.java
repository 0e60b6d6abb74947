package io.holdfast.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimesTest {
  @Test
  void theCheckerHasTheSameGrammarOfLengths() throws Exception {
    String source = Files.readString(Path.of("src/main/java/io/holdfast/api/Lengths.java"));
    assertThat(Path.of("../pages/src/main/java/io/holdfast/pages/Lengths.java"))
        .hasContent(source.replace("package io.holdfast.api;", "package io.holdfast.pages;"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "1ms", "15m", "4d18h", "1w1d1h1m1s1ms"})
  void aLengthIsWrittenAsItIsTyped(String text) {
    assertThat(Lengths.format(Lengths.parse(text).orElseThrow().toMillis())).isEqualTo(text);
  }

  @Test
  void everyZoneIsReadInAnyCase() {
    List<String> names = new ArrayList<>(ZoneId.getAvailableZoneIds());
    names.addAll(List.of("Z", "+0200", "-03:30", "UTC+2"));
    for (String name : names) {
      assertThat(Times.zone(name)).isEqualTo(ZoneId.of(name));
      assertThat(Times.zone(name.toLowerCase(Locale.ROOT))).isEqualTo(ZoneId.of(name));
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Times.zone("Berlin"))
        .withMessageStartingWith("zone ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "T01:00:00Z",
        "t01:00z",
        " 03:00:00+02:00",
        "T03:00:00+0200",
        " 03:00:00.000 +0200",
        "T00:30-0030",
        "T03:00+02",
        "T03:00:00+02:00:00"
      })
  void anInstantMayHaveAnyOffsetThatDatePrints(String time) {
    assertThat(Times.instantMillis("at", "2026-03-29" + time))
        .isEqualTo(Instant.parse("2026-03-29T01:00:00Z").toEpochMilli());
  }

  @ParameterizedTest
  @CsvSource({"03:00,PT3H", "3:05,PT3H5M", "23:59:58,PT23H59M58S", "0,PT0S", "4d18h,P4DT18H"})
  void anOffsetIsALengthOrATimeOfDay(String text, Duration offset) {
    assertThat(Times.offsetMillis(text)).isEqualTo(offset.toMillis());
  }

  @ParameterizedTest
  @CsvSource({
    "every, month, use --cron",
    "every, Monthly, use --cron",
    "every, 1M, use --cron",
    "every, 3 months, use --cron",
    "every, 1y, use --cron",
    "every, 0 3 * * *, use --cron",
    "every, @daily, use --cron",
    "every, 03:00, use --offset",
    "offset, 24:00, such as 03:00",
    "at, 03:00, use --offset with --every",
    "period, 1d, use --every",
    "period, 2026-03-29T03:00, with its offset",
    "cron, 15m, use --every"
  })
  void aRefusalPointsToTheRightOption(String field, String text, String advice) {
    Throwable refusal =
        catchThrowable(
            () -> {
              switch (field) {
                case "every", "offset" -> PeriodCalendar.millisOf(field, text);
                case "cron" -> CronCalendar.needsZone(text);
                default -> Times.instantMillis(field, text);
              }
            });
    assertThat(refusal).isInstanceOf(IllegalArgumentException.class);
    assertThat(Times.withOptionNames(refusal.getMessage()))
        .startsWith("--" + field + " ")
        .contains(advice);
  }
}
