package io.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.ClientClosedException;
import io.holdfast.client.DeadlockException;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.Force;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.LockChange;
import io.holdfast.client.LockInfo;
import io.holdfast.client.LockObserver;
import io.holdfast.client.LockSummary;
import io.holdfast.client.LossReason;
import io.holdfast.client.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Cached locks between real clients and the real service, on a clock that the test moves. */
@Timeout(60)
class CachedLockTest {
  private final InMemoryHoldfast holdfast = new InMemoryHoldfast();
  private final HoldfastClient client = holdfast.newClient();
  private final HoldfastClient rival = holdfast.newClient();
  private final DistributedLock lock = client.lock("x").cached();

  private static long use(DistributedLock lock) {
    CompletableFuture<Lease> acquiring = lock.acquireAsync();
    assertThat(acquiring).isCompleted();
    try (Lease lease = acquiring.join()) {
      assertThat(lease.isValid()).isTrue();
      return lease.token();
    }
  }

  private List<LockInfo.Holder> holders(String name) throws InterruptedException {
    return rival.reads().lock(name).holders();
  }

  private long heldLocks() throws InterruptedException {
    return rival.reads().locks("", "", 100).rows().stream().filter(LockSummary::cached).count();
  }

  private void advanceMillis(long millis) {
    holdfast.advance(Duration.ofMillis(millis));
  }

  @Test
  void aReleasedLockIsTakenAgainWithoutAMessage() throws Exception {
    Lease first = lock.acquire();
    first.release();
    holdfast.freeze(client);
    Lease second = client.lock("x").cached().acquire();
    first.close();
    assertThat(first.isValid()).isFalse();
    assertThat(first.isReleased()).isTrue();
    assertThat(first.remaining()).isZero();
    assertThat(second.isValid()).isTrue();
    assertThat(second.token()).isEqualTo(first.token());
    assertThat(lock.tryAcquire()).as("the second close of the first lease frees nothing").isEmpty();
    second.release();
    assertThat(lock.<Long, RuntimeException>call(Duration.ZERO, Lease::token))
        .isEqualTo(first.token());
    assertThat(holders("x")).singleElement().matches(LockInfo.Holder::cached);
  }

  @Test
  void aTryOfARivalSucceedsOnAnIdleLockWithAGreaterToken() throws Exception {
    long token = use(lock);
    Lease taken = rival.lock("x").tryAcquire().orElseThrow();
    assertThat(taken.token()).isGreaterThan(token);
    assertThat(lock.tryAcquire()).isEmpty();
    taken.close();
    assertThat(use(lock)).isGreaterThan(taken.token());
  }

  @Test
  void aTryIsRefusedAfterTheRecallWaitIfTheLockStaysInUse() throws Exception {
    Lease lease = lock.acquire();
    CompletableFuture<Optional<Lease>> trying = rival.lock("x").tryAcquireAsync(Duration.ZERO);
    advanceMillis(190);
    assertThat(trying).isNotDone();
    advanceMillis(20);
    assertThat(trying).isCompletedWithValue(Optional.empty());
    assertThat(lease.isValid()).isTrue();
  }

  @Test
  void aTryForSeveralLocksRecallsThemAll() throws Exception {
    use(lock);
    use(client.lock("y").shared().cached());
    assertThat(rival.locks("x", "y", "z").tryAcquire(Duration.ZERO)).isPresent();
  }

  @Test
  void afterARecallNoFurtherLocalLeaseBegins() throws Exception {
    DistributedLock reading = lock.shared();
    Lease first = reading.acquire();
    Lease second = reading.acquire();
    assertThat(second.token()).isEqualTo(first.token());
    CompletableFuture<Lease> writer = rival.lock("x").acquireAsync();
    CompletableFuture<Lease> third = reading.acquireAsync();
    first.close();
    assertThat(writer).isNotDone();
    second.close();
    assertThat(writer).isCompleted();
    assertThat(third).isNotDone();
    writer.join().close();
    assertThat(third).isCompleted();
  }

  @Test
  void aGrantWithAQueueBehindItServesOneLease() throws Exception {
    Lease held = rival.lock("x").acquire();
    CompletableFuture<Lease> first = lock.acquireAsync();
    CompletableFuture<Lease> behind = rival.lock("x").acquireAsync();
    held.close();
    assertThat(holders("x")).singleElement().matches(holder -> !holder.cached());
    CompletableFuture<Lease> second = lock.acquireAsync();
    first.join().close();
    assertThat(behind).isCompleted();
    assertThat(second).isNotDone();
  }

  @Test
  void localWaitersAreServedInOrderWhateverTheirMode() throws Exception {
    Lease held = lock.acquire();
    List<CompletableFuture<Lease>> waiting =
        List.of(lock.acquireAsync(), lock.shared().acquireAsync(), lock.acquireAsync());
    assertThat(rival.reads().lock("x").waiting()).isZero();
    long token = held.token();
    for (int next = 0; next < waiting.size(); next++) {
      assertThat(waiting.subList(next, waiting.size())).noneMatch(CompletableFuture::isDone);
      held.close();
      assertThat(waiting.get(next)).isCompleted();
      held = waiting.get(next).join();
    }
    assertThat(waiting.get(0).join().token()).isEqualTo(token);
  }

