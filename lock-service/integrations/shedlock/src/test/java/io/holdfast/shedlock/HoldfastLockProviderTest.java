package io.holdfast.shedlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.CurrentLease;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LossReason;
import io.holdfast.testing.InMemoryHoldfast;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.Test;

/** What ShedLock's own tests do not ask: loss, death, tokens. */
class HoldfastLockProviderTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final InMemoryHoldfast holdfast = new InMemoryHoldfast();
  private final HoldfastClient client = holdfast.newClient();
  private final HoldfastLockProvider provider = new HoldfastLockProvider(client, "billing/");
  private final HoldfastLockProvider other =
      new HoldfastLockProvider(holdfast.newClient(), "billing/");

  private static LockConfiguration config(String name, Duration atMost, Duration atLeast) {
    return new LockConfiguration(Instant.EPOCH, name, atMost, atLeast);
  }

  private static LockConfiguration report() {
    return config("report", HOUR, Duration.ZERO);
  }

  @Test
  void theLockOfADeadNodeIsFreeAfterTheSessionsTtl() {
    assertThat(provider.lock(report())).isPresent();
    holdfast.cutOff(client);
    holdfast.advance(Duration.ofSeconds(9));
    assertThat(other.lock(report())).isEmpty();
    holdfast.advance(Duration.ofSeconds(2));
    assertThat(other.lock(report())).isPresent();
  }

  @Test
  void aJobKeepsItsLockWhileItsClientClosesAndForLockAtLeastFor() {
    SimpleLock running = provider.lock(report()).orElseThrow();
    CompletableFuture<Void> closed = client.closeAsync();
    holdfast.advance(Duration.ofMinutes(1));
    assertThat(other.lock(report())).isEmpty();
    running.extend(HOUR, Duration.ofMinutes(10)).orElseThrow().unlock();
    assertThat(closed).isCompleted();
    holdfast.advance(Duration.ofMinutes(9));
    assertThat(other.lock(report())).isEmpty();
    holdfast.advance(Duration.ofMinutes(2));
    other.lock(report()).orElseThrow().unlock();
  }

  @Test
  void onlyARunThatFindsItsLockTakenCountsAsSkipped() {
    SimpleLock held = provider.lock(report()).orElseThrow();
    assertThat(other.lock(report())).isEmpty();
    held.unlock();
    assertThat(provider.skipped()).isZero();
    assertThat(other.skipped()).isOne();
  }

  @Test
  void aJobThatHangsLosesItsLockAfterLockAtMostFor() {
    List<LossReason> told = new ArrayList<>();
    assertThat(provider.lock(report())).isPresent();
    CurrentLease.get().onLost(told::add);
    holdfast.advance(HOUR.minusSeconds(1));
    assertThat(other.lock(report())).isEmpty();
    holdfast.advance(Duration.ofSeconds(1));
    assertThat(told).containsExactly(LossReason.HOLD_EXPIRED);
    assertThat(other.lock(report())).isPresent();
  }

  @Test
  void lockAtLeastForIsKeptWhenTheNodeStopsAfterItsJob() {
    provider.lock(config("report", HOUR, HOUR)).orElseThrow().unlock();
    client.close();
    holdfast.advance(HOUR.minusMinutes(1));
    assertThat(other.lock(report())).isEmpty();
    holdfast.advance(Duration.ofMinutes(1));
    assertThat(other.lock(report())).isPresent();
  }

  @Test
  void theJobSeesItsTokenAndTheExceptionOfAJobIsNotHiddenByALoss() {
    LockingTaskExecutor executor = new DefaultLockingTaskExecutor(provider);
    List<Long> tokens = new ArrayList<>();
    Runnable job =
        () -> {
          Lease lease = CurrentLease.get();
          assertThat(lease.lock()).isEqualTo("billing/report");
          tokens.add(lease.token());
          holdfast.expire(lease.session());
          throw new IllegalArgumentException("the job's own");
        };
    assertThatThrownBy(() -> executor.executeWithLock(job, report())).hasMessage("the job's own");
    assertThatThrownBy(() -> executor.executeWithLock(job, report())).hasMessage("the job's own");
    assertThat(tokens).containsExactly(1L, 2L);
  }

  @Test
  void nestedJobsSeeTheInnermostLeaseAndAThreadWithoutAJobNone() {
    CompletableFuture.runAsync(this::nest, task -> new Thread(task).start()).join();
  }

  private void nest() {
    SimpleLock outer = provider.lock(report()).orElseThrow();
    SimpleLock inner = provider.lock(config("part", HOUR, Duration.ZERO)).orElseThrow();
    assertThat(CurrentLease.get().lock()).isEqualTo("billing/part");
    Optional<SimpleLock> extended = inner.extend(HOUR, Duration.ZERO);
    assertThat(CurrentLease.get().lock()).isEqualTo("billing/part");
    extended.orElseThrow().unlock();
    assertThat(CurrentLease.get().lock()).isEqualTo("billing/report");
    outer.unlock();
    assertThatThrownBy(CurrentLease::get)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("not running under a lease");
  }

  @Test
  void durationsBeyondTheBoundsAreRefusedBeforeTheLockIsTaken() throws Exception {
    assertThatThrownBy(() -> provider.lock(config("report", Duration.ofDays(366), HOUR)))
        .hasMessageContaining("lockAtMostFor of 'report'");
    Duration overADay = Duration.ofDays(1).plusMillis(1);
    assertThatThrownBy(() -> provider.lock(config("report", overADay, overADay)))
        .hasMessageContaining("lockAtLeastFor of 'report'");
    assertThat(client.lock("billing/report").tryAcquire().orElseThrow().token()).isEqualTo(1);
    provider.lock(config("most", Duration.ofDays(365), Duration.ofDays(1))).orElseThrow().unlock();
  }

  @Test
  void anExtensionBeyondTheBoundsLeavesALockThatCanBeUnlocked() {
    SimpleLock lock = provider.lock(report()).orElseThrow();
    assertThatThrownBy(() -> lock.extend(Duration.ofDays(7), Duration.ofDays(6)))
        .hasMessageContaining("lockAtLeastFor");
    lock.unlock();
    other.lock(report()).orElseThrow().unlock();
  }

  @Test
  void aFailedExtensionLeavesNoLeaseOnTheThread() throws Exception {
    SimpleLock lock = provider.lock(config("extended", HOUR, Duration.ZERO)).orElseThrow();
    holdfast.newClient().forceRelease("billing/extended");
    assertThat(lock.extend(HOUR, Duration.ZERO)).isEmpty();
    assertThat(CurrentLease.of("billing/extended")).isEmpty();
  }

  @Test
  void anyTextNamesAJob() {
    LockConfiguration job = config("https://example.org/feed", HOUR, Duration.ZERO);
    SimpleLock lock = provider.lock(job).orElseThrow();
    assertThat(other.lock(job)).isEmpty();
    lock.unlock();
  }

  @Test
  void anInterruptedThreadRunsNoJob() {
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> provider.lock(report())).isInstanceOf(LockException.class);
    assertThat(Thread.interrupted()).isTrue();
    assertThat(other.lock(report())).isPresent();
  }
}
