package io.holdfast.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JobCapacityWarningTest {
  @Test
  void aThresholdWarnsAgainOnlyAfterTheUseHasFallenWellBelowIt() {
    JobCapacityWarning warning = new JobCapacityWarning();
    IntStream percents = IntStream.of(0, 79, 80, 79, 81, 99, 100, 99, 101, 90, 102, 74, 82);

    assertThat(percents.filter(used -> warning.at(used).isPresent()))
        .containsExactly(80, 100, 102, 82);
  }
}
