package io.holdfast.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Feature;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Holder;
import io.holdfast.api.Limits;
import io.holdfast.api.RequestId;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockName;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Cached holds in the replicated state. */
class CachedHoldsTest {
  private static final LockName A = LockName.of("a");
  private static final AcquireMode EXCLUSIVE = AcquireMode.exclusive();
  private static final AcquireMode SHARED = AcquireMode.shared();

  private final Machine m = new Machine();
  private long x;
  private long y;
  private long z;

  @BeforeEach
  void openSessions() {
    x = m.open();
    y = m.open();
    z = m.open();
    m.apply(new Command.Activate(Feature.CACHING.level()));
  }

  private Command.Acquire cached(
      long session, String lock, AcquireMode mode, long waitMillis, HoldRef... using) {
    return new Command.Acquire(
        m.next(session),
        LockName.of(lock),
        "o",
        mode,
        waitMillis,
        0,
        "t",
        true,
        List.of(using),
        null);
  }

  private CommandResult cache(long session, String lock, HoldRef... using) {
    return m.apply(cached(session, lock, EXCLUSIVE, Command.WAIT_FOR_EVER, using));
  }

  private static HoldRef first(String lock) {
    return new HoldRef(LockName.of(lock), new FencingToken(1));
  }

  private List<Holder> holders() {
    return m.machine.locks().find(A).orElseThrow().holders();
  }

  @Test
  void aCachedHoldIsRecalledWhileItsLockHasAQueue() {
    cache(x, "a");
    assertThat(m.machine.locks().mayCache(A, new FencingToken(1))).isTrue();
    assertThat(m.machine.sessions().recalledOf(x)).isEmpty();
    m.lock(y, "a");
    assertThat(m.machine.locks().mayCache(A, new FencingToken(1))).isFalse();
    assertThat(m.machine.locks().recalled(A))
        .hasSize(1)
        .isEqualTo(m.machine.sessions().recalledOf(x));
    m.close(y);
    assertThat(m.machine.locks().recalled(A)).isEmpty();
    m.close(x);
    assertThat(m.machine.locks().cachedHolds()).isZero();
  }

  @Test
  void aGrantIsCachedOnlyIfNobodyWaitsBehindIt() {
    m.lock(x, "a");
    cache(y, "a");
    cache(z, "a");
    m.release(x, "a", 1);
    assertThat(holders()).singleElement().matches(it -> it.session() == y && !it.cached());
    assertThat(m.attempt(x, "a")).isInstanceOf(CommandResult.Busy.class);
    m.release(y, "a", 2);
    assertThat(holders()).singleElement().matches(it -> it.session() == z && it.cached());
  }

  @Test
  void aTryAndAShortWaitAreQueuedForTheRecall() {
    for (long waitMillis : new long[] {0, 1, 199, 201}) {
      String lock = "l" + waitMillis;
      cache(x, lock);
      Command.Acquire asked =
          new Command.Acquire(m.next(y), LockName.of(lock), "o", EXCLUSIVE, waitMillis);
      RequestId id = asked.request().id();
      assertThat(m.apply(asked)).isEqualTo(new CommandResult.Queued(0));
      assertThat(m.machine.sessions().isTrying(y, id)).isEqualTo(waitMillis == 0);
      assertThat(
              m.machine.timers().boundedWaits().get(new LockEvent.RequestRef(y, id)).waitMillis())
          .isEqualTo(Math.max(waitMillis, Limits.RECALL_WAIT_MILLIS));
    }
  }

  @Test
  void aTryIsRefusedAtOnceIfARecallCouldNotHelp() {
    m.apply(cached(x, "a", SHARED, 0));
    m.acquire(y, "a", SHARED);
    assertThat(m.attempt(z, "a")).isInstanceOf(CommandResult.Busy.class);
    cache(x, "b");
    m.lock(y, "b");
    assertThat(m.attempt(z, "b")).isInstanceOf(CommandResult.Busy.class);
    cache(x, "c");
    List<Command.Item> both =
        List.of(new Command.Item(A, EXCLUSIVE), new Command.Item(LockName.of("c"), EXCLUSIVE));
    assertThat(m.apply(new Command.AcquireAll(m.next(z), "o", both, 0)))
        .isInstanceOf(CommandResult.Busy.class);
    assertThat(m.machine.locks().recalled(LockName.of("c"))).isEmpty();
  }

