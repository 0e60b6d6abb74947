package io.holdfast.chaos.sim.checks;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.Ledger.Entry;
import io.holdfast.chaos.sim.cluster.Ledger.Stake;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * No hold or wait of a {@linkplain Calm steady} client outlives the application's interest in it,
 * whether it was released, refused, withdrawn, recalled or never reported.
 */
final class ReleaseCheck implements Ledger.Listener, ClientNetwork.Tap {
  private static final long MILLI = 1_000_000;

  /** The longest backoff, and the round trips of an acquire, a search and a release. */
  private static final long LATE_MILLIS = 3_000;

  /** Not read from the service's settings, so that a longer timeout there is no excuse. */
  private static final long PEER_TIMEOUT_MILLIS = 5_000;

  private final SimWorld world;
  private final Ledger ledger;
  private final Calm calm;
  private final SessionCheck sessions;
  private final Predicate<Stake> isUnwanted;
  private final Map<Long, ClientHost> hosts = new HashMap<>();
  private final Map<Stake, Long> unwantedSinceNanos = new HashMap<>();

  /** By session, when the latest attempt of each unanswered request was sent. */
  private final Map<Long, Map<RequestId, Long>> unanswered = new HashMap<>();

  /** By session, when those latest attempts were sent whose outcome the peer did not learn. */
  private final Map<Long, List<Long>> timedOut = new HashMap<>();

  ReleaseCheck(
      SimWorld world,
      Ledger ledger,
      Calm calm,
      SessionCheck sessions,
      Predicate<Stake> isUnwanted) {
    this.sessions = sessions;
    this.world = world;
    this.ledger = ledger;
    this.calm = calm;
    this.isUnwanted = isUnwanted;
  }

  @Override
  public void sent(ClientNetwork.Exchange exchange) {
    hosts.putIfAbsent(exchange.request().session(), exchange.client());
    RequestId id = exchange.request().requestId();
    if (id != null) {
      unanswered(exchange.request().session()).put(id, exchange.sentNanos());
    }
  }

  @Override
  public void answered(ClientNetwork.Exchange exchange, Reply reply) {
    long session = exchange.request().session();
    if (unanswered(session).remove(exchange.request().requestId(), exchange.sentNanos())
        && reply instanceof Reply.Failed failed
        && failed.error() == ErrorCode.OUTCOME_UNKNOWN) {
      timedOut.computeIfAbsent(session, none -> new ArrayList<>()).add(exchange.sentNanos());
    }
  }

  private Map<RequestId, Long> unanswered(long session) {
    return unanswered.computeIfAbsent(session, none -> new HashMap<>());
  }

  /** A fault may have swallowed a forwarded request, which the client's peer then times out. */
  private boolean awaitsTimeout(long session, ClientHost host) {
    long steadyNanos = calm.steadySince(host);
    return unanswered(session).values().stream()
        .anyMatch(it -> it < steadyNanos && world.now() - it < PEER_TIMEOUT_MILLIS * MILLI);
  }

  /** When the last such request reached its timeout; the client's time counts from then. */
  private long lastTimeoutNanos(long session, ClientHost host) {
    long steadyNanos = calm.steadySince(host);
    return Stream.concat(
            unanswered(session).values().stream(),
            timedOut.getOrDefault(session, List.of()).stream())
        .filter(it -> it < steadyNanos)
        .mapToLong(it -> it + PEER_TIMEOUT_MILLIS * MILLI)
        .max()
        .orElse(Long.MIN_VALUE);
  }

  @Override
  public void ended(Stake stake, Entry entry) {
    Long sinceNanos = unwantedSinceNanos.remove(stake);
    if (sinceNanos != null && world.now() - sinceNanos > LATE_MILLIS * MILLI) {
      world.coverage().exempt("abandoned: ended late, in a fault or with a lost session");
    }
  }

  private void overdue(Stake stake, ClientHost host) {
    long timeoutNanos = lastTimeoutNanos(stake.session.id(), host);
    if (awaitsTimeout(stake.session.id(), host)) {
      world.coverage().exempt("abandoned: a request from before the fault's end is unanswered");
      unwantedSinceNanos.put(stake, world.now());
    } else if (timeoutNanos > world.now() - LATE_MILLIS * MILLI) {
      world.coverage().exempt("abandoned: a request from before the fault's end just timed out");
      unwantedSinceNanos.put(stake, timeoutNanos);
    } else {
      world.violate(
          "abandoned",
          "%s gave up %s at least %d ms ago, and can reach a healthy majority"
              .formatted(host.name(), stake, LATE_MILLIS));
    }
  }

  void tick() {
    long dueNanos = world.now() - LATE_MILLIS * MILLI;
    for (Stake stake : ledger.open()) {
      ClientHost host = hosts.get(stake.session.id());
      if (host == null || stake.isKept() || !isUnwanted.test(stake)) {
        unwantedSinceNanos.remove(stake);
      } else if (unwantedSinceNanos.computeIfAbsent(stake, none -> world.now()) <= dueNanos
          && calm.isSteady(host, dueNanos)
          && !sessions.hasLapsed(stake.session.id())) {
        overdue(stake, host);
      }
    }
  }
}
