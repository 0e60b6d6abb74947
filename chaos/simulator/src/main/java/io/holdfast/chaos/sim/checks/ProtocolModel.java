package io.holdfast.chaos.sim.checks;

import static io.holdfast.chaos.sim.checks.Responses.exceeded;
import static io.holdfast.chaos.sim.checks.Responses.failed;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event.Revocation;
import io.holdfast.api.Event.Revoked;
import io.holdfast.api.Grant;
import io.holdfast.api.LockMode;
import io.holdfast.api.Reply;
import io.holdfast.api.Reply.CancelOutcome;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.checks.LockModel.Ask;
import io.holdfast.chaos.sim.checks.LockModel.Hold;
import io.holdfast.chaos.sim.checks.LockModel.Lock;
import io.holdfast.chaos.sim.checks.SessionModel.Stored;
import io.holdfast.chaos.sim.plan.Tenancy;
import io.holdfast.locks.command.Limit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What requests do and which responses they may get, by the rules of {@code docs/http-api.md} and
 * {@code docs/stream-protocol.md}. It is given the requests in the order of the log, and leaves out
 * cached holds.
 */
final class ProtocolModel {
  /** The choices that the protocol leaves to the service, as it made them in the current entry. */
  interface Choices {
    /** The token above which a new or forgotten lock starts. */
    long tokenFloor(String lock);

    /** Whether it found no idle lock to evict for a new one. */
    boolean hasNoRoom();

    /** Whether it found too few free bytes in the state for what the request adds. */
    boolean isFull();

    /** Whether it refused the request's id, in a state that evicts responses for lack of bytes. */
    boolean mayHaveEvicted();

    /** Whether it accepted the request's id, in a state that forgets ids for lack of bytes. */
    boolean mayHaveForgotten();
  }

  final LockModel locks;
  final Map<Long, SessionModel> sessions = new TreeMap<>();

  /** The entry that is being applied. */
  long index;

  private final Tenancy limits;
  private final Choices choices;
  private final Consumer<String> mark;

  ProtocolModel(List<String> names, Tenancy limits, Choices choices, Consumer<String> mark) {
    this.locks = new LockModel(names);
    this.limits = limits;
    this.choices = choices;
    this.mark = mark;
  }

  SessionModel session(long id) {
    return Objects.requireNonNull(sessions.get(id));
  }

  /** Applies a request of a known session. The caller must then {@link #handOver}. */
  List<Reply> apply(Request request) {
    SessionModel session = session(request.session());
    if (request instanceof Request.Release release && release.workEnded()) {
      locks.endDelays(session.id, new Grant(release.lock(), release.token())::equals);
    }
    if (request instanceof Request.CloseSession close) {
      boolean freed = locks.endDelays(session.id, any -> close.now());
      if (!session.living) {
        return freed
            ? List.of(new Reply.SessionClosed(session.id, null))
            : Responses.afterEnd(session, request);
      }
      session.closed = true;
      session.wanted |=
          !locks.holdsOf(session.id).isEmpty() || !locks.waitsOf(session.id).isEmpty();
      if (close.revoke()) {
        locks.holdsOf(session.id).forEach(locks::delay);
      }
      end(session);
      return List.of(new Reply.SessionClosed(session.id, null));
    }
    if (!session.living) {
      return List.of(failed(ErrorCode.SESSION_EXPIRED));
    }
    RequestId id = Objects.requireNonNull(request.requestId());
    if (request instanceof Request.CancelWait) {
      return cancel(session, id);
    }
    session.acknowledge(Responses.acknowledgedBy(request));
    if (choices.mayHaveEvicted()) {
      session.evictGrantAbove(id);
    }
    Ask wait = waitOf(session.id, id).orElse(null);
    if (wait != null) {
      return List.of(Responses.isSame(wait.request(), request) ? queued(wait) : Responses.INVALID);
    }
    Stored before = session.stored.get(id);
    if (before != null && (!session.isOld(id) || isHeld(before))) {
      return replay(session, before, request);
    }
    if (choices.mayHaveForgotten() && session.forgetIfLongEvicted(id)) {
      mark.accept("sizes: forgotten text id runs again");
    }
    if (session.isOld(id)) {
      mark.accept("retry: refused as too old");
      return List.of(failed(ErrorCode.REQUEST_TOO_OLD));
    }
    Reply reply = run(session, request);
    if (!(reply instanceof Reply.Queued)) {
      handOver(); // The grants that it causes enter the window first.
      remember(request, reply, false);
    } else if (session.hasOpeningId(request)) {
      session.wanted = true;
    }
    return List.of(reply);
  }

