package io.holdfast.client.internal;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.LeaderHint;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.client.spi.ClientRuntime.Cancellable;
import io.holdfast.client.spi.Connector;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Carries requests to the service and answers back, over any peer that it can reach, the leader if
 * possible. One line is active; a second one is opened beside it to move to the leader, away from a
 * peer that stops, or past an address that is silent, and takes over when it is ready.
 */
final class Link implements Line.Owner, OpenCalls.Carrier, LeaderProbe.Watched {
  private static final long RECONNECT_FIRST_NANOS = 50_000_000L;
  private static final long RECONNECT_MAX_NANOS = 1_000_000_000L;
  private static final long CONNECT_TIMEOUT_NANOS = 2_000_000_000L;
  private static final int CONNECT_TIMEOUT_DOUBLINGS_MAX = 4;
  private static final long REFUSING_PATIENCE_NANOS = 1_000_000_000L;
  private static final long RECONNECT_WELCOMED_NANOS = 10_000_000L;

  /** The delay between two connection attempts that RFC 8305 recommends. */
  private static final long FALLBACK_NANOS = 250_000_000L;

  /** How long to ignore hints to an address that could not be reached. */
  private static final long AVOIDED_HINT_NANOS = 30_000_000_000L;

  private static final long AVOIDED_BROKEN_NANOS = 1_000_000_000L;
  private static final long AVOIDED_STOPPING_NANOS = 5_000_000_000L;
  private static final long MEMBERS_NANOS = 60_000_000_000L;

  /** Decides whether the client needs a connection, and receives its events. */
  interface Owner {
    /** Whether sessions or watches need a connection even without calls. */
    boolean wantsConnection();

    /** A line is ready; open calls are sent after this returns. */
    void ready();

    /** A peer has refused the client's credentials. There is no line in use. */
    void refused(Reply.Failed refusal);

    /** An event came. */
    void event(Event event);

    /** Another cluster answers from now on. There is no line in use. */
    void leaveCluster(String why);
  }

  private final ClientRuntime runtime;
  private final Connector connector;
  private final CoreSettings settings;
  private final CoreListener listener;
  private final Owner owner;
  private final Endpoints endpoints;
  private final Troubles troubles;
  private final OpenCalls calls;
  private final LeaderProbe probe;
  private @Nullable Line active;
  private @Nullable Line candidate;
  private @Nullable Cancellable reconnect;
  private @Nullable Cancellable fallback;
  private @Nullable Cancellable lookForMembers;

  /** The identity of the cluster that the sessions and watches belong to, or null. */
  private @Nullable String cluster;

  /** The earliest time at which the next line that served may be replaced. */
  private long nextReplacementNanos;

  private int failures;
  private boolean closed;

  Link(
      ClientRuntime runtime,
      Connector connector,
      CoreSettings settings,
      CoreListener listener,
      Owner owner) {
    this.runtime = runtime;
    this.connector = connector;
    this.settings = settings;
    this.listener = listener;
    this.owner = owner;
    this.endpoints = new Endpoints(settings.endpoints());
    this.troubles = new Troubles(listener);
    this.calls = new OpenCalls(runtime, settings, this);
    this.probe = new LeaderProbe(runtime, connector, settings, endpoints, this);
    this.nextReplacementNanos = runtime.nanoTime();
  }

  boolean isReady() {
    return active != null && active.isReady();
  }

  /** A TTL within the bounds that the peer announced. */
  long allowedTtl(long millis) {
    return active == null ? millis : active.allowedTtl(millis);
  }

  /** The feature level that was enabled when the connected peer sent its welcome. */
  int enabledLevel() {
    return active == null ? 0 : active.enabledLevel();
  }

  /** The feature level of the connected peer. */
  int level() {
    return active == null ? 0 : active.level();
  }

  /** Why no peer serves, in brackets after a space; empty if one does. */
  @Override
  public String trouble() {
    return troubles.inBrackets();
  }

  /** When the peer of the line in use last showed that it serves; only while {@link #isReady}. */
  long lastServedNanos() {
    return active == null ? 0 : active.lastServedNanos;
  }

