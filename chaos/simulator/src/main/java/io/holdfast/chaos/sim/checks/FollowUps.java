package io.holdfast.chaos.sim.checks;

import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What a peer owes after its response to the generator: an event when a queued request ends, and
 * the close of a session that was opened for a busy acquire. Each is due at an index of the log,
 * not at a time, so slow peers need no allowance.
 */
final class FollowUps implements ServicePeer.Listener {
  private static final long UNKNOWN = Long.MAX_VALUE;

  private static final class Notice {
    private final ServicePeer peer;
    private final int life;
    private final long session;
    private final RequestId id;
    private final BooleanSupplier isSent;
    private long dueIndex = UNKNOWN;

    private Notice(ServicePeer peer, int life, long session, RequestId id, BooleanSupplier isSent) {
      this.peer = peer;
      this.life = life;
      this.session = session;
      this.id = id;
      this.isSent = isSent;
    }
  }

  private final SimWorld world;
  private final Cluster cluster;
  private final ProtocolModel model;
  private final List<Notice> notices = new ArrayList<>();

  FollowUps(SimWorld world, Cluster cluster, ProtocolModel model) {
    this.world = world;
    this.cluster = cluster;
    this.model = model;
  }

  /**
   * A peer has responded, in this life, that a request is queued.
   *
   * @param notified whether the request's connection has received the end of a wait
   */
  void queued(ServicePeer peer, int life, long session, RequestId id, BooleanSupplier notified) {
    notices.add(new Notice(peer, life, session, id, notified));
  }

  /** The model has applied an entry. */
  void reached(Ledger.Entry entry, LockStateMachine state, LogReplay.@Nullable Outcome outcome) {
    notices.removeIf(it -> it.isSent.getAsBoolean() || it.peer.lives() != it.life);
    for (Notice notice : notices) {
      if (notice.dueIndex == UNKNOWN && model.waitOf(notice.session, notice.id).isEmpty()) {
        notice.dueIndex = entry.index();
      }
    }
    SessionModel session = outcome == null ? null : outcome.session();
    if (outcome != null && session != null && isUnused(session, outcome)) {
      cluster.leader().ifPresent(it -> checkClosing(session, it, entry.id(), state));
    }
  }

  private boolean isUnused(SessionModel session, LogReplay.Outcome outcome) {
    Request request = outcome.request();
    return session.hasOpeningId(request)
        && outcome.replies().stream().allMatch(it -> it instanceof Reply.Busy)
        && model.locks.holdsOf(session.id).isEmpty()
        && model.locks.waitsOf(session.id).isEmpty();
  }

  /** A leader responds, and proposes the close, before the ledger sees the entry. */
  private void checkClosing(
      SessionModel session, ServicePeer leader, EntryId busy, LockStateMachine state) {
    if (leader.machine() != state || !leader.core().lastEntry().equals(busy)) {
      return;
    }
    if (leader.core().transferTarget().isPresent() || leader.isStopping()) {
      world.coverage().exempt("protocol: unused session left to expire by a departing leader");
    } else {
      world.violate("protocol", "session " + session.id + " outlives its busy acquire");
    }
  }

  @Override
  public void applied(
      ServicePeer peer, EntryId id, CommandResult result, byte @Nullable [] command) {
    for (Notice notice : notices) {
      if (notice.peer == peer
          && notice.life == peer.lives()
          && id.index() > notice.dueIndex
          && !notice.isSent.getAsBoolean()) {
        world.violate(
            "protocol",
            "%s has applied the end of wait %s of session %d, but sent no event"
                .formatted(peer.id(), notice.id, notice.session));
      }
    }
  }
}