  /** A lasting grant outlives its window, if its client has chosen the id. */
  private boolean isHeld(Stored response) {
    return !SessionModel.isGenerated(Objects.requireNonNull(response.request().requestId()))
        && Responses.grants(response.reply()).stream().anyMatch(locks::isCurrent);
  }

  private boolean isWhollyHeld(Stored response) {
    return Responses.grants(response.reply()).stream().allMatch(locks::isCurrent);
  }

  private List<Reply> replay(SessionModel session, Stored before, Request request) {
    RequestId id = Objects.requireNonNull(request.requestId());
    mark.accept(session.isOld(id) ? "retry: grant outlives its window" : "retry: replayed");
    Reply reply = before.reply();
    if (reply instanceof Reply.Busy && before.request().waitMillis() != 0) {
      reply = busy(session.id, locks.get(Responses.namesOf(before.request()).get(0)));
    }
    Reply again =
        Responses.isSame(before.request(), request)
            ? Responses.repeated(reply, isWhollyHeld(before))
            : Responses.INVALID;
    // A client that acknowledges a grant gives up the right to its replay.
    return session.isAcknowledged(id)
        ? List.of(again, failed(ErrorCode.REQUEST_TOO_OLD))
        : List.of(again);
  }

  private Reply run(SessionModel session, Request request) {
    if (request instanceof Request.Acquire one) {
      return acquire(new Ask(one, one.owner(), List.of(one.lock()), one.mode(), index));
    }
    if (request instanceof Request.AcquireAll all) {
      return acquire(new Ask(all, all.owner(), all.locks(), AcquireMode.exclusive(), index));
    }
    if (request instanceof Request.Release release) {
      Hold hold = own(session, release.lock(), release.token());
      if (hold == null) {
        session.lost.removeIf(
            it -> it.lock().equals(release.lock()) && it.token() == release.token());
        return failed(ErrorCode.NOT_HOLDER);
      }
      locks.end(hold, release.keepMillis() > 0);
      return new Reply.Released(release.lock());
    }
    Request.Publish publish = (Request.Publish) request;
    Hold hold = own(session, publish.lock(), publish.token());
    if (hold == null || hold.ask().mode().lockMode() != LockMode.EXCLUSIVE) {
      return failed(hold == null ? ErrorCode.NOT_HOLDER : ErrorCode.HELD_OTHERWISE);
    }
    if (isOver(Limit.VALUE_BYTES, publish.value().length())) {
      return exceeded(Limit.VALUE_BYTES);
    }
    if (choices.isFull()) {
      return exceeded(Limit.STATE_BYTES);
    }
    locks.get(publish.lock()).value = publish.value();
    return new Reply.Published(publish.lock());
  }

  private @Nullable Hold own(SessionModel session, String lock, long token) {
    return locks
        .hold(new Grant(lock, token))
        .filter(it -> it.ask().session() == session.id && !it.kept())
        .orElse(null);
  }

  private boolean isOver(Limit limit, long count) {
    return count > limits.limit(limit);
  }

