package io.holdfast.client.internal.routing;

import static io.holdfast.client.internal.routing.SearchTimes.NEVER;
import static java.util.Objects.requireNonNull;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.client.internal.common.CoreSettings;
import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.client.spi.ClientRuntime.Cancellable;
import io.holdfast.client.spi.Connector;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Runs the {@link Search}: gives it the events of the lines and a timer, and does what it says. */
final class Connections implements Line.Owner {
  /** Uses the line that is chosen. */
  interface User {
    /** Whether calls, sessions or watches need a peer. */
    boolean needsService();

    /** When the first of them runs out of time, from now; or {@link Call#NO_DEADLINE}. */
    long nanosLeft(long nowNanos);

    /** Whether a welcomed line leads to the client's cluster. If not, this has ended it. */
    boolean admits(Line line);

    /**
     * The line is in use from now on.
     *
     * @param failed the line before it, if that is left because it did not serve
     */
    void use(Line line, @Nullable Line failed);

    /** An answer on the line in use. */
    void answer(long id, Reply reply);

    /** An event on the line in use. */
    void event(Line line, Event event);

    /** No answer will come on the line that was in use. */
    void interrupted();

    /** A line has broken, or could not be opened. */
    void disconnected(Line line, String reason);

    /** A peer has refused the client's credentials. There is no line in use. */
    void refused(Reply.Failed refusal);
  }

  private final ClientRuntime runtime;
  private final Connector connector;
  private final CoreSettings settings;
  private final Troubles troubles;
  private final User user;
  private final SearchTimes times;
  private final long originNanos;
  private final Endpoints endpoints;
  private final Search search;
  private final Map<PeerConnection, Line> lines = new LinkedHashMap<>();
  private @Nullable Line used;
  private @Nullable Cancellable timer;
  private long timerAt = NEVER;

  /** Until a configured address has failed too, a learned one that refuses may be a stranger's. */
  private boolean configuredFailed;

  private boolean isStopped;

  Connections(
      ClientRuntime runtime,
      Connector connector,
      CoreSettings settings,
      Troubles troubles,
      User user) {
    this.runtime = runtime;
    this.connector = connector;
    this.settings = settings;
    this.troubles = troubles;
    this.user = user;
    this.times = new SearchTimes(settings);
    this.originNanos = runtime.nanoTime();
    this.endpoints = new Endpoints(settings.endpoints(), runtime.random().nextInt(1 << 20));
    this.search = new Search(endpoints, times, () -> 0.75 + runtime.random().nextDouble() / 2);
  }

  /** The line in use, which is ready; or null. */
  @Nullable Line used() {
    return used;
  }

  /** Whether the line in use has given service recently, or owes none. */
  boolean isServed() {
    return used != null && now() < used.connection.owingFor(times.broken);
  }

  /** The addresses of the members. */
  void learn(List<String> members) {
    endpoints.learn(members);
    connector.expect(endpoints.all());
    watch();
  }

  /** A request was sent, or needs a line. At a peer that serves, that costs no timer of its own. */
  void watch() {
    wakeBy(search.state() == SearchState.SERVING ? now() + SearchTimes.PROBE_TIMEOUT_MIN : 0);
  }

  /** Moves to a new line to the same address. */
  void renew() {
    search.renew(now());
    advance();
  }

  /** Opens nothing any more. */
  void stop() {
    isStopped = true;
    cancelTimer();
    lines.values().stream().filter(it -> it != used).forEach(Line::close);
  }

  void close() {
    used = null;
    stop();
  }

  /** Ends all other lines, because the client moves to the cluster of this one. */
  void startOverAt(Line kept, String why) {
    List.copyOf(lines.values()).stream().filter(it -> it != kept).forEach(it -> it.die(why, null));
    endpoints.learn(List.of());
  }

  @Override
  public long now() {
    return runtime.nanoTime() - originNanos;
  }

  /** At the moment 0, the search advances right after the current task. */
  private void wakeBy(long moment) {
    if (moment < timerAt && !isStopped) {
      cancelTimer();
      timerAt = moment;
      if (moment == 0) {
        runtime.execute(this::advance);
      } else {
        timer = runtime.schedule(Math.max(0, moment - now()), this::advance);
      }
    }
  }

  private void cancelTimer() {
    timerAt = NEVER;
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }

