package io.holdfast.client.internal;

import io.holdfast.api.Event;
import io.holdfast.api.LeaderHint;
import io.holdfast.api.Reply;
import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.client.spi.Connector;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the line in use. <b>A client leaves a peer because another one has served it.</b>
 *
 * <p>A line in use that is late is probed. If that is late too, or the peer sends the client away,
 * the line stays in use while attempts are opened beside it. They carry only probes, and the first
 * line that serves ends the search. The client follows the leader in the same way.
 */
final class Search implements Line.Owner {
  /** How long to ignore hints to an address that could not be reached. */
  private static final long AVOIDED_HINT_NANOS = 30_000_000_000L;

  private static final long AVOIDED_BROKEN_NANOS = 1_000_000_000L;
  private static final long AVOIDED_STOPPING_NANOS = 5_000_000_000L;

  /** Uses the line that is chosen. */
  interface User {
    /** Whether calls, sessions or watches need a peer. */
    boolean needsService();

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
  private final Endpoints endpoints;
  private final Troubles troubles;
  private final User user;
  private final Pace pace;
  private final Alarm alarm;
  private final List<Line> attempts = new ArrayList<>();

  /** Handshakes that are no longer needed, and are closed when they end. */
  private final List<Line> leftOver = new ArrayList<>();

  private @Nullable Line used;

  /** The attempt that brings new credentials, and replaces the line in use at its welcome. */
  private @Nullable Line renewal;

  /** When the line in use was found late; null if it has served since. */
  private @Nullable Long lateNanos;

  private long openAtNanos;
  private long followAtNanos;

  /** Until a configured address has failed too, a learned one that refuses may be a stranger's. */
  private boolean configuredFailed;

  private boolean searching;
  private boolean watching;
  private boolean closed;

  Search(
      ClientRuntime runtime,
      Connector connector,
      CoreSettings settings,
      Endpoints endpoints,
      Troubles troubles,
      User user) {
    this.runtime = runtime;
    this.connector = connector;
    this.settings = settings;
    this.endpoints = endpoints;
    this.troubles = troubles;
    this.user = user;
    this.pace = new Pace(settings, endpoints, connector.usesTls());
    this.alarm = new Alarm(runtime, this::review);
    this.openAtNanos = runtime.nanoTime();
  }

  /** The line in use, which is ready; or null. */
  @Nullable Line used() {
    return used;
  }

  /** A request was sent, or needs a line. */
  void watch() {
    if (!watching) {
      watching = true;
      runtime.execute(this::review);
    }
  }

  /** Moves to a new line to the same address. */
  void renew() {
    Line line = used;
    if (line != null && !closed) {
      closeAttempts(it -> true);
      renewal = open(line.address);
    }
  }

  /** Opens nothing any more. */
  void stop() {
    closed = true;
    alarm.cancel();
    closeAttempts(it -> true);
    leftOver.forEach(Line::close);
    leftOver.clear();
  }

  void close() {
    stop();
    if (used != null) {
      used.close();
      used = null;
    }
  }

  /** Ends all lines, because the client moves to another cluster. */
  void startOver(String why) {
    closeAttempts(it -> true);
    if (used != null) {
      used.die(why, null);
    }
  }

  /** Does what is due, and sets the alarm for what is not. */
  private void review() {
    if (closed) {
      return;
    }
    Line line = used;
    if (line != null && isBroken(line) && bestAttempt() != null) {
      line.die(line.silence(), null);
      return;
    }
    alarm.cancel();
    boolean needed = user.needsService();
    boolean searched = searching;
    boolean mayBeOvertaken = searched && needed && !attempts.isEmpty();
    searching =
        line == null
            || isLate(line, needed)
            || line.leaving
            || (mayBeOvertaken && !line.hasServed && line.dues.isOwing());
    watching = needed && (searching || (line != null && line.dues.isOwing()));
    if (searching && needed) {
      openAnother();
    } else if (!searching && line != null) {
      follow(line, searched);
    }
    for (Line attempt : attempts) {
      if (attempt.isReady() && (needed || !attempt.refuses)) {
        probe(attempt);
      }
    }
    alarm.set();
  }

