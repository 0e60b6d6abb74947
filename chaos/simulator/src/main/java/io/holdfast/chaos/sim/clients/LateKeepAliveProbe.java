package io.holdfast.chaos.sim.clients;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.DirectClient;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Renews sessions at the last moment, and stays with its peer as long as that answers, even if it
 * is a deposed leader. No session may end earlier than its TTL after the sending of its last
 * acknowledged keep-alive: the production client renews much earlier, and would rarely notice.
 */
final class LateKeepAliveProbe implements Ledger.Listener {
  private static final long MILLI = 1_000_000;
  private static final long UNANSWERED_MILLIS_MAX = 700;

  /** As much as the service allows, so that snapshots are large. */
  private static final String METADATA = "metadata".repeat(128);

  private final SimWorld world;
  private final Cluster cluster;
  private final RandomGenerator random;
  private final String name;
  private final long ttlMillis;
  private final DirectClient client = new DirectClient("");
  private final Map<Long, Long> acknowledged = new HashMap<>();
  private final Map<Long, Long> ended = new HashMap<>();
  private @Nullable ServicePeer peer;
  private int peerLife;
  private long lastReplyNanos;
  private long openings;
  private long session;

  LateKeepAliveProbe(SimWorld world, Cluster cluster, int number) {
    this.world = world;
    this.cluster = cluster;
    this.random = world.random().of("late-keep-alive", number);
    this.name = "late-keep-alive-" + number;
    this.ttlMillis = SeededRandom.between(random, 1_000, 2_000);
  }

  void start() {
    world.afterMillis(200 + random.nextInt(500), this::beat);
  }

  private void beat() {
    if (cluster.isHealing()) {
      return;
    }
    world.afterMillis(nextMillis(), this::beat);
    ServicePeer to = peer;
    boolean silent = world.now() - lastReplyNanos > UNANSWERED_MILLIS_MAX * MILLI;
    if (to == null || !to.isUp() || to.lives() != peerLife || silent) {
      to = cluster.peers().get(random.nextInt(cluster.peers().size()));
      peer = to;
      peerLife = to.lives();
      lastReplyNanos = world.now();
    }
    long sentNanos = world.now();
    client.send(
        to,
        session == 0
            ? new Request.OpenSession(name + "-" + openings, ttlMillis, METADATA)
            : new Request.KeepAlive(session),
        reply -> answered(reply, sentNanos));
  }

  /** Mostly in time, but sometimes when the session is about to end or has ended. */
  private long nextMillis() {
    if (session == 0) {
      return 100;
    }
    return switch (random.nextInt(8)) {
      case 0 -> SeededRandom.between(random, ttlMillis * 98 / 100, ttlMillis * 106 / 100);
      case 1 -> 3 * ttlMillis;
      default -> ttlMillis / 8;
    };
  }

  private void answered(Reply reply, long sentNanos) {
    lastReplyNanos = world.now();
    if (reply instanceof Reply.SessionOpened opened) {
      acknowledged(opened.session(), sentNanos);
      session = opened.session();
      openings++;
    } else if (reply instanceof Reply.KeptAlive kept) {
      acknowledged(kept.session(), sentNanos);
    } else if (reply instanceof Reply.Failed failed
        && failed.error() == ErrorCode.SESSION_EXPIRED) {
      session = 0;
      openings++;
    }
  }

  private void acknowledged(long ofSession, long sentNanos) {
    acknowledged.merge(ofSession, sentNanos, Math::max);
    Long endedNanos = ended.get(ofSession);
    if (endedNanos != null) {
      check(ofSession, endedNanos);
    }
  }

  @Override
  public void applied(Ledger.Entry entry) {
    if (entry.result() instanceof CommandResult.SessionsExpired expiry) {
      expired(expiry.sessions());
    }
  }

  private void expired(List<Long> sessions) {
    for (long gone : sessions) {
      if (acknowledged.containsKey(gone)) {
        ended.put(gone, world.now());
        check(gone, world.now());
        world.coverage().mark("probe: session expired");
      }
    }
  }

  private void check(long ofSession, long endedNanos) {
    long livedMillis = (endedNanos - acknowledged.getOrDefault(ofSession, endedNanos)) / MILLI;
    if (livedMillis < ttlMillis) {
      world.violate(
          "session",
          "session %d of %s expired %d ms after its last acknowledged keep-alive was sent; its TTL is %d ms"
              .formatted(ofSession, name, livedMillis, ttlMillis));
    }
  }
}
