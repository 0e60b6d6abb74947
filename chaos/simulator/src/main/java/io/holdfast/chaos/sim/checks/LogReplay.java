package io.holdfast.chaos.sim.checks;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event.Revocation;
import io.holdfast.api.Grant;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.checks.LockModel.Lock;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger.Entry;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.LockValue;
import io.holdfast.locks.view.LockView;
import io.holdfast.raft.sim.SimWorld;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Feeds the log to a {@link ProtocolModel}, and compares the model's locks with the real ones after
 * each entry. The log decides the order of requests and the moments of overtaking, and those of
 * timeouts, which {@link TimedEnds} judges.
 */
final class LogReplay implements ProtocolModel.Choices {
  /**
   * The responses that an entry allows.
   *
   * @param session for which the request acted, or which it opened
   * @param firstIndex the entry in which a forced release or resize took effect; otherwise 0
   */
  record Outcome(
      Request request, @Nullable SessionModel session, List<Reply> replies, long firstIndex) {}

  private record AdminResponse(int number, long index, Reply reply) {}

  /**
   * @param sentNanos when it was first sent, by the fastest clock
   */
  private record Opening(Request request, long sentNanos) {}

  final ProtocolModel model;

  private final SimWorld world;
  private final Cluster cluster;
  private final ClockBounds clocks;
  private final Map<String, Opening> openingsByOwner = new HashMap<>();
  private final Map<List<Object>, SessionModel> opened = new HashMap<>();
  private final Map<String, AdminResponse> adminResponses = new HashMap<>();

  /** The states of each lock, by the index from which they applied. */
  private final Map<String, NavigableMap<Long, Object>> pastStates = new HashMap<>();

  private @Nullable LockStateMachine machine;
  private @Nullable CommandResult result;
  private long sessionsEnded;
  private boolean wasFull;
  private int level;

  LogReplay(SimWorld world, Cluster cluster, ClockBounds clocks, List<String> locks) {
    this.world = world;
    this.cluster = cluster;
    this.clocks = clocks;
    this.model = new ProtocolModel(locks, cluster.tenancy(), this, world.coverage()::mark);
    model.locks.all().forEach(lock -> pastOf(lock.name).put(0L, Responses.gist(lock.state())));
  }

  /** Notes a request that may open a session, whose entry is recognised by its unique owner. */
  void sent(Request request) {
    if (request instanceof Request.OpenSession opening) {
      openingsByOwner.putIfAbsent(opening.owner(), new Opening(request, clocks.fastestNanos()));
    } else if (request instanceof Request.Acquire acquire && acquire.session() == 0) {
      openingsByOwner.putIfAbsent(acquire.owner(), new Opening(request, clocks.fastestNanos()));
    }
  }

  /** The session that a request names or has opened. */
  @Nullable SessionModel sessionOf(String principal, Request request) {
    long id = request instanceof Request.GetSession it ? it.id() : request.session();
    return id != 0 ? model.sessions.get(id) : opened.get(List.of(principal, request));
  }

  /** Whether a whole TTL may have passed on some clock since the session was renewed. */
  boolean mayExpire(SessionModel session) {
    return clocks.fastestNanos() - session.renewedNanos >= (session.ttlMillis - 1) * 1_000_000;
  }

  /** Whether the service must still know how a session ended. */
  boolean isRemembered(SessionModel ended) {
    return sessionsEnded - ended.endedAfter <= cluster.tenancy().limit(Limit.ENDED_SESSIONS);
  }

  /** Whether a lock was in this state at the index that the state names. */
  boolean hasBeen(String lock, Reply.LockState state) {
    Map.Entry<Long, Object> then = pastOf(lock).floorEntry(state.index());
    return then != null && then.getValue().equals(Responses.gist(state));
  }

  private NavigableMap<Long, Object> pastOf(String lock) {
    return pastStates.computeIfAbsent(lock, name -> new TreeMap<>());
  }

  /** Returns null unless the entry answers a request. */
  @Nullable Outcome apply(Entry entry, LockStateMachine after) {
    machine = after;
    result = entry.result();
    model.index = entry.index();
    if (level != after.level() && !model.sessions.isEmpty()) {
      world.coverage().mark("protocol: upgrade from level " + level);
    }
    level = after.level();
    Outcome outcome = run(entry);
    model.handOver();
    model.locks.all().forEach(lock -> compare(lock, entry));
    if (cluster.sizes().hasSmallState()) {
      model.sessions.values().stream()
          .filter(it -> it.living)
          .forEach(it -> followEvictions(it, after));
    }
    if (result instanceof CommandResult.SessionsExpired expired) {
      sessionsEnded += expired.sessions().size();
    } else if (result instanceof CommandResult.SessionClosed) {
      sessionsEnded++;
    }
    return outcome;
  }

