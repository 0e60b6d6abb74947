package io.holdfast.cli.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimetableTest {
  private static final long SECOND_NANOS = 1_000_000_000;

  @Test
  void pairsWithinHalfAMillisecondAreDueTogetherAndNeverAfterTheirExactTime() {
    Timetable timetable = Timetable.even(5_000, 2);

    assertThat(LongStream.range(0, 6).map(pair -> timetable.nextNanos((int) pair % 2, 0)))
        .containsExactly(0L, 0L, 0L, 500_000L, 500_000L, 1_000_000L);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 7, 7_501, 1_000_000})
  void theRateIsStillExactAfterADay(long rate) {

    long day = 86_400;

    assertThat(Timetable.evenNanos(day * rate - 1, (double) rate)).isLessThan(day * SECOND_NANOS);
    assertThat(Timetable.evenNanos(day * rate, (double) rate)).isEqualTo(day * SECOND_NANOS);
  }
}
