package io.holdfast.server.warmup;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Event;
import io.holdfast.api.Limits;
import io.holdfast.api.ProtocolCodec;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.api.RequestMessage;
import io.holdfast.api.ServerMessage;
import io.holdfast.service.PeerService;
import io.holdfast.service.call.ClientChannel;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Serves requests and replaces leaders in a private cluster in memory, so that the JVM has loaded
 * and linked that code before the real peer needs it. Otherwise a follower runs it for the first
 * time in a failover, while all clients wait.
 *
 * <p>The gateway, the transport and the storage stay cold: running them would take sockets and
 * files, and would show in the peer's metrics and logs.
 */
public final class WarmUp {
  static final int FAILOVERS = 2;

  /**
   * Per connection. Most of the gain comes from the first execution. More would occupy the JIT,
   * which delays the first clients of a new cluster.
   */
  static final int PAIRS = 2;

  private static final String NAME = "warm-up";
  private static final long TTL_MILLIS = 60_000;
  private static final long WAIT_MILLIS = 1_000;

  private static final AtomicBoolean STARTED = new AtomicBoolean();

  private final MemoryCluster cluster = new MemoryCluster();
  private long requests;
  private long token;

  private WarmUp() {}

  /**
   * Starts the warm-up, unless this JVM has done so before. It has its own thread, so that it can
   * neither delay the caller nor end it with an error.
   */
  public static void startOnce() {
    if (STARTED.getAndSet(true)) {
      return;
    }
    Thread thread = new Thread(WarmUp::run, NAME);
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler(
        (ended, cause) ->
            LoggerFactory.getLogger("io.holdfast.server")
                .warn("the warm-up failed, which only makes this peer slower at first", cause));
    thread.start();
  }

  /**
   * Runs on the caller's thread, for a fraction of a second.
   *
   * @return the last token that the private cluster granted
   * @throws IllegalStateException if that cluster does not respond as a cluster must
   */
  public static long run() {
    WarmUp warmUp = new WarmUp();
    for (int round = 0; round < FAILOVERS; round++) {
      warmUp.failOver(round);
    }
    return warmUp.token;
  }

  /** One survivor becomes the leader and the other forwards, so the client uses both. */
  private void failOver(int round) {
    int old = cluster.leader();
    long session;
    try (Connection connection = new Connection(old)) {
      Request open = new Request.OpenSession(NAME + round, TTL_MILLIS, NAME);
      session = connection.call(open, Reply.SessionOpened.class).session();
    }
    cluster.crashLeader();
    use((old + 1) % MemoryCluster.PEERS, session);
    use((old + 2) % MemoryCluster.PEERS, session);
    cluster.heal();
    try (Connection connection = new Connection(cluster.leader())) {
      connection.call(new Request.CloseSession(session), Reply.SessionClosed.class);
    }
  }

  /** Does what a client does after it has lost its connection. */
  private void use(int peer, long session) {
    try (Connection connection = new Connection(peer)) {
      connection.call(new Request.Cluster(), Reply.ClusterState.class);
      connection.call(new Request.Attach(session), Reply.Attached.class);
      connection.call(new Request.KeepAlive(session), Reply.KeptAlive.class);
      for (int pair = 0; pair < PAIRS; pair++) {
        Request acquire =
            new Request.Acquire(session, 0, null, NAME, NAME, AcquireMode.exclusive(), WAIT_MILLIS)
                .with(NAME, null);
        token = connection.call(identified(acquire), Reply.Granted.class).token();
        connection.call(
            identified(new Request.Release(session, null, NAME, NAME, token)),
            Reply.Released.class);
      }
    }
  }

  private Request identified(Request request) {
    requests++;
    return request.identified(new RequestId.Sequence(requests), requests);
  }

  /** A client's connection, whose messages pass through the codec as in a gateway. */
  private final class Connection
      implements ClientChannel, ProtocolCodec.RequestSink, AutoCloseable {
    private final PeerService service;
    private @Nullable Reply response;

    Connection(int peer) {
      service = cluster.service(peer);
      service.opened(this);
      call(new Request.Hello(Limits.PROTOCOL_VERSION, NAME, null), Reply.Welcome.class);
    }

    <R extends Reply> R call(Request request, Class<R> expected) {
      response = null;
      byte[] frame = ProtocolCodec.encodeRequest(new RequestMessage(1, request));
      ProtocolCodec.decodeRequests(frame, 0, frame.length, this);
      cluster.runUntil(() -> response != null);
      if (!expected.isInstance(response)) {
        throw new IllegalStateException(request + " got " + response);
      }
      return expected.cast(response);
    }

    @Override
    public void request(long id, Request request) {
      service.submit(this, "", List.of(new RequestMessage(id, request)));
    }

    @Override
    public void rejected(long id, Reply.Failed failure) {
      response = failure;
    }

    @Override
    public void reply(long id, Reply reply) {
      ProtocolCodec.encodeMessage(new ServerMessage.Answer(id, reply));
      response = reply;
    }

    @Override
    public void event(Event event) {
      ProtocolCodec.encodeMessage(event);
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
      service.closed(this);
    }
  }
}
