package io.holdfast.service.call;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Grant;
import io.holdfast.api.LockRow;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.SessionRow;
import io.holdfast.api.Waiter;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.LockValue;
import io.holdfast.locks.view.LockList;
import io.holdfast.locks.view.LockView;
import io.holdfast.locks.view.SessionView;
import io.holdfast.locks.view.WaitView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Answers reads from the local state. The caller must know that it is new enough. */
public final class Queries {
  /** A page of the longest names and owners still fits into one frame. */
  static final int PAGE_CHARACTERS_MAX = 200_000;

  private final LockStateMachine machine;
  private final Replies replies;
  private final LongSupplier wallMillis;

  public Queries(LockStateMachine machine, Replies replies, LongSupplier wallMillis) {
    this.wallMillis = wallMillis;
    this.machine = machine;
    this.replies = replies;
  }

  /**
   * @param appliedIndex the index the state is as of
   */
  public Reply answer(Request request, long appliedIndex) {
    try {
      return switch (request.op()) {
        case ATTACH -> attach((Request.Attach) request);
        case CHECK -> check((Request.Check) request);
        case GET_LOCK -> lock((Request.GetLock) request, appliedIndex);
        case LIST_LOCKS -> locks((Request.ListLocks) request, appliedIndex);
        case LIST_JOBS ->
            new JobListing(machine, replies, (Request.ListJobs) request, wallMillis.getAsLong())
                .page(appliedIndex);
        case GET_SESSION -> session((Request.GetSession) request, appliedIndex);
        case LIST_SESSIONS -> sessions((Request.ListSessions) request, appliedIndex);
        case HELLO,
            OPEN_SESSION,
            KEEP_ALIVE,
            CLOSE_SESSION,
            ACQUIRE,
            ACQUIRE_ALL,
            RELEASE,
            CANCEL_WAIT,
            PUBLISH,
            WATCH,
            UNWATCH,
            CLUSTER,
            FORCE_RELEASE,
            FORGET,
            RESIZE,
            RESET_JOB,
            START,
            REPAIR_JOB,
            RETIRE_JOBS,
            MEMBERS,
            ADD_MEMBER,
            PROMOTE_MEMBER,
            DEMOTE_MEMBER,
            MOVE_MEMBER,
            REMOVE_MEMBER,
            TRANSFER ->
            throw new IllegalStateException(request.op() + " does not read the state");
      };
    } catch (IllegalArgumentException invalid) {
      return Reply.Failed.of(
          ErrorCode.INVALID_REQUEST,
          Optional.ofNullable(invalid.getMessage()).orElse("the request is not valid"));
    }
  }

  private List<Grant> holds(long session) {
    return machine.sessions().holds(session).stream()
        .map(held -> new Grant(held.lock().value(), held.holder().token().value()))
        .toList();
  }

  private Reply attach(Request.Attach ask) {
    Optional<SessionView> session = machine.sessions().find(ask.session());
    if (session.isPresent()) {
      boolean tell = session.get().holds() <= io.holdfast.api.Limits.HOLDS_TOLD_MAX;
      return new Reply.Attached(ask.session(), tell ? holds(ask.session()) : null);
    }
    return Replies.sessionEnded(ask.session(), "is not open: it has ended or never existed");
  }

  private Reply check(Request.Check ask) {
    LockName name = LockName.of(ask.lock());
    Optional<LockView> lock = machine.locks().find(name);
    boolean current = machine.locks().isCurrent(name, new FencingToken(ask.token()));
    return new Reply.Checked(
        current,
        lock.map(LockView::lastToken).orElse(0L),
        lock.map(view -> replies.holders(view.name(), view.holders())).orElse(List.of()));
  }

  private Reply lock(Request.GetLock ask, long appliedIndex) {
    return machine
        .locks()
        .find(LockName.of(ask.lock()))
        .map(view -> state(view, appliedIndex))
        .orElseGet(
            () ->
                new Reply.LockState(ask.lock(), 0, 0, List.of(), List.of(), 0, null, appliedIndex));
  }

