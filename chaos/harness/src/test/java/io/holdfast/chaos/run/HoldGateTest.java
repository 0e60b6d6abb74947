package io.holdfast.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.driver.Expiry;
import io.holdfast.chaos.hold.Holds;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.workload.Leases;
import io.holdfast.chaos.workload.Overdue;
import io.holdfast.chaos.workload.OverdueLocks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Holds that never settle, on a clock that advances by 20 s whenever they are asked. */
class HoldGateTest {
  private long nowMillis;

  private final FakeGrants grants = new FakeGrants(() -> nowMillis);
  private final Recovery recovery = grants.recovery(new FakeCluster(3));
  private final Leases leases = new Leases(Duration.ofSeconds(3), Expiry.PROMPT);
  private final List<String> lines = new ArrayList<>();

  @Test
  void serviceThatNeverGrantedIsWaitedForOnlyOnce() throws InterruptedException {
    assertThat(waitsSeconds()).containsExactly(60L, 20L, 20L, 20L);
  }

  @Test
  void slowServiceGetsTheFullWaitAgainButNotForEver() throws InterruptedException {
    grants.lastMillis = 0;
    assertThat(waitsSeconds()).containsExactly(60L, 60L, 60L, 20L);
  }

  @Test
  void outageIsLeftToTheDeadlineForRecovery() throws InterruptedException {
    grants.lastMillis = 0;
    nowMillis = 1;
    recovery.faultBegan();
    recovery.faultEnded(Scope.MACHINE);

    new HoldGate(new Unsettled(), () -> nowMillis, recovery, 60_000).awaitSettled(() -> false);

    assertThat(nowMillis).isGreaterThan(recovery.limitMillis());
  }

  @Test
  void onceALockIsStuckNoFaultWaitsForLong() throws InterruptedException {
    grants.lastMillis = 0;
    Overdue.ask(leases, "a", 0, Duration.ofHours(1));

    assertThat(waitsSeconds()).containsExactly(40L, 20L, 20L, 20L);
    assertThat(lines).containsExactly("lock a seems stuck, so the run waits for no other");
  }

  private List<Long> waitsSeconds() throws InterruptedException {
    HoldGate gate = new HoldGate(new Unsettled(), () -> nowMillis, recovery, 60_000);
    gate.watch(new OverdueLocks(List.of(leases), () -> nowMillis), lines::add);
    List<Long> waits = new ArrayList<>();
    while (waits.size() < 4) {
      long began = nowMillis;
      gate.awaitSettled(() -> false);
      waits.add((nowMillis - began) / 1_000);
    }
    return waits;
  }

  private final class Unsettled implements Holds {
    @Override
    public boolean prepare(Optional<String> endsHoldsWhy) {
      return false;
    }

    @Override
    public Optional<Span> join(Optional<String> endsHoldsWhy, boolean late) {
      return Optional.empty();
    }

    @Override
    public boolean isSettled() {
      nowMillis += 20_000;
      return false;
    }
  }
}