  @Test
  void aLongLocalWaitMovesToTheServiceAndKeepsItsOrder() throws Exception {
    Lease held = lock.acquire();
    CompletableFuture<Lease> first = lock.acquireAsync();
    CompletableFuture<Lease> second = lock.acquireAsync();
    advanceMillis(1_100);
    assertThat(rival.reads().lock("x").waiting()).isEqualTo(2);
    held.close();
    assertThat(second).isNotDone();
    first.join().close();
    second.join().close();
    assertThat(use(lock)).as("cached again").isEqualTo(second.join().token());
  }

  @Test
  void aLocalWaitEndsWithItsTimeOrItsCancellation() throws Exception {
    Lease held = lock.acquire();
    CompletableFuture<Optional<Lease>> brief = lock.tryAcquireAsync(Duration.ofMillis(300));
    CompletableFuture<Lease> cancelled = lock.acquireAsync();
    CompletableFuture<Lease> last = lock.acquireAsync();
    advanceMillis(299);
    assertThat(brief).isNotDone();
    advanceMillis(2);
    assertThat(brief).isCompletedWithValue(Optional.empty());
    cancelled.cancel(false);
    held.close();
    assertThat(last).isCompletedWithValueMatching(lease -> lease.token() == held.token());
  }

  @Test
  void anInterruptedThreadGetsNoLease() {
    use(lock);
    Thread.currentThread().interrupt();
    assertThatThrownBy(lock::acquire).isInstanceOf(InterruptedException.class);
    use(lock);
  }

  @Test
  void theSameClientCanTakeTheLockWithoutCaching() throws Exception {
    lock.acquire().close();
    client.lock("x").acquire().close();
    lock.acquire().close();
    assertThat(client.lock("x").shared().tryAcquire()).isPresent();
  }

