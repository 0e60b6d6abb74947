package io.holdfast.raft.driver;

import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.RaftCore;
import io.holdfast.raft.core.Role;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Message.FoundingRequest;
import io.holdfast.raft.spi.Transport;
import io.holdfast.raft.tracker.PeerTracker;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Looks after peers that should send something and do not. First this peer introduces itself,
 * because the other may lack its address. Then it drops the connection, so that the next message
 * reconnects. Without this, a stuck connection can outlive a partition by many seconds. Peers that
 * need not speak to each other, such as two followers, keep their connection.
 */
final class SilenceWatch {
  private static final int PAUSES_UNTIL_INTRODUCTION = 2;

  /** A long election timeout means distant peers, whose replies are late without any fault. */
  private static final int LEADER_PAUSES_PER_TIMEOUT = 6;

  /** A transport takes only a steady series of introductions for a sign of a broken connection. */
  private static final long LEADER_PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

  private final RaftCore core;
  private final Transport transport;
  private final long silenceNanos;
  private final long checkNanos;

  /**
   * Between a leader's introductions. Other peers send one in every check: they send no heartbeats,
   * and a peer with an empty store must hear them before it bootstraps a cluster.
   */
  private final long leaderPauseNanos;

  private final SortedMap<PeerId, Long> quietSince = new TreeMap<>();
  private long nextCheckNanos;
  private long introducedNanos;

  SilenceWatch(RaftCore core, Transport transport, Timing timing, long nowNanos) {
    this.core = core;
    this.transport = transport;
    this.silenceNanos = timing.silenceNanos();
    this.checkNanos = timing.heartbeatNanos();
    long share = timing.electionTimeoutMinNanos() / LEADER_PAUSES_PER_TIMEOUT;
    this.leaderPauseNanos = Math.max(checkNanos, Math.min(share, LEADER_PAUSE_NANOS_MAX));
    this.nextCheckNanos = nowNanos;
    this.introducedNanos = nowNanos;
  }

  /**
   * A leader or candidate counts only replies, because a request says nothing about the connection
   * to its sender. A follower is owed no replies, and counts everything but an introduction, which
   * says that the sender hears nothing of this peer.
   */
  void heard(PeerId peer, Message message, long nowNanos) {
    boolean introduces = message instanceof FoundingRequest request && request.isIntroduction();
    if (core.role() == Role.FOLLOWER ? !introduces : message.kind().isReply()) {
      quietSince.replace(peer, nowNanos);
    }
  }

  /** Part of a large message has arrived. */
  void progressed(PeerId peer, long nowNanos) {
    quietSince.replace(peer, nowNanos);
  }

  void check(long nowNanos) {
    if (nowNanos - nextCheckNanos < 0) {
      return;
    }
    nextCheckNanos = nowNanos + checkNanos;
    long pauseNanos = core.role() == Role.LEADER ? leaderPauseNanos : checkNanos;
    boolean introduces = nowNanos - introducedNanos >= pauseNanos;
    List<PeerId> expected = expected();
    quietSince.keySet().retainAll(expected);
    for (PeerId peer : expected) {
      long quietNanos = nowNanos - quietSince.computeIfAbsent(peer, unused -> nowNanos);
      if (quietNanos >= silenceNanos && transport.dropIfSilent(peer)) {
        quietSince.put(peer, nowNanos);
      }
      if (introduces && quietNanos >= PAUSES_UNTIL_INTRODUCTION * pauseNanos) {
        introducedNanos = nowNanos;
        core.peerSilent(peer);
      }
    }
  }

  private List<PeerId> expected() {
    if (core.role() == Role.LEADER) {
      return core.trackers().stream().map(PeerTracker::peer).toList();
    }
    List<PeerId> expected = new ArrayList<>();
    boolean awaitsElection =
        core.leader().isEmpty()
            && core.belongsToCluster()
            && core.configuration().members().containsKey(core.self());
    if (core.role() == Role.FOLLOWER && !awaitsElection) {
      core.leader().ifPresent(expected::add);
    } else {
      for (PeerId member : core.configuration().members().keySet()) {
        if (core.configuration().isVoter(member) && !member.equals(core.self())) {
          expected.add(member);
        }
      }
    }
    return expected;
  }
}
