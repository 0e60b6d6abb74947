package io.holdfast.raft.driver;

import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.RaftCore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Tells the listener what lasts: each state once, when it begins. */
final class Announcements<R> {
  /** The other founders may only be starting, and a cluster begins in several steps. */
  private static final long OBSTACLE_TOLD_AFTER_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final RaftCore core;
  private final NodeListener<R> listener;
  private String obstacle = "";
  private long obstacleSinceNanos;
  private String toldObstacle = "";
  private long toldRollback;
  private boolean toldOfCopy;
  private long readyTerm;
  private long foreignMessages;

  Announcements(RaftCore core, NodeListener<R> listener, long startNanos) {
    this.core = core;
    this.listener = listener;
    this.obstacleSinceNanos = startNanos;
  }

  void tick(long nowNanos) {
    String now = core.waitsFor().orElse("");
    if (!now.equals(obstacle)) {
      obstacle = now;
      obstacleSinceNanos = nowNanos;
    }
    if (!obstacle.equals(toldObstacle)
        && nowNanos - obstacleSinceNanos >= OBSTACLE_TOLD_AFTER_NANOS) {
      toldObstacle = obstacle;
      if (!obstacle.isEmpty()) {
        listener.waiting(obstacle);
      }
    }
    if (core.attestedBeforeRollback() != toldRollback) {
      toldRollback = core.attestedBeforeRollback();
      listener.rolledBack(toldRollback);
    }
    if (core.hasGivenUpStore() && !toldOfCopy) {
      toldOfCopy = true;
      listener.gaveUpStore();
    }
  }

  void noteReady(long nowNanos) {
    if (core.isLeaderReady() && readyTerm != core.currentTerm()) {
      readyTerm = core.currentTerm();
      listener.leaderReady(readyTerm, nowNanos);
    }
  }

  /**
   * A message of another cluster arrived.
   *
   * @return why this peer must take no part any more, or null
   */
  @Nullable String foreign(PeerId member) {
    foreignMessages++;
    listener.foreignCluster(member);
    return core.hasFoundedAlone()
        ? member
            + " belongs to another cluster, which counts this peer as a member. This"
            + " peer bootstrapped its own cluster from an empty store, because"
            + " cluster.peers names no other peer. Both would grant the same locks."
            + " Next step: if the other cluster has the data, start this peer with an"
            + " empty data directory and all members in cluster.peers"
        : null;
  }

  long foreignMessages() {
    return foreignMessages;
  }
}
