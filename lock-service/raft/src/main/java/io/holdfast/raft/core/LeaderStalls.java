package io.holdfast.raft.core;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.tracker.PeerTracker;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * What a leader does when it holds up the cluster: its disk is slow or hangs, it runs short of a
 * resource, or its rounds stall. It chooses a successor, or lets the followers' {@link StallWatch}
 * see the stall. None of this is needed for safety.
 */
final class LeaderStalls {
  /** The leader does not hand over to a voter that has been silent for this long. */
  private static final int SUCCESSOR_SILENT_HEARTBEATS_MAX = 4;

  /**
   * The leader hands over when, of its last heartbeats, this many more found it strained than not.
   * For as long it remembers that a peer runs short.
   */
  private static final int STRAINED_HEARTBEATS_MAX = 50;

  private final RaftState state;
  private final SortedMap<PeerId, PeerTracker> trackers;
  private final Majority majority;
  private final LeadershipTransfer transfer;
  private final DiskLag disk;

  /** When each member last reported a shortage. */
  private final SortedMap<PeerId, Long> shortages = new TreeMap<>();

  /** Rises with each strained heartbeat and falls with each other one, so a spike is forgotten. */
  private int strainedHeartbeats;

  LeaderStalls(
      RaftState state,
      SortedMap<PeerId, PeerTracker> trackers,
      Majority majority,
      LeadershipTransfer transfer) {
    this.state = state;
    this.trackers = trackers;
    this.majority = majority;
    this.transfer = transfer;
    this.disk = new DiskLag(state);
  }

  /** Called once per heartbeat. */
  void observe() {
    disk.observe(followersRespond(), followersAreAhead());
    int change = disk.isSlow() || isShort(state.self) ? 1 : -1;
    strainedHeartbeats =
        Math.max(0, Math.min(strainedHeartbeats + change, STRAINED_HEARTBEATS_MAX));
  }

  /** A peer, or this leader itself, runs short of something now. */
  void runsShort(PeerId peer) {
    if (state.configuration().members().containsKey(peer)) {
      shortages.put(peer, state.now());
    }
  }

  private boolean isShort(PeerId peer) {
    Long since = shortages.get(peer);
    return since != null
        && state.now() - since < STRAINED_HEARTBEATS_MAX * state.timing.heartbeatNanos();
  }

  /** Whether the peer could serve everything at once if it led. */
  private boolean isFit(PeerTracker tracker) {
    return tracker.matchIndex() >= state.commitIndex() && !isShort(tracker.peer());
  }

  private boolean responds(PeerTracker tracker) {
    return state.now() - tracker.lastHeardNanos()
        < SUCCESSOR_SILENT_HEARTBEATS_MAX * state.timing.heartbeatNanos();
  }

  /** The most up-to-date voter of those that answer, if possible one that does not run short. */
  Optional<PeerId> successor() {
    return best().map(PeerTracker::peer);
  }

  private Optional<PeerTracker> best() {
    Configuration configuration = state.configuration();
    return trackers.values().stream()
        .filter(tracker -> configuration.voters().contains(tracker.peer()))
        .filter(tracker -> configuration.names(tracker.peer(), tracker.store()))
        .filter(PeerTracker::isInContact)
        .filter(this::responds)
        .max(Comparator.comparing(this::isFit).thenComparingLong(PeerTracker::matchIndex));
  }

  /**
   * A leader applies nothing before its own disk has it. If that disk is slow, all clients wait
   * although a majority is done. If the leader runs short of something, it refuses what needs more.
   * Either way a peer that is fit leads better. Without one the leader stays, so that leadership
   * does not go round among strained peers.
   */
  Optional<PeerId> successorIfStrained() {
    return strainedHeartbeats == STRAINED_HEARTBEATS_MAX ? choose(this::isFit) : Optional.empty();
  }

  /**
   * A leader whose disk hangs serves nothing, so even a peer that runs short does better. One
   * transfer follows the other without a gap for new entries, until a slow successor has them all.
   */
  Optional<PeerId> successorIfDiskHangs() {
    return disk.hangs()
        ? choose(best -> best.matchIndex() >= state.commitIndex())
        : Optional.empty();
  }

  /** The caller begins the transfer, so the count of strained heartbeats starts again. */
  private Optional<PeerId> choose(Predicate<PeerTracker> isBetter) {
    if (transfer.target() != null) {
      return Optional.empty();
    }
    Optional<PeerId> successor = best().filter(isBetter).map(PeerTracker::peer);
    if (successor.isPresent()) {
      strainedHeartbeats = 0;
    }
    return successor;
  }

  private boolean followersRespond() {
    return majority.reached(it -> responds(it) ? 1 : 0, 0) > 0;
  }

  /**
   * Whether a majority of followers has more than this peer's disk. A follower that waits for
   * entries or a snapshot from that disk counts, because it would get them from another leader.
   */
  private boolean followersAreAhead() {
    ToLongFunction<PeerTracker> reach =
        it -> it.needsStorage() && responds(it) ? Long.MAX_VALUE : it.matchIndex();
    return majority.reached(reach, 0) > state.persist().durableIndex();
  }

  boolean mayNeedSuccessor() {
    return strainedHeartbeats > 0
        || transfer.target() != null
        || (!shortages.isEmpty() && shortages.keySet().stream().anyMatch(this::isShort));
  }

  /**
   * Followers cannot see that a round stalls, but their {@link StallWatch} times an entry. If only
   * fragments arrive from them, the requests that would begin a round are stuck there too.
   *
   * @param unconfirmedNanos how long the current round of reads has waited for a majority
   */
  void exposeStalledRound(long unconfirmedNanos) {
    long last = state.log().lastIndex();
    long waitedNanos = Math.max(unconfirmedNanos, majority.ageNanos(PeerTracker::repliedNanos));
    if (waitedNanos >= state.timing.electionTimeoutMaxNanos()
        && last == state.commitIndex()
        && transfer.target() == null) {
      state.append(Entry.noOp(new EntryId(state.currentTerm(), last + 1)));
    }
  }
}