  /** The protocol leaves open which responses a full state evicts. */
  private void followEvictions(SessionModel session, LockStateMachine state) {
    wasFull |= isNearlyFull(state);
    for (RequestId id : session.windows()) {
      if (state.sessions().answer(session.id, id).isPresent()) {
        continue;
      }
      // An evicted grant is still replayed until its hold ends.
      boolean isGrant =
          session.responsesTo(id).anyMatch(it -> !Responses.grants(it.reply()).isEmpty());
      if (!(isGrant ? wasFull : isNearlyFull(state))) {
        world.violate(
            "retry",
            "session %d loses its response to %s in a state of %s"
                .formatted(session.id, id, state.capacity().counts()));
      }
      world.coverage().mark("sizes: response evicted from a full state");
      session.evict(id);
    }
  }

  /** The last eighth of the limit is for responses. */
  private static boolean isNearlyFull(LockStateMachine state) {
    return state.capacity().counts().bytes() > state.capacity().sizes().stateBytesMax() / 8 * 7;
  }

  private @Nullable Outcome run(Entry entry) {
    Command command = entry.command();
    if (command instanceof Command.OpenSession it) {
      Opening opening = openingsByOwner.get(it.metadata());
      return opening == null ? null : open(it.principal(), opening, it.metadata());
    } else if (command instanceof Command.ForceRelease it) {
      Lock lock = model.locks.get(it.lock().value());
      long token = it.token() == null ? 0 : it.token().value();
      Request force = new Request.ForceRelease(lock.name, null, token, !it.delayed());
      return once(it.nonce(), force, () -> model.forceRelease(lock, token, it.delayed()));
    } else if (command instanceof Command.Resize it) {
      Lock lock = model.locks.get(it.lock().value());
      Request resize = new Request.Resize(lock.name, it.limit(), null);
      return once(it.nonce(), resize, () -> model.resize(lock, it.limit()));
    } else if (command instanceof Command.Forget it && model.locks.has(it.lock().value())) {
      Lock lock = model.locks.get(it.lock().value());
      return new Outcome(new Request.Forget(lock.name), null, List.of(model.forget(lock)), 0);
    } else if (command instanceof Command.CancelWait it
        && it.reason() == Command.CancelReason.TIMEOUT) {
      model.waitOf(it.session(), it.waiting()).ifPresent(wait -> model.withdraw(wait, false));
      return null;
    } else if (command instanceof Command.Overtake it) {
      model.waitOf(it.session(), it.waiting()).ifPresent(model::overtake);
      return null;
    } else if (command instanceof Command.EndHolds it && it.term() == entry.id().term()) {
      it.holds().forEach(hold -> endTimed(hold, it.sparesKept()));
    } else if (command instanceof Command.ExpireSessions it && it.term() == entry.id().term()) {
      it.sessions().forEach(this::expire);
    }
    Request request = Responses.requestOf(command);
    SessionModel session = request == null ? null : model.sessions.get(request.session());
    if (request == null || session == null) {
      return null;
    }
    if (session.living) {
      session.endedAfter = sessionsEnded;
    }
    return new Outcome(request, session, model.apply(request), 0);
  }

  private @Nullable Outcome open(String principal, Opening sent, String owner) {
    Request opening = sent.request();
    SessionModel session = sessionOf(principal, opening);
    if (session != null && !session.living) {
      if (isRemembered(session) || result instanceof CommandResult.SessionExpired) {
        return new Outcome(opening, session, Responses.afterEnd(session, opening), 0);
      }
      world.coverage().exempt("protocol: nonce of an ended session forgotten");
      session = null;
    }
    if (owner.length() > cluster.tenancy().limit(Limit.METADATA_BYTES)) {
      return new Outcome(opening, null, List.of(Responses.exceeded(Limit.METADATA_BYTES)), 0);
    }
    boolean repeated = session != null;
    if (!repeated && isFull()) {
      return new Outcome(opening, null, List.of(Responses.exceeded(Limit.STATE_BYTES)), 0);
    }
    if (session == null) {
      long ttlMillis =
          opening instanceof Request.Acquire it
              ? it.ttlMillis()
              : ((Request.OpenSession) opening).ttlMillis();
      session = new SessionModel(model.index, principal, ttlMillis, opening);
      session.renewedNanos = sent.sentNanos();
      model.sessions.put(session.id, session);
      session.reopened = opened.put(List.of(principal, opening), session) != null;
    }
    Reply reply = new Reply.SessionOpened(session.id, session.ttlMillis, repeated);
    return opening instanceof Request.Acquire
        ? null
        : new Outcome(opening, session, List.of(reply), 0);
  }

