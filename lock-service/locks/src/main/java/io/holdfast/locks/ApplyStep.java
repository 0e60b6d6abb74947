package io.holdfast.locks;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Event;
import io.holdfast.api.FencingToken;
import io.holdfast.api.RunOutcome;
import io.holdfast.api.Skip;
import io.holdfast.api.WaitEnd;
import io.holdfast.locks.Answers.Answer;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockEvent.FreeCause;
import io.holdfast.locks.command.PeriodClaim;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The elementary changes: grant, free, queue, withdraw, and the hand-over to the next waiters, each
 * with its events. All commands use it; it knows the index of the current entry.
 */
final class ApplyStep {
  private final EventLog events;
  private final Deque<LockRecord> toHandOver = new ArrayDeque<>();
  private State state;
  private long index;
  private long wallMillis;

  ApplyStep(State state, EventLog events) {
    this.state = state;
    this.events = events;
  }

  void replaceState(State restored) {
    state = restored;
  }

  State state() {
    return state;
  }

  /**
   * @param entryWallMillis the leader's wall clock in the entry, or 0
   */
  void begin(long entryIndex, long entryWallMillis) {
    wallMillis = entryWallMillis;
    index = entryIndex;
  }

  long index() {
    return index;
  }

  long wallMillis() {
    return wallMillis;
  }

  void emit(LockEvent event) {
    events.add(event);
  }

  /**
   * Makes room for a command that adds this many bytes. The locks that were idle longest are
   * forgotten when the state has nearly reached its bound: the rest is for the answers that live
   * sessions need remembered.
   *
   * @param needed by the command; not forgotten
   * @return the refusal if the state would grow above its bound
   */
  CommandResult.@Nullable LimitExceeded makeRoom(long more, @Nullable LockRecord... needed) {
    long max = state.bytesMax();
    long before = state.chargedBytes();
    int left =
        state.rules.evictsIdleLocksByBytes()
            ? State.FORGET_PER_LOCK_MAX * Math.max(1, needed.length)
            : 0;
    LockRecord idle = state.locks.oldestIdle();
    while (idle != null && left > 0 && state.totalBytes() + more > max - max / 8) {
      idle = forget(idle, needed);
      left--;
    }
    long after = state.chargedBytes() + more;
    return after > max && after > before ? state.refusal(Limit.STATE_BYTES, after) : null;
  }

  /** Forgets an idle lock unless it is needed; returns the one that was idle next longest. */
  @Nullable LockRecord forget(LockRecord idle, @Nullable LockRecord... needed) {
    LockRecord next = idle.nextIdle;
    for (LockRecord lock : needed) {
      if (lock == idle) {
        return next;
      }
    }
    state.removeLock(idle);
    emit(new LockEvent.LockForgotten(index, idle.name, idle.lastToken));
    return next;
  }

  Hold grant(
      LockRecord lock, AcquireMode mode, AcquireRequest acquire, LockEvent.RequestRef request) {
    return grant(
        lock,
        mode,
        acquire.requester(),
        acquire.holdMillis(),
        new Cause(request, false, acquire.cached(), acquire.period()));
  }

  /**
   * The request that a grant answers, whether it had to wait, and whether it asked for a cached
   * hold or a period.
   */
  private record Cause(
      LockEvent.RequestRef request, boolean waited, boolean cached, @Nullable PeriodClaim period) {}

  private Hold grant(
      LockRecord lock, AcquireMode mode, Requester requester, long holdMillis, Cause cause) {
    state.change(lock);
    state.change(requester.session());
    lock.lastToken = Math.max(lock.lastToken, state.raisedFloor) + 1;
    lock.changedAt = index;
    state.tokenMax = Math.max(state.tokenMax, lock.lastToken);
    Hold hold = new Hold(lock, requester, mode, lock.lastToken, index);
    hold.endsAfterMillis = holdMillis;
    hold.start = holdMillis > 0 ? state.time.start() : null;
    if (cause.cached() && lock.waiterCount == 0) {
      // With a queue behind it the hold would be recalled at once, so it stays an ordinary one.
      hold.cached = true;
      hold.actor = null;
    }
    state.link(hold);
    emit(
        new LockEvent.Granted(
            index, cause.request(), hold.view(), lock.name, cause.waited(), hold.session.client()));
    if (holdMillis > 0) {
      emit(new LockEvent.HoldTimed(index, hold.timed()));
    }
    if (cause.period() != null) {
      record(lock, Job.started(hold, cause.period(), cause.waited(), wallMillis));
    }
    return hold;
  }

