package io.holdfast.locks;

import io.holdfast.api.FencingToken;
import io.holdfast.api.RequestId;
import io.holdfast.api.WaitEnd;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The rules of the first release, which apply while one of its peers may apply the same entry: an
 * owner holds a lock once and waits for it once, whatever the request id.
 */
final class FormerOwners {
  private final ApplyStep step;

  FormerOwners(ApplyStep step) {
    this.step = step;
  }

  /**
   * Rewrites the command so that those rules give the result of today: an acquire gets the owner of
   * {@link OwnerChoice}; a release names the owner of its hold.
   */
  Command worded(Command command, Collection<Command> inFlight) {
    OwnerChoice owners = new OwnerChoice(step.state(), inFlight);
    if (command instanceof Command.Acquire acquire) {
      Command.Acquire plain =
          new Command.Acquire(
              acquire.request(),
              acquire.lock(),
              acquire.owner(),
              acquire.mode(),
              acquire.waitMillis());
      return owners.choose(plain, plain.former(), acquire.owner().equals(acquire.actor()));
    } else if (command instanceof Command.AcquireAll acquire) {
      Command.AcquireAll plain =
          new Command.AcquireAll(
              acquire.request(), acquire.owner(), acquire.items(), acquire.waitMillis());
      return owners.choose(plain, plain.former(), acquire.owner().equals(acquire.actor()));
    } else if (command instanceof Command.Release release) {
      String owner = ownerOf(release.lock(), release.token(), release.owner());
      return new Command.Release(release.request(), release.lock(), owner, release.token());
    } else if (command instanceof Command.Publish publish) {
      String owner = ownerOf(publish.lock(), publish.token(), publish.owner());
      return new Command.Publish(
          publish.request(), publish.lock(), owner, publish.token(), publish.value());
    }
    return command;
  }

  /**
   * The answer to a release or publication that ran before. Its hold may have ended, and with it
   * the owner by which the log would recognise the request.
   */
  @Nullable CommandResult doneBefore(Command command) {
    if (command instanceof Command.Release release) {
      return doneBefore(
          release.request(), new CommandResult.Released(release.lock(), release.token()));
    }
    return command instanceof Command.Publish publish
        ? doneBefore(
            publish.request(), new CommandResult.Published(publish.lock(), publish.token()))
        : null;
  }

  private @Nullable CommandResult doneBefore(Request request, CommandResult done) {
    SessionRecord session = step.state().sessions.get(request.session());
    Answers.Answer answer = session == null ? null : session.answers.get(request.id());
    return answer != null && answer.result().equals(done) ? new CommandResult.Repeated(done) : null;
  }

  boolean missesHoldOf(Command command) {
    return command instanceof Command.Release release
        ? holdOf(release.lock(), release.token()) == null
        : command instanceof Command.Publish publish
            && holdOf(publish.lock(), publish.token()) == null;
  }

  private @Nullable Hold holdOf(LockName name, FencingToken token) {
    LockRecord lock = step.state().locks.get(name);
    return lock == null ? null : lock.holdOf(token);
  }

  private String ownerOf(LockName name, FencingToken token, String otherwise) {
    Hold hold = holdOf(name, token);
    return hold == null ? otherwise : hold.owner;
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

  static @Nullable Wait waitOf(Actor owner, LockRecord lock) {
    for (Wait wait : owner.waitsByPlace()) {
      if (wait.isFor(lock)) {
        return wait;
      }
    }
    return null;
  }
}
