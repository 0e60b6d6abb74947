package io.holdfast.chaos.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.conformance.Convergence.Hold;
import io.holdfast.client.HoldMode;
import io.holdfast.client.LockInfo;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ConvergenceTest {
  private static final Set<Hold> SEVEN = Set.of(new Hold("a", 7));
  private static final Convergence IDLE = new Convergence(Set.of(), Set.of(), List.of());

  private static LockInfo lock(int waiting, LockInfo.Holder... holders) {
    return new LockInfo("a", 0, 7, List.of(holders), List.of(), waiting, Optional.empty(), 1);
  }

  private static LockInfo.Holder holder(String owner, long token, boolean cached) {
    return new LockInfo.Holder(
        1, owner, token, HoldMode.EXCLUSIVE, 1, Duration.ZERO, false, cached);
  }

  @Test
  void leaseWithItsHoldAndWaitWithItsCallAgree() {
    Convergence client = new Convergence(SEVEN, Set.of(), List.of("a"));

    assertThat(client.difference(lock(1, holder("tested", 7, false)))).isEmpty();
    assertThat(IDLE.difference(lock(0, holder(Convergence.RIVAL, 7, false)))).isEmpty();
  }

  @Test
  void holdWithoutLeaseIsToldApartFromForgottenRelease() {
    LockInfo held = lock(0, holder("tested", 7, false));

    assertThat(IDLE.difference(held).orElseThrow()).contains("has no lease");
    assertThat(new Convergence(Set.of(), SEVEN, List.of()).difference(held).orElseThrow())
        .contains("repeat a release");
  }

  @Test
  void leaseBesideRivalIsReported() {
    Convergence client = new Convergence(SEVEN, Set.of(), List.of());

    assertThat(client.difference(lock(0, holder(Convergence.RIVAL, 8, false))).orElseThrow())
        .contains("no such hold");
  }

  @Test
  void cachedHoldIsExcusedOnlyWhileNobodyWaits() {
    Convergence client = new Convergence(Set.of(), SEVEN, List.of("a"));

    assertThat(IDLE.difference(lock(0, holder("tested", 7, true)))).isEmpty();
    assertThat(client.difference(lock(1, holder("tested", 7, true)))).isPresent();
  }

  @Test
  void waitWithoutCallAndCallForFreeLockAreReported() {
    assertThat(IDLE.difference(lock(1, holder(Convergence.RIVAL, 7, false)))).isPresent();
    assertThat(new Convergence(Set.of(), Set.of(), List.of("a")).difference(lock(0))).isPresent();
  }

  @Test
  void onlyHigherCountIsGrowth() {
    Footprint first = new Footprint(Map.of("threads", 5L, "descriptors", 9L));

    assertThat(new Footprint(Map.of("threads", 4L, "descriptors", 9L)).growthSince(first))
        .isEmpty();
    assertThat(new Footprint(Map.of("threads", 4L, "descriptors", 10L)).growthSince(first))
        .contains("10 descriptors, up from 9");
  }
}
