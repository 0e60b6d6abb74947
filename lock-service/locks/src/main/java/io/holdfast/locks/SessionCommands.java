package io.holdfast.locks;

import io.holdfast.api.Names;
import io.holdfast.api.SessionEnd;
import io.holdfast.api.WaitEnd;
import io.holdfast.locks.SessionRecord.NonceKey;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockEvent.FreeCause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/** The commands that begin and end sessions. */
final class SessionCommands {
  private final ApplyStep step;

  SessionCommands(ApplyStep step) {
    this.step = step;
  }

  CommandResult open(Command.OpenSession open) {
    State state = step.state();
    NonceKey nonce = new NonceKey(state.texts.share(open.principal()), open.nonce());
    SessionRecord before = state.byNonce.get(nonce);
    if (before != null) {
      return new CommandResult.Repeated(
          new CommandResult.SessionOpened(before.id, before.ttlMillis));
    }
    EndedSessions.Ended ended = state.ended.get(nonce);
    if (ended != null) {
      return new CommandResult.SessionExpired(ended.id(), ended.reason());
    }
    CommandResult refusal = state.over(Limit.METADATA_BYTES, Names.utf8Bytes(open.metadata()));
    if (refusal == null) {
      refusal = state.over(Limit.SESSIONS, state.sessions.size() + 1L);
    }
    if (refusal == null) {
      refusal = state.refusalOfMoreMinimums();
    }
    if (refusal == null) {
      refusal = step.makeRoom(Weight.ofSession(open.metadata(), nonce));
    }
    if (refusal != null) {
      return refusal;
    }
    // The leader refused what was out of bounds; those may have changed since.
    long ttlMillis =
        Math.max(
            state.limits.get(Limit.TTL_FLOOR_MILLIS),
            Math.min(open.ttlMillis(), state.limits.get(Limit.TTL_CEILING_MILLIS)));
    state.addSession(
        new SessionRecord(step.index(), ttlMillis, nonce, open.metadata()), open.address());
    step.emit(new LockEvent.SessionOpened(step.index(), step.index(), ttlMillis));
    return new CommandResult.SessionOpened(step.index(), ttlMillis);
  }

  CommandResult close(Command.CloseSession close) {
    State state = step.state();
    long id = close.session();
    SessionRecord session = state.sessions.get(id);
    if (session != null) {
      FreeCause cause =
          close.closing() == Command.Closing.OWN ? FreeCause.CLOSED : FreeCause.SESSION_REVOKED;
      end(List.of(session), SessionEnd.CLOSED, cause, close.closing() == Command.Closing.DELAYED);
    }
    List<Hold> revoked = close.closing() == Command.Closing.NOW ? state.revokedOf(id) : List.of();
    if (!revoked.isEmpty()) {
      revoked.forEach(hold -> step.free(hold, FreeCause.DELAY_ENDED));
      step.handOver(revoked.stream().map(hold -> hold.lock).toList());
    } else if (session == null) {
      EndedSessions.Ended ended = state.ended.get(id);
      return ended != null && ended.reason() == SessionEnd.CLOSED
          ? new CommandResult.SessionClosed(id)
          : state.absent(id);
    }
    return new CommandResult.SessionClosed(id);
  }

  CommandResult expire(Command.ExpireSessions expire, long entryTerm) {
    if (expire.term() != entryTerm) {
      return new CommandResult.StaleTerm(expire.term(), entryTerm);
    }
    List<SessionRecord> live = new ArrayList<>(expire.sessions().size());
    List<Long> ids = new ArrayList<>(expire.sessions().size());
    for (long id : expire.sessions()) {
      SessionRecord session = step.state().sessions.get(id);
      if (session != null) {
        live.add(session);
        ids.add(id);
      }
    }
    end(live, SessionEnd.EXPIRED, FreeCause.EXPIRED, false);
    return new CommandResult.SessionsExpired(ids);
  }

  /**
   * Ends all of them first, so that no lock goes to a waiter whose session ends in the same step.
   * Then gives the locks to the next waiters, in the order of names.
   *
   * @param delayed whether their holds are {@linkplain ApplyStep#revoke revoked}
   */
  private void end(
      List<SessionRecord> sessions, SessionEnd reason, FreeCause cause, boolean delayed) {
    TreeSet<LockRecord> affected = new TreeSet<>(Comparator.comparing(lock -> lock.name));
    for (SessionRecord session : sessions) {
      for (Wait wait : session.waitsByPlace()) {
        step.withdraw(wait, WaitEnd.SESSION_ENDED);
        for (QueueEntry entry : wait.entries) {
          affected.add(entry.lock);
        }
      }
      for (Hold hold : session.holdsByLock()) {
        if (delayed) {
          step.revoke(hold, cause);
        } else {
          step.free(hold, cause);
        }
        affected.add(hold.lock);
      }
      step.state().removeSession(session, reason);
      step.emit(new LockEvent.SessionEnded(step.index(), session.id, reason));
    }
    step.handOver(affected);
  }
}
