package io.holdfast.testing;

import io.holdfast.client.ClientBuilder;
import io.holdfast.client.ClientListener;
import io.holdfast.client.HoldfastClient;
import io.holdfast.raft.sim.SimWorld;
import io.holdfast.service.settings.PeerServiceSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A Holdfast for the tests of applications: real clients, the real service on one peer in this
 * process, no sockets and no files. Semantics, limits and errors are those of a cluster.
 *
 * <p>Its clock stands still until the test moves it:
 *
 * <pre>{@code
 * InMemoryHoldfast holdfast = new InMemoryHoldfast();
 * HoldfastClient client = holdfast.newClient();
 * Lease lease = client.lock("orders/42").acquire();
 * holdfast.cutOff(client);
 * holdfast.advance(Duration.ofSeconds(10));
 * assertThat(lease.isValid()).isFalse();
 * }</pre>
 *
 * <p>With one thread, everything that can happen has happened when a method returns, callbacks
 * included. A blocking acquire of a lock that is not free blocks for real, until another thread
 * releases it or moves the clock.
 *
 * <p>For tests with threads that wait for each other there is {@link #inRealTime()}. Safe for use
 * by many threads.
 */
public final class InMemoryHoldfast implements AutoCloseable {
  /** Long enough for the peer to find itself elected. */
  private static final long ELECTION_NANOS_MAX = 60_000_000_000L;

  private static final Duration OVERTAKE_PAUSE =
      Duration.ofMillis(PeerServiceSettings.Times.DEFAULT.overtakePauseMillis());

  private final SimWorld world = new SimWorld(1, false);
  private final MemoryPeer peer;
  private final Map<HoldfastClient, MemoryNetwork> networks = new ConcurrentHashMap<>();
  private final long startNanos;
  private final long wallAheadMillis;
  private final Turns turns;
  private final TimeSource.@Nullable Manual manual;

  /** An empty service at time zero; {@link #advance} moves its clock. */
  public InMemoryHoldfast() {
    this(OVERTAKE_PAUSE);
  }

  /**
   * The same with a wall clock that begins at this instant, for tests of periods. The service and
   * its clients share that clock.
   */
  public InMemoryHoldfast(Instant start) {
    this(true, start, OVERTAKE_PAUSE);
  }

  /**
   * The same with another pause before a multi-lock is overtaken.
   *
   * @param overtakePause as the peers' {@code lock.overtake-pause-millis}
   */
  public InMemoryHoldfast(Duration overtakePause) {
    this(true, null, overtakePause);
  }

  private InMemoryHoldfast(boolean isManual, @Nullable Instant start, Duration overtakePause) {
    peer = new MemoryPeer(world, this::peerWallMillis, overtakePause.toMillis());
    peer.start();
    while (!peer.serves() && world.now() < ELECTION_NANOS_MAX) {
      world.stepOnce(ELECTION_NANOS_MAX);
    }
    if (!peer.isReadyLeader()) {
      throw new IllegalStateException(
          "the in-memory peer did not become leader: " + world.violation());
    }
    startNanos = world.now();
    wallAheadMillis =
        (start == null ? Instant.now() : start).toEpochMilli() - startNanos / 1_000_000;
    manual = isManual ? new TimeSource.Manual(startNanos) : null;
    turns = new Turns(world, isManual ? manual : TimeSource.realFrom(startNanos), wallAheadMillis);
    turns.catchUp();
  }

  /**
   * A service that uses the time of this machine and runs its timers on a thread of its own. Its
   * clients run callbacks on their own threads, as in production. Close it after use.
   */
  public static InMemoryHoldfast inRealTime() {
    return inRealTime(OVERTAKE_PAUSE);
  }

  /**
   * The same with another pause before a multi-lock is overtaken.
   *
   * @param overtakePause as the peers' {@code lock.overtake-pause-millis}
   */
  public static InMemoryHoldfast inRealTime(Duration overtakePause) {
    InMemoryHoldfast holdfast = new InMemoryHoldfast(false, null, overtakePause);
    Thread thread = new Thread(holdfast.turns::keepTurning, "holdfast-in-memory");
    thread.setDaemon(true);
    thread.start();
    return holdfast;
  }

  /** A client of this service with a session TTL of 10 s. */
  public HoldfastClient newClient() {
    return newClient(options -> options);
  }

  /**
   * A client of this service.
   *
   * @param options changes the options of the client: TTL, timeouts, listener
   */
  public HoldfastClient newClient(UnaryOperator<ClientBuilder> options) {
    MemoryNetwork network = new MemoryNetwork(turns, peer);
    ClientBuilder builder =
        HoldfastClient.builder()
            .endpoints(MemoryPeer.ADDRESS)
            .listener(new ClientListener() {})
            .transport(turns, network);
    if (manual != null) {
      builder.callbackExecutor(turns.callbacks());
    }
    HoldfastClient client = options.apply(builder).build();
    networks.put(client, network);
    return client;
  }

  /**
   * Moves the clock. Timers run at their time on the way.
   *
   * @throws IllegalStateException if the service runs {@link #inRealTime()}
   */
  public void advance(Duration time) {
    TimeSource.Manual clock = manual;
    if (clock == null) {
      throw new IllegalStateException(
          "this service runs in real time, so its clock cannot be moved; use new"
              + " InMemoryHoldfast()");
    }
    turns.advance(clock, time.toNanos());
  }

  /** Time since the beginning. */
  public Duration now() {
    return Duration.ofNanos(turns.nanoTime() - startNanos);
  }

  /** What the wall clock shows. It began at the present time, unless the test gave another. */
  public Instant instant() {
    return Instant.ofEpochMilli(turns.wallClockMillis());
  }

  private long peerWallMillis() {
    return wallAheadMillis + world.now() / 1_000_000;
  }

  /** Breaks a client's connection and refuses new ones until {@link #heal}. */
  public void cutOff(HoldfastClient client) {
    turns.execute(network(client)::cut);
  }

  /** Silently drops all messages from and to a client until {@link #heal}. */
  public void freeze(HoldfastClient client) {
    turns.execute(network(client)::freeze);
  }

  /** Lets a client reach the service again. */
  public void heal(HoldfastClient client) {
    turns.execute(network(client)::heal);
  }

  /** Ends a session at the service as if its TTL were over. */
  public void expire(long session) {
    turns.execute(() -> peer.expire(session));
  }

  private MemoryNetwork network(HoldfastClient client) {
    MemoryNetwork network = networks.get(client);
    if (network == null) {
      throw new IllegalArgumentException("the client does not belong to this service");
    }
    return network;
  }

  /** Ends the thread of a service in real time. Close its clients first. */
  @Override
  public void close() {
    turns.end();
  }
}