  private boolean isLate(Line line, boolean needed) {
    long now = runtime.nanoTime();
    long dueNanos = now - line.dues.waitedNanos(now) + pace.patienceNanos(line);
    if (!needed || !line.dues.isOwing() || (lateNanos == null && !alarm.isDue(dueNanos))) {
      lateNanos = null;
      return false;
    }
    long since = lateNanos == null ? now : lateNanos;
    lateNanos = since;
    probe(line);
    return alarm.isDue(since + pace.graceNanos(line));
  }

  /**
   * A connection on which nothing at all arrives counts as broken, once another has got an answer.
   * Without that, a stale read would fail at a peer that hangs while there is no majority.
   */
  private boolean isBroken(Line line) {
    return line.dues.silentNanos(runtime.nanoTime()) >= settings.attemptTimeoutNanos();
  }

  private void probe(Line line) {
    if (!line.isProbing() && alarm.isDue(line.probeAtNanos)) {
      line.probe();
    }
  }

  /** Opens an attempt, unless a line that may yet serve still has its time. */
  private void openAnother() {
    long now = runtime.nanoTime();
    List<Line> lines = new ArrayList<>(attempts);
    if (used != null) {
      lines.add(used);
      long untilSilentNanos = pace.patienceNanos(used) - used.dues.silentNanos(now);
      if (used.leaving && untilSilentNanos > 0) {
        alarm.at(now + untilSilentNanos); // The head starts become shorter then.
      }
    }
    long dueNanos = openAtNanos;
    for (Line line : lines) {
      if (!line.hasServed && !line.refuses && !line.leaving) {
        long until = line.openedNanos + pace.headStartNanos(line, used, attempts, now);
        dueNanos = until - dueNanos > 0 ? until : dueNanos;
      }
    }
    if (alarm.isDue(dueNanos)) {
      lines.stream()
          .filter(line -> !line.wasWelcomed() || line.dues.silentNanos(now) > 0)
          .forEach(line -> troubles.noteLasting(line.address, line.silence(), now));
      List<String> busy = lines.stream().map(line -> line.address).toList();
      Line attempt = open(endpoints.next(busy, now, runtime.random()));
      alarm.at(now + pace.headStartNanos(attempt, used, attempts, now));
    }
  }

  /**
   * The line in use serves. Keeps an attempt only if it leads to the leader.
   *
   * @param searched whether a search ends now, whose handshakes are no longer needed
   */
  private void follow(Line line, boolean searched) {
    String leader = leaderBeside(line);
    if (searched) {
      leaveHandshakesAt(line.address);
    }
    closeAttempts(it -> (searched || it.isReady()) && it != renewal && !it.address.equals(leader));
    if (leader != null
        && attempts.stream().noneMatch(it -> it == renewal || it.address.equals(leader))
        && alarm.isDue(followAtNanos)) {
      open(leader);
    }
  }

  /**
   * Lets the handshakes with this address run out. If they were closed, a load balancer that counts
   * connections would prefer the peer that hangs, and send all other clients there.
   */
  private void leaveHandshakesAt(String address) {
    for (Line line : List.copyOf(attempts)) {
      if (line != renewal && !line.isReady() && line.address.equals(address)) {
        attempts.remove(line);
        leftOver.add(line);
      }
    }
  }

  /** The address of the leader, if that is another peer and may be reachable; otherwise null. */
  private @Nullable String leaderBeside(Line line) {
    LeaderHint hint = line.leader();
    if (hint == null) {
      return null;
    }
    boolean isBeside =
        !hint.peer().equals(line.peer())
            && !hint.clientAddress().equals(line.address)
            && !endpoints.isHintAvoided(hint.clientAddress(), runtime.nanoTime());
    return isBeside ? hint.clientAddress() : null;
  }

  private Line open(String address) {
    Line line = new Line(address, runtime, settings, this);
    attempts.add(line);
    endpoints.tried(address);
    line.open(connector);
    return line;
  }

  private void closeAttempts(Predicate<Line> which) {
    for (Line line : List.copyOf(attempts)) {
      if (which.test(line)) {
        line.close();
        attempts.remove(line);
      }
    }
    renewal = attempts.contains(renewal) ? renewal : null;
  }

  /** The welcomed attempt that is most likely to serve, or null. */
  private @Nullable Line bestAttempt() {
    Line best = null;
    for (Line line : attempts) {
      if (line.isReady() && (best == null || best.refuses || best.leaving)) {
        best = line;
      }
    }
    return best;
  }