  private Reply acquire(Ask ask) {
    List<Lock> wanted = locks.of(ask);
    Reply refusal = mismatch(ask);
    if (refusal != null) {
      return refusal;
    }
    Lock blocked =
        wanted.stream().filter(it -> it.exists && !it.admits(ask)).findFirst().orElse(null);
    if (blocked != null && ask.request().waitMillis() == 0) {
      return busy(ask.session(), blocked);
    }
    refusal = excess(ask, blocked != null);
    if (refusal != null) {
      return refusal;
    }
    if (blocked != null) {
      locks.waits.add(ask);
      if (locks.isOnCycle(ask)) {
        locks.waits.remove(ask);
        return failed(ErrorCode.DEADLOCK);
      }
    }
    wanted.stream().filter(it -> !it.exists).forEach(it -> create(it, ask.mode().limit()));
    return blocked == null ? locks.grant(ask, index) : queued(ask);
  }

  private @Nullable Reply mismatch(Ask ask) {
    AcquireMode mode = ask.mode();
    if (isOver(Limit.OWNER_BYTES, ask.owner().length())) {
      return exceeded(Limit.OWNER_BYTES);
    }
    if (isOver(Limit.SEMAPHORE_LIMIT, mode.limit())) {
      return exceeded(Limit.SEMAPHORE_LIMIT);
    }
    for (Lock lock : locks.of(ask).stream().filter(it -> it.exists).toList()) {
      if ((lock.limit > 0) != (mode.lockMode() == LockMode.SEMAPHORE)) {
        return failed(ErrorCode.KIND_MISMATCH);
      }
      if (lock.resized ? mode.permits() > lock.limit : mode.limit() != lock.limit) {
        return failed(ErrorCode.LIMIT_MISMATCH);
      }
    }
    return null;
  }

  /** A wait counts as the holds that it may become. */
  private @Nullable Reply excess(Ask ask, boolean waits) {
    List<Ask> others = locks.waitsOf(ask.session());
    if (waits && isOver(Limit.WAITS_PER_SESSION, others.size() + 1L)) {
      return exceeded(Limit.WAITS_PER_SESSION);
    }
    long holds = locks.holdsOf(ask.session()).size() + (long) ask.names().size();
    holds += others.stream().mapToInt(it -> it.names().size()).sum();
    if (isOver(Limit.HOLDS_PER_SESSION, holds)) {
      return exceeded(Limit.HOLDS_PER_SESSION);
    }
    if (choices.isFull()) {
      return exceeded(Limit.STATE_BYTES);
    }
    boolean needsRoom = locks.of(ask).stream().anyMatch(it -> !it.exists);
    return needsRoom && choices.hasNoRoom() ? exceeded(Limit.LOCKS) : null;
  }

  private void create(Lock lock, int limit) {
    lock.exists = true;
    lock.limit = limit;
    lock.token = Math.max(lock.token, choices.tokenFloor(lock.name));
  }

  private static Reply busy(long session, Lock lock) {
    return new Reply.Busy(lock.name, lock.holders().stream().limit(16).toList(), session);
  }

  private Reply queued(Ask wait) {
    int ahead = locks.of(wait).stream().mapToInt(it -> it.queue().indexOf(wait)).max().orElse(0);
    return new Reply.Queued(wait.names().get(0), ahead + 1, wait.session());
  }

  Optional<Ask> waitOf(long session, RequestId id) {
    return locks.waitsOf(session).stream()
        .filter(wait -> id.equals(wait.request().requestId()))
        .findFirst();
  }

  private List<Reply> cancel(SessionModel session, RequestId id) {
    Reply withdrawn = new Reply.WaitCancelled(CancelOutcome.WITHDRAWN, List.of());
    Reply ended = new Reply.WaitCancelled(CancelOutcome.ENDED, List.of());
    Optional<Ask> wait = waitOf(session.id, id);
    if (wait.isPresent()) {
      withdraw(wait.get(), true);
      return List.of(withdrawn);
    }
    Stored before = session.stored.get(id);
    if (before == null || (session.isOld(id) && !isHeld(before))) {
      return List.of(ended);
    }
    if (Responses.grants(before.reply()).isEmpty()) {
      Reply refusalOrEnd = before.reply() instanceof Reply.Failed ? before.reply() : ended;
      return before.withdrawn() ? List.of(withdrawn) : List.of(ended, refusalOrEnd);
    }
    Reply granted = Responses.tooLateToCancel(before.reply(), isWhollyHeld(before));
    return session.isAcknowledged(id) ? List.of(granted, ended) : List.of(granted);
  }

