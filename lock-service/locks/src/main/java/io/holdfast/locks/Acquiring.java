package io.holdfast.locks;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Limits;
import io.holdfast.api.Names;
import io.holdfast.api.RequestId;
import io.holdfast.api.Skip;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockEvent;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Acquire and AcquireAll. The order of the checks is part of the replicated behaviour: first the
 * request itself, then the kind of its locks, then its period, then whether it can be granted, and
 * last whether it may wait. One acquire is one hold: two of them always compete.
 */
final class Acquiring {
  private final ApplyStep step;
  private final FormerOwners formerOwners;

  Acquiring(ApplyStep step) {
    this.step = step;
    this.formerOwners = new FormerOwners(step);
  }

  CommandResult acquire(AcquireRequest acquire, RequestId request, boolean mayWait) {
    CommandResult refusal = refusalOfWords(acquire);
    if (refusal != null) {
      return refusal;
    }
    @Nullable LockRecord[] locks = find(acquire);
    refusal = refusalOfKind(acquire, locks);
    if (refusal == null) {
      refusal = refusalOfPeriod(acquire, locks[0]);
    }
    if (refusal != null) {
      return refusal;
    }
    if (state().rules.identifiesByOwner()) {
      CommandResult answer = formerOwners.answer(acquire, request, locks, mayWait);
      if (answer != null) {
        return answer;
      }
    }
    LockRecord first = locks[0];
    if (first != null && RetryDelay.holdsUp(first, acquire.period())) {
      refusal = refusalOfRoom(acquire, locks);
      if (refusal != null) {
        return refusal;
      }
      RetryDelay.end(step, first);
    }
    int blocked = firstBlocked(acquire, locks);
    if (blocked < 0) {
      return grant(acquire, request, locks);
    }
    if (!mayWait && awaitsRecall(acquire, locks)) {
      CommandResult queued = queue(acquire, request, locks);
      return queued instanceof CommandResult.Queued ? queued : busy(acquire, locks[blocked]);
    }
    return mayWait ? queue(acquire, request, locks) : busy(acquire, locks[blocked]);
  }

  /**
   * Whether only cached holds, and tries that wait for a recall, are in its way, and its own wait
   * is too short for a recall.
   */
  private boolean awaitsRecall(AcquireRequest acquire, @Nullable LockRecord[] locks) {
    if (acquire.waitMillis() == Command.WAIT_FOR_EVER
        || acquire.waitMillis() >= Limits.RECALL_WAIT_MILLIS) {
      return false;
    }
    for (int at = 0; at < locks.length; at++) {
      LockRecord lock = locks[at];
      AcquireMode mode = acquire.mode(at);
      if (lock != null
          && !(lock.waiterCount == 0 && lock.fits(mode))
          && !lock.fitsAfterRecall(mode, state().rules)) {
        return false;
      }
    }
    return true;
  }

  private State state() {
    return step.state();
  }

  private @Nullable CommandResult refusalOfWords(AcquireRequest acquire) {
    CommandResult refusal =
        state().over(Limit.OWNER_BYTES, Names.utf8Bytes(acquire.requester().owner()));
    if (refusal == null) {
      refusal = state().over(Limit.LOCKS_PER_REQUEST, acquire.size());
    }
    for (int at = 0; refusal == null && at < acquire.size(); at++) {
      refusal = state().over(Limit.SEMAPHORE_LIMIT, acquire.mode(at).limit());
    }
    return refusal;
  }

  private @Nullable LockRecord[] find(AcquireRequest acquire) {
    @Nullable LockRecord[] locks = new @Nullable LockRecord[acquire.size()];
    for (int at = 0; at < locks.length; at++) {
      locks[at] = state().locks.get(acquire.lock(at));
    }
    return locks;
  }

  private static @Nullable CommandResult refusalOfKind(
      AcquireRequest acquire, @Nullable LockRecord[] locks) {
    for (int at = 0; at < locks.length; at++) {
      LockRecord lock = locks[at];
      if (lock == null) {
        continue;
      }
      int limitAsked = acquire.mode(at).limit();
      if ((lock.semaphoreLimit > 0) != (limitAsked > 0)) {
        return new CommandResult.KindMismatch(lock.name, lock.kind());
      }
      if (!lock.acceptsLimitOf(acquire.mode(at))) {
        return new CommandResult.LimitMismatch(lock.name, lock.semaphoreLimit, limitAsked);
      }
    }
    return null;
  }

  /** A request that has to wait is checked again whenever the record changes. */
  private static @Nullable CommandResult refusalOfPeriod(
      AcquireRequest acquire, @Nullable LockRecord lock) {
    Job job = lock == null ? null : lock.job;
    Skip skip = job == null || acquire.period() == null ? null : job.refusal(acquire.period());
    return skip == null ? null : new CommandResult.Skipped(acquire.lock(0), skip);
  }

  /**
   * The first lock that is not available, because of its holders or earlier requests; -1 if all
   * are.
   */
  private static int firstBlocked(AcquireRequest acquire, @Nullable LockRecord[] locks) {
    for (int at = 0; at < locks.length; at++) {
      LockRecord lock = locks[at];
      if (lock != null && (lock.waiterCount > 0 || !lock.fits(acquire.mode(at)))) {
        return at;
      }
    }
    return -1;
  }

