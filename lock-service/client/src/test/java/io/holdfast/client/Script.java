package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Grant;
import io.holdfast.api.LeaderHint;
import io.holdfast.api.Limits;
import io.holdfast.api.LostHold;
import io.holdfast.api.Op;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.api.RequestMessage;
import io.holdfast.api.ServerLimits;
import io.holdfast.api.ServerMessage;
import io.holdfast.client.internal.manual.ManualLoop;
import io.holdfast.client.spi.Connector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A network whose every answer is written by the test. Greetings, sessions and keep-alives are
 * answered by themselves unless the test says otherwise.
 */
final class Script implements Connector {
  static final long SESSION = 5;
  static final long TTL_MILLIS = 10_000;
  static final long TTL_MILLIS_MIN = 1_000;

  /** The answer to a probe. */
  static final Reply SERVED = Reply.Failed.of(ErrorCode.SESSION_EXPIRED, "is not open");

  final ManualLoop runtime;
  final List<Line> lines = new ArrayList<>();
  final Set<String> unreachable = new LinkedHashSet<>();

  /** Addresses that drop packets. */
  final Set<String> silent = new LinkedHashSet<>();

  /** The peer at the end of a new line, which a load balancer chooses. */
  UnaryOperator<String> peerAt = address -> "peer " + address;

  /** How each peer fails, if it does. */
  Function<String, @Nullable Failure> failure = peer -> null;

  enum Failure {
    /** It accepts connections, and sends nothing. */
    HUNG,
    /** It answers only what needs no quorum. */
    CUT_OFF,
    /** It refuses what needs a quorum. */
    LEADERLESS
  }

  Executor callbacks;
  int level = Limits.FEATURE_LEVEL;
  boolean usesTls;
  boolean resolves = true;
  boolean answersGreetings = true;
  boolean answersSessions = true;
  boolean answersKeepAlives = true;
  boolean answersAttaches = true;
  @Nullable LeaderHint leader;
  @Nullable String cluster;

  /** The leader's log index in keep-alives; grants of the script are at 100. */
  long logIndex = 1;

  /** The losses that keep-alives list, and how many more they omit. */
  List<LostHold> lost = List.of();

  long lostOmitted;

  /** Answers every check from now on, if set. */
  @Nullable Reply checkAnswer = new Reply.Checked(true, 1, List.of());

  /** What every attach is told that the session holds, if set. */
  @Nullable List<Grant> holds;

  /** Answers every attach from now on, if set. */
  @Nullable Reply attachAnswer;

  /** Answers every question for the cluster's state from now on, if set. */
  @Nullable Reply clusterAnswer = new Reply.ClusterState("p", null, 1, 1, 1, List.of(), null, -1);

  /** Answers every acquire of one lock from now on, if set. */
  @Nullable Reply acquireAnswer;

  /** Answers every publish from now on, if set. */
  @Nullable Reply publishAnswer;

  private long sessionsOpened = SESSION - 1;

  Script() {
    this(7);
  }

  Script(long seed) {
    runtime = new ManualLoop(seed);
    callbacks = runtime.callbacks();
  }

  HoldfastClient client(String... endpoints) {
    return builder(endpoints).build();
  }

  ClientBuilder builder(String... endpoints) {
    return HoldfastClient.builder()
        .endpoints(endpoints)
        .sessionTtl(Duration.ofMillis(TTL_MILLIS))
        .requestTimeout(Duration.ofSeconds(8))
        .listener(new ClientListener() {})
        .callbackExecutor(callbacks)
        .transport(runtime, this);
  }

  void advanceMillis(long millis) {
    runtime.advance(Duration.ofMillis(millis));
  }

  long nowMillis() {
    return runtime.nanoTime() / 1_000_000;
  }

  /** Has so many requests served that the client follows the leader. */
  void warmUp(HoldfastClient client) {
    for (int read = 0; read < 16; read++) {
      assertThat(client.reads().checkAsync("x", 1)).isCompleted();
    }
    advanceMillis(100);
  }

  /** Breaks the connection, and lets the client make a new one. */
  void reconnect() {
    line().breakOff();
    advanceMillis(200);
  }

  /** Acquires the lock, and grants it with token 4. */
  Lease held(DistributedLock lock) {
    return held(lock, 4);
  }

  Lease held(DistributedLock lock, long token) {
    CompletableFuture<Lease> acquiring = lock.acquireAsync();
    line().answer(Request.Acquire.class, granted(lock.name(), token));
    assertThat(acquiring).isCompleted();
    return acquiring.join();
  }

  /** The newest line, apart from an attempt beside an open one. */
  Line line() {
    Line newest = lines.get(lines.size() - 1);
    if (!answersGreetings || newest.received.size() > 1) {
      return newest;
    }
    return lines.stream().filter(it -> it.open).findFirst().orElse(newest);
  }

