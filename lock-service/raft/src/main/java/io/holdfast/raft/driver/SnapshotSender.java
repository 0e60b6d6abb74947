package io.holdfast.raft.driver;

import io.holdfast.raft.PeerId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.SnapshotId;
import io.holdfast.raft.core.RaftCore;
import io.holdfast.raft.core.Ready;
import io.holdfast.raft.core.Role;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.message.Message.InstallSnapshot;
import io.holdfast.raft.message.Message.InstallSnapshotReply;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.raft.spi.Transport;
import io.holdfast.raft.tracker.PeerTracker;
import io.holdfast.raft.tracker.SendWindow;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Sends snapshots to peers that are too far behind, paced by a {@link SendWindow}. Bytes are sent
 * again only when a reply shows a gap: the receiver has seen a chunk and lacks bytes before its
 * end. When nothing moves, an empty chunk asks for such a reply.
 */
final class SnapshotSender {
  private static final byte[] NOTHING = {};
  private static final long NOT_READING = -1;

  /** The pause before a transfer begins anew doubles so often, from one retry's time. */
  private static final int DOUBLINGS_MAX = 5;

  /** One pass over a snapshot, from some offset until its end or the first gap. */
  private final class Transfer {
    private final SnapshotDescriptor snapshot;
    private final long firstOffset;

    /** A chunk's round is this plus its end offset. No two transfers share a round. */
    private final long firstRound;

    private final SendWindow window =
        new SendWindow(
            (long) policy.windowChunks() * policy.chunkBytes(), timing.electionTimeoutMinNanos());

    /** How often the receiver has lost all that it had. */
    private int losses;

    private boolean paused;
    private long acknowledged;
    private long sent;
    private long readingOffset = NOT_READING;

    /** When to ask the receiver, or to end the pause. */
    private long retryAtNanos;

    private Transfer(SnapshotDescriptor snapshot, long offset) {
      this.snapshot = snapshot;
      this.firstOffset = offset;
      this.acknowledged = offset;
      this.sent = offset;
      this.retryAtNanos = core.nowNanos() + retryNanos;
      this.firstRound = nextRound;
      nextRound += size() + 1;
    }

    private void postponeRetry() {
      retryAtNanos = core.nowNanos() + Math.max(retryNanos, window.targetNanos());
    }

    private long size() {
      return snapshot.id().sizeBytes();
    }
  }

  private final RaftCore core;
  private final LogStorage storage;
  private final Transport transport;
  private final SnapshotPolicy policy;
  private final Timing timing;
  private final long retryNanos;
  private final SortedMap<PeerId, Transfer> transfers = new TreeMap<>();
  private long nextRound = 1;

  SnapshotSender(
      RaftCore core,
      LogStorage storage,
      Transport transport,
      SnapshotPolicy policy,
      Timing timing) {
    this.core = core;
    this.storage = storage;
    this.transport = transport;
    this.policy = policy;
    this.timing = timing;
    this.retryNanos = 2 * timing.heartbeatNanos();
  }

  void begin(Ready.SnapshotNeed need) {
    Transfer transfer = new Transfer(need.snapshot(), 0);
    transfers.put(need.peer(), transfer);
    if (transfer.size() == 0) {
      send(need.peer(), transfer, 0, NOTHING);
    }
    readMore(transfer);
  }

  private void readMore(Transfer transfer) {
    if (transfer.readingOffset == NOT_READING
        && transfer.sent < transfer.size()
        && !transfer.window.isFull()) {
      transfer.readingOffset = transfer.sent;
      storage.readSnapshot(
          transfer.snapshot.id(), transfer.sent, transfer.window.messageBytes(policy.chunkBytes()));
    }
  }

  /**
   * Bytes of a snapshot arrived from storage, for the transfers that wait for exactly these.
   *
   * @param bytes null when the snapshot is no longer stored
   */
  void read(SnapshotId id, long offset, byte @Nullable [] bytes) {
    List<PeerId> gone = new ArrayList<>();
    transfers.forEach(
        (peer, transfer) -> {
          if (transfer.readingOffset != offset || !transfer.snapshot.id().equals(id)) {
            return;
          }
          transfer.readingOffset = NOT_READING;
          if (bytes == null || bytes.length == 0) {
            gone.add(peer);
            return;
          }
          if (transfer.sent == offset) {
            transfer.sent += bytes.length;
            transfer.window.sent(transfer.sent, bytes.length, core.nowNanos());
            send(peer, transfer, offset, bytes);
          }
          readMore(transfer);
        });
    for (PeerId peer : gone) {
      transfers.remove(peer);
      core.snapshotTransferFailed(peer);
    }
  }