  /**
   * Ends the run of a released hold, if it has one. The caller frees or keeps the hold.
   *
   * @return how long to keep it: as the release says, or else for the {@link RetryDelay}
   */
  long endRun(Hold hold, Command.Release release) {
    Job job = hold.lock.job;
    if (job == null || job.running() == null) {
      return release.keepMillis();
    }
    RunOutcome outcome =
        release.outcome() == null ? job.unreported(RunOutcome.FAILED) : release.outcome();
    long delay =
        outcome == RunOutcome.FAILED && release.keepMillis() == 0 ? job.retryDelayMillis() : 0;
    record(hold.lock, job.ended(outcome, release.exitCode(), delay, wallMillis));
    return Math.max(release.keepMillis(), delay);
  }

  /**
   * Changes the record, and answers the waiters that it now refuses. So whoever stays in the queue
   * may be granted.
   */
  void record(LockRecord lock, Job job) {
    state.change(lock);
    state.setJob(lock, JobCapacity.fitted(state, lock, job));
    QueueEntry entry = lock.firstWaiter;
    while (entry != null) {
      Wait wait = entry.wait;
      entry = entry.next;
      Skip skip = wait.period == null ? null : job.refusal(wait.period);
      if (skip != null) {
        unlink(wait);
        endWait(wait, WaitEnd.CANCELLED, skip);
      }
    }
  }

  /** Ends the hold; the caller then gives the lock to the next waiters. */
  void free(Hold hold, FreeCause cause) {
    state.change(hold.lock);
    state.change(hold.session);
    state.unlink(hold);
    reportEnd(hold, hold.revoked ? FreeCause.DELAY_ENDED : cause);
  }

  /**
   * Ends the hold for its client, but keeps the lock for the TTL of its session. A client trusts
   * its lease for less than a TTL after it sent a keep-alive, and any keep-alive that is answered
   * from now on reports the loss. So no lease is valid when the delay ends.
   */
  void revoke(Hold hold, FreeCause cause) {
    state.change(hold.lock);
    state.change(hold.session);
    reportEnd(hold, cause);
    state.keep(hold, hold.session.ttlMillis);
    state.markRevoked(hold);
    emit(new LockEvent.HoldTimed(index, hold.timed()));
  }

  private void reportEnd(Hold hold, FreeCause cause) {
    LockRecord lock = hold.lock;
    if (cause == FreeCause.FORCED) {
      state.noteLost(hold, Event.Revocation.FORCED);
    } else if (cause == FreeCause.HOLD_EXPIRED) {
      state.noteLost(hold, Event.Revocation.HOLD_EXPIRED);
    }
    lock.changedAt = index;
    emit(new LockEvent.Freed(index, lock.name, hold.view(), cause, hold.session.client()));
    endValue(hold);
    Job job = lock.job;
    if (job != null && job.running() != null) {
      record(lock, job.ended(job.unreported(RunOutcome.LOST), null, 0, wallMillis));
    }
  }

  /** Keeps the lock taken after its holder is done. */
  void keep(Hold hold, long millis, boolean atMaxHold) {
    state.change(hold.lock);
    state.change(hold.session);
    endValue(hold);
    state.keep(hold, millis);
    hold.lock.changedAt = index;
    emit(new LockEvent.HoldTimed(index, hold.timed(), atMaxHold));
  }

  private void endValue(Hold hold) {
    if (hold.value != null) {
      FencingToken token = new FencingToken(hold.token);
      emit(new LockEvent.ValueChanged(index, hold.lock.name, token, Optional.empty()));
    }
  }

  void enqueue(Wait wait) {
    for (QueueEntry entry : wait.entries) {
      state.change(entry.lock);
      entry.lock.changedAt = index;
    }
    state.change(wait.requester.session());
    state.link(wait);
    emitQueued(wait);
  }

  void emitQueued(Wait wait) {
    for (QueueEntry entry : wait.entries) {
      emit(
          new LockEvent.Queued(
              index,
              wait.ref(),
              wait.requester.owner(),
              entry.lock.name,
              entry.position(),
              wait.waitMillis));
    }
  }

