package io.holdfast.service.context;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AppliedTimesTest {
  private final AppliedTimes times = new AppliedTimes();

  private void note(long index, long atMillis) {
    times.note(index, TimeUnit.MILLISECONDS.toNanos(atMillis));
  }

  private long millisSince(long index, long atMillis) {
    return times.millisSince(index, TimeUnit.MILLISECONDS.toNanos(atMillis));
  }

  @Test
  void whatThisPeerDidNotSeeIsHeldSinceItBeganToLook() {
    note(1_000, 5_000);
    assertThat(millisSince(1, 9_000)).isEqualTo(4_000);
    assertThat(millisSince(1_001, 9_000)).isZero();
  }

  @Test
  void aTimeIsNeverTooLongAndSeldomMuchTooShort() {
    int seconds = 100_000;
    for (int second = 1; second <= seconds; second++) {
      note(second, second * 1_000L);
    }
    for (int second = 1; second <= seconds; second += 37) {
      long truth = (seconds - second) * 1_000L;
      long told = millisSince(second, seconds * 1_000L);
      assertThat(told).isLessThanOrEqualTo(truth);
      assertThat(told).isGreaterThanOrEqualTo(truth * 9 / 10 - 1_000);
    }
  }
}
