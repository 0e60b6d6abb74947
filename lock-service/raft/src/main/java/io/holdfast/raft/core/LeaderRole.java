package io.holdfast.raft.core;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.EntryType;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.log.ConflictSearch;
import io.holdfast.raft.membership.MembershipChange;
import io.holdfast.raft.message.MatchResult;
import io.holdfast.raft.message.MatchResult.IndexNotMatched;
import io.holdfast.raft.message.MatchResult.Matched;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Message.AppendEntriesReply;
import io.holdfast.raft.message.Message.Heartbeat;
import io.holdfast.raft.message.Message.HeartbeatReply;
import io.holdfast.raft.message.Message.InstallSnapshotReply;
import io.holdfast.raft.message.Message.TimeoutNow;
import io.holdfast.raft.message.Sender;
import io.holdfast.raft.tracker.PeerTracker;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One term: what a leader knows of its followers, and what it does (Raft paper §5.3, §5.4). */
final class LeaderRole {
  private final RaftState state;
  private final Replicator replicator;
  private final Gathering gathering;
  private final SpareFollowers spares;
  private final ReadIndexTracker reads;
  private final FeatureLevelRound levels;
  private final LeadershipTransfer transfer;
  private final Reconfiguration reconfiguration;
  private final Majority majority;
  private final LeaderStalls stalls;
  private final SortedMap<PeerId, PeerTracker> trackers = new TreeMap<>();
  private final SortedMap<PeerId, Long> replacedStores = new TreeMap<>();
  private long firstOwnIndex;
  private long unappliedBytes;
  private long nextHeartbeatNanos;
  private boolean commitNotifyPending;
  private long commitNotifyNanos;

  LeaderRole(RaftState state) {
    this.state = state;
    this.gathering = new Gathering(state.timing.gatherNanosMax(), state.log().lastIndex());
    this.spares = new SpareFollowers(state, gathering, trackers);
    this.replicator = new Replicator(state, spares);
    this.reads = new ReadIndexTracker(state.outbox);
    this.levels = new FeatureLevelRound(state, reads, trackers.values());
    this.transfer = new LeadershipTransfer(state);
    this.reconfiguration = new Reconfiguration(state);
    this.majority = new Majority(state, trackers);
    this.stalls = new LeaderStalls(state, trackers, majority, transfer);
  }

  /**
   * Appends the first entry of the new term; committing it commits everything older (§5.4.2, §8).
   */
  void start() {
    long lastBefore = state.log().lastIndex();
    trackMembers(lastBefore + 1);
    levels.start();
    firstOwnIndex = lastBefore + 1;
    state.append(Entry.noOp(new EntryId(state.currentTerm(), firstOwnIndex)));
    nextHeartbeatNanos = state.now() + state.timing.heartbeatNanos();
  }

  private void trackMembers(long nextIndex) {
    Configuration configuration = state.configuration();
    trackers
        .keySet()
        .removeIf(
            peer ->
                !configuration.members().containsKey(peer) && !reconfiguration.isRemovedPeer(peer));
    for (PeerId member : configuration.members().keySet()) {
      if (!member.equals(state.self) && !trackers.containsKey(member)) {
        trackers.put(member, newTracker(member, configuration.member(member).store(), nextIndex));
      }
    }
  }

  private PeerTracker newTracker(PeerId peer, long store, long nextIndex) {
    return new PeerTracker(
        peer,
        store,
        nextIndex,
        state.now(),
        new PeerTracker.Limits(
            state.limits.inflightMessagesMax(),
            state.limits.inflightBytesMax(),
            state.timing.electionTimeoutMinNanos()));
  }

  Collection<PeerTracker> trackers() {
    return Collections.unmodifiableCollection(trackers.values());
  }

  @Nullable PeerTracker tracker(PeerId peer) {
    return trackers.get(peer);
  }

  @Nullable PeerId transferTarget() {
    return transfer.target();
  }

  /** Whether an entry of this term is applied: only then is the state known to be the newest. */
  boolean isReady() {
    return state.appliedIndex() >= firstOwnIndex;
  }

  Proposed propose(byte[] command) {
    if (transfer.target() != null) {
      return new Proposed.Busy("leadership is being transferred to " + transfer.target());
    }
    if (unappliedBytes > 0
        && unappliedBytes + command.length > state.limits.uncommittedBytesMax()) {
      return new Proposed.Busy(
          unappliedBytes
              + " bytes wait to be committed and applied; uncommittedBytesMax is "
              + state.limits.uncommittedBytesMax());
    }
    EntryId id = new EntryId(state.currentTerm(), state.log().lastIndex() + 1);
    unappliedBytes += command.length;
    state.append(Entry.command(id, command));
    return new Proposed.Accepted(id);
  }

