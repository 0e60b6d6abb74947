package io.holdfast.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WarmUpTest {
  private static final Load MANY = new Load.Pairs(64, 64);
  private static final Load ONE = new Load.Pairs(16, 1);

  private final WarmUp warmUp = new WarmUp();

  @Test
  void noiseAroundALevelEndsIt() {
    add(MANY, 500, 1_000, 1_030, 700);
    assertThat(warmUp.isRising()).isTrue();

    add(MANY, 1_010);
    assertThat(warmUp.isRising()).isFalse();
  }

  @Test
  void smallRisesAddUp() {
    add(MANY, 1_000, 1_020, 1_040, 1_060, 1_080, 1_100);

    assertThat(warmUp.isRising()).isTrue();
  }

  @Test
  void everyLoadMustBeLevel() {
    add(MANY, 1_000, 1_000, 1_000, 1_000);
    add(ONE, 100, 100, 100, 200);

    assertThat(warmUp).hasToString("24, still rising");
  }

  private void add(Load load, double... rates) {
    for (double rate : rates) {
      warmUp.add(load, rate);
    }
  }
}
