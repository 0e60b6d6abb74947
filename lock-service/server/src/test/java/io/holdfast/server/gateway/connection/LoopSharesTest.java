package io.holdfast.server.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LoopSharesTest {
  private static final long MILLI = 1_000_000;
  private static final long READ_MILLIS = 2;

  private final LoopShares shares = new LoopShares(50);
  private long now = 1;
  private long longestRoundMillis;

  /**
   * One thread reads the connections of a greedy client, each as often as it may, and between these
   * rounds that of a modest one.
   *
   * @return the time that went into the greedy ones
   */
  private long workMillis(int connections, long millis, boolean withModest) {
    long[] readAgain = new long[connections];
    long worked = 0;
    long end = now + millis * MILLI;
    while (now < end) {
      if (withModest) {
        assertThat(shares.restNanos("modest", now)).as("of a modest client").isZero();
        shares.used("modest", 10_000, true, now);
      }
      long round = now;
      for (int i = 0; i < connections; i++) {
        if (readAgain[i] <= now) {
          long rest = shares.restNanos("greedy", now);
          if (rest == 0) {
            now += READ_MILLIS * MILLI;
            worked += READ_MILLIS;
            shares.used("greedy", READ_MILLIS * MILLI, true, now);
          }
          readAgain[i] = now + rest;
        }
      }
      longestRoundMillis = Math.max(longestRoundMillis, (now - round) / MILLI);
      now += MILLI / 10;
    }
    return worked;
  }

  @Test
  void aClientHasAllTheTimeWhileNobodyElseIsThere() {
    assertThat(workMillis(1_000, 10_000, false)).isGreaterThan(9_900);
  }

  @Test
  void besideOthersAClientHasItsShareHoweverManyConnectionsItOpens() {
    for (int connections : new int[] {1, 8, 5_000}) {
      now += 60_000 * MILLI;
      assertThat(workMillis(connections, 10_000, true)).isBetween(4_000L, 5_500L);
      assertThat(longestRoundMillis).as("how long the modest one waits").isLessThan(25);
    }
  }

  @Test
  void whatAClientUsedAloneIsNotHeldAgainstItWhenAnotherComes() {
    workMillis(10, 10_000, false);
    shares.restNanos("modest", now);
    assertThat(shares.restNanos("greedy", now)).isZero();
  }

  @Test
  void oneLongReadOfARequestIsNoReasonToRest() {
    shares.restNanos("modest", now);
    shares.restNanos("greedy", now);
    shares.used("greedy", 1_000 * MILLI, true, now);
    assertThat(shares.restNanos("greedy", now)).isZero();
  }

  @Test
  void whoKeepsTheOthersFromBeingReadIsNotTakenToBeAlone() {
    shares.restNanos("modest", now);
    shares.restNanos("greedy", now);
    for (int i = 0; i < 50; i++) {
      now += 100 * MILLI;
      shares.used("greedy", 100 * MILLI, false, now);
    }
    assertThat(shares.restNanos("greedy", now)).isPositive();
  }
}