  private CommandResult grant(
      AcquireRequest acquire, RequestId request, @Nullable LockRecord[] locks) {
    CommandResult refusal = refusalOfRoom(acquire, locks);
    if (refusal != null) {
      return refusal;
    }
    LockRecord[] present = create(acquire, locks);
    LockEvent.RequestRef ref = new LockEvent.RequestRef(acquire.requester().session().id, request);
    if (present.length == 1 && !acquire.all()) {
      return step.grant(present[0], acquire.mode(0), acquire, ref).answer();
    }
    List<Hold> holds = new ArrayList<>(present.length);
    for (int at = 0; at < present.length; at++) {
      holds.add(step.grant(present[at], acquire.mode(at), acquire, ref));
    }
    return ApplyStep.answerOf(holds, acquire.all());
  }

  private static CommandResult busy(AcquireRequest acquire, @Nullable LockRecord lock) {
    if (lock == null) {
      throw new IllegalStateException("a lock that does not exist is busy: " + acquire);
    }
    if (acquire.period() != null) {
      return new CommandResult.Skipped(lock.name, Job.taken(lock, acquire.period()));
    }
    return new CommandResult.Busy(
        lock.name, lock.holders(CommandResult.HOLDERS_MAX), lock.holdCount, lock.waiterCount);
  }

  private CommandResult queue(
      AcquireRequest acquire, RequestId request, @Nullable LockRecord[] locks) {
    SessionRecord session = acquire.requester().session();
    CommandResult refusal = state().over(Limit.WAITS_PER_SESSION, session.waitCount() + 1L);
    for (int at = 0; refusal == null && at < locks.length; at++) {
      LockRecord lock = locks[at];
      refusal = state().over(Limit.WAITERS_PER_LOCK, lock == null ? 1 : lock.waiterCount + 1L);
    }
    if (refusal == null) {
      refusal = refusalOfRoom(acquire, locks);
    }
    if (refusal == null && acquire.waitMillis() != Command.NO_WAIT) {
      refusal = new DeadlockSearch(state().rules).refusal(acquire, locks);
    }
    if (refusal != null) {
      return refusal;
    }
    Wait wait =
        new Wait(acquire, request, step.index(), create(acquire, locks), state().time.start());
    if (awaitsRecall(acquire, locks)) {
      wait.awaitRecall();
    }
    step.enqueue(wait);
    return new CommandResult.Queued(wait.position());
  }

  /** Checks that there is room for a grant, now or after a wait. */
  private @Nullable CommandResult refusalOfRoom(
      AcquireRequest acquire, @Nullable LockRecord[] locks) {
    SessionRecord session = acquire.requester().session();
    long holds = (long) session.holdCount + session.entryCount + locks.length;
    CommandResult refusal = state().over(Limit.HOLDS_PER_SESSION, holds);
    int newLocks = 0;
    int idle = 0;
    String owner = acquire.requester().owner();
    long bytes = Weight.ofWait(owner, locks.length) + locks.length * Weight.ofHold(owner);
    bytes += Weight.ofUsing(acquire.using());
    if (acquire.period() != null && (locks[0] == null || locks[0].job == null)) {
      bytes += Weight.ofJob(acquire.requester(), acquire.period());
      refusal = refusal != null ? refusal : JobCapacity.refusalOfNew(state(), acquire.period());
    }
    for (int at = 0; refusal == null && at < locks.length; at++) {
      LockRecord lock = locks[at];
      if (lock == null) {
        newLocks++;
        bytes += Weight.ofLock(acquire.lock(at));
        continue;
      }
      idle += lock.inIdleList ? 1 : 0;
      if (!acquire.mode(at).lockMode().isAlone()) {
        long holders = lock.holdCount + lock.waiterCount + 1L;
        refusal = state().over(Limit.HOLDERS_PER_LOCK, holders);
      }
    }
    if (refusal == null && state().locksToForget(newLocks) > state().locks.idleCount() - idle) {
      refusal = state().refusal(Limit.LOCKS, (long) state().locks.size() + newLocks);
    }
    return refusal != null ? refusal : step.makeRoom(bytes, locks);
  }

  /** Creates missing records of locks, and makes room for them. */
  private LockRecord[] create(AcquireRequest acquire, @Nullable LockRecord[] locks) {
    int newLocks = 0;
    for (LockRecord lock : locks) {
      newLocks += lock == null ? 1 : 0;
    }
    forgetIdle(state().locksToForget(newLocks), locks);
    LockRecord[] present = new LockRecord[locks.length];
    for (int at = 0; at < locks.length; at++) {
      LockRecord lock = locks[at];
      present[at] =
          lock != null ? lock : state().addLock(acquire.lock(at), acquire.mode(at).limit());
    }
    return present;
  }

  private void forgetIdle(int count, @Nullable LockRecord[] except) {
    int sizeWanted = state().locks.size() - count;
    LockRecord idle = state().locks.oldestIdle();
    while (idle != null && state().locks.size() > sizeWanted) {
      idle = step.forget(idle, except);
    }
  }
}
