package io.holdfast.raft.core;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.membership.ConfigurationHistory;
import io.holdfast.raft.membership.MembershipChange;
import io.holdfast.raft.tracker.PeerTracker;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * How a leader changes the members. A change of voters goes through a joint configuration (Raft
 * paper §6); a change that leaves the voters as they are is one entry. Configurations are in force
 * from the moment they are appended.
 *
 * <p>A change is refused
 *
 * <ul>
 *   <li>before an entry of the own term is committed: until then an unknown configuration of an
 *       earlier leader may still win, and the two need not overlap;
 *   <li>while another one is under way;
 *   <li>when it makes a peer vote that has not caught up, or leaves a majority that does not answer
 *       or has no log. Such a change could not be completed, and would block everything after it;
 *   <li>when it moves a voter that the majority needs. The leader connects to the new address at
 *       once, and the voter may not be there yet.
 * </ul>
 */
final class Reconfiguration {
  /** A learner this close to the end of the leader's log has caught up. */
  static final long PROMOTION_LAG_ENTRIES_MAX = 256;

  /** A peer that was removed is told so, as long as it answers, for this many election timeouts. */
  private static final int REMOVED_TOLD_TIMEOUTS = 4;

  /** From this feature level on, clusters and stores have identities. */
  private static final int IDENTITY_LEVEL = 1;

  private record RemovedPeer(Member member, long entryIndex, long untilNanos) {}

  private final RaftState state;
  private final SortedMap<PeerId, RemovedPeer> removedPeers = new TreeMap<>();
  private boolean leaving;
  private long leavingSinceNanos;

  Reconfiguration(RaftState state) {
    this.state = state;
  }

  /** The entry that begins a change, or why it is refused. */
  record Plan(@Nullable Configuration next, @Nullable Proposed refusal) {
    private static Plan refuse(String reason) {
      return new Plan(null, new Proposed.Refused(reason));
    }

    private static Plan busy(String reason) {
      return new Plan(null, new Proposed.Busy(reason));
    }
  }

  Plan plan(MembershipChange change, long firstOwnIndex, SortedMap<PeerId, PeerTracker> trackers) {
    if (state.commitIndex() < firstOwnIndex) {
      return Plan.busy("no entry of term " + state.currentTerm() + " is committed yet");
    }
    ConfigurationHistory.Placed newest = state.configurations().newest();
    if (newest.configuration().isJoint() || newest.entry().index() > state.commitIndex()) {
      return Plan.busy("another membership change is in progress");
    }
    Configuration current = newest.configuration();
    Configuration target;
    try {
      target = change.applyTo(current);
    } catch (IllegalArgumentException contradiction) {
      return Plan.refuse(String.valueOf(contradiction.getMessage()));
    }
    for (PeerId newcomer : change.promoted()) {
      if (!target.voters().contains(newcomer)) {
        return Plan.refuse("the change makes " + newcomer + " a voter and then reverts that");
      }
      PeerTracker tracker = trackers.get(newcomer);
      String behind = whyNotCaughtUp(newcomer, tracker);
      if (behind != null || tracker == null) {
        return Plan.refuse(String.valueOf(behind));
      }
      target = target.withStore(newcomer, tracker.store());
    }
    String unmovable = whyNotMovable(current, target, trackers);
    if (unmovable != null) {
      return Plan.refuse(unmovable);
    }
    if (target.voters().equals(current.voters())) {
      return target.equals(current)
          ? Plan.refuse("the change would have no effect")
          : new Plan(target, null);
    }
    String unreachable = whyNotReachable(target, trackers);
    if (unreachable == null) {
      unreachable = whyNotReachable(current, trackers);
    }
    return unreachable == null
        ? new Plan(current.jointWith(target), null)
        : Plan.refuse(unreachable);
  }

