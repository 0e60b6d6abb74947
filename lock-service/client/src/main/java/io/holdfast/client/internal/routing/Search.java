package io.holdfast.client.internal.routing;

import static io.holdfast.client.internal.routing.SearchTimes.NEVER;

import io.holdfast.api.LeaderHint;
import io.holdfast.client.internal.routing.PeerConnection.Kind;
import io.holdfast.client.internal.routing.SearchState.Signal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the connection in use: <b>a client leaves a peer because another one has served it.</b>
 * Attempts beside that connection carry only probes. {@link SearchState} has the transitions.
 *
 * <p>The search has no socket, timer or clock. It is told of events, and {@link #advance} returns
 * what to do. Times are nanoseconds since any earlier moment. The Python and Go clients have the
 * same machine, and all three replay the traces in {@code lock-service/clients/search-traces}.
 */
final class Search {
  /** A client with fewer served requests may be short-lived, and knows little of its latency. */
  private static final int WARM_REQUESTS = 16;

  enum Verb {
    DIAL,
    PROBE,
    CLOSE,
    /** Close the connection in use, if there is one, and use this one. */
    MOVE
  }

  record Action(Verb verb, PeerConnection connection) {}

  private final Endpoints endpoints;
  private final SearchTimes times;
  private final DoubleSupplier jitter;

  /** The open connections that are not in use, oldest first. */
  private final List<PeerConnection> attempts = new ArrayList<>();

  private final List<Action> actions = new ArrayList<>();
  private final Budget dials = new Budget(SearchTimes.BUDGET_INTERVAL);
  private final Budget probes = new Budget(SearchTimes.PROBE_INTERVAL);
  private SearchState state = SearchState.CONNECTING;
  private @Nullable PeerConnection used;
  private @Nullable PeerConnection lastUsed;
  private @Nullable PeerConnection lastDialed;

  /** The leader that any peer has named last. */
  private @Nullable LeaderHint leader;

  private long served;
  private long probingSince;
  private long overloadedUntil;

  /** The arguments of the last {@link #advance}. */
  private long now;

  private long deadline;
  private long wakeAt = NEVER;

  /**
   * @param jitter gives a factor from 0.75 to 1.25 for each dial
   */
  Search(Endpoints endpoints, SearchTimes times, DoubleSupplier jitter) {
    this.endpoints = endpoints;
    this.times = times;
    this.jitter = jitter;
  }

  SearchState state() {
    return state;
  }

  /** When to call {@link #advance} again, even without an event; or never. */
  long wakeAt() {
    return wakeAt;
  }

  /** Of two attempts that have reached one peer, only the later is known to work. */
  void welcomed(PeerConnection attempt, String peer, @Nullable LeaderHint named, long time) {
    close(it -> peer.equals(it.peer));
    attempt.welcomed(peer, time);
    // Only the first welcome counts, or a slow link would hide a cluster that is down.
    if (lastUsed == null && time - attempt.dialedAt >= SearchTimes.WELCOME_LATE) {
      overloaded(time);
    }
    leaderNamed(attempt, named);
  }

  /**
   * Returns whether the answer is service. A peer that is behind ends a search only by serving its
   * probe, because a trickle of answers to old requests renews no session in time.
   */
  boolean answered(PeerConnection attempt, Kind kind, boolean isRefusal, long time) {
    if (!attempt.answered(kind, isRefusal, time)) {
      return false;
    }
    if (attempt != used) {
      attempt.isPreferred = true;
    } else if (!state.probes() || time < attempt.behindFor(times.behind)) {
      signalService(attempt, time);
    }
    if (kind == Kind.QUORUM) {
      served++;
      attempt.servedUnderLeader++;
    }
    return true;
  }

  /** The peer reports a new leader or none, so it may now answer a probe differently. */
  void leaderChanged(PeerConnection attempt, @Nullable LeaderHint named) {
    attempt.probeAt = 0;
    leaderNamed(attempt, named);
  }

  /** A welcome or a refusal has named the leader. */
  void leaderNamed(PeerConnection attempt, @Nullable LeaderHint named) {
    leader = named;
    if (!Objects.equals(named, attempt.leader)) {
      attempt.leader = named;
      attempt.servedUnderLeader = 0;
    }
  }

  void sentAway(PeerConnection attempt, long time) {
    attempt.drainsUntil = time + SearchTimes.DRAIN;
    if (attempt == used) {
      signal(Signal.SENT_AWAY);
    }
  }

  /** A peer has had no capacity for a connection, or only after a long time. */
  void overloaded(long time) {
    overloadedUntil = time + times.overloadLasts;
  }

  boolean isOverloaded(long time) {
    return time < overloadedUntil;
  }

  /** A connection has broken, or could not be opened. */
  void closed(PeerConnection attempt) {
    attempts.remove(attempt);
    if (attempt == used) {
      used = null;
      signal(Signal.LOST);
    }
  }

  /** Replaces the connection in use by a new one to its address, once that is welcomed. */
  void renew(long time) {
    if (used != null) {
      now = time;
      close(it -> true);
      dial(used.address).isPreferred = true;
    }
  }

  /**
   * Returns what is due, in order.
   *
   * @param isNeeded whether a call, a session or a watch needs a peer
   * @param earliestDeadline when the first of them runs out of time, or never
   */
  List<Action> advance(long time, boolean isNeeded, long earliestDeadline) {
    now = time;
    deadline = earliestDeadline;
    wakeAt = NEVER;
    for (PeerConnection next = successor(); next != null; next = successor()) {
      moveTo(next);
    }
    if (!isNeeded) {
      signal(Signal.IDLE);
    }
    while (isNeeded && hasComeOrWake(timeoutAt())) {
      probingSince = now;
      signal(Signal.TIMEOUT);
    }
    if (used != null && state.probes()) {
      probe(used);
    } else if (used != null && state == SearchState.SERVING) {
      followLeader(used);
    }
    for (PeerConnection attempt : attempts) {
      if (attempt.isWelcomed() && (isNeeded || attempt.refusals == 0)) {
        probe(attempt);
      }
    }
    while (isNeeded && state.dials() && hasComeOrWake(dialAt())) {
      dial(nextAddress());
    }
    List<Action> due = List.copyOf(actions);
    actions.clear();
    return due;
  }

  private void signal(Signal signal) {
    state = state.after(signal);
  }

  private void signalService(PeerConnection attempt, long time) {
    signal(time < attempt.drainsUntil ? Signal.SENT_AWAY : Signal.SERVED);
    if (state == SearchState.SERVING) {
      endpoints.served();
    }
  }

  /** Whether the moment has come. If not, the search wakes then at the latest. */
  private boolean hasComeOrWake(long moment) {
    if (moment > now) {
      wakeAt = Math.min(wakeAt, moment);
    }
    return moment <= now;
  }

  private boolean isHurried() {
    return deadline != NEVER && hasComeOrWake(deadline - times.haste);
  }

  private void moveTo(PeerConnection next) {
    attempts.remove(next);
    attempts.forEach(it -> it.isPreferred = false);
    used = next;
    lastUsed = next;
    endpoints.reached(next.address);
    actions.add(new Action(Verb.MOVE, next));
    signal(Signal.MOVED);
    if (next.isPreferred || now < next.drainsUntil) {
      signalService(next, now);
    }
  }

  /**
   * The attempt that has served. A client without a working connection has no peer to leave, and
   * takes one that has not, since a stale read needs no quorum.
   */
  private @Nullable PeerConnection successor() {
    PeerConnection next = first(it -> it.isWelcomed() && it.isPreferred);
    if (next != null) {
      return next;
    }
    if (used != null) {
      next = first(it -> it.refusals > 0);
      return next != null && hasComeOrWake(used.silentFor(times.broken)) ? next : null;
    }
    next = first(it -> it.isWelcomed() && mayServe(it));
    return next != null ? next : first(PeerConnection::isWelcomed);
  }

  private boolean mayServe(PeerConnection attempt) {
    return attempt.refusals == 0 && now >= attempt.drainsUntil;
  }

  private long timeoutAt() {
    if (used == null || !used.isOwing() || state == SearchState.SEARCHING) {
      return NEVER;
    }
    long timeout = times.probeTimeout(used.latency, isHurried(), served >= WARM_REQUESTS);
    if (state == SearchState.PROBING) {
      return probingSince + timeout * 3 / 4 + used.jittered(timeout);
    }
    return Math.min(used.owingFor(timeout), isHurried() ? used.behindFor(times.behind) : NEVER);
  }

  /** Repetitions leave half of the budget to the probes that are more likely to be served. */
  private void probe(PeerConnection attempt) {
    boolean isRepetition = attempt.refusals > 0 && attempt.probeAt > 0;
    int burst = SearchTimes.BUDGET_PROBES / (isRepetition ? 2 : 1);
    if (!attempt.isProbing && hasComeOrWake(Math.max(attempt.probeAt, probes.allowsAt(burst)))) {
      probes.spend(now);
      attempt.sent(Kind.PROBE, now);
      actions.add(new Action(Verb.PROBE, attempt));
    }
  }

  /**
   * Closes the attempts, except one to the leader, which is dialed once the saved hop is worth a
   * connection. Handshakes with the address in use run out: if they were closed, a load balancer
   * that counts connections would prefer the peer that hangs, and send all other clients there.
   */
  private void followLeader(PeerConnection current) {
    LeaderHint named = served >= WARM_REQUESTS ? current.leader : null;
    String address = named == null || isAt(named, current) ? null : named.clientAddress();
    close(
        it ->
            !it.address.equals(address)
                && (it.isWelcomed() || !it.address.equals(current.address)));
    if (address != null
        && current.servedUnderLeader >= WARM_REQUESTS
        && first(it -> it.address.equals(address)) == null
        && hasComeOrWake(budgetAt())) {
      current.servedUnderLeader = Long.MIN_VALUE; // Once for each leader that it names.
      dial(address);
    }
  }

  private static boolean isAt(LeaderHint named, @Nullable PeerConnection attempt) {
    return attempt != null
        && (named.peer().equals(attempt.peer) || named.clientAddress().equals(attempt.address));
  }

  /** When an address is free, and the budget, the backoff and every head start allow a dial. */
  private long dialAt() {
    long at = endpoints.all().stream().mapToLong(this::freeAt).min().orElseThrow();
    at = Math.max(at, budgetAt());
    if (lastDialed != null) {
      long backoff =
          SearchTimes.dialBackoff(endpoints.rounds(), first(PeerConnection::isWelcomed) != null);
      at = Math.max(at, lastDialed.dialedAt + lastDialed.jittered(backoff));
    }
    if (used == null && lastUsed != null) {
      at = Math.max(at, lastUsed.dialedAt + SearchTimes.RECONNECT_MIN);
    }
    for (PeerConnection attempt : attempts) {
      if (mayServe(attempt)) {
        at = Math.max(at, attempt.dialedAt + attempt.jittered(headStart(attempt)));
      }
      if (lastUsed == null && attempt.isConnected) {
        at = Math.max(at, overloadedUntil); // A new client waits in one queue at a time.
      }
    }
    return at;
  }

  /** A peer gets one attempt at a time. A configured address that has not connected is no peer. */
  private long freeAt(String address) {
    long at = 0;
    for (PeerConnection attempt : attempts) {
      if (attempt.address.equals(address)
          && endpoints.isOfOnePeer(address)
          && (attempt.isConnected || !endpoints.isConfigured(address))) {
        at = Math.max(at, attempt.silentFor(times.broken));
      }
    }
    return at;
  }

  private long budgetAt() {
    return isAnyOpen() ? dials.allowsAt(SearchTimes.BUDGET_DIALS) : 0;
  }

  private boolean isAnyOpen() {
    return used != null || !attempts.isEmpty();
  }

  private long headStart(PeerConnection attempt) {
    boolean isSuspect =
        used != null
            && state == SearchState.SEARCHING
            && (attempt.isWelcomed()
                ? Objects.equals(attempt.peer, used.peer)
                : attempt.address.equals(used.address));
    boolean hasReachedPeer =
        attempt.isWelcomed() || (attempt.isConnected && !endpoints.isUnproven(attempt.address));
    long timeLeft = deadline - attempt.dialedAt;
    long first =
        hasReachedPeer && !isSuspect
            ? times.longHeadStart(timeLeft)
            : times.shortHeadStart(isHurried(), served >= WARM_REQUESTS);
    int earlier = lastUsed == null ? attempts.indexOf(attempt) : 0;
    return times.newHeadStart(first, earlier, timeLeft);
  }

  private String nextAddress() {
    List<String> free = endpoints.all().stream().filter(it -> freeAt(it) <= now).toList();
    String hint = leader == null || isAt(leader, lastUsed) ? null : leader.clientAddress();
    boolean goesFirst = hint != null && endpoints.isUntried(hint) && freeAt(hint) <= now;
    return endpoints.next(free, goesFirst ? hint : null);
  }

  private PeerConnection dial(String address) {
    if (isAnyOpen()) {
      dials.spend(now);
    }
    PeerConnection attempt = new PeerConnection(address, now, jitter.getAsDouble());
    lastDialed = attempt;
    attempts.add(attempt);
    endpoints.dialed(address);
    actions.add(new Action(Verb.DIAL, attempt));
    return attempt;
  }

  private void close(Predicate<PeerConnection> which) {
    for (PeerConnection attempt : List.copyOf(attempts)) {
      if (which.test(attempt)) {
        attempts.remove(attempt);
        actions.add(new Action(Verb.CLOSE, attempt));
      }
    }
  }

  private @Nullable PeerConnection first(Predicate<PeerConnection> which) {
    return attempts.stream().filter(which).findFirst().orElse(null);
  }
}
