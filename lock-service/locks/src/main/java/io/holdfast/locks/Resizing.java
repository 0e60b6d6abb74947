package io.holdfast.locks;

import io.holdfast.api.WaitEnd;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockKind;
import io.holdfast.locks.command.LockName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sets the limit of a semaphore, and creates the semaphore if the name is unknown. Holders keep
 * their permits, so after a decrease more may be out than the limit allows; nothing is granted
 * until enough of them are released.
 *
 * <p>From then on the limit that an acquire names is ignored, so that clients can be reconfigured
 * one by one, and the semaphore is not evicted when it is idle, because its next user would bring
 * the old limit back. {@link Command.Forget} ends both.
 */
final class Resizing {
  /** Bounds the cost of one command, together with {@link Rules#DEADLOCK_STEPS_MAX}. */
  static final int DEADLOCK_SEARCHES_MAX = 64;

  private final ApplyStep step;

  Resizing(ApplyStep step) {
    this.step = step;
  }

  CommandResult resize(LockName name, int limit) {
    State state = step.state();
    LockRecord lock = state.locks.get(name);
    if (lock != null && lock.kind() != LockKind.SEMAPHORE) {
      return new CommandResult.KindMismatch(name, lock.kind());
    }
    CommandResult refusal = state.over(Limit.SEMAPHORE_LIMIT, limit);
    if (refusal == null && lock == null) {
      refusal = makeRoomFor(name);
    }
    if (refusal != null) {
      return refusal;
    }
    int previous = lock == null ? 0 : lock.semaphoreLimit;
    if (lock == null) {
      lock = state.addLock(name, limit);
    }
    setLimit(lock, limit);
    List<LockRecord> moved = new ArrayList<>(List.of(lock));
    int cancelled =
        limit < previous ? cancelOversized(lock, moved) + cancelDeadlocked(lock, moved) : 0;
    step.handOver(moved);
    return new CommandResult.Resized(name, limit, previous, cancelled);
  }

  private @Nullable CommandResult makeRoomFor(LockName name) {
    State state = step.state();
    if (state.locksToForget(1) > state.locks.idleCount()) {
      return state.refusal(Limit.LOCKS, state.locks.size() + 1L);
    }
    CommandResult refusal = step.makeRoom(Weight.ofLock(name));
    LockRecord idle = state.locks.oldestIdle();
    for (int left = state.locksToForget(1); refusal == null && left > 0 && idle != null; left--) {
      idle = step.forget(idle);
    }
    return refusal;
  }

  private void setLimit(LockRecord lock, int limit) {
    step.state().change(lock);
    lock.semaphoreLimit = limit;
    lock.resized = true;
    lock.changedAt = step.index();
    for (Hold hold = lock.firstHold; hold != null; hold = hold.nextOfLock) {
      hold.mode = lock.inForce(hold.mode);
    }
  }

  /** A wait for more permits than exist would block the queue for ever. */
  private int cancelOversized(LockRecord lock, List<LockRecord> moved) {
    int cancelled = 0;
    for (QueueEntry entry : newestFirst(lock)) {
      if (!lock.acceptsLimitOf(entry.mode)) {
        cancel(entry.wait, moved);
        cancelled++;
      }
    }
    return cancelled;
  }

  /**
   * A lower limit can close a cycle, as when a holder waits for a permit that is gone. Every such
   * cycle includes a waiter of this semaphore whose actor has another hold or wait, or uses a
   * cached hold.
   */
  private int cancelDeadlocked(LockRecord lock, List<LockRecord> moved) {
    int cancelled = 0;
    int searches = 0;
    Rules rules = step.state().rules;
    for (QueueEntry entry : newestFirst(lock)) {
      Requester requester = entry.wait.requester;
      Actor actor = requester.session().actor(requester.actor());
      boolean mayBeNeeded =
          entry.wait.entries.length > 1
              || (rules.resizeFollowsCachedHolds() && !entry.wait.using.isEmpty())
              || (actor != null && actor.holdCount + actor.waitCount() > 1);
      if (mayBeNeeded
          && searches++ < DEADLOCK_SEARCHES_MAX
          && DeadlockSearch.isOnCycle(entry.wait, rules)) {
        cancel(entry.wait, moved);
        cancelled++;
      }
    }
    return cancelled;
  }

  private static List<QueueEntry> newestFirst(LockRecord lock) {
    List<QueueEntry> entries = new ArrayList<>(lock.waiterCount);
    for (QueueEntry entry = lock.lastWaiter; entry != null; entry = entry.previous) {
      entries.add(entry);
    }
    return entries;
  }

  /** Released clients know no other reason that fits. Their next acquire is told the cause. */
  private void cancel(Wait wait, List<LockRecord> moved) {
    step.withdraw(wait, WaitEnd.CANCELLED);
    for (QueueEntry entry : wait.entries) {
      moved.add(entry.lock);
    }
  }
}
