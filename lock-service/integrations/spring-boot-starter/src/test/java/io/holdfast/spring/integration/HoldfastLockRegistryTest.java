package io.holdfast.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.LeaseLostException;
import io.holdfast.testing.InMemoryHoldfast;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * The situations of Spring Integration's tests for its ZooKeeper registry, asked of ours. Those
 * about a cache of locks became one: there is no cache.
 */
@Timeout(60)
class HoldfastLockRegistryTest {
  private static final Executor OTHER_THREAD = task -> new Thread(task, "other").start();
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final InMemoryHoldfast holdfast = new InMemoryHoldfast();
  private final HoldfastClient client = holdfast.newClient();
  private final HoldfastLockRegistry registry = new HoldfastLockRegistry(client, "si/");
  private final HoldfastLockRegistry elsewhere =
      new HoldfastLockRegistry(holdfast.newClient(), "si/");

  private static CompletableFuture<Void> onOtherThread(Runnable task) {
    return CompletableFuture.runAsync(task, OTHER_THREAD);
  }

  private void assertFree(String key) {
    RegistryLock lock = elsewhere.obtain(key);
    assertThat(lock.tryLock()).as(key + " is free").isTrue();
    lock.unlock();
  }

  @Test
  void locksAndUnlocksAgainAndAgain() throws Exception {
    for (int i = 0; i < 10; i++) {
      RegistryLock lock = registry.obtain("orders");
      lock.lock();
      assertThat(elsewhere.obtain("orders").tryLock()).isFalse();
      lock.unlock();
      lock.lockInterruptibly();
      lock.unlock();
      assertThat(lock.tryLock()).isTrue();
      lock.unlock();
    }
    assertFree("orders");
  }

  @Test
  void isReentrantThroughEachObjectForTheKey() throws Exception {
    RegistryLock outer = registry.obtain("orders");
    outer.lock();
    registry.obtain("orders").lockInterruptibly();
    registry.obtain("orders").unlock();
    assertThat(elsewhere.obtain("orders").tryLock()).isFalse();
    outer.unlock();
    assertFree("orders");
  }

  @Test
  void twoKeysAreTwoLocks() {
    registry.obtain("orders").lock();
    assertFree("invoices");
    registry.obtain("orders").unlock();
  }

  @Test
  void anotherThreadDoesNotGetTheLockAndCannotUnlockIt() {
    RegistryLock lock = registry.obtain("orders");
    lock.lock();
    onOtherThread(() -> assertThat(registry.obtain("orders").tryLock()).isFalse()).join();
    assertThatThrownBy(() -> onOtherThread(lock::unlock).join())
        .isInstanceOf(CompletionException.class)
        .hasCauseInstanceOf(IllegalMonitorStateException.class);
    assertThat(lock.lease().isValid()).isTrue();
    lock.unlock();
  }

  @Test
  void aThreadThatWaitsGetsTheLockAlsoFromAnotherRegistry() {
    for (HoldfastLockRegistry next : List.of(registry, elsewhere)) {
      RegistryLock lock = registry.obtain("orders");
      lock.lock();
      CompletableFuture<Void> waiting =
          onOtherThread(
              () -> {
                next.obtain("orders").lock();
                next.obtain("orders").unlock();
              });
      while (client.reads().lockAsync("si/orders").join().waiting() == 0) {
        Thread.onSpinWait();
      }
      assertThat(waiting).isNotDone();
      lock.unlock();
      waiting.join();
    }
  }

  @Test
  void manyThreadsTakeManyLocksAndNothingIsLeftToExpire() {
    CompletableFuture.allOf(
            IntStream.range(0, 50)
                .mapToObj(
                    i ->
                        CompletableFuture.runAsync(
                            () -> {
                              Lock lock = registry.obtain("orders:" + i % 17);
                              lock.lock();
                              lock.unlock();
                            }))
                .toArray(CompletableFuture[]::new))
        .join();
    registry.expireUnusedOlderThan(0);
    IntStream.range(0, 17).forEach(i -> assertFree("orders:" + i));
  }

