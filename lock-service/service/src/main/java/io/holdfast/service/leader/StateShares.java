package io.holdfast.service.leader;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.Request;
import io.holdfast.locks.view.Usage;
import io.holdfast.service.call.Call;
import io.holdfast.service.call.CallSink;
import io.holdfast.service.context.PeerContext;
import io.holdfast.service.settings.Share;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds each client to its share of the replicated state: of the sessions, the locks, the places in
 * each queue and among the holders of each lock, and the bytes. So one client cannot use up what
 * all need. A client is a principal, or an address if clients need no credentials. Administrators
 * are not bound.
 *
 * <p>What is under way counts as if it were granted, so that a burst gets no more than the same
 * requests one by one. But a refusal says that the request had no effect, and an earlier attempt at
 * it may be among what is under way. So a refusal waits until the log is applied as far as it
 * reaches now, and is decided by the state alone. Until its id is acknowledged, an attempt that
 * took effect is never refused: the log has its answer.
 */
final class StateShares {
  private final PeerContext context;
  private final CallSink sink;
  private final ArrayDeque<Doubtful> doubtful = new ArrayDeque<>();
  private final ArrayDeque<Taken> taken = new ArrayDeque<>();

  /** The sums of {@link #taken} by client; never iterated. */
  private final Map<String, Integer> takenBy = new LinkedHashMap<>();

  /**
   * A command that takes a part of what all need.
   *
   * @param client who answers for it
   * @param locks none for a new session and for a value
   */
  private record Wish(
      Call call,
      Command command,
      String client,
      @Nullable Request request,
      List<Command.Item> locks,
      boolean mayWait,
      Runnable then) {
    int size() {
      return Math.max(1, locks.size());
    }
  }

  /**
   * It is refused if no earlier attempt of it comes to light.
   *
   * @param lastIndex the last entry that may be such an attempt
   */
  private record Doubtful(Wish wish, long lastIndex) {}

  /**
   * A wish that is in the log.
   *
   * @param size how many sessions, locks or places it takes at most
   * @param lastIndex its entry, or a later one
   */
  private record Taken(String client, int size, long lastIndex) {}

  StateShares(PeerContext context, CallSink sink) {
    this.context = context;
    this.sink = sink;
  }

  /** Refuses a call that asks for more than the share of its client, and goes on with others. */
  void admit(Call call, Command command, Runnable then) {
    Wish wish = wish(call, command, then);
    if (wish == null || wish.client().isEmpty()) {
      then.run();
    } else if (!admit(wish)) {
      settle();
    }
  }

  /** Goes on with the wish if it is within the share whatever happens to those under way. */
  private boolean admit(Wish wish) {
    if (refusal(wish, takenBy.getOrDefault(wish.client(), 0)) != null) {
      doubtful.add(new Doubtful(wish, lastIndex()));
      return false;
    }
    long lastBefore = lastIndex();
    wish.then().run();
    // A proposal that the log refuses takes nothing, however often it is retried.
    if (lastIndex() > Math.max(lastBefore, context.node().core().appliedIndex())) {
      taken.add(new Taken(wish.client(), wish.size(), lastIndex()));
      takenBy.merge(wish.client(), wish.size(), Integer::sum);
    }
    return true;
  }

  private long lastIndex() {
    return context.node().core().lastEntry().index();
  }

  /** Decides about the calls whose earlier attempts would be known by now. */
  void settle() {
    long appliedIndex = context.node().core().appliedIndex();
    while (!taken.isEmpty() && taken.element().lastIndex() <= appliedIndex) {
      Taken applied = taken.remove();
      takenBy.merge(applied.client(), -applied.size(), Integer::sum);
      takenBy.remove(applied.client(), 0);
    }
    while (!doubtful.isEmpty() && doubtful.element().lastIndex() <= appliedIndex) {
      Wish wish = doubtful.remove().wish();
      Reply.Failed refusal = refusal(wish, 0);
      if (refusal == null) {
        admit(wish);
      } else {
        sink.finish(wish.call(), refusal, context.appliedIndex());
      }
    }
  }

  /** The peer stops leading. */
  void rest() {
    taken.clear();
    takenBy.clear();
    while (!doubtful.isEmpty()) {
      sink.notTaken(doubtful.remove().wish().call(), ErrorCode.NO_LEADER);
    }
  }

