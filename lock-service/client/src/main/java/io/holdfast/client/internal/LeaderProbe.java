package io.holdfast.client.internal;

import io.holdfast.api.Event;
import io.holdfast.api.LeaderHint;
import io.holdfast.api.Reply;
import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.client.spi.ClientRuntime.Cancellable;
import io.holdfast.client.spi.Connector;
import org.jspecify.annotations.Nullable;

/**
 * Finds the new leader when the connected peer stops responding without closing its socket.
 *
 * <p>A peer that is silent with requests in flight is pinged. If the ping is not answered either,
 * the probe connects to another peer and reports the leader that it names. The silent connection
 * stays in use meanwhile, so a false alarm costs one idle connection and repeats no request.
 */
final class LeaderProbe implements Line.Owner {
  /** Short enough to reach another peer before an election with the default timeouts ends. */
  private static final long CHECK_NANOS_MAX = 100_000_000L;

  /** Bounds the load that waiting clients add to a slow peer. */
  private static final long PING_INTERVAL_NANOS_MAX = 1_000_000_000L;

  private static final long CONNECT_TIMEOUT_NANOS = 500_000_000L;

  /** The connection that is watched. */
  interface Watched {
    /** The line in use if it is ready, or null. */
    @Nullable Line readyLine();

    /** How long the peer has sent nothing while it owes a response; negative if it owes none. */
    long silentNanos();

    /** Sends a request that a live peer answers at once. */
    void ping();

    /** Another peer names a leader that is not the silent one. */
    void leaderFound(LeaderHint leader, @Nullable String cluster);
  }

  private final ClientRuntime runtime;
  private final Connector connector;
  private final CoreSettings settings;
  private final Endpoints endpoints;
  private final Watched watched;
  private final long checkNanos;
  private final long pingIntervalNanos;
  private @Nullable Cancellable check;
  private @Nullable Line pinged;
  private long pingedNanos;
  private @Nullable Line other;
  private boolean closed;

  LeaderProbe(
      ClientRuntime runtime,
      Connector connector,
      CoreSettings settings,
      Endpoints endpoints,
      Watched watched) {
    this.runtime = runtime;
    this.connector = connector;
    this.settings = settings;
    this.endpoints = endpoints;
    this.watched = watched;
    // A live peer must get to answer a ping before an attempt times out and its line is dropped.
    this.checkNanos = Math.min(CHECK_NANOS_MAX, settings.attemptTimeoutNanos() / 4);
    this.pingIntervalNanos = Math.min(PING_INTERVAL_NANOS_MAX, settings.attemptTimeoutNanos() / 2);
  }

  /** Watches the line in use until it owes no response. */
  void watch() {
    if (check == null && !closed) {
      check = runtime.schedule(checkNanos, this::check);
    }
  }

  void close() {
    closed = true;
    if (check != null) {
      check.cancel();
    }
    disconnect();
  }

  private void check() {
    check = null;
    Line line = watched.readyLine();
    long silentNanos = watched.silentNanos();
    if (line == null || silentNanos < 0) {
      disconnect();
      return;
    }
    watch();
    if (ignoresPing(line)) {
      connectBeside(line);
      return;
    }
    disconnect();
    long now = runtime.nanoTime();
    if (silentNanos >= checkNanos && (line != pinged || now - pingedNanos >= pingIntervalNanos)) {
      pinged = line;
      pingedNanos = now;
      watched.ping();
    }
  }

  private boolean ignoresPing(Line line) {
    return line == pinged && line.lastReceivedNanos - pingedNanos < 0;
  }

  private void connectBeside(Line silent) {
    String address = other == null ? endpoints.nextExcept(silent.address) : null;
    if (address != null) {
      other = new Line(address, runtime, settings, this);
      other.open(connector, CONNECT_TIMEOUT_NANOS);
    }
  }

  private void disconnect() {
    if (other != null) {
      other.close();
      other = null;
    }
  }

  private void report(@Nullable LeaderHint leader, @Nullable String cluster) {
    Line line = watched.readyLine();
    if (leader != null && line != null && ignoresPing(line) && !leader.peer().equals(line.peer())) {
      watched.leaderFound(leader, cluster);
    }
  }

  @Override
  public void ready(Line line) {
    report(line.leader(), line.cluster());
  }

  @Override
  public void event(Line line, Event event) {
    if (event instanceof Event.LeaderChanged changed) {
      report(changed.leader(), line.cluster());
    }
  }

  @Override
  public void answer(Line line, long id, Reply reply) {
    // Only the handshake is sent on this line.
  }

  @Override
  public void dead(Line line, String reason, Reply.@Nullable Failed refused) {
    other = null; // The next check tries the next address.
  }
}
