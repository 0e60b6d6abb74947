package io.holdfast.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Feature;
import io.holdfast.api.WaitEnd;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.CommandResult.Granted;
import io.holdfast.locks.command.CommandResult.LimitMismatch;
import io.holdfast.locks.command.CommandResult.Queued;
import io.holdfast.locks.command.CommandResult.Resized;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockKind;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.Request;
import io.holdfast.locks.view.LockView;
import io.holdfast.raft.EntryId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Every resize here is followed by a restore from a snapshot. */
class ResizingTest {
  private static final LockName S = LockName.of("s");

  private final Machine m = new Machine();
  private final long x = m.open();
  private final long y = m.open();
  private final long z = m.open();

  @BeforeEach
  void activate() {
    m.apply(new Command.Activate(Feature.RESIZING.level()));
  }

  private CommandResult resize(int limit) {
    CommandResult result = m.apply(new Command.Resize("n" + m.index, S, limit));
    LockView before = m.machine.locks().find(S).orElse(null);
    Snapshots.restore(m.machine, Snapshots.bytes(m.machine));
    assertThat(m.machine.locks().find(S).orElse(null)).isEqualTo(before);
    return result;
  }

  private CommandResult take(long session, int limit, int permits) {
    return m.acquire(session, "s", AcquireMode.semaphore(limit, permits));
  }

  private Command asThread(Request request, String thread, LockName lock, AcquireMode mode) {
    return TestCommands.acquire(request, lock, "o", mode, Command.WAIT_FOR_EVER, 0, thread);
  }

  @Test
  void raisingGrantsAsManyWaitersAsFitInOrder() {
    take(x, 1, 1);
    take(y, 1, 1);
    take(z, 1, 1);
    assertThat(resize(2)).isEqualTo(new Resized(S, 2, 1, 0));
    assertThat(m.holders("s")).containsExactly(x, y);
  }

  @Test
  void aSessionsWaitShowsTheNewLimit() {
    take(x, 2, 2);
    take(y, 2, 1);
    resize(1);
    assertThat(m.machine.sessions().waits(y).get(0).items())
        .containsExactly(new Command.Item(S, AcquireMode.semaphore(1, 1)));
  }

  @Test
  void loweringRevokesNobodyAndGrantsNothingUntilThereIsCapacity() {
    take(x, 4, 3);
    take(y, 4, 1);
    take(z, 4, 1);
    assertThat(resize(1)).isEqualTo(new Resized(S, 1, 4, 0));
    assertThat(m.holders("s")).containsExactly(x, y);
    m.release(x, "s", 1);
    assertThat(m.holders("s")).containsExactly(y);
    m.release(y, "s", 2);
    assertThat(m.holders("s")).containsExactly(z);
  }

  @Test
  void theLimitThatAnAcquireNamesIsIgnoredUntilTheSemaphoreIsForgotten() {
    take(x, 5, 1);
    resize(2);
    assertThat(take(y, 1, 1)).isInstanceOf(Granted.class);
    assertThat(take(z, 5, 1)).isEqualTo(new Queued(0));
    assertThat(take(z, 5, 3)).isEqualTo(new LimitMismatch(S, 2, 5));
    m.close(z);
    m.release(x, "s", 1);
    m.release(y, "s", 2);
    m.apply(new Command.Forget(S));
    assertThat(take(x, 5, 5)).isInstanceOf(Granted.class);
    assertThat(take(y, 2, 1)).isEqualTo(new LimitMismatch(S, 5, 2));
  }

  @Test
  void aWaitForMorePermitsThanTheNewLimitIsCancelledAndLetsTheNextPass() {
    take(x, 3, 1);
    Request large = m.next(y);
    m.acquire(large, "s", AcquireMode.semaphore(3, 3));
    take(z, 3, 1);
    assertThat(resize(2)).isEqualTo(new Resized(S, 2, 3, 1));
    assertThat(m.machine.sessions().answer(y, large.id()))
        .contains(new CommandResult.WaitCancelled(large.id(), WaitEnd.CANCELLED));
    assertThat(m.holders("s")).containsExactly(x, z);
  }

  @Test
  void aWaitThatTheNewLimitDeadlocksIsCancelledAndNoOther() {
    AcquireMode one = AcquireMode.semaphore(2, 1);
    LockName other = LockName.of("other");
    m.apply(asThread(m.next(x), "t", S, one));
    take(y, 2, 1);
    m.apply(asThread(m.next(z), "t", other, AcquireMode.exclusive()));
    m.apply(asThread(m.next(z), "t", S, one));
    assertThat(m.apply(asThread(m.next(x), "t", other, AcquireMode.exclusive())))
        .isEqualTo(new Queued(0));
    m.apply(asThread(m.next(y), "t", S, one));
    assertThat(resize(1)).isEqualTo(new Resized(S, 1, 2, 1));
    assertThat(m.machine.sessions().waits(z)).isEmpty();
    assertThat(m.machine.sessions().waits(y)).hasSize(1);
  }

  @Test
  void anIdleSemaphoreKeepsItsLimitWhileOtherIdleLocksAreEvicted() {
    m.limit(Limit.LOCKS, 2);
    assertThat(resize(1)).isEqualTo(new Resized(S, 1, 0, 0));
    for (int count = 1; count <= 3; count++) {
      Granted granted = (Granted) m.lock(x, "a" + count);
      m.release(x, "a" + count, granted.token().value());
    }
    take(x, 5, 1);
    assertThat(take(y, 5, 1)).isEqualTo(new Queued(0));
  }

  @Test
  void aLateRetryDoesNotUndoALaterResize() {
    Command first = new Command.Resize("first", S, 5);
    CommandResult answer = m.apply(first);
    resize(2);
    assertThat(m.apply(first)).isEqualTo(new CommandResult.Repeated(answer));
    assertThat(m.machine.locks().find(S).orElseThrow().semaphoreLimit()).isEqualTo(2);
  }

  @Test
  void boundsAndTheKindOfTheLockAreChecked() {
    assertThat(resize(1_000_001))
        .isEqualTo(new CommandResult.LimitExceeded("semaphoreLimit", 1_000_001, 1_000_000));
    m.limit(Limit.LOCKS, 1);
    m.lock(x, "a");
    assertThat(resize(2)).isEqualTo(new CommandResult.LimitExceeded("locks", 2, 1));
    assertThat(m.apply(new Command.Resize("a", LockName.of("a"), 2)))
        .isEqualTo(new CommandResult.KindMismatch(LockName.of("a"), LockKind.READ_WRITE));
  }

  @Test
  void itHasNoEffectBelowItsFeatureLevel() {
    Machine old = new Machine();
    old.apply(new Command.Activate(Feature.RESIZING.level() - 1));
    assertThat(old.apply(new Command.Resize("n", S, 2)))
        .isInstanceOf(CommandResult.Malformed.class);
    assertThat(old.machine.locks().find(S)).isEmpty();
  }

  @Test
  void aFullQueueIsCancelledOrGrantedInOneStep() {
    take(x, 2, 2);
    int waiters = (int) Limit.WAITERS_PER_LOCK.defaultValue() - 1;
    for (int at = 0; at < waiters; at++) {
      AcquireMode mode = AcquireMode.semaphore(2, 1 + at % 2);
      m.machine.apply(new EntryId(m.term, ++m.index), asThread(m.next(y), "t" + at, S, mode));
    }
    assertThat(resize(1)).isEqualTo(new Resized(S, 1, 2, waiters / 2));
    resize(waiters);
    assertThat(m.machine.locks().find(S).orElseThrow().holderCount())
        .isEqualTo(1 + waiters - waiters / 2);
  }
}
