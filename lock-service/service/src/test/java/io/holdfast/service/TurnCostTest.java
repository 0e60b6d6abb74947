package io.holdfast.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixtures.Steps;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The longest turn of the event loop takes no more steps in a much larger state. */
@Tag("slow")
class TurnCostTest {
  /** Each walk checks its own result. */
  @Test
  void walksOfSeveralSlicesComplete() {
    assertThat(new StateWalks.Sliced().apply(1_200)).containsKey("new leader");
  }

  @Test
  @Tag("nightly")
  void noWalkOverTheStateLengthensATurn() throws ReflectiveOperationException {
    compare(StateWalks.Sliced.class, 2_500, 25_000);
  }

  /** Rankings, lists of jobs and the gauges stop at 20,000 records. */
  @Test
  @Tag("nightly")
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void neitherDoTheWalksThatStopAtAFixedCount() throws ReflectiveOperationException {
    compare(StateWalks.Capped.class, 20_000, 60_000);
  }

  private static void compare(Class<?> measurement, int size, int largeSize)
      throws ReflectiveOperationException {
    @SuppressWarnings("unchecked")
    IntFunction<Map<String, Long>> walks =
        (IntFunction<Map<String, Long>>)
            Steps.counted(measurement, "io.holdfast.locks.", "io.holdfast.service.")
                .getConstructor()
                .newInstance();
    Map<String, Long> small = walks.apply(size);
    Map<String, Long> large = walks.apply(largeSize);
    // The margin is for the depth of trees and heaps, and for walks that share a turn.
    assertThat(small)
        .isNotEmpty()
        .allSatisfy((walk, steps) -> assertThat(large.get(walk)).as(walk).isLessThan(2 * steps));
  }
}
