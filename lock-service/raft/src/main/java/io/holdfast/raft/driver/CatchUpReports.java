package io.holdfast.raft.driver;

import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.RaftCore;
import io.holdfast.raft.tracker.PeerTracker;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Reports the progress of followers that take long to catch up. */
final class CatchUpReports {
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long FIRST_AFTER_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** A catch-up, which ends when the follower has acknowledged {@code goalIndex}. */
  private static final class Episode {
    private final long startNanos;
    private long dueAfterNanos = FIRST_AFTER_NANOS;
    private long goalIndex;

    private Episode(long startNanos) {
      this.startNanos = startNanos;
    }
  }

  private final RaftCore core;
  private final SnapshotSender sender;
  private final NodeListener<?> listener;
  private SortedMap<PeerId, Episode> episodes = new TreeMap<>();
  private long checkedNanos;

  CatchUpReports(RaftCore core, SnapshotSender sender, NodeListener<?> listener) {
    this.core = core;
    this.sender = sender;
    this.listener = listener;
    this.checkedNanos = core.nowNanos();
  }

  void tick(long nowNanos) {
    if (nowNanos - checkedNanos < CHECK_NANOS) {
      return;
    }
    checkedNanos = nowNanos;
    SortedMap<PeerId, Episode> continuing = new TreeMap<>();
    for (PeerTracker tracker : List.copyOf(core.trackers())) {
      Episode episode = episodes.get(tracker.peer());
      if (tracker.isCatchingUp(nowNanos)) {
        episode = episode == null ? new Episode(nowNanos) : episode;
        episode.goalIndex = core.commitIndex();
        continuing.put(tracker.peer(), episode);
        if (nowNanos - episode.startNanos >= episode.dueAfterNanos) {
          episode.dueAfterNanos = nowNanos - episode.startNanos + INTERVAL_NANOS;
          report(tracker, episode, false);
        }
      } else if (episode != null && episode.dueAfterNanos > FIRST_AFTER_NANOS) {
        if (tracker.matchIndex() >= episode.goalIndex) {
          report(tracker, episode, true);
        } else {
          continuing.put(tracker.peer(), episode);
        }
      }
    }
    episodes = continuing;
  }

  private void report(PeerTracker tracker, Episode episode, boolean done) {
    listener.catchingUp(
        new CatchUp(
            tracker.peer(),
            checkedNanos - episode.startNanos,
            sender.bytesLeft(tracker.peer()),
            Math.max(0, core.commitIndex() - tracker.matchIndex()),
            done));
  }
}