  Proposed proposeMembership(MembershipChange change) {
    if (transfer.target() != null) {
      return new Proposed.Busy("leadership is being transferred to " + transfer.target());
    }
    Reconfiguration.Plan plan = reconfiguration.plan(change, firstOwnIndex, trackers);
    Proposed refusal = plan.refusal();
    Configuration next = plan.next();
    if (refusal != null || next == null) {
      return refusal == null ? new Proposed.Refused("the change is empty") : refusal;
    }
    return new Proposed.Accepted(reconfigure(next));
  }

  private EntryId reconfigure(Configuration next) {
    Configuration former = state.configuration();
    Entry entry = reconfiguration.entry(next);
    state.append(entry);
    spares.needAll();
    for (PeerTracker tracker : trackers.values()) {
      Member member = former.members().get(tracker.peer());
      if (member != null && !next.members().containsKey(tracker.peer())) {
        reconfiguration.removed(member);
      }
    }
    trackMembers(entry.index());
    return entry.id();
  }

  /** The peers this leader sends to: the members, and removed peers that must still learn of it. */
  Collection<Member> removedPeers() {
    return reconfiguration.removedPeers();
  }

  /**
   * Whether this leader removed itself and may go (thesis §4.2.2): its removal is committed, and
   * the peers that leave with it know, unless they need more than a heartbeat.
   */
  boolean hasRemovedItself() {
    return reconfiguration.hasRemovedItself(trackers);
  }

  /**
   * The leader is leaving. It tells all peers what is committed, so that peers removed with it
   * know, and lets the most up-to-date voter campaign at once.
   */
  void stepDownAfterRemoval() {
    trackers.values().forEach(tracker -> tracker.confirm(state.commitIndex()));
    replicator.heartbeat(trackers.values(), reads.round());
    successor().ifPresent(best -> state.outbox.send(best, new TimeoutNow(state.currentTerm())));
  }

  /** A peer, or this leader itself, runs short of something now. */
  void runsShort(PeerId peer) {
    stalls.runsShort(peer);
  }

  Optional<PeerId> successor() {
    return stalls.successor();
  }

  /** Entries up to {@code to} are being counted as applied. */
  void applied(long from, long to) {
    for (long index = Math.max(from, firstOwnIndex); index <= to; index++) {
      Entry entry = state.log().entry(index);
      if (entry.type() == EntryType.COMMAND) {
        unappliedBytes -= entry.payload().length;
      }
    }
  }

  boolean readIndex(long ticket) {
    if (reads.size() >= state.limits.pendingReadsMax()) {
      return false;
    }
    reads.add(ticket);
    return true;
  }

  /**
   * @return why the transfer is refused, or null
   */
  @Nullable String transferTo(PeerId target) {
    if (target.equals(state.self)) {
      return target + " is already the leader";
    }
    if (!state.configuration().voters().contains(target)) {
      return target + " is not a voter";
    }
    transfer.begin(target);
    PeerTracker tracker = trackers.get(target);
    if (tracker != null) {
      tracker.spare(false);
      transfer.advance(tracker);
    }
    return null;
  }

  /** Takes an answer of the current term; answers of other peers than the members are ignored. */
  void onAnswer(Sender from, Message message) {
    PeerTracker known = trackers.get(from.peer());
    if (known == null || isFromReplacedStore(from, known)) {
      return;
    }
    PeerTracker tracker = known.store() == from.store() ? known : anotherStore(from);
    levels.announced(tracker, from.featureLevel());
    tracker.replied(state.now());
    if (message instanceof AppendEntriesReply reply) {
      heard(tracker, reply.round());
      onAppendEntriesReply(tracker, reply);
    } else if (message instanceof HeartbeatReply reply) {
      heard(tracker, reply.round());
      tracker.heartbeatAnswered(reply.round() != 0);
    } else if (message instanceof InstallSnapshotReply reply) {
      tracker.heard(state.now()); // Its round only identifies the chunk.
      onInstallSnapshotReply(tracker, reply);
    }
  }

