package io.holdfast.chaos.sim.checks;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Grant;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.api.SessionEnd;
import io.holdfast.api.WaitEnd;
import io.holdfast.chaos.sim.checks.LogReplay.Outcome;
import io.holdfast.chaos.sim.checks.SessionModel.Stored;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.DirectClient;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.Limit;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests, each over a connection of its own, and judges their responses and events. While
 * an attempt is in flight, it collects every response that the model allows: those of the request's
 * entries, and those that each state gives without an entry. The real one must be among them.
 */
public final class ResponseCheck implements Ledger.Listener {
  private static final long TIMEOUT_MILLIS = 5_000;

  /** A request of one principal, over all of its attempts. */
  private static final class Sent {
    private final String principal;
    private final Request request;
    private final long firstIndex;

    /** The attempts that no response has declared to be without effect. */
    private int effective;

    private boolean logged;
    private long answeredIndex = Long.MAX_VALUE;

    private Sent(String principal, Request request, long firstIndex) {
      this.principal = principal;
      this.request = request;
      this.firstIndex = firstIndex;
    }

    @Override
    public String toString() {
      return request + " of '" + principal + "'";
    }
  }

  private static final class InFlight {
    private final Sent sent;
    private final ServicePeer peer;
    private final long sentNanos;
    private final int peerLife;
    private final long sentIndex;
    private final Set<Reply> allowed = new LinkedHashSet<>();
    private boolean notified;

    private InFlight(Sent sent, ServicePeer peer, long sentNanos, long sentIndex) {
      this.peer = peer;
      this.peerLife = peer.lives();
      this.sent = sent;
      this.sentNanos = sentNanos;
      this.sentIndex = sentIndex;
    }
  }

  private final SimWorld world;
  private final Cluster cluster;
  private final ClockBounds clocks;
  private final LogReplay log;
  private final LockModel locks;
  private final FollowUps followUps;
  private final Map<Object, List<Sent>> sentByKey = new HashMap<>();
  private final List<InFlight> inFlight = new ArrayList<>();

  /**
   * @param names of locks that no other client uses
   */
  public ResponseCheck(SimWorld world, Cluster cluster, ClockBounds clocks, List<String> names) {
    this.world = world;
    this.cluster = cluster;
    this.clocks = clocks;
    this.log = new LogReplay(world, cluster, clocks, names);
    this.locks = log.model.locks;
    this.followUps = new FollowUps(world, cluster, log.model);
    cluster.listen(followUps);
    names.forEach(cluster.ledger()::follow);
    cluster.ledger().listen(this);
  }

  /** The sessions that these requests have opened, oldest first. */
  public List<Long> sessions(boolean living) {
    return log.model.sessions.values().stream()
        .filter(it -> it.living == living)
        .map(it -> it.id)
        .toList();
  }

  public String principalOf(long session) {
    SessionModel known = log.model.sessions.get(session);
    return known == null ? "" : known.principal;
  }

  public int inFlight() {
    return inFlight.size();
  }

  /** Sends one attempt. Each acquire and each opening needs an owner of its own. */
  public void send(ServicePeer peer, String principal, Request request) {
    Sent sent = sent(principal, request);
    InFlight attempt =
        new InFlight(sent, peer, clocks.fastestNanos(), cluster.ledger().appliedIndex());
    DirectClient client = new DirectClient(principal, event -> judge(attempt, event));
    if (!client.send(peer, request, reply -> world.after(0, () -> judge(attempt, reply)))) {
      return;
    }
    world.note("generator", () -> "-> " + peer.id() + " " + sent);
    sent.effective++;
    inFlight.add(attempt);
    attempt.allowed.addAll(withoutEntry(sent));
    if (Responses.isMalformed(request)) {
      attempt.allowed.add(Responses.INVALID);
    }
    world.afterMillis(
        TIMEOUT_MILLIS,
        () -> {
          if (inFlight.remove(attempt)) {
            world.coverage().exempt("protocol: no response");
          }
        });
  }

  private Sent sent(String principal, Request request) {
    List<Sent> alike =
        sentByKey.computeIfAbsent(Responses.keyOf(request), key -> new ArrayList<>());
    for (Sent sent : alike) {
      if (request.requestId() != null
          && sent.principal.equals(principal)
          && sent.request.equals(request)) {
        return sent;
      }
    }
    Sent sent = new Sent(principal, request, cluster.ledger().appliedIndex());
    alike.add(sent);
    log.sent(request);
    return sent;
  }