  /** Takes a call until it has an answer, its caller runs out of time, or it is forgotten. */
  void submit(Call call) {
    calls.submit(call);
    connectIfWanted();
  }

  /** Gives a call up without completing it. */
  void forget(Call call) {
    calls.forget(call);
  }

  /** Sends a waiting request again, to learn whether it still waits. */
  void repeat(Call call) {
    calls.repeat(call);
  }

  /** Whether a call is still on its way. */
  boolean isOpen(Call call) {
    return calls.isOpen(call);
  }

  /**
   * Sends a request once, on the line in use; no answer comes if the line breaks.
   *
   * @return false if there is no line
   */
  boolean sendOnce(Request request, Consumer<Reply> answer) {
    return calls.sendOnce(request, answer);
  }

  @Override
  public @Nullable Line readyLine() {
    return isReady() ? active : null;
  }

  @Override
  public void sent() {
    probe.watch();
  }

  @Override
  public long silentNanos() {
    return calls.silentNanos();
  }

  @Override
  public void ping() {
    askForMembers();
  }

  @Override
  public void leaderFound(LeaderHint leader, @Nullable String named) {
    if (named == null || cluster == null || named.equals(cluster)) {
      endpoints.leader(leader);
      followLeader();
    }
  }

  /** Gives up the line in use and connects anew, to another peer if there is one. */
  @Override
  public void drop(String reason) {
    if (active != null) {
      endpoints.leader(null);
      active.die(reason, null);
    }
  }

  /** Connects if there is a need for it. */
  void connectIfWanted() {
    if (closed || active != null || reconnect != null) {
      return;
    }
    if (calls.isEmpty() && !owner.wantsConnection()) {
      return;
    }
    active =
        new Line(endpoints.next(runtime.nanoTime(), runtime.random()), runtime, settings, this);
    active.open(connector, connectTimeoutNanos());
    fallBackSoon();
  }

  /**
   * A learned address never keeps the client from the configured ones for a whole connect timeout.
   * After a rollout the members' names drop packets while a load balancer works, although it too
   * may lead to the stopping peer for a moment.
   */
  private void fallBackSoon() {
    cancel(fallback);
    fallback = awaitsLearnedAddress() ? runtime.schedule(FALLBACK_NANOS, this::fallBack) : null;
  }

  private void fallBack() {
    if (awaitsLearnedAddress() && candidate == null) {
      openCandidate(endpoints.nextConfigured());
    }
    fallBackSoon();
  }

  private boolean awaitsLearnedAddress() {
    return !closed
        && active != null
        && !active.isEstablished()
        && !endpoints.isConfigured(active.address);
  }

  void close() {
    closed = true;
    for (Line line : new Line[] {active, candidate}) {
      if (line != null) {
        line.close();
      }
    }
    active = null;
    candidate = null;
    cancel(reconnect);
    cancel(fallback);
    cancel(lookForMembers);
    probe.close();
    calls.stop();
    calls.interrupted();
    calls.failAll(CallFailure.closed());
  }

  /** Sends no call any more. */
  void stop() {
    closed = true;
    probe.close();
    calls.stop();
  }

  /** Ends everything without sending anything. Called again until it returns normally. */
  void abandon(CallFailure failure) {
    stop();
    for (Line line : new Line[] {active, candidate}) {
      if (line != null) {
        line.close();
      }
    }
    calls.interrupted();
    calls.abandon(failure);
  }

  /** Short at first, so that a dead peer costs little of a session's life; longer each round. */
  private long connectTimeoutNanos() {
    long byTtl = Math.max(200, settings.sessionTtlMillis() / 8) * 1_000_000;
    long first = Math.min(Math.min(byTtl, settings.attemptTimeoutNanos()), CONNECT_TIMEOUT_NANOS);
    int rounds = Math.min(failures / endpoints.size(), CONNECT_TIMEOUT_DOUBLINGS_MAX);
    return Math.min(first << rounds, settings.requestTimeoutNanos());
  }