  /** Forced releases and resizes of all clients share one window. */
  private @Nullable Outcome once(String nonce, Request request, Supplier<Reply> effect) {
    boolean ours = model.locks.has(Objects.requireNonNull(request.lock()));
    AdminResponse before = adminResponses.get(nonce);
    if (before == null) {
      Reply reply = ours ? effect.get() : Responses.INVALID;
      adminResponses.put(nonce, new AdminResponse(adminResponses.size(), model.index, reply));
      return ours ? new Outcome(request, null, List.of(reply), model.index) : null;
    }
    Reply again =
        adminResponses.size() - before.number() > cluster.tenancy().limit(Limit.ADMIN_ANSWERS)
            ? Responses.failed(ErrorCode.REQUEST_TOO_OLD)
            : Responses.repeated(before.reply(), false);
    return ours ? new Outcome(request, null, List.of(again), before.index()) : null;
  }

  private void endTimed(HoldRef ref, boolean sparesKept) {
    model
        .locks
        .hold(new Grant(ref.lock().value(), ref.token().value()))
        .filter(hold -> !(sparesKept && hold.kept()))
        .ifPresent(hold -> model.revoke(hold, Revocation.HOLD_EXPIRED));
  }

  private void expire(long id) {
    SessionModel session = model.sessions.get(id);
    if (session != null && session.living) {
      if (!mayExpire(session)) {
        world.violate("session", "session " + id + " expires within a TTL of its renewal");
      }
      session.endedAfter = sessionsEnded;
      model.end(session);
    }
  }

  private @Nullable LockView real(String lock) {
    return Objects.requireNonNull(machine).locks().find(LockName.of(lock)).orElse(null);
  }

  private void compare(Lock lock, Entry entry) {
    LockView view = real(lock.name);
    if (view == null && lock.exists && cluster.isForgetful() && lock.isIdle() && !lock.resized) {
      world.coverage().exempt("protocol: idle lock evicted");
      lock.forget();
    }
    Object state = Responses.gist(lock.state());
    NavigableMap<Long, Object> past = pastOf(lock.name);
    if (!past.lastEntry().getValue().equals(state)) {
      past.put(entry.index(), state);
    }
    if (view == null ? lock.exists : !Responses.gist(stateOf(view)).equals(state)) {
      world.violate(
          "protocol", "after " + entry + " the lock is " + view + ", not " + lock.state());
    }
  }

  private static Reply stateOf(LockView it) {
    String value = it.value().map(LockValue::asUtf8).orElse(null);
    return new Reply.LockState(
        it.name().value(),
        it.semaphoreLimit(),
        it.lastToken(),
        it.holders(),
        it.waiters(),
        it.waiterCount(),
        value,
        0);
  }

  @Override
  public long tokenFloor(String lock) {
    if (result instanceof CommandResult.Forgotten forgotten) {
      return forgotten.tokenFloor();
    }
    LockView view = real(lock);
    return view == null ? 0 : view.lastToken() - view.holderCount();
  }

  @Override
  public boolean isFull() {
    return cluster.sizes().hasSmallState()
        && result instanceof CommandResult.LimitExceeded it
        && it.field().equals(Limit.STATE_BYTES.field());
  }

  @Override
  public boolean mayHaveEvicted() {
    return wasFull && result instanceof CommandResult.RequestTooOld;
  }

  @Override
  public boolean mayHaveForgotten() {
    return wasFull && !(result instanceof CommandResult.RequestTooOld);
  }

  @Override
  public boolean hasNoRoom() {
    boolean full =
        cluster.isForgetful()
            && result instanceof CommandResult.LimitExceeded it
            && it.field().equals(Limit.LOCKS.field());
    if (full) {
      world.coverage().exempt("protocol: no idle lock to evict");
    }
    return full;
  }
}