  /** Null if the command takes nothing that is shared, or if the caller is not bound. */
  private @Nullable Wish wish(Call call, Command command, Runnable then) {
    String principal = call.principal();
    if (!principal.isEmpty() && context.settings().authority().isAdministrator(principal)) {
      return null;
    }
    return switch (command.kind()) {
      case OPEN_SESSION -> new Wish(call, command, call.client(), null, List.of(), false, then);
      case ACQUIRE -> {
        Command.Acquire acquire = (Command.Acquire) command;
        List<Command.Item> locks = List.of(new Command.Item(acquire.lock(), acquire.mode()));
        yield wish(call, command, acquire.request(), locks, acquire.mayWait(), then);
      }
      case ACQUIRE_ALL -> {
        Command.AcquireAll all = (Command.AcquireAll) command;
        yield wish(call, command, all.request(), all.items(), all.mayWait(), then);
      }
      case PUBLISH ->
          wish(call, command, ((Command.Publish) command).request(), List.of(), false, then);
      case CLOSE_SESSION,
          EXPIRE_SESSIONS,
          RELEASE,
          CANCEL_WAIT,
          OVERTAKE,
          FORCE_RELEASE,
          FORGET,
          RESIZE,
          RESET_JOB,
          START,
          REPAIR_JOB,
          RETIRE_JOBS,
          CONFIGURE,
          RAISE_TOKEN_FLOOR,
          END_HOLDS,
          RECORD_TIME,
          ACTIVATE ->
          null;
    };
  }

  /** Who opened the session answers for it, wherever its requests come from. */
  private Wish wish(
      Call call,
      Command command,
      Request request,
      List<Command.Item> locks,
      boolean mayWait,
      Runnable then) {
    String client = context.machine().sessions().clientOf(request.session());
    return new Wish(call, command, client, request, locks, mayWait, then);
  }

  /**
   * Why a client may not have what it wishes, or null when it may.
   *
   * @param underWay how much more it may get by what is not applied yet
   */
  private Reply.@Nullable Failed refusal(Wish wish, int underWay) {
    String client = wish.client();
    if (isKnown(wish)) {
      return null;
    }
    Usage usage = context.machine().capacity().usage(client);
    Reply.Failed refusal = refusal(client, usage.bytes(), 1, Limit.STATE_BYTES, "bytes of state");
    if (refusal == null && wish.request() == null) {
      refusal = refusal(client, usage.sessions(), underWay + 1, Limit.SESSIONS, "sessions");
    }
    int newLocks = 0;
    for (int at = 0; refusal == null && at < wish.locks().size(); at++) {
      Command.Item item = wish.locks().get(at);
      Usage.OfLock has = context.machine().capacity().usage(client, item.lock());
      newLocks += has.isNothing() ? 1 : 0;
      // A try queues behind a cached hold, also behind one whose grant is still in flight.
      if (wish.mayWait() || underWay > 0 || context.machine().locks().isCached(item.lock())) {
        String places = "waiters for one lock";
        refusal = refusal(client, has.places(), underWay + 1, Limit.WAITERS_PER_LOCK, places);
      }
      if (refusal == null && !item.mode().lockMode().isAlone()) {
        int holds = has.holds() + has.places();
        refusal = refusal(client, holds, underWay + 1, Limit.HOLDERS_PER_LOCK, "holds of one lock");
      }
    }
    return refusal == null && newLocks > 0
        ? refusal(client, usage.locks(), underWay + newLocks, Limit.LOCKS, "locks")
        : refusal;
  }

  private boolean isKnown(Wish wish) {
    Request request = wish.request();
    return request == null
        ? context
            .machine()
            .sessions()
            .knowsOpening(wish.call().principal(), ((Command.OpenSession) wish.command()).nonce())
        : context.machine().sessions().answer(request.session(), request.id()).isPresent();
  }

  private Reply.@Nullable Failed refusal(
      String client, long has, int more, Limit limit, String what) {
    long all = context.machine().capacity().limits().get(limit);
    long share = Share.of(all, context.settings().sharePercent());
    if (has + more <= share || all == 0) {
      return null;
    }
    return Reply.Failed.of(
        ErrorCode.LIMIT_EXCEEDED,
        limit.field(),
        Long.toString(has),
        client
            + " would have more than the "
            + share
            + " "
            + what
            + " allowed per principal, or per address if authentication is off"
            + " (limit.share-percent of "
            + limit.field()
            + "); release what is not needed, or have an administrator end its sessions");
  }
}