  /** Takes the request out of its queues; the caller then gives the locks to the next waiters. */
  void withdraw(Wait wait, WaitEnd reason) {
    unlink(wait);
    endWait(wait, reason);
  }

  /**
   * Reports that the wait with its current request id is over, and remembers that as its answer.
   */
  void endWait(Wait wait, WaitEnd reason) {
    PeriodClaim period = reason == WaitEnd.TIMEOUT ? wait.period : null;
    endWait(wait, reason, period == null ? null : Job.taken(wait.entries[0].lock, period));
  }

  private void endWait(Wait wait, WaitEnd reason, @Nullable Skip skip) {
    emit(
        new LockEvent.WaitEnded(
            index, wait.ref(), wait.requester.owner(), wait.lockNames(), reason, skip));
    if (skip != null) {
      answer(wait, new CommandResult.Skipped(wait.entries[0].lock.name, skip));
    } else if (reason != WaitEnd.SESSION_ENDED) {
      answer(wait, new CommandResult.WaitCancelled(wait.request, reason));
    }
  }

  private void unlink(Wait wait) {
    for (QueueEntry entry : wait.entries) {
      state.change(entry.lock);
      entry.lock.changedAt = index;
    }
    state.change(wait.requester.session());
    state.unlink(wait);
  }

  private void answer(Wait wait, CommandResult result) {
    state.remember(wait.requester.session(), wait.request, new Answer(result, wait.fingerprint));
  }

  void handOver(LockRecord lock) {
    toHandOver.add(lock);
    handOverAll();
  }

  void handOver(Wait withdrawn) {
    for (QueueEntry entry : withdrawn.entries) {
      toHandOver.add(entry.lock);
    }
    handOverAll();
  }

  void handOver(Iterable<LockRecord> locks) {
    locks.forEach(toHandOver::add);
    handOverAll();
  }

  /**
   * Grants from the heads of the queues until no head can be granted. Granting an all-or-nothing
   * request moves the queues of its other locks as well, so they are checked again.
   */
  private void handOverAll() {
    LockRecord lock = toHandOver.poll();
    while (lock != null) {
      QueueEntry head = lock.firstWaiter;
      if (head != null && isReady(head.wait)) {
        grantWaiting(head.wait, lock);
      } else {
        lock = toHandOver.poll();
      }
    }
  }

  /** Whether the request stands first in all its queues and all its locks are free for it. */
  static boolean isReady(Wait wait) {
    for (QueueEntry entry : wait.entries) {
      if (entry.lock.firstWaiter != entry || !entry.lock.fits(entry.mode)) {
        return false;
      }
    }
    return true;
  }

  /** Grants the request if only multi-locks are in its way. */
  CommandResult overtake(Wait wait) {
    for (QueueEntry entry : wait.entries) {
      QueueEntry ahead = entry.previous;
      while (ahead != null && ahead.wait.canBeOvertaken()) {
        ahead = ahead.previous;
      }
      if (ahead != null || !entry.lock.fits(entry.mode)) {
        return new CommandResult.Queued(wait.position());
      }
    }
    CommandResult granted = grantWaiting(wait, null);
    handOverAll();
    return granted;
  }

  private CommandResult grantWaiting(Wait wait, @Nullable LockRecord handedOver) {
    LockEvent.RequestRef request = wait.ref();
    unlink(wait);
    List<Hold> holds = new ArrayList<>(wait.entries.length);
    for (QueueEntry entry : wait.entries) {
      Cause cause = new Cause(request, true, wait.cached, wait.period);
      holds.add(grant(entry.lock, entry.mode, wait.requester, wait.holdMillis, cause));
      if (entry.lock != handedOver) {
        toHandOver.add(entry.lock);
      }
    }
    CommandResult result = answerOf(holds, wait.all);
    answer(wait, result);
    emit(new LockEvent.WaitGranted(index, request, result));
    return result;
  }

  /** The answer to a request that has these holds. */
  static CommandResult answerOf(List<Hold> holds, boolean all) {
    if (!all) {
      return holds.get(0).answer();
    }
    List<CommandResult.Granted> grants = new ArrayList<>(holds.size());
    for (Hold hold : holds) {
      grants.add(hold.answer());
    }
    return new CommandResult.GrantedAll(grants);
  }
}
