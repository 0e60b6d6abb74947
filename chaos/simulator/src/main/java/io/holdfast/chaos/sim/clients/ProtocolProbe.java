package io.holdfast.chaos.sim.clients;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.DirectClient;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A client that does what the production client never does: it releases the locks of other clients,
 * repeats old requests, and waits in a circle. It talks to the peers directly, repeats requests
 * without a certain answer, and knows the right answers.
 */
public final class ProtocolProbe {
  private static final long PAUSE_MILLIS_MAX = 120;
  private static final long ANSWER_MILLIS_MAX = 3_000;
  private static final long TTL_MILLIS = 4_000;
  private static final String OWN = "odd-";

  private final SimWorld world;
  private final Cluster cluster;
  private final RandomGenerator random;
  private final DirectClient client = new DirectClient("");
  private final List<Ask> script = new ArrayList<>();
  private final Map<String, Long> tokens = new HashMap<>();
  private long lastMessage;
  private long sequence;
  private long openings;
  private long session;
  private @Nullable ServicePeer peer;
  private int peerLife;
  private long askedNanos;
  private long asked;
  private @Nullable Request current;

  /** One request, made when it is due, with the check of its answer. */
  private record Ask(String what, Supplier<@Nullable Request> request, Expectation judge) {}

  /** The problem with an answer, or null. */
  private interface Expectation {
    @Nullable String wrong(Request request, Reply reply);
  }

  ProtocolProbe(SimWorld world, Cluster cluster) {
    this.world = world;
    this.cluster = cluster;
    this.random = world.random().of("protocol-probe", 0);
  }

  void start() {
    world.afterMillis(300 + random.nextInt(300), this::step);
    world.afterMillis(500, this::keepAlive);
  }

  private void keepAlive() {
    if (cluster.isHealing()) {
      return;
    }
    world.afterMillis(TTL_MILLIS / 8, this::keepAlive);
    if (session != 0) {
      send(new Request.KeepAlive(session));
    }
  }

  private void step() {
    if (cluster.isHealing()) {
      return;
    }
    world.afterMillis(10 + random.nextInt((int) PAUSE_MILLIS_MAX), this::step);
    boolean late = world.now() - askedNanos > ANSWER_MILLIS_MAX * 1_000_000;
    if (asked != 0 && !late && isConnected()) {
      return;
    }
    asked = 0;
    if (script.isEmpty()) {
      write();
    }
    if (!script.isEmpty()) {
      ask(script.get(0));
    }
  }

  private boolean isConnected() {
    ServicePeer to = peer;
    return to != null && to.isUp() && to.lives() == peerLife;
  }

  private void ask(Ask next) {
    Request request = current;
    if (request == null) {
      request = next.request().get();
      current = request;
    }
    if (request == null) {
      script.remove(0);
      return;
    }
    if (!isConnected() || random.nextInt(4) == 0) {
      peer = cluster.peers().get(random.nextInt(cluster.peers().size()));
      peerLife = peer.lives();
    }
    askedNanos = world.now();
    asked = send(request);
  }

  private long send(Request request) {
    ServicePeer to = peer;
    if (to == null || !isConnected()) {
      return 0;
    }
    long id = ++lastMessage;
    return client.send(to, request, reply -> answered(id, request, reply)) ? id : 0;
  }

  private void answered(long id, Request request, Reply reply) {
    boolean failed = reply instanceof Reply.Failed;
    ErrorCode error = failed ? ((Reply.Failed) reply).error() : null;
    if (error == ErrorCode.SESSION_EXPIRED || error == ErrorCode.LIMIT_EXCEEDED) {
      startOver();
    } else if (id == asked) {
      asked = 0;
      if (error == null || !error.retryable()) {
        judge(request, reply);
      }
    }
  }

  private void startOver() {
    session = 0;
    asked = 0;
    current = null;
    script.clear();
    tokens.clear();
  }

  private void judge(Request request, Reply reply) {
    Ask of = script.get(0);
    String wrong = of.judge().wrong(request, reply);
    if (wrong == null) {
      script.remove(0);
      current = null;
    } else {
      world.violate(
          "protocol", of.what() + ": " + wrong + "; request " + request + ", response " + reply);
    }
  }

  /** Draws what to do next. */
  private void write() {
    if (session == 0) {
      String nonce = "protocol-probe-" + ++openings;
      script.add(
          new Ask(
              "opens a session",
              () -> new Request.OpenSession(nonce, TTL_MILLIS, "protocol-probe"),
              (request, reply) -> {
                session = reply instanceof Reply.SessionOpened opened ? opened.session() : 0;
                sequence = 0;
                return null;
              }));
      return;
    }
    switch (random.nextInt(4)) {
      case 0 -> repeatWhatIsOver();
      case 1 -> {
        if (searchesForCircles()) {
          waitInACircle();
        }
      }
      case 2 -> shareBehindAWaiter();
      default -> giveBackAnothers();
    }
    world.coverage().mark("probe: asks for what another client has");
  }