  /** The responses that the current state allows although the request has no entry. */
  private List<Reply> withoutEntry(Sent sent) {
    Request request = sent.request;
    if (request.session() == 0 && !(request instanceof Request.GetSession)) {
      SessionModel opened = log.sessionOf(sent.principal, request);
      // A leader that is behind may still remember the end of the earlier session.
      return opened != null && (!opened.living || opened.reopened)
          ? Responses.afterEnd(opened, request)
          : Stream.ofNullable(Responses.read(locks, request)).toList();
    }
    SessionModel session = Objects.requireNonNull(log.sessionOf(sent.principal, request));
    if (!mayUse(sent, session)) {
      // A leader refuses by the state that it has applied, which may not show the end yet.
      Stream<Reply> ended =
          session.living ? Stream.empty() : Responses.afterEnd(session, request).stream();
      return Stream.concat(Stream.of(Responses.failed(ErrorCode.FORBIDDEN)), ended).toList();
    } else if (!session.living) {
      return Responses.afterEnd(session, request);
    }
    return Stream.ofNullable(Responses.read(locks, session, request)).toList();
  }

  private boolean mayUse(Sent sent, @Nullable SessionModel session) {
    return session == null
        || session.principal.equals(sent.principal)
        || sent.request instanceof Request.GetSession
        || (sent.request instanceof Request.CloseSession && isAdministrator(sent));
  }

  private boolean isAdministrator(Sent sent) {
    return cluster.tenancy().principals()
        && sent.principal.equals(cluster.tenancy().administrator());
  }

  @Override
  public void reached(Ledger.Entry entry, LockStateMachine state) {
    Outcome outcome = log.apply(entry, state);
    followUps.reached(entry, state, outcome);
    List<Sent> causes = outcome == null ? List.of() : causesOf(outcome);
    for (InFlight attempt : inFlight) {
      attempt.allowed.addAll(withoutEntry(attempt.sent));
      if (outcome != null && causes.contains(attempt.sent)) {
        attempt.allowed.addAll(outcome.replies());
      }
    }
  }

  /** The requests that an entry may stand for. */
  private List<Sent> causesOf(Outcome outcome) {
    Request request = outcome.request();
    SessionModel session = outcome.session();
    long first = outcome.firstIndex();
    List<Sent> causes =
        sentByKey.getOrDefault(Responses.keyOf(request), List.of()).stream()
            .filter(
                it -> it.effective > 0 && mayUse(it, session) && !Responses.isMalformed(it.request))
            .filter(it -> first == 0 || (it.firstIndex < first && first <= it.answeredIndex))
            .toList();
    if (request instanceof Request.CloseSession && session != null && mayCloseUnasked(session)) {
      return causes;
    }
    if (causes.isEmpty()) {
      world.violate("protocol", "the log has " + request + ", which was refused or never sent");
    } else if (causes.size() == 1) {
      causes.get(0).logged = true;
    }
    return causes;
  }

  /** A leader closes the session of a failed acquire, and a late close has no effect. */
  private boolean mayCloseUnasked(SessionModel session) {
    return session.endIndex < log.model.index
        || (session.opening instanceof Request.Acquire && !session.wanted);
  }

  private void judge(InFlight attempt, Reply reply) {
    Sent sent = attempt.sent;
    world.note("generator", () -> "<- " + reply + " for " + sent);
    if (!inFlight.remove(attempt)) {
      return;
    }
    if (reply instanceof Reply.Failed failed && failed.error().retryable()) {
      if (!failed.error().definite()) {
        world.coverage().exempt("protocol: outcome unknown");
      } else if (--sent.effective == 0 && sent.logged && !opensSession(sent.request)) {
        world.violate("protocol", sent + " is in the log, and every attempt was refused: " + reply);
      }
    } else if (isAllowed(attempt, reply)) {
      String kind = reply instanceof Reply.Failed it ? it.error().wireName() : reply.kind().name();
      world.coverage().mark("protocol: " + kind.toLowerCase(Locale.ROOT).replace('_', '-'));
      sent.answeredIndex = Math.min(sent.answeredIndex, cluster.ledger().appliedIndex());
      if (reply instanceof Reply.KeptAlive kept) {
        SessionModel session = log.model.session(kept.session());
        session.renewedNanos = Math.max(session.renewedNanos, attempt.sentNanos);
      }
      RequestId id = sent.request.requestId();
      if (reply instanceof Reply.Queued it && id != null) {
        followUps.queued(attempt.peer, attempt.peerLife, it.session(), id, () -> attempt.notified);
      }
    } else if (sent.request.stale() && cluster.invariants().isForeign(attempt.peer.image())) {
      // These requests name no cluster, so a peer on a restored backup cannot refuse them.
      world.coverage().exempt("protocol: stale read at a peer of another cluster");
    } else {
      String exemption = reply instanceof Reply.Failed failed ? exemption(sent, failed) : null;
      if (exemption == null) {
        world.violate("protocol", sent + " gets " + reply + "; expected one of " + attempt.allowed);
      } else {
        world.coverage().exempt("protocol: " + exemption);
      }
    }
  }