  /**
   * A delayed answer of a lost store must not take the vote from its successor, which the cluster
   * may need now. If the old disk is really back, the successor falls silent.
   */
  private boolean isFromReplacedStore(Sender from, PeerTracker known) {
    return from.store() != known.store()
        && from.store() == replacedStores.getOrDefault(from.peer(), known.store())
        && state.configuration().names(from.peer(), known.store())
        && state.now() - known.lastHeardNanos() < state.timing.electionTimeoutMinNanos();
  }

  /** The peer speaks with another store than before, and nothing is known about the new one. */
  private PeerTracker anotherStore(Sender from) {
    PeerTracker fresh = newTracker(from.peer(), from.store(), state.log().lastIndex() + 1);
    PeerTracker former = trackers.put(from.peer(), fresh);
    if (former != null && state.configuration().names(from.peer(), former.store())) {
      replacedStores.put(from.peer(), former.store());
    }
    return fresh;
  }

  private void onAppendEntriesReply(PeerTracker tracker, AppendEntriesReply reply) {
    MatchResult result = reply.result();
    if (result instanceof IndexNotMatched shorter && shorter.lastIndex() < tracker.matchIndex()) {
      // Its disk may have been rolled back. It must learn that before it votes, even in a stall.
      tracker.confirm(state.commitIndex());
    }
    if (result instanceof Matched matched) {
      onMatched(tracker, reply.previous().index(), matched.matchIndex());
    } else if (reply.previous().equals(EntryId.NONE)) {
      tracker.receivesFragments(); // No log refuses an append after index 0.
    } else if (tracker.isCurrentRefusal(reply.previous().index())) {
      tracker.refused(ConflictSearch.nextAfterRefusal(state.log(), reply.previous(), result));
    }
  }

  private void onMatched(PeerTracker tracker, long previousIndex, long matchIndex) {
    if (matchIndex > state.log().lastIndex()) {
      throw new IllegalStateException(
          tracker
              + " acknowledged "
              + matchIndex
              + " beyond the leader's log "
              + state.log().last());
    }
    if (tracker.matched(previousIndex, matchIndex, state.log().headIndex())) {
      advanceCommit();
      noteCommitToTell(tracker);
    }
    transfer.advance(tracker);
  }

  private void onInstallSnapshotReply(PeerTracker tracker, InstallSnapshotReply reply) {
    if (reply.installed()) {
      long index = reply.snapshot().last().index();
      if (!state.log().contains(reply.snapshot().last()) && index > state.log().headIndex()) {
        throw new IllegalStateException(
            tracker + " installed " + reply.snapshot() + ", which does not belong to this log");
      }
      tracker.snapshotInstalled(index);
      advanceCommit();
    } else if (reply.round() == 0) {
      tracker.needsNewerSnapshot(
          true); // It answers no chunk: the peer's storage rejected the bytes.
    }
    state.outbox.snapshotReplied(new Ready.ReceivedReply(tracker.peer(), reply));
  }

  /** An answer of the current term is a sign of life and confirms its round. */
  private void heard(PeerTracker tracker, long round) {
    tracker.heard(state.now());
    tracker.acknowledgedRound(round);
  }

  /**
   * Only entries of this term are committed by counting; everything before goes with them (Raft
   * paper §5.4.2, figure 8).
   */
  void advanceCommit() {
    long reached = majority.reached(PeerTracker::matchIndex, state.persist().durableIndex());
    if (reached > state.commitIndex()
        && state.log().termAt(reached) == state.currentTerm()
        && state.commitTo(reached)) {
      spares.committed(stalls.mayNeedSuccessor());
      for (PeerTracker tracker : trackers.values()) {
        noteCommitToTell(tracker);
      }
      Configuration next = reconfiguration.toFollow();
      if (next != null) {
        reconfigure(next);
      }
    }
  }

  void sendToSpares() {
    spares.needAll();
    replicator.replicate(trackers.values(), reads.round());
  }

  /** Neither a commit nor a transfer waits for a peer that closed its connection. */
  void disconnected(PeerId peer) {
    PeerTracker tracker = trackers.get(peer);
    if (tracker == null) {
      return;
    }
    tracker.disconnected();
    if (peer.equals(transfer.target())) {
      transfer.abort();
    }
    sendToSpares();
  }

  void servesClients(PeerId from) {
    spares.servesClients(from);
  }

  private void noteCommitToTell(PeerTracker tracker) {
    if (!commitNotifyPending && knowsLess(tracker)) {
      commitNotifyPending = true;
      commitNotifyNanos = state.now() + state.timing.commitNotifyNanos();
    }
  }

  private boolean anyKnowsLess() {
    for (PeerTracker tracker : trackers.values()) {
      if (knowsLess(tracker)) {
        return true;
      }
    }
    return false;
  }