  /**
   * Below level 1 a request stands for itself, and no circle is seen. A leader with a slow disk may
   * be the last to apply that level.
   */
  private boolean searchesForCircles() {
    return cluster.ledger().level() > 0
        && cluster.peers().stream().allMatch(it -> !it.isUp() || it.machine().level() > 0);
  }

  /** A lock of this session only, because another session may be about to end. */
  private String name(String lock) {
    return OWN + openings + "-" + lock;
  }

  private RequestId nextId() {
    return RequestId.of(++sequence);
  }

  private Request acquire(
      RequestId id, String lock, String owner, AcquireMode mode, long waitMillis) {
    return new Request.Acquire(
        session, 0, id, 0, name(lock), owner, mode, waitMillis, 0, owner, null);
  }

  private void take(String lock, String owner, AcquireMode mode) {
    RequestId id = nextId();
    script.add(
        new Ask(
            "takes " + lock,
            () -> acquire(id, lock, owner, mode, 0),
            (request, reply) -> {
              tokens.put(owner, reply instanceof Reply.Granted granted ? granted.token() : -1L);
              return reply instanceof Reply.Granted ? null : "a free lock was not granted";
            }));
  }

  private RequestId queue(String lock, String owner) {
    RequestId id = nextId();
    script.add(
        new Ask(
            "waits for " + lock,
            () -> acquire(id, lock, owner, AcquireMode.exclusive(), -1),
            (request, reply) ->
                reply instanceof Reply.Queued ? null : "an acquire of a held lock was not queued"));
    return id;
  }

  private void giveBack(String lock, String owner) {
    RequestId id = nextId();
    script.add(
        new Ask(
            "releases " + lock,
            () ->
                new Request.Release(session, id, name(lock), owner, tokens.getOrDefault(owner, 0L)),
            (request, reply) ->
                reply instanceof Reply.Released ? null : "a hold was not released"));
  }

  /** Repeats an old request, which must only get its old answer again. */
  private void repeatWhatIsOver() {
    take("a", "first", AcquireMode.exclusive());
    RequestId id = queue("a", "second");
    giveBack("a", "first");
    Supplier<@Nullable Request> same =
        () -> acquire(id, "a", "second", AcquireMode.exclusive(), -1);
    script.add(
        new Ask(
            "queries the result of a wait",
            same,
            (request, reply) -> {
              tokens.put("second", reply instanceof Reply.Granted granted ? granted.token() : -1L);
              return reply instanceof Reply.Granted
                  ? null
                  : "the next in the queue was not granted";
            }));
    giveBack("a", "second");
    script.add(
        new Ask(
            "retries a completed request",
            same,
            (request, reply) ->
                reply instanceof Reply.Granted granted
                        && granted.token() == tokens.getOrDefault("second", 0L)
                    ? null
                    : "the response differs from the original"));
    take("a", "third", AcquireMode.exclusive());
    giveBack("a", "third");
  }

  /** The request that would close the circle must be refused. */
  private void waitInACircle() {
    take("a", "first", AcquireMode.exclusive());
    take("b", "second", AcquireMode.exclusive());
    RequestId waiting = queue("b", "first");
    RequestId closing = nextId();
    script.add(
        new Ask(
            "creates a cycle of waits",
            () -> acquire(closing, "a", "second", AcquireMode.exclusive(), -1),
            (request, reply) ->
                reply instanceof Reply.Failed failed && failed.error() == ErrorCode.DEADLOCK
                    ? null
                    : "it was not refused"));
    withdraw(waiting);
    giveBack("a", "first");
    giveBack("b", "second");
  }

  private void withdraw(RequestId waiting) {
    script.add(
        new Ask(
            "withdraws a wait",
            () -> new Request.CancelWait(session, waiting),
            (request, reply) ->
                reply instanceof Reply.WaitCancelled ? null : "it was not cancelled"));
  }

  /** A shared request must wait behind an earlier exclusive one. */
  private void shareBehindAWaiter() {
    take("a", "first", AcquireMode.shared());
    RequestId waiting = queue("a", "second");
    RequestId passing = nextId();
    script.add(
        new Ask(
            "requests a shared hold of a lock that has a waiter",
            () -> acquire(passing, "a", "third", AcquireMode.shared(), 0),
            (request, reply) -> reply instanceof Reply.Busy ? null : "it was not refused"));
    withdraw(waiting);
    giveBack("a", "first");
  }

  /** A hold belongs to its session, even if another client knows its token. */
  private void giveBackAnothers() {
    RequestId id = nextId();
    script.add(
        new Ask(
            "releases another session's lock",
            () ->
                cluster
                    .ledger()
                    .anyHold(random)
                    .map(
                        hold ->
                            (Request)
                                new Request.Release(
                                    session,
                                    id,
                                    hold.lock.value(),
                                    hold.holder().orElseThrow().owner(),
                                    hold.token))
                    .orElse(null),
            (request, reply) ->
                reply instanceof Reply.Failed failed && failed.error() == ErrorCode.NOT_HOLDER
                    ? null
                    : "it was not refused"));
  }
}