  @Test
  void noLeaseBeginsOnceTheSessionIsAtRisk() throws Exception {
    use(lock.shared());
    Lease lease = lock.shared().acquire();
    List<String> heard = new ArrayList<>();
    lease.onAtRisk(() -> heard.add("at risk")).onLost(why -> heard.add(why.name()));
    lock.shared().acquire().onAtRisk(() -> heard.add("released")).close();
    holdfast.freeze(client);
    advanceMillis(6_600);
    use(lock.shared());
    advanceMillis(100);
    assertThat(heard).containsExactly("at risk");
    assertThat(lease.isValid()).isTrue();
    assertThat(lock.shared().acquireAsync()).isNotDone();
    advanceMillis(3_000);
    assertThat(heard).containsExactly("at risk", "EXPIRED");
    assertThatThrownBy(lease::release).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void aRecallThatWasLostWithTheConnectionIsRepeated() {
    use(lock);
    holdfast.cutOff(client);
    CompletableFuture<Lease> waiting = rival.lock("x").acquireAsync();
    holdfast.heal(client);
    advanceMillis(2_000);
    assertThat(waiting).isCompleted();
  }

  @Test
  void aForcedReleaseEndsTheLeaseAndEmptiesTheCache() throws Exception {
    long token = use(lock);
    assertThat(rival.forceRelease("x", Force.ALL.now()).holds()).isEqualTo(1);
    Lease lease = lock.acquire();
    assertThat(lease.token()).isGreaterThan(token);
    List<LossReason> losses = new ArrayList<>();
    lease.onLost(losses::add);
    CompletableFuture<Lease> next = lock.acquireAsync();
    rival.forceRelease("x", Force.ALL.now());
    assertThat(losses).containsExactly(LossReason.REVOKED);
    assertThat(lease.isValid()).isFalse();
    assertThat(next).isCompletedWithValueMatching(it -> it.token() > lease.token());
  }

  @Test
  void anIdleLockIsReleasedAfterTheIdleTime() throws Exception {
    DistributedLock brief =
        holdfast.newClient(it -> it.cacheIdleTime(Duration.ofSeconds(2))).lock("x").cached();
    Lease lease = brief.acquire();
    advanceMillis(3_000);
    lease.close();
    advanceMillis(1_900);
    assertThat(holders("x")).hasSize(1);
    advanceMillis(200);
    assertThat(holders("x")).isEmpty();
  }

  @Test
  void theNumberOfCachedLocksIsBounded() throws Exception {
    HoldfastClient small = holdfast.newClient(it -> it.cachedLocksMax(3));

    Lease busy = small.lock("busy").cached().acquire();
    for (int cold = 0; cold < 10; cold++) {
      use(small.lock("cold/" + cold).cached());
      assertThat(heldLocks()).isLessThanOrEqualTo(4);
    }
    assertThat(busy.isValid()).isTrue();
    busy.close();
    assertThat(heldLocks()).isEqualTo(3);
  }

  @Test
  void closingTheClientEndsLeasesAndLocalWaits() throws Exception {
    Lease lease = lock.acquire();
    CompletableFuture<Lease> waiting = lock.acquireAsync();
    use(client.lock("idle").cached());
    client.close();
    assertThat(lease.isValid()).isFalse();
    assertThatThrownBy(waiting::join).hasCauseInstanceOf(ClientClosedException.class);
    assertThatThrownBy(() -> client.lock("idle").cached().acquire())
        .isInstanceOf(ClientClosedException.class);
    assertThat(holders("idle")).isEmpty();
  }

  @Test
  void separateSessionsDoNotShareAHold() throws Exception {
    long token = use(lock);
    try (Session session = client.newSession()) {
      Lease lease = session.lock("x").cached().acquire();
      assertThat(lease.session()).isEqualTo(session.id());
      assertThat(lease.token()).isGreaterThan(token);
    }
  }

  @Test
  void aSharedLeaseKeepsOthersOutUntilItEndsToo() throws Exception {
    Lease lease = lock.acquire();
    Lease share = lease.share();
    lease.close();
    assertThat(lock.tryAcquire()).isEmpty();
    share.close();
    assertThat(use(lock)).isEqualTo(lease.token());
  }

  @Test
  void anIdleCachedLockIsNoPartOfADeadlock() throws Exception {
    use(lock.waiter("a"));
    Lease y = rival.lock("y").waiter("b").acquire();
    CompletableFuture<Lease> wantsY = client.lock("y").waiter("a").acquireAsync();
    assertThat(rival.lock("x").waiter("b").acquireAsync()).isCompleted();
    y.close();
    assertThat(wantsY).isCompleted();
  }

  @Test
  void cachedLocksInUseAreFoundInADeadlock() throws Exception {
    use(lock.waiter("first user"));
    lock.waiter("a").acquire();
    Lease y = rival.lock("y").cached().waiter("b").acquire();
    CompletableFuture<Lease> wantsY = client.lock("y").waiter("a").acquireAsync();
    assertThatThrownBy(() -> rival.lock("x").cached().waiter("b").acquire())
        .isInstanceOf(DeadlockException.class);
    y.close();
    assertThat(wantsY).isCompleted();
  }

  @Test
  void aDeadlockInsideOneClientIsFound() throws Exception {
    DistributedLock other = client.lock("y").cached();
    lock.waiter("a").acquire();
    Lease y = other.waiter("b").acquire();
    CompletableFuture<Lease> wantsY = other.waiter("a").acquireAsync();
    advanceMillis(10);
    CompletableFuture<Lease> wantsX = lock.waiter("b").acquireAsync();
    advanceMillis(1_100);
    assertThat(wantsX).isCompletedExceptionally();
    assertThatThrownBy(wantsX::join).hasCauseInstanceOf(DeadlockException.class);
    y.close();
    assertThat(wantsY).isCompleted();
  }

  @Test
  void aWatchSeesTheHoldAndNotItsUses() throws Exception {
    List<LockChange> changes = new ArrayList<>();
    rival.watchLock("x", changes::add);
    use(lock);
    use(lock);
    assertThat(changes).singleElement().matches(LockChange::cached);
  }

  @Test
  void anObserverSeesEachUse() {
    List<String> seen = new ArrayList<>();
    class Recorder implements LockObserver.Acquire, LockObserver.Hold {
      @Override
      public void ended(LockObserver.Outcome outcome) {
        seen.add(outcome.name());
      }

      @Override
      public LockObserver.Hold held(String name, long token) {
        return this;
      }

      @Override
      public void released() {
        seen.add("released");
      }

      @Override
      public void lost(LossReason why) {
        seen.add("lost");
      }
    }
    HoldfastClient observed =
        holdfast.newClient(it -> it.observer((names, mode) -> new Recorder()));
    use(observed.lock("x").cached());
    use(observed.lock("x").cached());
    observed.close();
    assertThat(seen).containsExactly("GRANTED", "released", "GRANTED", "released");
  }

  @Test
  void optionsThatOutlastALeaseAreRefused() throws Exception {
    Duration second = Duration.ofSeconds(1);
    assertThatThrownBy(() -> lock.semaphore(2))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("a semaphore");
    assertThatThrownBy(() -> client.lock("x").maxHold(second).cached())
        .hasMessageContaining("maxHold");
    Lease lease = lock.acquire();
    assertThatThrownBy(() -> lease.publish("v")).hasMessageContaining("publish does not work");
    assertThatThrownBy(() -> lease.endAfter(second)).hasMessageContaining("endAfter does not work");
    assertThatThrownBy(() -> lease.release(second)).hasMessageContaining("keepFor does not work");
    assertThat(lease.isValid()).isTrue();
    assertThatThrownBy(() -> HoldfastClient.builder().cachedLocksMax(0))
        .hasMessageContaining("at least 1");
  }
}
