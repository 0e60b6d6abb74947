package io.holdfast.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RefusalsTest {
  private static final long SECOND = 1_000_000_000L;

  private final Refusals refusals = new Refusals();

  @Test
  void namesTheLockThatHasBeenRefusedForLongest() {
    refusals.asked("b", 0, 20 * SECOND);
    refusals.asked("a", SECOND, 20 * SECOND);

    assertThat(refusals.longerThan(6 * SECOND, 6 * SECOND)).isEmpty();
    assertThat(refusals.longerThan(6 * SECOND, 9 * SECOND)).contains("b");
    refusals.held("b");
    assertThat(refusals.longerThan(6 * SECOND, 9 * SECOND)).contains("a");
  }

  @Test
  void timeBeginsAgainForALockThatWasGivenUp() {
    refusals.asked("a", 0, 0);
    refusals.asked("a", 10 * SECOND, 0);

    assertThat(refusals.longerThan(6 * SECOND, 11 * SECOND)).isEmpty();
  }

  @Test
  void forgetsLocksThatWereGivenUpEvenIfNobodyLooks() {
    for (int lock = 0; lock < 20_000; lock++) {
      refusals.asked("lock-" + lock, lock * SECOND / 100, 0);
    }

    assertThat(refusals.size()).isBetween(300, 1_024);
  }
}
