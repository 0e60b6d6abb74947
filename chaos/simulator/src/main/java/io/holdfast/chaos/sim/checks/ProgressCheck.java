package io.holdfast.chaos.sim.checks;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Op;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.client.AccessDeniedException;
import io.holdfast.client.OutcomeUnknownException;
import io.holdfast.client.UnavailableException;
import io.holdfast.client.spi.ClientRuntime.Windows;
import io.holdfast.client.spi.Connector;
import io.holdfast.raft.sim.SimWorld;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The calls of a {@linkplain Calm steady} client get answers in time, over few connections and with
 * few repetitions. No client floods the peers, whatever the faults.
 */
public final class ProgressCheck implements ClientNetwork.Tap {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  /** The first one, a move to the leader, and one in reserve. */
  private static final int CONNECTIONS_MAX = 3;

  private static final int REPEATS_AT_ONCE_MAX = 8;

  /** Twice the rate of keep-alives. */
  private static final int REPEATS_PER_TTL_MAX = 6;

  /** A client probes a peer that is late by this time, or by this part of a short TTL. */
  private static final long LATE_NANOS = 100 * MILLI;

  private static final int LATE_PARTS_PER_TTL = 12;

  private static final int CONNECTS_PER_SECOND_MAX = 100;
  private static final int REQUESTS_PER_SECOND_MAX = 1_000;

  /** A recall, a local wait, and the delivery of the result. */
  private static final long WAIT_SLACK_MILLIS = 300;

  private final SimWorld world;
  private final ClientNetwork network;
  private final Calm calm;
  private final Causes causes;
  private final Plan plan;
  private final Plan.Clients settings;
  private final Map<ClientHost, Traffic> traffic = new HashMap<>();

  private record Repeated(Op op, long session, @Nullable Object id) {}

  private static final class Traffic {
    private final Budget connects = new Budget();
    private final Budget requests = new Budget();
    private final Set<Connector.Connection> used = new HashSet<>();
    private final Map<Repeated, Budget> repeats = new HashMap<>();
    private final BlockingTries tries;
    private long steadySinceNanos;

    /** When the latest refused greeting was sent, if none was accepted since; otherwise 0. */
    private long refusedNanos;

    /** A call that began before this time has met a refusal of the client's credentials. */
    private long deniedNanos;

    private Traffic(ClientHost host) {
      tries = new BlockingTries(host.windows().requests());
    }
  }

  ProgressCheck(SimWorld world, ClientNetwork network, Plan plan, Calm calm, Causes causes) {
    this.world = world;
    this.network = network;
    this.calm = calm;
    this.causes = causes;
    this.plan = plan;
    this.settings = plan.client();
  }

  /** A call that has the whole request timeout has ended. */
  public void ended(ClientHost host, String call, long beganNanos, @Nullable Throwable failure) {
    ended(host, call, beganNanos, beganNanos, failure);
  }

  /**
   * An unbounded wait of a named waiter has ended. The client may have held it back behind a
   * withdrawal, for a third of the request timeout, and meanwhile it meets no refusal.
   */
  public void waited(ClientHost host, long beganNanos, @Nullable Throwable failure) {
    long sentNanos = beganNanos + settings.requestTimeoutMillis() * 1_000_000 / 3;
    ended(host, "unbounded wait", beganNanos, sentNanos, failure);
  }

  private void ended(
      ClientHost host, String call, long beganNanos, long sentNanos, @Nullable Throwable failure) {
    if (failure instanceof AccessDeniedException) {
      world.coverage().mark("client: credentials refused");
    } else if (sentNanos < trafficOf(host).deniedNanos
        && (failure == null || failure instanceof UnavailableException)) {
      world.violate(
          "progress", "the %s of %s ignores refused credentials".formatted(call, host.name()));
    }
    requireService(host, call, causes.explain(host, beganNanos), failure);
  }

  /** A try or a bounded wait has ended. */
  public void tried(
      ClientHost host, long beganNanos, long waitMillis, @Nullable Throwable failure) {
    tried(host, beganNanos, beganNanos, waitMillis, failure);
  }

  /**
   * A delay excuses a failure only once the wait is over. Only a try always has the time to outlast
   * the failure of a peer.
   *
   * @param sinceNanos from when on service would have been in time
   */
  void tried(
      ClientHost host,
      long beganNanos,
      long sinceNanos,
      long waitMillis,
      @Nullable Throwable failure) {
    // A tenth covers fast clocks.
    long overNanos = beganNanos + waitMillis * MILLI * 9 / 10;
    boolean isOver = world.now() >= overNanos;
    boolean metFault =
        (waitMillis > 0 && isOver)
            ? causes.explainDelay(host, sinceNanos)
            : causes.explain(host, sinceNanos);
    if (waitMillis > 0
        && isOver
        && !metFault
        && failure instanceof UnavailableException
        && waitMillis * MILLI <= BlockingTries.ANSWER_NANOS_MAX
        && trafficOf(host).tries.blockedSince(overNanos)) {
      world.coverage().exempt("progress: bounded acquire delayed by a full window");
    } else if (metFault
        || !isOver
        || plan.isFastEnoughFor(waitMillis, network.delayNanosMax(host.number()))) {
      requireService(host, "bounded acquire", metFault, failure);
    } else if (isUnserved(failure)) {
      world.coverage().exempt("progress: bounded acquire too short for the disks and links");
    }
  }