  private static boolean opensSession(Request request) {
    return request instanceof Request.Acquire && request.session() == 0;
  }

  private boolean isAllowed(InFlight attempt, Reply reply) {
    long committed = cluster.invariants().committed();
    if (attempt.sent.request instanceof Request.GetLock read && read.stale()) {
      return reply instanceof Reply.LockState state
          && state.index() <= committed
          && log.hasBeen(read.lock(), state);
    }
    if (reply instanceof Reply.KeptAlive kept
        && (kept.index() < attempt.sentIndex || kept.index() > committed)) {
      return false;
    }
    Object gist = Responses.gist(reply);
    return attempt.allowed.stream()
        .anyMatch(
            it ->
                Responses.gist(it).equals(gist)
                    || (!Responses.grants(it).stream().allMatch(locks::isCurrent)
                        && Responses.noLongerHeld(it).equals(reply)));
  }

  /** Why a leader may refuse a request for a reason that is not in the log; null if it may not. */
  private @Nullable String exemption(Sent sent, Reply.Failed refusal) {
    Request request = sent.request;
    SessionModel session = log.sessionOf(sent.principal, request);
    boolean renews = request instanceof Request.KeepAlive || request.session() == 0;
    if (refusal.error() == ErrorCode.SESSION_EXPIRED
        && renews
        && !(request instanceof Request.GetSession)) {
      return session != null && log.mayExpire(session) ? "expiry may be in flight" : null;
    }
    boolean hasShare =
        cluster.tenancy().sharePercent() < 100
            && !sent.principal.isEmpty()
            && !isAdministrator(sent);
    if (refusal.error() == ErrorCode.LIMIT_EXCEEDED && hasShare && request.op().isGrowing()) {
      return Stream.of(Limit.SESSIONS, Limit.LOCKS, Limit.WAITERS_PER_LOCK, Limit.HOLDERS_PER_LOCK)
              .anyMatch(it -> it.field().equals(refusal.field()))
          ? "share of a principal"
          : null;
    }
    return null;
  }

  private void judge(InFlight attempt, Event event) {
    attempt.notified |=
        event instanceof Event.Granted
            || event instanceof Event.GrantedAll
            || event instanceof Event.WaitEnded;
    boolean right = true;
    if (event instanceof Event.Granted it) {
      List<Grant> grants = List.of(new Grant(it.lock(), it.token()));
      right = wasGranted(it.session(), it.requestId(), grants, it.index(), it.ended());
    } else if (event instanceof Event.GrantedAll it) {
      right = wasGranted(it.session(), it.requestId(), it.grants(), it.index(), it.ended());
    } else if (event instanceof Event.WaitEnded it) {
      right = hasEnded(log.model.session(it.session()), it.requestId(), it.reason());
    } else if (event instanceof Event.Revoked it) {
      right = log.model.session(it.session()).revocations.contains(it);
    } else if (event instanceof Event.SessionEnded it) {
      right = hasEnded(log.model.session(it.session()), it.reason());
    }
    if (!right) {
      world.violate("protocol", event + " reports what has not happened");
    }
  }

  private boolean wasGranted(
      long session, RequestId id, List<Grant> grants, long index, boolean ended) {
    return log.model
            .session(session)
            .responsesTo(id)
            .map(Stored::reply)
            .anyMatch(it -> Responses.grants(it).equals(grants) && Responses.indexOf(it) == index)
        && !(ended && grants.stream().allMatch(locks::isCurrent));
  }

  private boolean hasEnded(SessionModel session, SessionEnd reason) {
    return !session.living
        && switch (reason) {
          case CLOSED -> session.closed;
          case EXPIRED -> !session.closed;
          case UNKNOWN -> !log.isRemembered(session);
        };
  }

  private boolean hasEnded(SessionModel session, RequestId id, WaitEnd reason) {
    Stream<Stored> responses = session.responsesTo(id);
    return switch (reason) {
      case SESSION_ENDED -> !session.living;
      case CANCELLED -> responses.anyMatch(it -> it.withdrawn() || isDropped(session, id));
      case TIMEOUT -> responses.anyMatch(it -> it.reply() instanceof Reply.Busy && !it.withdrawn());
      case REPLACED -> false;
    };
  }

  /** A peer also reports a wait as cancelled if its result is no longer stored. */
  private boolean isDropped(SessionModel session, RequestId id) {
    boolean dropped = session.mayHaveDropped(id);
    if (dropped) {
      world.coverage().exempt("protocol: wait whose result was dropped ends as cancelled");
    }
    return dropped;
  }
}