  @Test
  void withoutTheServiceNothingIsLockedAndWithItAgainAllGoesOn() throws Exception {
    try (InMemoryHoldfast service = InMemoryHoldfast.inRealTime();
        HoldfastClient user = service.newClient(options -> options.sessionTtl(MINUTE))) {
      HoldfastLockRegistry locks = new HoldfastLockRegistry(user, "");
      locks.obtain("orders").lock();
      service.cutOff(user);
      assertThatThrownBy(() -> locks.obtain("invoices").tryLock(10, TimeUnit.MILLISECONDS))
          .isInstanceOf(HoldfastException.class);
      service.heal(user);
      locks.obtain("invoices").lock();
      assertThat(locks.obtain("orders").lease().isValid()).as("still held").isTrue();
      locks.obtain("invoices").unlock();
      locks.obtain("orders").unlock();
    }
  }

  @Test
  void aTimeToLiveEndsTheHoldUnlessItIsRenewed() throws Exception {
    RegistryLock lock = registry.obtain("orders");
    lock.lock(MINUTE);
    holdfast.advance(MINUTE.minusSeconds(1));
    registry.renewLock("orders", MINUTE);
    holdfast.advance(MINUTE.minusSeconds(1));
    assertThat(lock.lease().isValid()).isTrue();
    holdfast.advance(Duration.ofSeconds(1));
    assertFree("orders");
    assertThatThrownBy(() -> registry.renewLock("orders"))
        .isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class);

    assertThat(lock.tryLock(Duration.ZERO, MINUTE)).isTrue();
    registry.renewLock("orders");
    holdfast.advance(MINUTE.multipliedBy(60));
    assertThat(lock.lease().isValid()).as("held until it is unlocked").isTrue();
    lock.unlock();
    assertThatThrownBy(() -> registry.renewLock("orders"))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void aTimeToLiveOutOfRangeLeavesTheLockFree() {
    assertThatThrownBy(() -> registry.obtain("orders").lock(Duration.ofSeconds(-1)))
        .isInstanceOf(IllegalArgumentException.class);
    assertFree("orders");
  }

  @Test
  void anyTextAndAnyArrayIsAKeyButAnIdentityIsNot() {
    for (String key :
        List.of("/data/a.csv", "https://shop.example/7", "q83v//8=", "a/", "", "x".repeat(600))) {
      RegistryLock lock = registry.obtain(key);
      lock.lock();
      assertThat(lock.lease().lock()).startsWith("si/");
      assertThat(elsewhere.obtain(key).tryLock()).isFalse();
      assertFree(key + "x");
      lock.unlock();
    }
    registry.obtain(new byte[] {4, 2}).lock();
    assertThat(elsewhere.obtain(new byte[] {4, 2}).tryLock()).isFalse();
    assertThatThrownBy(() -> registry.obtain(new Object())).hasMessageContaining("identity");
  }

  @Test
  void aTimeToLiveOutOfRangeIsRefusedWithoutWaitingForTheLock() {
    elsewhere.obtain("orders").lock();
    assertThatThrownBy(() -> registry.obtain("orders").tryLock(Duration.ZERO, Duration.ofDays(366)))
        .hasMessageContaining("ttl must be");
  }

  @Test
  void anInterruptIsNoticedOnReentry() {
    RegistryLock lock = registry.obtain("orders");
    lock.lock();
    Thread.currentThread().interrupt();
    assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> lock.tryLock(1, TimeUnit.SECONDS))
        .isInstanceOf(InterruptedException.class);
    lock.unlock();
    assertFree("orders");
  }

  @Test
  void withARenewalSchedulerALockOutlastsItsTimeToLive() throws Exception {
    RegistryLock obtainedBefore = registry.obtain("a");
    registry.setRenewalTaskScheduler(new ThreadPoolTaskScheduler());
    obtainedBefore.lock(MINUTE);
    assertThat(registry.obtain("b").tryLock(MINUTE, MINUTE)).isTrue();
    registry.obtain("c").lock();
    registry.renewLock("c", MINUTE);
    holdfast.advance(MINUTE.multipliedBy(3));

    for (String key : List.of("a", "b", "c")) {
      assertThat(elsewhere.obtain(key).tryLock()).as(key).isFalse();
      registry.obtain(key).unlock();
      assertFree(key);
    }
  }
}
