package io.holdfast.service.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LatenciesTest {
  private final Latencies latencies = new Latencies();

  @Test
  void nothingHasNoTime() {
    assertThat(latencies.micros(0.5)).isEqualTo(-1);
  }

  @Test
  void theMedianIsRoundedUpByAQuarterAtMost() {
    for (long micros : new long[] {1, 2, 3, 5, 7, 8, 100, 999, 1_000_000, 123_456_789}) {
      latencies.clear();
      latencies.add(micros);
      assertThat(latencies.micros(0.5)).isBetween(micros, micros + Math.max(1, micros / 4 + 1));
    }
  }

  @Test
  void oneInAHundredIsBeyondTheSlowest99() {
    LongStream.range(0, 99).forEach(each -> latencies.add(1_000));
    latencies.add(1_000_000);
    assertThat(latencies.micros(0.99)).isLessThan(1_300);
    assertThat(latencies.micros(1)).isGreaterThanOrEqualTo(1_000_000);
  }
}