  /** Entries that are being gathered for the peer will carry the commit index. */
  private boolean knowsLess(PeerTracker tracker) {
    return Math.min(tracker.matchIndex(), state.commitIndex()) > tracker.toldCommit()
        && !spares.gathersFor(tracker);
  }

  int commonFeatureLevel() {
    return levels.confirmedLevel();
  }

  /** Since when a quorum, this peer included, was last heard. */
  long quorumHeardNanos() {
    return state.now() - majority.ageNanos(PeerTracker::lastHeardNanos);
  }

  void tick() {
    transfer.abortIfOverdue();
    if (reconfiguration.forgetRemovedPeers(trackers)) {
      trackMembers(state.log().lastIndex() + 1);
      state.outbox.configurationChanged();
    }
    if (state.now() - nextHeartbeatNanos >= 0) {
      if (reads.hasWaiting() && isReady()) {
        reads.beginRound(state.commitIndex());
      }
      levels.beginIfHigher();
      replicator.heartbeat(trackers.values(), reads.round());
      stalls.observe();
      stalls.successorIfStrained().ifPresent(this::transferTo);
      stalls.exposeStalledRound(reads.unconfirmedNanos(state.now()));
      nextHeartbeatNanos = state.now() + state.timing.heartbeatNanos();
      commitNotifyPending = false;
      Configuration identified = reconfiguration.toIdentify(commonFeatureLevel(), firstOwnIndex);
      if (identified != null) {
        reconfigure(identified);
      }
      MembershipChange own = reconfiguration.nextOwnChange(trackers);
      if (own != null) {
        proposeMembership(own); // if this is refused for now, the next heartbeat tries again
      }
    }
    stalls.successorIfDiskHangs().ifPresent(this::transferTo);
  }

  /** Sends what this turn's inputs brought about. */
  void flush() {
    gathering.decide(state.log().lastIndex(), state.commitIndex(), state.now());
    if (!isGathering()) {
      replicator.replicate(trackers.values(), reads.round());
    }
    beginReadRound();
    commitNotifyPending = commitNotifyPending && anyKnowsLess(); // An append may have told them.
    if (owesCommitNotice() && state.now() - commitNotifyNanos >= 0) {
      commitNotifyPending = false;
      List<PeerTracker> behind = new ArrayList<>();
      for (PeerTracker tracker : trackers.values()) {
        if (knowsLess(tracker)) {
          behind.add(tracker);
        }
      }
      replicator.heartbeat(behind, Heartbeat.COMMIT_NOTICE);
    }
    confirmReads();
  }

  /**
   * Whether the newest entries wait for more, before they are sent and stored. No more come during
   * a transfer.
   */
  boolean isGathering() {
    return gathering.isWaiting() && transfer.target() == null;
  }

  /** Entries that are being gathered will carry the commit index. */
  private boolean owesCommitNotice() {
    return commitNotifyPending && !isGathering();
  }

  private void beginReadRound() {
    if (reads.wantsRound() && isReady()) {
      reads.beginRound(state.commitIndex());
      // A heartbeat, not an append: the answer to an append waits for the follower's disk.
      List<PeerTracker> voters = new ArrayList<>();
      for (PeerTracker tracker : trackers.values()) {
        if (state.configuration().isVoter(tracker.peer())) {
          voters.add(tracker);
        }
      }
      replicator.heartbeat(voters, reads.round());
    }
  }

  private void confirmReads() {
    reads.confirmed(majority.reached(PeerTracker::ackedRound, reads.round()));
    reads.release(state.appliedIndex());
  }

  void fetched(long ticket, List<Entry> entries) {
    for (PeerTracker tracker : trackers.values()) {
      if (tracker.fetchTicket() == ticket) {
        replicator.fetched(tracker, entries, reads.round());
        return;
      }
    }
  }

  long nextDeadlineNanos() {
    long next = nextHeartbeatNanos;
    if (!isGathering()) {
      next = spares.deadlineNanos(next);
    } else if (gathering.deadlineNanos() - next < 0) {
      next = gathering.deadlineNanos();
    }
    if (owesCommitNotice() && commitNotifyNanos - next < 0) {
      next = commitNotifyNanos;
    }
    if (transfer.target() != null && transfer.deadlineNanos() - next < 0) {
      next = transfer.deadlineNanos();
    }
    return next;
  }

  /** The term ends. */
  void stop() {
    reads.failAll();
  }
}