  @Override
  public Connection connect(String address, Listener listener) {
    Line line = new Line(address, listener);
    lines.add(line);
    runtime.execute(
        () -> {
          if (!resolves) {
            listener.usesFormerAddress();
          }
          if (unreachable.contains(address)) {
            line.open = false;
            listener.closed("refused");
          } else if (!silent.contains(address)) {
            listener.connected();
          }
        });
    return line;
  }

  @Override
  public boolean usesTls() {
    return usesTls;
  }

  /** One connection as the peer sees it. */
  final class Line implements Connection {
    final String address;
    final String peer;
    final long openedMillis = nowMillis();
    final Listener listener;
    final List<RequestMessage> received = new ArrayList<>();
    final List<RequestMessage> probes = new ArrayList<>();
    final List<Long> receivedAtMillis = new ArrayList<>();
    boolean open = true;

    Line(String address, Listener listener) {
      this.address = address;
      this.peer = peerAt.apply(address);
      this.listener = listener;
    }

    @Override
    public void send(RequestMessage message) {
      Request request = message.request();
      if (request.session() == Limits.PROBE_SESSION) {
        probes.add(message);
      } else {
        received.add(message);
        receivedAtMillis.add(nowMillis());
      }
      Failure how = failure.apply(peer);
      boolean isLocal = request.op().kind() == Op.Kind.HERE || request.stale();
      Reply reply = null;
      if (how == null || (how != Failure.HUNG && isLocal)) {
        reply = ownAnswer(request);
      } else if (how == Failure.LEADERLESS) {
        reply = Reply.Failed.of(ErrorCode.NO_LEADER, "no leader is known");
      }
      if (reply != null) {
        push(new ServerMessage.Answer(message.id(), reply));
      }
    }

    private @Nullable Reply ownAnswer(Request request) {
      if (request instanceof Request.Hello && answersGreetings) {
        return new Reply.Welcome(
            peer,
            leader,
            new ServerLimits(TTL_MILLIS_MIN, Limits.TTL_MILLIS_MAX, 1_024, Limits.FRAME_BYTES_MAX),
            level,
            cluster,
            0); // As after a restart, before the log is replayed.
      }
      if (request instanceof Request.OpenSession opening && answersSessions) {
        return new Reply.SessionOpened(++sessionsOpened, opening.ttlMillis(), false);
      }
      if (request instanceof Request.Attach attach && answersAttaches) {
        return attachAnswer != null ? attachAnswer : new Reply.Attached(attach.session(), holds);
      }
      if (request instanceof Request.KeepAlive alive && answersKeepAlives) {
        return alive.session() == Limits.PROBE_SESSION
            ? SERVED
            : new Reply.KeptAlive(alive.session(), TTL_MILLIS, logIndex, lost, lostOmitted);
      }
      if (request instanceof Request.Check) {
        return checkAnswer;
      }
      if (request.stale()) {
        return new Reply.LockState("x", 0, 0, List.of(), List.of(), 0, null, logIndex);
      }
      if (request instanceof Request.Acquire) {
        return acquireAnswer;
      }
      if (request instanceof Request.Cluster) {
        return clusterAnswer;
      }
      return request instanceof Request.Publish ? publishAnswer : null;
    }

    private void push(ServerMessage message) {
      runtime.execute(
          () -> {
            if (open) {
              listener.received(List.of(message));
            }
          });
    }

    /** The newest request of a kind. */
    RequestMessage last(Class<? extends Request> kind) {
      List<RequestMessage> all = all(kind);
      if (all.isEmpty()) {
        throw new AssertionError("no " + kind.getSimpleName() + " among " + received);
      }
      return all.get(all.size() - 1);
    }

    List<RequestMessage> all(Class<? extends Request> kind) {
      return received.stream().filter(it -> kind.isInstance(it.request())).toList();
    }

    /** When requests of a kind came. */
    List<Long> timesOf(Class<? extends Request> kind) {
      List<Long> times = new ArrayList<>();
      for (int at = 0; at < received.size(); at++) {
        if (kind.isInstance(received.get(at).request())) {
          times.add(receivedAtMillis.get(at));
        }
      }
      return times;
    }

    /** Answers the newest request of a kind. */
    void answer(Class<? extends Request> kind, Reply reply) {
      push(new ServerMessage.Answer(last(kind).id(), reply));
    }

    void answer(RequestMessage message, Reply reply) {
      push(new ServerMessage.Answer(message.id(), reply));
    }

    void tell(Event event) {
      push(event);
    }

    void breakOff() {
      runtime.execute(
          () -> {
            if (open) {
              open = false;
              listener.closed("broken by the test");
            }
          });
    }

    @Override
    public void close() {
      open = false;
    }
  }

  static RequestId.Sequence idOf(RequestMessage message) {
    if (message.request().requestId() instanceof RequestId.Sequence sequence) {
      return sequence;
    }
    throw new AssertionError("no sequence in " + message);
  }

  static Reply granted(String lock, long token) {
    return new Reply.Granted(lock, token, SESSION, 100);
  }
}
