package io.holdfast.chaos.sim.cluster;

import io.holdfast.chaos.sim.plan.Failover;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What a new connection passes before a peer serves it: a TCP load balancer and a TLS handshake. A
 * cluster has neither until it is configured.
 */
public final class Entrance {
  /** The address of the balancer. */
  public static final String BALANCER = "balancer:7070";

  private static final long MILLI = 1_000_000;

  /** The balancer's health check notices a failure within this range. */
  private static final long NOTICE_NANOS_MIN = 2_000 * MILLI;

  private static final long NOTICE_NANOS_MAX = 30_000 * MILLI;

  /** How the balancer chooses a peer. */
  public enum Policy {
    ROUND_ROBIN,
    LEAST_CONNECTIONS,
    RANDOM
  }

  private final SimWorld world;
  private final RandomGenerator random;
  private final Map<ServicePeer, Long> busyUntilNanos = new HashMap<>();
  private final Map<ServicePeer, Long> readingUntilNanos = new HashMap<>();
  private final Map<ClientHost, Integer> passedToFailed = new HashMap<>();
  private Policy policy = Policy.ROUND_ROBIN;
  private Failover.Route route = Failover.Route.DIRECT;
  private long handshakeNanos;
  private long requestNanos;
  private int turn;
  private @Nullable ServicePeer failed;
  private @Nullable ServicePeer unhealthy;

  Entrance(SimWorld world) {
    this.world = world;
    this.random = world.random().of("entrance", 0);
  }

  public void configure(Failover failover) {
    configure(failover, SeededRandom.oneOf(random, Policy.values()));
  }

  public void configure(Failover failover, Policy chosen) {
    policy = chosen;
    route = failover.route();
    handshakeNanos = failover.handshakeMillis() * MILLI;
    if (route != Failover.Route.DIRECT) {
      world.coverage().mark("failover: " + Failover.title(route) + ", " + Failover.title(policy));
    }
  }

  /** Gives each peer a finite speed: it needs this long for a handshake and for a request. */
  public void limitSpeed(long handshakeMillis, long requestMillis) {
    handshakeNanos = handshakeMillis * MILLI;
    requestNanos = requestMillis * MILLI;
  }

  /** A peer reads one message at a time, in the order of their arrival. */
  void read(ServicePeer peer, Runnable message) {
    if (requestNanos == 0) {
      message.run();
      return;
    }
    long done = Math.max(world.now(), readingUntilNanos.getOrDefault(peer, 0L)) + requestNanos;
    readingUntilNanos.put(peer, done);
    world.at(done, message);
  }

  /** The balancer stops using this peer, if its health check notices the failure in time. */
  public void failed(ServicePeer peer, long lastsNanos) {
    failed = peer;
    world.after(lastsNanos, () -> failed = null);
    long noticeNanos = SeededRandom.between(random, NOTICE_NANOS_MIN, NOTICE_NANOS_MAX);
    if (noticeNanos < lastsNanos) {
      world.after(noticeNanos, () -> unhealthy = peer);
      world.after(lastsNanos, () -> unhealthy = null);
    }
  }

  /** How many connections of a client the balancer has passed to a failed peer. */
  public int timesPassedToFailed(ClientHost client) {
    return passedToFailed.getOrDefault(client, 0);
  }

  boolean dropsPacketsTo(String address) {
    return route == Failover.Route.BALANCER_ONLY && !address.equals(BALANCER);
  }

  /** The peer to which the balancer passes its next connection. */
  ServicePeer balance(
      ClientHost client, List<ServicePeer> peers, ToLongFunction<ServicePeer> connections) {
    List<ServicePeer> pool = peers.stream().filter(it -> it != unhealthy).toList();
    if (policy == Policy.LEAST_CONNECTIONS) {
      // It retries a refused connection. Otherwise a dead peer would attract every connection.
      pool = pool.stream().filter(ServicePeer::isUp).toList();
      long least = pool.stream().mapToLong(connections).min().orElseThrow();
      pool = pool.stream().filter(it -> connections.applyAsLong(it) == least).toList();
    }
    ServicePeer chosen =
        pool.get(policy == Policy.RANDOM ? random.nextInt(pool.size()) : turn++ % pool.size());
    world.note("balancer", () -> Failover.title(policy) + " chooses " + chosen.id());
    if (chosen == failed) {
      passedToFailed.merge(client, 1, Integer::sum);
    }
    return chosen;
  }

  boolean hasHandshakes() {
    return handshakeNanos > 0;
  }

  /**
   * Queues a handshake. A peer does one at a time, also those whose client has given up.
   *
   * @return when it is done
   */
  long handshake(ServicePeer peer) {
    long from = Math.max(world.now(), peer.pausedUntilNanos());
    long done = Math.max(from, busyUntilNanos.getOrDefault(peer, 0L)) + handshakeNanos;
    busyUntilNanos.put(peer, done);
    return done;
  }
}