  @Override
  public void ready(Line line) {
    if (!isOfOwnCluster(line)) {
      return;
    }
    if (line == candidate) {
      takeOver(line);
    } else if (candidate != null && line.movesLeft == 0) {
      candidate.close(); // a fallback is no longer needed, unlike a move away from this peer
      candidate = null;
    }
    failures = 0;
    endpoints.reached(line.address);
    endpoints.leader(line.leader());
    listener.connected(line.address);
    owner.ready();
    calls.sendAll();
    followLeader();
    askForMembers();
  }

  /**
   * Ends a line that leads, or may lead, to another cluster, before anything is sent on it. Only a
   * configured address moves the client to another cluster, and only while no peer of its own
   * serves it: a learned address may have been given to a stranger.
   */
  private boolean isOfOwnCluster(Line line) {
    String own = cluster;
    String named = line.cluster();
    if (own != null && line.isOfNoClusterYet()) {
      line.die("the peer does not know its cluster yet", null);
      return false;
    }
    if (own == null || named == null || named.equals(own)) {
      cluster = named == null ? own : named;
      return true;
    }
    String why = line.address + " belongs to cluster " + named + ", not to " + own;
    boolean moves = line == active && endpoints.isConfigured(line.address);
    line.die(why, null);
    if (moves) {
      cluster = named;
      endpoints.startOverAt(line.address);
      owner.leaveCluster(why);
      calls.leaveCluster(CallFailure.sessionLost(why));
    }
    return false;
  }

  /** Asks for the members, now and regularly while the line lasts. */
  private void askForMembers() {
    cancel(lookForMembers);
    boolean asked =
        sendOnce(
            new Request.Cluster(),
            reply -> {
              if (reply instanceof Reply.ClusterState state) {
                endpoints.learn(
                    state.peers().stream()
                        .flatMap(peer -> Optional.ofNullable(peer.clientAddress()).stream())
                        .toList());
              }
            });
    lookForMembers = asked ? runtime.schedule(MEMBERS_NANOS, this::askForMembers) : null;
  }

  private void takeOver(Line line) {
    Line old = active;
    active = line;
    candidate = null;
    cancel(reconnect);
    reconnect = null;
    if (old != null) {
      old.close();
    }
    calls.interrupted();
  }

  @Override
  public void dead(Line line, String reason, Reply.@Nullable Failed refused) {
    listener.disconnected(line.address, reason);
    long now = runtime.nanoTime();
    troubles.note(line.address, reason, now);
    if (line == candidate) {
      candidate = null;
      endpoints.avoidHint(line.address, now, AVOIDED_HINT_NANOS);
      if (active != null) {
        moveAway(active);
      }
      return;
    }
    if (line != active) {
      return;
    }
    active = null;
    avoid(line, AVOIDED_BROKEN_NANOS);
    calls.interrupted();
    failures++;
    if (refused != null) {
      calls.refuseAll(refused);
      owner.refused(refused);
    }
    if (candidate == null) {
      connectLater(pauseNanosAfter(line));
    } else {
      active = candidate;
      candidate = null;
      fallBackSoon();
    }
  }

  /**
   * There is no pause after a line that served, nor in the first round over all addresses, because
   * each may be the only one that is up. A peer that only welcomes starts no round, and so needs a
   * pause of its own.
   */
  private long pauseNanosAfter(Line line) {
    int rounds = failures / endpoints.size();
    if (line.hasServed) {
      return spaceReplacement();
    }
    if (rounds == 0 && !line.wasWelcomed()) {
      return 0;
    }
    return rounds == 0
        ? Backoff.nanos(1, RECONNECT_WELCOMED_NANOS, RECONNECT_WELCOMED_NANOS, runtime.random())
        : Backoff.nanos(rounds, RECONNECT_FIRST_NANOS, RECONNECT_MAX_NANOS, runtime.random());
  }