  private static boolean isUnserved(@Nullable Throwable failure) {
    return failure instanceof UnavailableException
        || failure instanceof OutcomeUnknownException
        || failure instanceof AccessDeniedException;
  }

  private void requireService(
      ClientHost host, String call, boolean metFault, @Nullable Throwable failure) {
    boolean unserved = isUnserved(failure);
    if (metFault) {
      if (unserved) {
        world.coverage().exempt("progress: call failed during a fault");
      }
    } else if (failure instanceof OutcomeUnknownException && host.isClosed()) {
      world.coverage().mark("progress: call in flight at a close");
    } else if (unserved) {
      world.violate(
          "progress",
          "%s can reach a healthy majority, but its %s fails: %s"
              .formatted(host.name(), call, failure));
    } else {
      world.coverage().mark("progress: call of a steady client");
    }
  }

  /** An acquire with a bounded wait has ended, with whatever result. */
  public void waited(ClientHost host, long beganNanos, long waitMillis) {
    long tookMillis = (world.now() - beganNanos) / MILLI;
    // A tenth covers slow clocks.
    long allowedMillis = (waitMillis + settings.requestTimeoutMillis() * 2 / 3) * 11 / 10;
    if (tookMillis <= allowedMillis + WAIT_SLACK_MILLIS) {
      return;
    }
    if (host.pausedUntilNanos() >= beganNanos) {
      world.coverage().exempt("progress: wait of a paused client ends late");
    } else {
      world.violate(
          "progress",
          "a wait of %d ms by %s ends after %d ms".formatted(waitMillis, host.name(), tookMillis));
    }
  }

  private Traffic trafficOf(ClientHost host) {
    return traffic.computeIfAbsent(host, Traffic::new);
  }

  @Override
  public void connecting(ClientHost host) {
    limit(host, trafficOf(host).connects, CONNECTS_PER_SECOND_MAX, "connections");
  }

  private void limit(ClientHost host, Budget budget, int perSecond, String what) {
    if (!budget.allows(world.now(), SECOND / perSecond, perSecond)) {
      world.violate(
          "progress", "%s exceeds %d %s per second".formatted(host.name(), perSecond, what));
    }
  }

  @Override
  public void sent(ClientNetwork.Exchange exchange) {
    ClientHost host = exchange.client();
    Request request = exchange.request();
    Traffic own = trafficOf(host);
    limit(host, own.requests, REQUESTS_PER_SECOND_MAX, "requests");
    own.tries.sent(request, world.now());
    long steadySinceNanos = calm.steadySince(host);
    // A search sends only greetings and probes, so these do not make a connection a used one.
    if (steadySinceNanos > world.now() || request instanceof Request.Hello) {
      return;
    }
    if (own.steadySinceNanos != steadySinceNanos) {
      own.steadySinceNanos = steadySinceNanos;
      own.used.clear();
      own.repeats.clear();
    }
    if (!exchange.isProbe()
        && own.used.add(exchange.connection())
        && own.used.size() > CONNECTIONS_MAX) {
      world.violate(
          "progress", host.name() + " keeps changing its connection to a healthy majority");
    }
    Repeated key = repeated(request, host);
    long ttlNanos = settings.ttlMillis() * MILLI;
    long costNanos =
        exchange.isProbe()
            ? Math.min(LATE_NANOS, ttlNanos / LATE_PARTS_PER_TTL)
            : ttlNanos / REPEATS_PER_TTL_MAX;
    if (key != null
        && !own.repeats
            .computeIfAbsent(key, none -> new Budget())
            .allows(world.now(), costNanos, REPEATS_AT_ONCE_MAX)) {
      world.violate(
          "progress", host.name() + " keeps repeating " + request + " to a healthy majority");
    }
  }

  /** One refusal may be that of a second connection, which only looks for the leader. */
  @Override
  public void answered(ClientNetwork.Exchange exchange, Reply reply) {
    Traffic own = trafficOf(exchange.client());
    own.tries.answered(exchange.request(), world.now());
    if (!(exchange.request() instanceof Request.Hello)) {
      return;
    }
    if (reply instanceof Reply.Failed failed
        && failed.error() == ErrorCode.UNAUTHORIZED
        && network.peerOf(exchange.client().number()).isEmpty()) {
      own.deniedNanos = Math.max(own.deniedNanos, own.refusedNanos);
      own.refusedNanos = exchange.sentNanos();
    } else {
      own.refusedNanos = 0;
    }
  }

  /** Null for requests that an application may send at any rate. */
  private static @Nullable Repeated repeated(Request request, ClientHost host) {
    Object id = request.requestId();
    if (request instanceof Request.OpenSession opening) {
      id = opening.nonce();
    } else if (request instanceof Request.Release release) {
      id = release.lock() + " " + release.token();
    } else if (request instanceof Request.CancelWait) {
      id = request;
    } else if (request instanceof Request.Watch
        && host.windows().watchEvents() < Windows.DEFAULT.watchEvents()) {
      // A small backlog pauses a watch often. Resuming it from a later index repeats nothing.
      id = request;
    }
    boolean upkeep =
        request instanceof Request.KeepAlive
            || request instanceof Request.Attach
            || request instanceof Request.Watch;
    return id != null || upkeep ? new Repeated(request.op(), request.session(), id) : null;
  }
}
