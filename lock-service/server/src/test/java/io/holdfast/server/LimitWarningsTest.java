package io.holdfast.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.service.metrics.LimitRefusals;
import io.holdfast.service.metrics.LimitUse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LimitWarningsTest {
  private static final long SECOND = 1_000_000_000;

  private final List<String> log = new ArrayList<>();
  private final LimitWarnings warnings = new LimitWarnings(log::add);

  @Test
  void refusalsAreSummedUpOnceAMinuteAndHideNoOtherLimit() {
    for (int second = 0; second < 300; second++) {
      warnings.refused(
          new LimitRefusals("locks", Math.min(second + 1, 30), "a", "full"), second * SECOND);
      warnings.refused(new LimitRefusals("sessions", 1, "b", "full"), second * SECOND);
    }

    assertThat(log)
        .containsExactly(
            "1 request(s) refused with limit-exceeded (locks), the last from client a: full",
            "1 request(s) refused with limit-exceeded (sessions), the last from client b: full",
            "29 request(s) refused with limit-exceeded (locks), the last from client a: full");
  }

  @Test
  void aNearlyFullShareIsLoggedEveryTenMinutes() {
    for (int second = 0; second <= 600; second++) {
      warnings.used(
          new LimitUse("locks", "the cluster", 79, 100),
          new LimitUse("locks", "client a", 40, 50),
          second * SECOND);
    }

    assertThat(log)
        .hasSize(2)
        .allMatch(it -> it.startsWith("client a uses 80% of its share of the limit on locks"));
  }
}
