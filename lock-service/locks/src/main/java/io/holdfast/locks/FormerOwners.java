package io.holdfast.locks;

import io.holdfast.api.FencingToken;
import io.holdfast.api.RequestId;
import io.holdfast.api.WaitEnd;
import io.holdfast.locks.command.CommandResult;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Replays the acquires of feature level 0 (see {@link Rules#identifiesByOwner}): an owner holds a
 * lock once and waits for it once, whatever the request id.
 */
final class FormerOwners {
  private final ApplyStep step;

  FormerOwners(ApplyStep step) {
    this.step = step;
  }

  /**
   * The answer to a request whose owner already holds or awaits the lock; null for any other
   * request.
   */
  @Nullable CommandResult answer(
      AcquireRequest acquire, RequestId request, @Nullable LockRecord[] locks, boolean mayWait) {
    CommandResult held = heldAlready(acquire, locks);
    return held == null && mayWait ? replaceEarlierWaits(acquire, request, locks) : held;
  }

  /** If the same holder asks again, it gets its existing grants, with their tokens. */
  private static @Nullable CommandResult heldAlready(
      AcquireRequest acquire, @Nullable LockRecord[] locks) {
    List<Hold> holds = null;
    for (int at = 0; at < locks.length; at++) {
      LockRecord lock = locks[at];
      Hold hold = lock == null ? null : lock.holdOf(acquire.requester());
      if (hold == null) {
        continue;
      }
      if (!hold.mode.equals(acquire.mode(at))) {
        return new CommandResult.HeldOtherwise(
            hold.lock.name, new FencingToken(hold.token), hold.mode);
      }
      if (holds == null) {
        holds = new ArrayList<>(locks.length);
      }
      holds.add(hold);
    }
    if (holds == null) {
      return null;
    }
    if (holds.size() < locks.length) {
      Hold first = holds.get(0);
      return new CommandResult.PartlyHeld(first.lock.name, new FencingToken(first.token));
    }
    return ApplyStep.answerOf(holds, acquire.all());
  }

  /**
   * If the owner asks for the same again under another request id the wait moves to that id and
   * keeps its place. Every other wait for one of these locks is withdrawn, even if this request is
   * refused.
   *
   * @return the answer if the place was kept
   */
  private @Nullable CommandResult replaceEarlierWaits(
      AcquireRequest acquire, RequestId request, @Nullable LockRecord[] locks) {
    Requester requester = acquire.requester();
    Actor owner = requester.session().actor(requester.actor());
    if (owner == null || owner.waitCount() == 0) {
      return null;
    }
    Set<Wait> earlier = new LinkedHashSet<>(4);
    for (LockRecord lock : locks) {
      Wait wait = lock == null ? null : waitOf(owner, lock);
      if (wait != null) {
        if (wait.asksTheSame(acquire)) {
          return keepPlace(wait, request, acquire.waitMillis());
        }
        earlier.add(wait);
      }
    }
    earlier.forEach(wait -> step.withdraw(wait, WaitEnd.REPLACED));
    earlier.forEach(step::handOver);
    return null;
  }

  private CommandResult keepPlace(Wait wait, RequestId request, long waitMillis) {
    SessionRecord session = wait.requester.session();
    session.removeWait(wait);
    step.endWait(wait, WaitEnd.REPLACED);
    wait.request = request;
    wait.waitMillis = waitMillis;
    session.addWait(wait);
    step.emitQueued(wait);
    return new CommandResult.Queued(wait.position());
  }

  private static @Nullable Wait waitOf(Actor owner, LockRecord lock) {
    for (Wait wait : owner.waitsByPlace()) {
      if (wait.isFor(lock)) {
        return wait;
      }
    }
    return null;
  }
}
