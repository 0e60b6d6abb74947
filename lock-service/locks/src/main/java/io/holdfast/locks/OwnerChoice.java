package io.holdfast.locks;

import io.holdfast.locks.codec.Fingerprint;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.Request;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the owner under which an acquire enters the log at feature level 0.
 *
 * <p>A leader of the first release frees a hold only under the owner in the log, and the client
 * knows only the owner that it sent. So that owner stays, unless the rules of {@link FormerOwners}
 * would then answer differently than today's: by merging two acquires into one hold, or by finding
 * a deadlock among requests that only share a label.
 */
final class OwnerChoice {
  /** What an {@link Command.Acquire} and an {@link Command.AcquireAll} have in common. */
  private record Asked(Request request, String owner, List<Command.Item> items, boolean mayWait) {
    static @Nullable Asked by(Command command) {
      if (command instanceof Command.Acquire one) {
        List<Command.Item> items = List.of(new Command.Item(one.lock(), one.mode()));
        return new Asked(one.request(), one.owner(), items, one.mayWait());
      }
      return command instanceof Command.AcquireAll all
          ? new Asked(all.request(), all.owner(), all.items(), all.mayWait())
          : null;
    }

    boolean sharesALockWith(Asked other) {
      return items.stream()
          .anyMatch(item -> other.items.stream().anyMatch(it -> it.lock().equals(item.lock())));
    }
  }

  private final State state;
  private final Collection<Command> inFlight;

  /**
   * @param inFlight commands that are proposed and not applied yet
   */
  OwnerChoice(State state, Collection<Command> inFlight) {
    this.state = state;
    this.inFlight = inFlight;
  }

  /**
   * @param plain the acquire under the client's owner
   * @param unique the same under an owner that no other request has
   * @param ownerWaits whether the client wants the deadlock search to go by this owner
   */
  Command choose(Command plain, Command unique, boolean ownerWaits) {
    Asked asked = Asked.by(plain);
    SessionRecord session = asked == null ? null : state.sessions.get(asked.request().session());
    if (asked == null || session == null) {
      return unique;
    }
    // A retry must have the owner of its first attempt.
    if (ran(session, asked.request(), plain)) {
      return plain;
    } else if (ran(session, asked.request(), unique)) {
      return unique;
    }
    boolean merges = false;
    boolean ownerInUse = session.actor(asked.owner()) != null;
    boolean othersInFlight = false;
    boolean contended = false;
    for (Command command : inFlight) {
      Asked other = Asked.by(command);
      if (other == null) {
        continue;
      }
      boolean sameSession = other.request().session() == session.id;
      boolean sameOwner = sameSession && other.owner().equals(asked.owner());
      if (sameSession && other.request().id().equals(asked.request().id())) {
        return sameOwner ? plain : unique;
      }
      boolean sameLock = asked.sharesALockWith(other);
      merges |= sameOwner && sameLock;
      ownerInUse |= sameOwner;
      contended |= sameLock;
      othersInFlight = true;
    }
    Requester requester = new Requester(session, asked.owner(), asked.owner());
    @Nullable LockRecord[] locks = new @Nullable LockRecord[asked.items().size()];
    for (int at = 0; at < locks.length; at++) {
      LockRecord lock = state.locks.get(asked.items().get(at).lock());
      locks[at] = lock;
      merges |= lock != null && holdsOrAwaits(requester, lock);
      contended |= lock != null && !lock.isIdle();
    }
    // The search does not see acquires in flight, so with those any wait may close a cycle.
    boolean mayDeadlock =
        ownerInUse
            && !ownerWaits
            && asked.mayWait()
            && contended
            && (othersInFlight || closesCycle(requester, asked, locks));
    return merges || mayDeadlock ? unique : plain;
  }

  private boolean ran(SessionRecord session, Request request, Command command) {
    Fingerprint kind = state.rules.fingerprint();
    Wait wait = session.waitOf(request.id());
    if (wait != null) {
      return kind.matches(command, wait.fingerprint);
    }
    Answers.Answer answer = session.answers.get(request.id());
    return answer != null && kind.matches(command, answer.fingerprint());
  }

  private static boolean holdsOrAwaits(Requester requester, LockRecord lock) {
    Actor actor = requester.session().actor(requester.actor());
    return actor != null
        && (lock.holdOf(requester) != null || FormerOwners.waitOf(actor, lock) != null);
  }

  private static boolean closesCycle(
      Requester requester, Asked asked, @Nullable LockRecord[] locks) {
    AcquireRequest acquire =
        new AcquireRequest(
            requester, asked.items(), true, Command.WAIT_FOR_EVER, 0, 0, false, List.of(), null);
    return new DeadlockSearch(Rules.at(0)).refusal(acquire, locks) != null;
  }
}