  private void advance() {
    if (isStopped) {
      return;
    }
    cancelTimer();
    long now = now();
    long left = user.nanosLeft(originNanos + now);
    boolean hasFailed = search.state() == SearchState.SEARCHING;
    List<Search.Action> actions =
        search.advance(now, user.needsService(), left >= NEVER - now ? NEVER : now + left);
    wakeBy(search.wakeAt());
    actions.forEach(action -> perform(action, hasFailed));
  }

  private void perform(Search.Action action, boolean hasFailed) {
    Line line = lines.get(action.connection());
    if (isStopped || (line == null && action.verb() != Search.Verb.DIAL)) {
      return; // An earlier action has ended it.
    }
    switch (action.verb()) {
      case DIAL -> dial(action.connection());
      case PROBE -> requireNonNull(line).probe();
      case CLOSE -> close(requireNonNull(line));
      case MOVE -> use(requireNonNull(line), hasFailed);
    }
  }

  private void dial(PeerConnection connection) {
    for (Line line : lines.values()) {
      if (!line.isReady() || now() > line.connection.silentFor(0)) {
        troubles.noteLasting(line.address, line.silence(), runtime.nanoTime());
      }
    }
    Line line = new Line(connection, runtime, settings, this);
    lines.put(connection, line);
    line.open(connector);
  }

  private void close(Line line) {
    lines.remove(line.connection);
    line.close();
  }

  private void use(Line line, boolean hasFailed) {
    Line former = used;
    used = line;
    configuredFailed = false;
    if (former != null) {
      close(former);
      user.interrupted();
    }
    if (user.admits(line)) { // The client may have learned its cluster since the welcome.
      user.use(line, hasFailed ? former : null);
    }
  }

  @Override
  public void ready(Line line, Reply.Welcome welcome) {
    if (user.admits(line)) {
      search.welcomed(line.connection, welcome.peer(), welcome.leader(), now());
      wakeBy(0);
    }
  }

  @Override
  public void answer(Line line, long id, PeerConnection.Kind kind, Reply reply) {
    Reply.Failed failed = reply instanceof Reply.Failed it ? it : null;
    boolean isRefusal = failed != null && failed.error() != ErrorCode.SESSION_EXPIRED;
    boolean isRoutine = line == used && search.state() == SearchState.SERVING;
    boolean isService = search.answered(line.connection, kind, isRefusal, now());
    troubles.answered(line.address, reply, isService, line == used, runtime.nanoTime());
    if (failed != null && failed.leader() != null) {
      search.leaderNamed(line.connection, failed.leader());
    }
    configuredFailed &= !isService;
    if (line == used) {
      user.answer(id, reply);
    }
    if (!isRoutine) {
      wakeBy(0);
    }
  }

  @Override
  public void overloaded(Line line, String message) {
    troubles.noteOverload(line.address, message, runtime.nanoTime());
    search.overloaded(now());
  }

  @Override
  public void slowHandshake() {
    search.overloaded(now());
  }

  /** Whether a handshake was slow or refused within the last request timeout. */
  boolean mayBeOverloaded() {
    return search.isOverloaded(now());
  }

  @Override
  public void event(Line line, Event event) {
    if (event instanceof Event.GoingAway) {
      search.sentAway(line.connection, now());
    } else if (event instanceof Event.LeaderChanged changed) {
      search.leaderChanged(line.connection, changed.leader());
    }
    if (line == used) {
      user.event(line, event);
    }
    if (event instanceof Event.GoingAway || event instanceof Event.LeaderChanged) {
      wakeBy(0);
    }
  }

  @Override
  public void dead(Line line, String reason, Reply.@Nullable Failed refusal) {
    boolean wasUsed = line == used;
    user.disconnected(line, reason);
    troubles.note(line.address, reason, runtime.nanoTime());
    lines.remove(line.connection);
    search.closed(line.connection);
    configuredFailed |= !wasUsed && endpoints.isConfigured(line.address);
    boolean isRefused = refusal != null && (wasUsed || configuredFailed);
    Line current = used;
    if (wasUsed) {
      used = null;
      user.interrupted();
    } else if (isRefused
        && current != null
        && now() >= current.connection.silentFor(times.broken)) {
      current.die(current.silence(), null);
    }
    if (refusal != null && isRefused && lines.values().stream().noneMatch(Line::isReady)) {
      user.refused(refusal);
    }
    wakeBy(0);
  }
}
