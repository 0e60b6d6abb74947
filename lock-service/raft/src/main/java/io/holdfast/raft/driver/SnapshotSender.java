package io.holdfast.raft.driver;

import io.holdfast.raft.PeerId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.SnapshotId;
import io.holdfast.raft.core.RaftCore;
import io.holdfast.raft.core.Ready;
import io.holdfast.raft.core.Role;
import io.holdfast.raft.message.Message.InstallSnapshot;
import io.holdfast.raft.message.Message.InstallSnapshotReply;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.raft.spi.Transport;
import io.holdfast.raft.tracker.PeerTracker;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Sends snapshots to peers that are too far behind: a few chunks ahead of the acknowledgements, so
 * that heartbeats never wait behind them. It repeats lost chunks when nothing moves, and waits for
 * a silent peer.
 */
final class SnapshotSender {
  private static final byte[] NOTHING = {};
  private static final long NOT_READING = -1;

  /** The pause before a transfer begins anew doubles so often, from one retry's time. */
  private static final int DOUBLINGS_MAX = 5;

  private static final class Transfer {
    private final SnapshotDescriptor snapshot;

    /** How often the receiver has lost this snapshot. */
    private int losses;

    private long acknowledged;

    /**
     * The offset in the latest reply. It is below {@link #acknowledged} if replies were reordered,
     * or if the receiver lost its part and started again from a late first chunk.
     */
    private long reported;

    private long sent;
    private long readingOffset = NOT_READING;
    private long lastMoveNanos;

    private Transfer(SnapshotDescriptor snapshot, long nowNanos) {
      this.snapshot = snapshot;
      this.lastMoveNanos = nowNanos;
    }

    private long size() {
      return snapshot.id().sizeBytes();
    }
  }

  private final RaftCore core;
  private final LogStorage storage;
  private final Transport transport;
  private final SnapshotPolicy policy;
  private final long retryNanos;
  private final SortedMap<PeerId, Transfer> transfers = new TreeMap<>();

  SnapshotSender(
      RaftCore core,
      LogStorage storage,
      Transport transport,
      SnapshotPolicy policy,
      long retryNanos) {
    this.core = core;
    this.storage = storage;
    this.transport = transport;
    this.policy = policy;
    this.retryNanos = retryNanos;
  }

  void begin(Ready.SnapshotNeed need, long nowNanos) {
    Transfer transfer = new Transfer(need.snapshot(), nowNanos);
    transfers.put(need.peer(), transfer);
    if (transfer.size() == 0) {
      send(need.peer(), transfer, 0, NOTHING);
    }
    readMore(transfer);
  }

  private void readMore(Transfer transfer) {
    long window = (long) policy.windowChunks() * policy.chunkBytes();
    if (transfer.readingOffset == NOT_READING
        && transfer.sent < transfer.size()
        && transfer.sent - transfer.acknowledged < window) {
      transfer.readingOffset = transfer.sent;
      storage.readSnapshot(transfer.snapshot.id(), transfer.sent, policy.chunkBytes());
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
        new InstallSnapshot(core.currentTerm(), transfer.snapshot, offset, bytes, 0));
  }

  void onReply(Ready.ReceivedReply received, long nowNanos) {
    InstallSnapshotReply reply = received.message();
    Transfer transfer = transfers.get(received.from());
    if (transfer == null || !transfer.snapshot.id().equals(reply.snapshot())) {
      return;
    }
    transfer.reported = reply.nextOffset();
    if (reply.installed()) {
      transfers.remove(received.from());
    } else if (reply.nextOffset() > transfer.acknowledged) {
      transfer.acknowledged = Math.min(reply.nextOffset(), transfer.size());
      transfer.sent = Math.max(transfer.sent, transfer.acknowledged);
      transfer.lastMoveNanos = nowNanos;
      readMore(transfer);
    } else if (reply.nextOffset() == 0 && transfer.acknowledged > 0) {
      // The receiver lost what it had, by a restart, a wrong checksum or a full disk. That may
      // last, so a retry sends from the start, and later each time.
      long pauseNanos = retryNanos << Math.min(transfer.losses, DOUBLINGS_MAX);
      Transfer again = new Transfer(transfer.snapshot, nowNanos + pauseNanos - retryNanos);
      again.losses = transfer.losses + 1;
      transfers.put(received.from(), again);
    }
  }

  /** Sends again what was not acknowledged in time, to peers that are alive. */
  void tick(long nowNanos) {
    if (transfers.isEmpty()) {
      return;
    }
    for (PeerTracker tracker : core.trackers()) {
      Transfer transfer = transfers.get(tracker.peer());
      if (transfer == null) {
        continue;
      }
      if (tracker.state() != PeerTracker.State.SNAPSHOT) {
        transfers.remove(tracker.peer()); // it caught up in another way
      } else if (nowNanos - transfer.lastMoveNanos >= retryNanos
          && nowNanos - tracker.lastHeardNanos() < retryNanos) {
        retry(tracker.peer(), transfer, nowNanos);
      }
    }
  }

  private void retry(PeerId peer, Transfer transfer, long nowNanos) {
    transfer.lastMoveNanos = nowNanos;
    transfer.acknowledged = Math.min(transfer.acknowledged, transfer.reported);
    if (transfer.acknowledged == transfer.size()) {
      // Everything is there: ask whether it is installed.
      send(peer, transfer, transfer.size(), NOTHING);
    } else if (transfer.readingOffset == NOT_READING) {
      transfer.sent = transfer.acknowledged;
      readMore(transfer);
    }
  }

  /** This peer no longer leads. */
  void stop() {
    transfers.clear();
  }
}