  /**
   * A leader may step down between its wish to send and this call. What it sends then would carry a
   * term that it does not lead.
   */
  private void send(PeerId peer, Transfer transfer, long offset, byte[] bytes) {
    if (core.role() != Role.LEADER) {
      return;
    }
    transport.send(
        core.sender(),
        List.of(peer),
        new InstallSnapshot(
            core.currentTerm(),
            transfer.snapshot,
            offset,
            bytes,
            transfer.firstRound + offset + bytes.length));
  }

  void onReply(Ready.ReceivedReply received) {
    InstallSnapshotReply reply = received.message();
    Transfer transfer = transfers.get(received.from());
    if (transfer == null || !transfer.snapshot.id().equals(reply.snapshot())) {
      return;
    }
    if (reply.installed()) {
      transfers.remove(received.from());
      return;
    }
    // A reply without a round answers no chunk: the receiver could not store the snapshot.
    boolean discarded = reply.round() == 0;
    if (transfer.paused || (!discarded && reply.round() < transfer.firstRound)) {
      return;
    }
    long held = Math.min(reply.nextOffset(), transfer.size());
    if (discarded || held < reply.round() - transfer.firstRound || isOutdated(transfer)) {
      rewind(received.from(), transfer, held);
    } else if (held > transfer.acknowledged) {
      transfer.acknowledged = held;
      transfer.sent = Math.max(transfer.sent, held);
      transfer.window.acknowledged(held, core.nowNanos());
      transfer.postponeRetry();
      readMore(transfer);
    }
  }

  /** Whether the entries after the snapshot are gone, so that another would have to follow. */
  private boolean isOutdated(Transfer transfer) {
    return transfer.snapshot.last().index() < core.firstEntryPosition().index();
  }

  /**
   * Continues from a gap, or with the newest snapshot if the receiver holds nothing of use. What
   * kept it from making progress, such as a full disk, may last, so then a pause comes first.
   */
  private void rewind(PeerId peer, Transfer failed, long held) {
    boolean resumes = held > 0 && !isOutdated(failed);
    Transfer next =
        resumes
            ? new Transfer(failed.snapshot, held)
            : new Transfer(core.snapshot().orElse(failed.snapshot), 0);
    transfers.put(peer, next);
    next.losses = failed.losses;
    if (held == 0 && failed.acknowledged > 0) {
      next.retryAtNanos = core.nowNanos() + (retryNanos << Math.min(next.losses++, DOUBLINGS_MAX));
    }
    next.paused = held <= failed.firstOffset;
    if (!next.paused) {
      readMore(next);
    }
  }

  /** Ends pauses, and asks peers that are alive about what they did not acknowledge in time. */
  void tick(long nowNanos) {
    if (transfers.isEmpty()) {
      return;
    }
    for (PeerTracker tracker : core.trackers()) {
      Transfer transfer = transfers.get(tracker.peer());
      if (transfer == null) {
        continue;
      }
      tracker.readsSnapshot(transfer.readingOffset != NOT_READING);
      if (tracker.state() != PeerTracker.State.SNAPSHOT) {
        transfers.remove(tracker.peer()); // it caught up in another way
      } else if (nowNanos - transfer.retryAtNanos >= 0
          && nowNanos - tracker.lastHeardNanos() < retryNanos) {
        retry(tracker.peer(), transfer);
      }
    }
  }

  private void retry(PeerId peer, Transfer transfer) {
    transfer.postponeRetry();
    if (transfer.paused) {
      transfer.paused = false;
      readMore(transfer);
    } else {
      send(peer, transfer, transfer.sent, NOTHING);
    }
  }

  /** The bytes of a snapshot that the peer has yet to acknowledge; 0 if it is sent none. */
  long bytesLeft(PeerId peer) {
    Transfer transfer = transfers.get(peer);
    return transfer == null ? 0 : transfer.size() - transfer.acknowledged;
  }

  /** This peer no longer leads. */
  void stop() {
    transfers.clear();
  }
}
