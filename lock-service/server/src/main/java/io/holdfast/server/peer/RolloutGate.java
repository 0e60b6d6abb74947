package io.holdfast.server.peer;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.PeerId;
import io.holdfast.server.transport.Reach;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a peer that has started can stand in for any other one, so that the next peer may
 * stop. A ready peer reaches the leader. To elect the next leader it must also count in quorums,
 * and have connections in both directions with every other voter that runs. A voter that nobody
 * reaches is not waited for. Once open, the gate stays open: a peer must not turn unready because
 * another one stops.
 *
 * <p>Lives on the peer's event loop; {@link #obstacle} may be called by any thread.
 */
final class RolloutGate {
  private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.server");

  private static final long LOOK_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long LONG_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final String UNCHECKED = "has not checked its connections yet";

  /** See {@link io.holdfast.server.transport.JGroupsTransport#reach}. */
  interface Connections {
    Reach reach(PeerId peer, long sinceNanos);
  }

  /**
   * What a ready peer knows of its cluster.
   *
   * @param store the identity of this peer's store
   */
  record View(Configuration committed, PeerId leader, long store) {}

  private final PeerId self;
  private final Connections connections;
  private @Nullable Long readySinceNanos;
  private @Nullable Long lookedNanos;
  private boolean logged;
  private volatile @Nullable String obstacle = UNCHECKED;

  RolloutGate(PeerId self, Connections connections) {
    this.self = self;
    this.connections = connections;
  }

  /** Why the next peer must not stop yet; empty from the moment that it may. */
  Optional<String> obstacle() {
    return Optional.ofNullable(obstacle);
  }

  boolean isDue(long nowNanos) {
    return obstacle != null && (lookedNanos == null || nowNanos - lookedNanos >= LOOK_EVERY_NANOS);
  }

  /**
   * Call only if {@link #isDue}.
   *
   * @param view empty while the peer is not ready
   */
  void look(long nowNanos, Optional<View> view) {
    lookedNanos = nowNanos;
    if (view.isEmpty()) {
      readySinceNanos = null;
      return;
    }
    // Only later greetings count: of two peers that start together, the second must see the first.
    long sinceNanos = readySinceNanos == null ? nowNanos : readySinceNanos;
    readySinceNanos = sinceNanos;
    String found = find(view.get(), sinceNanos);
    obstacle = found;
    if (found == null && logged) {
      LOG.info("a rollout may continue");
    } else if (found != null && !logged && nowNanos - sinceNanos >= LONG_WAIT_NANOS) {
      logged = true;
      LOG.info("a rollout must wait: this peer {}", found);
    }
  }

  private @Nullable String find(View view, long sinceNanos) {
    Configuration members = view.committed();
    if ((!members.names(self, view.store()) && !members.isLearner(self))
        || members.staged().contains(self)) {
      return "does not count in quorums yet";
    }
    for (PeerId peer : members.members().keySet()) {
      boolean leads = peer.equals(view.leader());
      if (peer.equals(self) || !(leads || members.isVoter(peer))) {
        continue;
      }
      Reach reach = connections.reach(peer, sinceNanos);
      if (reach == Reach.PARTIAL || (leads && reach == Reach.NONE)) {
        return "is not connected with " + peer + " in both directions yet";
      }
    }
    return null;
  }
}
