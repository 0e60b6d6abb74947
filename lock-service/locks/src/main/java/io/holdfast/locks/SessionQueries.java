package io.holdfast.locks;

import io.holdfast.api.RequestId;
import io.holdfast.api.SessionEnd;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.view.HoldView;
import io.holdfast.locks.view.LockList;
import io.holdfast.locks.view.LostHolds;
import io.holdfast.locks.view.SessionView;
import io.holdfast.locks.view.WaitView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads sessions: what they hold, what they wait for, and what their requests were answered. */
public final class SessionQueries {
  private final ApplyStep step;

  SessionQueries(ApplyStep step) {
    this.step = step;
  }

  /** The cached holds of a session whose locks a request waits for. */
  public List<HoldView> recalledOf(long session) {
    SessionRecord live = step.state().cachedCount == 0 ? null : step.state().sessions.get(session);
    return live == null
        ? List.of()
        : LockQueries.recalled(live.firstHold, hold -> hold.nextOfSession);
  }

  /** Whether the request is a try that waits for a recall. */
  public boolean isTrying(long session, RequestId request) {
    SessionRecord live = step.state().sessions.get(session);
    Wait wait = live == null ? null : live.waitOf(request);
    return wait != null && wait.trying;
  }

  /** Whether the session lives, was opened with this nonce, and has no holds and no waits. */
  public boolean isUnused(long session, String nonce) {
    SessionRecord live = step.state().sessions.get(session);
    return live != null
        && live.holdCount == 0
        && live.waitCount() == 0
        && live.nonce.nonce().equals(nonce);
  }

  /** The session, if it lives. */
  public Optional<SessionView> find(long id) {
    return Optional.ofNullable(step.state().sessions.get(id)).map(SessionRecord::view);
  }

  /** The principal or the address that answers for a live session; empty if none is known. */
  public String clientOf(long session) {
    SessionRecord live = step.state().sessions.get(session);
    return live == null || live.account == null ? "" : live.account.client;
  }

  /** Whether a session was opened with this nonce, as long as that is remembered. */
  public boolean knowsOpening(String principal, String nonce) {
    SessionRecord.NonceKey key = new SessionRecord.NonceKey(principal, nonce);
    return step.state().byNonce.get(key) != null || step.state().ended.get(key) != null;
  }

  /** The result of an opening whose session has ended, as long as that is remembered. */
  public Optional<CommandResult> endOf(Command.OpenSession opening) {
    return Optional.ofNullable(
            step.state()
                .ended
                .get(new SessionRecord.NonceKey(opening.principal(), opening.nonce())))
        .map(ended -> new CommandResult.SessionExpired(ended.id(), ended.reason()));
  }

  /** The live session that was opened with this nonce. */
  public Optional<Long> sessionOpenedBy(String principal, String nonce) {
    SessionRecord live = step.state().byNonce.get(new SessionRecord.NonceKey(principal, nonce));
    return Optional.ofNullable(live).map(session -> session.id);
  }

  /** The principal of a session that has ended, while that is remembered. */
  public Optional<String> principalOfEnded(long id) {
    return Optional.ofNullable(step.state().ended.get(id)).map(ended -> ended.nonce().principal());
  }

  /** The delay, in full, of the revoked holds of a live or ended session; 0 if it has none. */
  public long delayMillis(long session) {
    List<Hold> revoked = step.state().revokedOf(session);
    return revoked.isEmpty() ? 0 : revoked.get(0).endsAfterMillis;
  }

  /** Why the session ended, while it is remembered; also empty if it lives. */
  public Optional<SessionEnd> sessionEnd(long id) {
    return Optional.ofNullable(step.state().ended.get(id)).map(EndedSessions.Ended::reason);
  }

  /**
   * Live sessions in the order of ids.
   *
   * @param after only ids above this one
   * @param max 1 to {@link LockList#QUERY_MAX}
   */
  public List<SessionView> list(long after, int max) {
    LockRanking.requireMax(max);
    List<SessionView> found = new ArrayList<>();
    SessionRecord session = step.state().sessions.above(after);
    while (session != null && found.size() < max) {
      found.add(session.view());
      session = step.state().sessions.above(session.id);
    }
    return found;
  }

  /** What a session holds, by lock name, then owner; empty if it does not live. */
  public List<HoldView> holds(long session) {
    SessionRecord live = step.state().sessions.get(session);
    return live == null
        ? List.of()
        : live.holdsByLock().stream()
            .map(hold -> new HoldView(hold.lock.name, hold.view()))
            .toList();
  }

  /** What a session holds, the newest grant first; empty if it does not live. */
  public List<HoldView> newestHolds(long session, int max) {
    SessionRecord live = step.state().sessions.get(session);
    List<HoldView> holds = new ArrayList<>();
    Hold hold = live == null ? null : live.firstHold;
    while (hold != null && holds.size() < max) {
      holds.add(new HoldView(hold.lock.name, hold.view()));
      hold = hold.nextOfSession;
    }
    return holds;
  }

  /** The holds that a live session has lost and not released since. */
  public LostHolds lostHolds(long session) {
    SessionRecord live = step.state().sessions.get(session);
    return live == null ? LostHolds.NONE : live.lost;
  }

  /** Requests of the session that wait, in the order they were queued. */
  public List<WaitView> waits(long session) {
    SessionRecord live = step.state().sessions.get(session);
    return live == null ? List.of() : live.waitsByPlace().stream().map(Wait::view).toList();
  }

  /**
   * The answer that a retry of the request would get now: the final one, {@link
   * CommandResult.Queued} while it waits, or empty if the request is unknown.
   */
  public Optional<CommandResult> answer(long session, RequestId request) {
    SessionRecord live = step.state().sessions.get(session);
    if (live == null) {
      return Optional.empty();
    }
    Wait wait = live.waitOf(request);
    if (wait != null) {
      return Optional.of(new CommandResult.Queued(wait.position()));
    }
    return Optional.ofNullable(live.answers.get(request)).map(Answers.Answer::result);
  }
}