  /** Ends a wait by its cancellation or its timeout. */
  void withdraw(Ask wait, boolean cancelled) {
    locks.waits.remove(wait);
    Reply busy = busy(wait.session(), locks.of(wait).get(0));
    remember(wait.request(), busy, cancelled);
  }

  void overtake(Ask wait) {
    if (locks.of(wait).stream().allMatch(lock -> lock.letsOvertake(wait))) {
      locks.waits.remove(wait);
      Reply grant = locks.grant(wait, index);
      remember(wait.request(), grant, false);
    }
  }

  void end(SessionModel session) {
    session.living = false;
    session.endIndex = index;
    locks.waits.removeAll(locks.waitsOf(session.id));
    locks.holdsOf(session.id).forEach(hold -> locks.end(hold, false));
  }

  void revoke(Hold hold, Revocation reason) {
    locks.end(hold, false);
    reportLoss(hold, reason);
  }

  private void reportLoss(Hold hold, Revocation reason) {
    if (!hold.kept()) {
      Ask ask = hold.ask();
      Grant grant = hold.grant();
      session(ask.session())
          .lose(
              new Revoked(ask.session(), grant.lock(), ask.owner(), grant.token(), index, reason));
    }
  }

  /**
   * @param token 0 for all holds
   */
  Reply forceRelease(Lock lock, long token, boolean delayed) {
    List<Hold> named =
        lock.holds.stream().filter(it -> token == 0 || it.grant().token() == token).toList();
    if (token != 0 && named.isEmpty()) {
      return failed(ErrorCode.NOT_HOLDER);
    }
    List<Hold> holds = named.stream().filter(it -> !(delayed && it.revoked())).toList();
    for (Hold hold : holds) {
      if (delayed && !hold.kept()) {
        locks.delay(hold);
        reportLoss(hold, Revocation.FORCED);
      } else {
        revoke(hold, Revocation.FORCED);
      }
    }
    return new Reply.ForceReleased(lock.name, holds.size(), false, null);
  }

  Reply forget(Lock lock) {
    if (!lock.isIdle()) {
      return failed(ErrorCode.IN_USE);
    }
    lock.forget();
    lock.token = Math.max(lock.token, choices.tokenFloor(lock.name));
    return new Reply.Forgotten(lock.name, lock.token);
  }

  Reply resize(Lock lock, int limit) {
    int previous = lock.limit;
    if (lock.exists && previous == 0) {
      return failed(ErrorCode.KIND_MISMATCH);
    }
    if (isOver(Limit.SEMAPHORE_LIMIT, limit)) {
      return exceeded(Limit.SEMAPHORE_LIMIT);
    }
    if (!lock.exists) {
      if (choices.hasNoRoom()) {
        return exceeded(Limit.LOCKS);
      }
      if (choices.isFull()) {
        return exceeded(Limit.STATE_BYTES);
      }
      create(lock, limit);
    }
    lock.limit = limit;
    lock.resized = true;
    List<Ask> newestFirst = new ArrayList<>(lock.queue());
    Collections.reverse(newestFirst);
    for (Ask wait : newestFirst) {
      if (wait.mode().permits() > limit) {
        mark.accept("resize: oversized wait cancelled");
        withdraw(wait, true);
      }
    }
    for (Ask wait : newestFirst) {
      if (limit < previous && locks.waits.contains(wait) && locks.isOnCycle(wait)) {
        mark.accept("resize: deadlocked wait cancelled");
        withdraw(wait, true);
      }
    }
    int cancelled = newestFirst.size() - lock.queue().size();
    return new Reply.Resized(lock.name, limit, previous, cancelled, false);
  }

  /** Completes an entry. */
  void handOver() {
    locks.handOver(index, (wait, grant) -> remember(wait.request(), grant, false));
  }

  private void remember(Request request, Reply reply, boolean withdrawn) {
    session(request.session()).remember(new Stored(request, reply, withdrawn), limits);
  }
}
