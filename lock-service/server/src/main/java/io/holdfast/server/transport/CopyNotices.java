package io.holdfast.server.transport;

import io.holdfast.raft.PeerId;
import io.holdfast.raft.membership.ConfigurationHistory.Placed;
import io.holdfast.server.transport.Greeting.Copy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Notifies ignored copies in this peer's greetings, and keeps the notices about this process, which
 * gives up its store identity once a majority of the voters has sent one. Any thread.
 *
 * <p>One process must keep the identity. These rules ensure that:
 *
 * <ul>
 *   <li>A notice names an epoch, so it does not apply after a restart.
 *   <li>It names the store of the process that is kept, and applies only to the same store. So no
 *       process gives way to one that has given up, and none gives up twice.
 *   <li>Two majorities share an observer, which keeps one process at a time. It may change sides
 *       when the stored address does, but issues no notice in favour of a process until its notices
 *       against that process have long expired.
 * </ul>
 */
final class CopyNotices {
  /** In {@code Timing.silenceNanos}. A connection that is silent for longer is closed. */
  private static final int VALID_SILENCES = 3;

  /** Exceeds the validity of a notice that has spent as long in transit. */
  private static final int CHANGE_OF_SIDES_SILENCES = 10;

  private record Received(Copy notice, long atNanos) {}

  private final long ownId;
  private final long silenceNanos;

  /** Of each peer whose latest greeting named this process. */
  private final Map<PeerId, Received> received = new ConcurrentHashMap<>();

  /** When each process was last named. It outlives links, which a member's move replaces. */
  private final Map<Long, Long> namedAtNanos = new HashMap<>();

  /** This peer's newest configuration; null until Raft has started. */
  private @Nullable Placed members;

  CopyNotices(long epoch, LinkTiming timing) {
    this.ownId = PeerProcesses.idOf(epoch);
    this.silenceNanos = timing.raft().silenceNanos();
  }

  synchronized void configured(Placed newest) {
    members = newest;
  }

  /** The notices for a greeting that is sent now. */
  synchronized List<Copy> issue(List<PeerProcesses.Verdict> verdicts, long nowNanos) {
    namedAtNanos.values().removeIf(at -> nowNanos - at > CHANGE_OF_SIDES_SILENCES * silenceNanos);
    List<Copy> copies = new ArrayList<>();
    for (PeerProcesses.Verdict verdict : verdicts) {
      if (members != null && !namedAtNanos.containsKey(verdict.kept())) {
        namedAtNanos.put(verdict.ignored(), nowNanos);
        copies.add(new Copy(verdict.ignored(), verdict.keptStore(), members));
      }
    }
    return copies;
  }

  /**
   * Replaces a peer's notice by that of its new greeting, if there is one.
   *
   * @return whether the peer has just begun to name this process
   */
  boolean greeted(PeerId from, List<Copy> copies, long nowNanos) {
    for (Copy copy : copies) {
      if (copy.process() == ownId) {
        return received.put(from, new Received(copy, nowNanos)) == null;
      }
    }
    received.remove(from);
    return false;
  }

  /** See {@link io.holdfast.raft.spi.Transport#ignoredAsCopyBy}. */
  NavigableMap<PeerId, Placed> ignoredBy(long store, long nowNanos) {
    if (received.isEmpty()) {
      return Collections.emptyNavigableMap(); // The event loop asks in every turn.
    }
    NavigableMap<PeerId, Placed> peers = new TreeMap<>();
    received.forEach(
        (peer, it) -> {
          if (it.notice().store() == store
              && nowNanos - it.atNanos() <= VALID_SILENCES * silenceNanos) {
            peers.put(peer, it.notice().members());
          }
        });
    return peers;
  }
}