  private Reply.LockState state(LockView view, long appliedIndex) {
    return new Reply.LockState(
        view.name().value(),
        view.semaphoreLimit(),
        view.lastToken(),
        replies.holders(view.name(), view.holders()),
        view.waiters().stream().map(replies::waiter).toList(),
        view.waiterCount(),
        view.value().map(LockValue::asUtf8).orElse(null),
        appliedIndex);
  }

  private Reply locks(Request.ListLocks ask, long appliedIndex) {
    LockList found =
        switch (ask.order()) {
          case NAME -> machine.locks().list(ask.prefix(), ask.after(), ask.max());
          case WAITING -> machine.locks().longestQueues(ask.prefix(), ask.max());
          case HELD -> machine.locks().longestHeld(ask.prefix(), ask.max());
        };
    List<LockRow> rows = new ArrayList<>();
    int characters = 0;
    for (LockView view : found.locks()) {
      LockRow row = row(view);
      characters += characters(row);
      if (characters > PAGE_CHARACTERS_MAX) {
        return new Reply.LockPage(rows, true, appliedIndex);
      }
      rows.add(row);
    }
    return new Reply.LockPage(rows, found.more(), appliedIndex);
  }

  private LockRow row(LockView view) {
    return new LockRow(
        view.name().value(),
        view.semaphoreLimit(),
        view.lastToken(),
        view.holderCount(),
        view.waiterCount(),
        view.holders().isEmpty() ? null : replies.holder(view.name(), view.holders().get(0)),
        view.waiters().isEmpty() ? null : replies.waiter(view.waiters().get(0)));
  }

  private static int characters(LockRow row) {
    return row.lock().length()
        + (row.holder() == null ? 0 : characters(row.holder().owner(), row.holder().client()))
        + (row.waiter() == null ? 0 : characters(row.waiter().owner(), row.waiter().client()));
  }

  static int characters(String owner, String client) {
    return owner.length() + client.length();
  }

  private Reply session(Request.GetSession ask, long appliedIndex) {
    Optional<SessionView> session = machine.sessions().find(ask.id());
    if (session.isEmpty()) {
      String how =
          machine.sessions().sessionEnd(ask.id()).map(Replies::ended).orElse("is not open");
      return Reply.Failed.of(
          ErrorCode.SESSION_EXPIRED,
          "session",
          Long.toString(ask.id()),
          "session " + ask.id() + " " + how);
    }
    return new Reply.SessionState(
        row(session.get()),
        machine.sessions().newestHolds(ask.id(), LockView.LISTED_MAX).stream()
            .map(
                held ->
                    new Reply.HeldLock(
                        held.lock().value(), replies.holder(held.lock(), held.holder())))
            .toList(),
        machine.sessions().waits(ask.id()).stream()
            .flatMap(wait -> awaited(ask.id(), wait))
            .limit(LockView.LISTED_MAX)
            .toList(),
        appliedIndex);
  }

  private Stream<Reply.AwaitedLock> awaited(long session, WaitView wait) {
    return wait.items().stream()
        .map(
            item ->
                new Reply.AwaitedLock(
                    item.lock().value(),
                    replies.waiter(
                        new Waiter(session, wait.owner(), item.mode(), wait.queuedAt()))));
  }

  private Reply sessions(Request.ListSessions ask, long appliedIndex) {
    List<SessionView> found = machine.sessions().list(ask.after(), ask.max() + 1);
    boolean more = found.size() > ask.max();
    List<SessionRow> rows = found.stream().limit(ask.max()).map(Queries::row).toList();
    return new Reply.SessionPage(rows, more, appliedIndex);
  }

  private static SessionRow row(SessionView view) {
    return new SessionRow(
        view.id(),
        view.ttlMillis(),
        view.metadata(),
        view.principal().isEmpty() ? null : view.principal(),
        view.holds(),
        view.waits());
  }
}