  /**
   * Compares the addresses in use, so that members can swap theirs while settings override them.
   */
  private @Nullable String whyNotMovable(
      Configuration current, Configuration target, SortedMap<PeerId, PeerTracker> trackers) {
    SortedSet<PeerId> moved = new TreeSet<>();
    for (Member member : target.members().values()) {
      Member former = current.members().getOrDefault(member.id(), member);
      if (former.peerAddress().equals(member.peerAddress())) {
        continue;
      }
      for (Member other : target.members().values()) {
        if (!other.id().equals(member.id()) && inUse(other).equals(member.peerAddress())) {
          return "peer address " + member.peerAddress() + " belongs to " + other.id();
        }
      }
      if (!inUse(member).equals(member.peerAddress())) {
        return "the leader overrides the address of "
            + member.id()
            + " with "
            + inUse(member)
            + "; move it there, or restart the peers without cluster.override-addresses";
      }
      if (!inUse(former).equals(member.peerAddress())) {
        moved.add(member.id());
      }
    }
    return moved.isEmpty() ? null : whyNeeded(moved, current.voters(), trackers);
  }

  private String inUse(Member member) {
    return state.addresses.reach(member).peerAddress();
  }

  /**
   * A voter that was just moved may still count as heard, but it lacks the newest configuration.
   */
  private @Nullable String whyNeeded(
      SortedSet<PeerId> moved, SortedSet<PeerId> voters, SortedMap<PeerId, PeerTracker> trackers) {
    if (moved.contains(state.self) && voters.size() > 1) {
      return state.self + " is the leader; transfer leadership, then move it";
    }
    long newest = state.configurations().newest().entry().index();
    List<PeerId> staying = new ArrayList<>(List.of(state.self));
    for (PeerId voter : voters) {
      PeerTracker tracker = trackers.get(voter);
      if (tracker != null
          && !moved.contains(voter)
          && isHeard(tracker)
          && state.configuration().names(voter, tracker.store())
          && tracker.matchIndex() >= newest) {
        staying.add(voter);
      }
    }
    return staying.size() > voters.size() / 2
        ? null
        : "no majority of the voters "
            + voters
            + " is responding and up to date without "
            + moved
            + ", only "
            + staying
            + "; start the others, or use cluster.override-addresses";
  }

  private @Nullable String whyNotCaughtUp(PeerId peer, @Nullable PeerTracker tracker) {
    if (tracker == null) {
      return peer + " is not a learner yet; add it first";
    }
    long last = state.log().lastIndex();
    if (last - tracker.matchIndex() > PROMOTION_LAG_ENTRIES_MAX) {
      return peer
          + " has not caught up: it holds "
          + tracker.matchIndex()
          + " of "
          + last
          + " entries, and can vote once it is at most "
          + PROMOTION_LAG_ENTRIES_MAX
          + " behind; try later";
    }
    if (tracker.state() != PeerTracker.State.REPLICATE) {
      return peer
          + " has not caught up: it has not reported its log position yet; check that"
          + " it is running, and try again";
    }
    if (tracker.store() != 0 && state.configuration().founding() == 0) {
      return peer + " can vote when every member runs this version; upgrade the others";
    }
    return isHeard(tracker)
        ? null
        : peer + " has not responded within an election timeout; check that it is running";
  }

  private boolean isHeard(PeerTracker tracker) {
    return state.now() - tracker.lastHeardNanos() < state.timing.electionTimeoutMaxNanos();
  }

  /** Counts voters that answer and hold entries. A copy changes its store once it is promoted. */
  private @Nullable String whyNotReachable(
      Configuration configuration, SortedMap<PeerId, PeerTracker> trackers) {
    SortedSet<PeerId> voters = configuration.voters();
    List<PeerId> silent = new ArrayList<>();
    for (PeerId voter : voters) {
      PeerTracker tracker = trackers.get(voter);
      boolean counts =
          tracker == null
              ? voter.equals(state.self)
              : isHeard(tracker)
                  && configuration.names(voter, tracker.store())
                  && !Member.isCopy(tracker.store())
                  && tracker.matchIndex() > 0;
      if (!counts) {
        silent.add(voter);
      }
    }
    return voters.size() - silent.size() > voters.size() / 2
        ? null
        : "no majority of the voters "
            + voters
            + " is responding and holds entries; unresponsive or empty: "
            + silent;
  }