  /** A peer or proxy that closes every line after one answer must not cause a busy loop. */
  private long spaceReplacement() {
    long now = runtime.nanoTime();
    long pause = Math.max(0, nextReplacementNanos - now);
    nextReplacementNanos = now + pause + RECONNECT_WELCOMED_NANOS;
    return pause;
  }

  private void connectLater(long delay) {
    if (closed || reconnect != null) {
      return;
    }
    reconnect =
        runtime.schedule(
            delay,
            () -> {
              reconnect = null;
              connectIfWanted();
            });
  }

  @Override
  public void event(Line line, Event event) {
    if (line != active) {
      return;
    }
    if (event instanceof Event.GoingAway) {
      avoid(line, AVOIDED_STOPPING_NANOS);
      line.movesLeft = endpoints.size();
      moveAway(line);
    } else if (event instanceof Event.LeaderChanged changed) {
      cluster = cluster == null ? changed.cluster() : cluster;
      endpoints.leader(changed.leader());
      followLeader();
    } else {
      owner.event(event);
    }
  }

  /** A hint may name the same peer by another address. */
  private void avoid(Line line, long nanos) {
    endpoints.avoid(line.address, runtime.nanoTime(), nanos);
    LeaderHint hint = endpoints.leader();
    if (hint != null && hint.peer().equals(line.peer())) {
      endpoints.leader(null);
    }
  }

  /** Tries the next address if the peer has sent the client away. */
  private void moveAway(Line line) {
    if (closed || candidate != null || line.movesLeft == 0) {
      return;
    }
    line.movesLeft--;
    String address = endpoints.next(runtime.nanoTime(), runtime.random());
    if (!address.equals(line.address)) {
      openCandidate(address);
    }
  }

  /** Opens a line to the leader beside the one in use, which carries on until that is ready. */
  private void followLeader() {
    LeaderHint hint = endpoints.leader();
    if (hint == null || active == null || !active.isReady() || candidate != null) {
      return;
    }
    if (hint.peer().equals(active.peer())
        || hint.clientAddress().equals(active.address)
        || endpoints.isHintAvoided(hint.clientAddress(), runtime.nanoTime())) {
      return;
    }
    openCandidate(hint.clientAddress());
  }

  /** Moves to a new line to the same peer. */
  void renew() {
    if (active != null && active.isReady()) {
      if (candidate != null) {
        candidate.close();
      }
      openCandidate(active.address);
    }
  }

  private void openCandidate(String address) {
    Line line = new Line(address, runtime, settings, this);
    candidate = line;
    line.open(connector, connectTimeoutNanos());
  }

  @Override
  public void answer(Line line, long id, Reply reply) {
    if (line != active) {
      return;
    }
    noteHealth(line, reply);
    calls.answered(id, reply);
  }

  /**
   * Leaves a peer that cannot serve for long, for instance because it is cut off from the others.
   */
  private void noteHealth(Line line, Reply reply) {
    if (reply instanceof Reply.ClusterState) {
      return; // a peer tells what it knows also when it can do nothing
    }
    if (!(reply instanceof Reply.Failed failed)) {
      line.refusingSinceNanos = 0;
      line.hasServed = true;
      troubles.end();
      return;
    }
    if (failed.leader() != null) {
      endpoints.leader(failed.leader());
      followLeader();
    }
    boolean refusing =
        failed.error() == ErrorCode.NO_LEADER
            || failed.error() == ErrorCode.UNAVAILABLE
            || failed.error() == ErrorCode.OUTCOME_UNKNOWN;
    long now = runtime.nanoTime();
    if (refusing) {
      troubles.note(line.address, failed.message(), now);
    }
    if (!refusing) {
      line.refusingSinceNanos = 0;
    } else if (line.refusingSinceNanos == 0) {
      line.refusingSinceNanos = now;
    } else if (now - line.refusingSinceNanos >= REFUSING_PATIENCE_NANOS) {
      runtime.execute(
          () -> {
            if (line == active) {
              drop("the peer cannot serve: " + failed.message());
            }
          });
    }
  }

  private static void cancel(@Nullable Cancellable timer) {
    if (timer != null) {
      timer.cancel();
    }
  }
}