  @Test
  void sharedTriesWaitForOneRecallTogether() {
    cache(x, "a");
    m.apply(cached(y, "a", SHARED, 0));
    m.apply(cached(z, "a", SHARED, 0));
    m.release(x, "a", 1);
    assertThat(m.holders("a")).containsExactly(y, z);
  }

  @Test
  void onlyAHoldInUseClosesACycle() {
    cache(x, "a");
    cache(y, "b");
    cache(z, "c");
    assertThat(cache(x, "b", first("a"))).isInstanceOf(CommandResult.Queued.class);
    assertThat(cache(y, "c", first("b"))).isInstanceOf(CommandResult.Queued.class);
    assertThat(cache(z, "a", first("c")))
        .isInstanceOfSatisfying(
            CommandResult.Deadlock.class, it -> assertThat(it.cycle()).hasSize(3));
    assertThat(cache(z, "a")).isInstanceOf(CommandResult.Queued.class);
  }

  @Test
  void aSessionCannotClaimToUseTheHoldOfAnother() {
    cache(x, "a");
    assertThat(cache(y, "a", first("a"))).isInstanceOf(CommandResult.Queued.class);
  }

  @Test
  void theHoldsThatAWaitNamesCountTowardsTheSizeOfTheState() {
    m.lock(x, "a");
    long before = m.machine.capacity().counts().bytes();
    cache(y, "a");
    long plain = m.machine.capacity().counts().bytes() - before;
    cache(z, "a", first("n".repeat(500)));
    assertThat(m.machine.capacity().counts().bytes() - before - plain).isGreaterThan(plain + 500);
  }

  @Test
  void aTryIsNoPartOfADeadlock() {
    cache(x, "a");
    cache(y, "b");
    assertThat(m.apply(cached(x, "b", EXCLUSIVE, 0, first("a"))))
        .isInstanceOf(CommandResult.Queued.class);
    assertThat(cache(y, "a", first("b"))).isInstanceOf(CommandResult.Queued.class);
  }

  @Test
  void aLockThatStaysTakenIsNotCached() {
    cache(x, "a");
    m.apply(
        new Command.Release(
            m.next(x), A, "o", new FencingToken(1), 1_000, null, null, false, false));
    assertThat(holders()).singleElement().matches(it -> it.kept() && !it.cached());
    assertThat(m.attempt(y, "a")).isInstanceOf(CommandResult.Busy.class);
  }

  @Test
  void aSnapshotCarriesMarksUsesTriesAndStoredRefusals() {
    cache(x, "a");
    cache(y, "b");
    cache(z, "c");
    cache(x, "b", first("a"));
    Command.Acquire trying = cached(y, "c", EXCLUSIVE, 0);
    m.apply(trying);
    Command.Acquire refused = cached(z, "b", EXCLUSIVE, 0);
    CommandResult busy = m.apply(refused);
    Machine restored = new Machine(Snapshots.restore(Snapshots.bytes(m.machine)));
    restored.index = m.index;
    assertThat(restored.machine.stateDigest()).isEqualTo(m.machine.stateDigest());
    assertThat(restored.machine.sessions().recalledOf(y)).hasSize(1);
    assertThat(restored.machine.sessions().isTrying(y, trying.request().id())).isTrue();
    assertThat(Machine.answer(restored.apply(refused))).isEqualTo(busy);
    assertThat(restored.apply(cached(y, "a", EXCLUSIVE, -1, first("b"))))
        .isInstanceOf(CommandResult.Deadlock.class);
    restored.close(y);
    assertThat(restored.machine.locks().mayCache(LockName.of("b"), new FencingToken(2))).isTrue();
  }

  @Test
  void theCommandNeedsItsFeatureLevelAndAnUnlimitedHold() {
    Machine older = new Machine();
    older.open();
    older.apply(new Command.Activate(Feature.CACHING.level() - 1));
    assertThat(older.apply(cached(x, "a", EXCLUSIVE, 0)))
        .isInstanceOf(CommandResult.Malformed.class);
    assertThatThrownBy(() -> cached(x, "a", AcquireMode.semaphore(2, 1), 0))
        .hasMessageContaining("semaphore");
  }
}