  /**
   * The change that a leader makes without being asked. A voter that speaks with another store than
   * the configuration names has lost that one: it becomes a staged learner. A staged learner that
   * has caught up becomes a voter, with the store it has then.
   */
  @Nullable MembershipChange nextOwnChange(SortedMap<PeerId, PeerTracker> trackers) {
    Configuration current = state.configuration();
    for (PeerTracker tracker : trackers.values()) {
      if (current.founding() != 0
          && current.voters().contains(tracker.peer())
          && !current.names(tracker.peer(), tracker.store())) {
        return MembershipChange.restage(tracker.peer());
      }
    }
    for (PeerId peer : current.staged()) {
      if (whyNotCaughtUp(peer, trackers.get(peer)) == null) {
        return MembershipChange.promote(peer);
      }
    }
    return null;
  }

  /**
   * Gives a cluster of the first release an identity, as soon as every member can read it. Once
   * that entry is committed it is written a second time: a peer that restarts has forgotten its
   * commit index, and learns from the second entry that the identity is final.
   *
   * @return the configuration to append, or null when none is due
   */
  @Nullable Configuration toIdentify(int commonFeatureLevel, long firstOwnIndex) {
    Configuration current = state.configuration();
    if (current.isJoint()
        || state.commitIndex() < firstOwnIndex
        || state.configurations().newest().entry().index() > state.commitIndex()) {
      return null;
    }
    if (current.founding() == 0 && commonFeatureLevel >= IDENTITY_LEVEL) {
      return current.withFounding(state.newIdentity());
    }
    return state.configurations().newestAddsIdentity() ? current : null;
  }

  /** The configuration that must follow now: the leader ends a joint one once it is committed. */
  @Nullable Configuration toFollow() {
    ConfigurationHistory.Placed newest = state.configurations().newest();
    return newest.configuration().isJoint() && newest.entry().index() <= state.commitIndex()
        ? newest.configuration().leaveJoint()
        : null;
  }

  /** Whether an applied configuration took away this leader's vote, so that it may go. */
  boolean hasRemovedItself(SortedMap<PeerId, PeerTracker> trackers) {
    long entryIndex = state.configurations().newest().entry().index();
    if (state.configuration().isVoter(state.self) || entryIndex > state.appliedIndex()) {
      return false;
    }
    if (!leaving) {
      leaving = true;
      leavingSinceNanos = state.now();
    }
    boolean allHoldIt = true;
    for (PeerId peer : removedPeers.keySet()) {
      PeerTracker tracker = trackers.get(peer);
      allHoldIt &= tracker == null || tracker.matchIndex() >= entryIndex;
    }
    return allHoldIt || state.now() - leavingSinceNanos >= state.timing.heartbeatNanos();
  }

  /** The newest entry removed this peer, which must be told. */
  void removed(Member member) {
    removedPeers.put(
        member.id(),
        new RemovedPeer(
            member,
            state.configurations().newest().entry().index(),
            state.now() + REMOVED_TOLD_TIMEOUTS * state.timing.electionTimeoutMaxNanos()));
  }

  /** Removed peers that do not know it yet. */
  Collection<Member> removedPeers() {
    return removedPeers.values().stream().map(RemovedPeer::member).toList();
  }

  boolean isRemovedPeer(PeerId peer) {
    return removedPeers.containsKey(peer);
  }

  /**
   * Forgets removed peers that know it or do not answer.
   *
   * @return whether there were any
   */
  boolean forgetRemovedPeers(SortedMap<PeerId, PeerTracker> trackers) {
    return removedPeers
        .values()
        .removeIf(
            removed -> {
              PeerTracker tracker = trackers.get(removed.member().id());
              boolean knows =
                  tracker != null
                      && Math.min(tracker.matchIndex(), tracker.toldCommit())
                          >= removed.entryIndex();
              return knows || state.now() - removed.untilNanos() >= 0;
            });
  }

  Entry entry(Configuration next) {
    return Entry.configuration(new EntryId(state.currentTerm(), state.log().lastIndex() + 1), next);
  }
}