  private void use(Line line) {
    if (!user.admits(line)) {
      return; // The client may have learned its cluster since the welcome.
    }
    Line former = used;
    Line failed = lateNanos != null && searching && line != renewal ? former : null;
    attempts.remove(line);
    closeAttempts(it -> it == renewal); // Later attempts have brought the new credentials.
    used = line;
    configuredFailed = false;
    lateNanos = null;
    followAtNanos = runtime.nanoTime() + pace.beforeFollowingNanos(line);
    endpoints.reached(line.address);
    if (line.leaving) {
      fruitless(line);
    } else if (line.hasServed) {
      succeeded(line);
    }
    if (former != null) {
      former.close();
      user.interrupted();
    }
    user.use(line, failed);
  }

  private void succeeded(Line line) {
    configuredFailed = false;
    pace.succeeded();
    openAtNanos = line.openedNanos;
  }

  private void fruitless(Line line) {
    openNoSoonerThan(line.openedNanos + pace.failed(line, bestAttempt() != null, runtime.random()));
  }

  private void openNoSoonerThan(long nanos) {
    openAtNanos = nanos - openAtNanos > 0 ? nanos : openAtNanos;
  }

  @Override
  public void ready(Line line) {
    if (leftOver.remove(line)) {
      line.close();
      return;
    }
    pace.welcomed(line, runtime.nanoTime());
    if (!user.admits(line)) {
      return;
    }
    endpoints.leader(line.leader());
    if (used == null || line == renewal) {
      use(line); // There is no peer to leave. Unless this one serves, the search goes on.
    } else {
      int before = attempts.size();
      closeAttempts(it -> it != line && it.isReady() && it.peer().equals(line.peer()));
      if (attempts.size() < before) {
        fruitless(line);
      }
    }
    review();
  }

  @Override
  public void answer(Line line, long id, Reply reply, boolean served) {
    troubles.answered(line.address, reply, served, line == used, runtime.nanoTime());
    boolean isNews = reply instanceof Reply.Failed || id == Line.PROBE_ID || (served && searching);
    if (reply instanceof Reply.Failed failed && failed.leader() != null) {
      endpoints.leader(failed.leader());
    }
    if (line == used) {
      lateNanos = served ? null : lateNanos;
      if (served && !line.leaving) {
        succeeded(line);
      }
      user.answer(id, reply);
    } else if (served) {
      use(line);
    }
    if (isNews) {
      review();
    }
  }

  @Override
  public void event(Line line, Event event) {
    if (event instanceof Event.GoingAway) {
      endpoints.avoid(line.address, line.peer(), runtime.nanoTime(), AVOIDED_STOPPING_NANOS);
    } else if (event instanceof Event.LeaderChanged changed && line.isReady()) {
      endpoints.leader(changed.leader());
    }
    if (line == used) {
      user.event(line, event);
    }
    if (event instanceof Event.GoingAway || event instanceof Event.LeaderChanged) {
      review();
    }
  }

  @Override
  public void dead(Line line, String reason, Reply.@Nullable Failed refusal) {
    if (leftOver.remove(line)) {
      return;
    }
    long now = runtime.nanoTime();
    user.disconnected(line, reason);
    troubles.note(line.address, reason, now);
    endpoints.avoid(line.address, line.peer(), now, AVOIDED_BROKEN_NANOS);
    attempts.remove(line);
    renewal = line == renewal ? null : renewal;
    configuredFailed |= line != used && endpoints.isConfigured(line.address);
    Line current = used;
    if (line == current) {
      used = null;
      lateNanos = null;
      user.interrupted();
      openNoSoonerThan(line.openedNanos + pace.lost(line, now, runtime.random()));
    } else if (current != null && !searching) {
      endpoints.avoidHint(line.address, now, AVOIDED_HINT_NANOS);
      current.forgetLeader(line.address);
    } else {
      fruitless(line);
      if (refusal != null && configuredFailed && current != null && isBroken(current)) {
        current.die(current.silence(), null);
      }
    }
    Line next = used == null ? bestAttempt() : null;
    if (next != null) {
      use(next);
    } else if (used == null && refusal != null && (line == current || configuredFailed)) {
      user.refused(refusal);
    }
    watching = false;
    watch();
  }
}
