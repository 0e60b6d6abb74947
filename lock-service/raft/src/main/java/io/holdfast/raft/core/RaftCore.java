package io.holdfast.raft.core;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.SnapshotId;
import io.holdfast.raft.membership.ConfigurationHistory;
import io.holdfast.raft.membership.MembershipChange;
import io.holdfast.raft.membership.Quorum;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Message.InstallSnapshotReply;
import io.holdfast.raft.message.Message.VoteReply;
import io.holdfast.raft.message.Sender;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.raft.tracker.PeerTracker;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Raft as a pure state machine: single-threaded and deterministic; it calls no other code. Inputs
 * change its state; {@link #takeReady()} hands over what must be done about it.
 */
public final class RaftCore {
  private final RaftState state;
  private final Roles roles;
  private final Newcomers newcomers;
  private final MessageRules messages;
  private @Nullable String degradedReason;
  private Role publishedRole = Role.FOLLOWER;
  private long publishedTerm;
  private @Nullable PeerId publishedLeader;

  /**
   * A peer that was just started: a follower without a leader, in the term it remembers.
   *
   * @throws IllegalArgumentException if what was recovered contradicts itself
   */
  public RaftCore(
      CoreSettings settings,
      LogStorage.Recovered recovered,
      RandomGenerator random,
      long nowNanos) {
    state = new RaftState(settings, recovered, random, nowNanos);
    roles = new Roles(state);
    publishedTerm = state.currentTerm();
    state.clock.rearm(nowNanos);
    newcomers = new Newcomers(state, settings);
    messages = new MessageRules(state, roles, newcomers);
  }

  // Inputs.

  /**
   * Lets time pass, before this turn's messages are stepped. A leader that heard no quorum for too
   * long steps down here: it must not act on an old term after a pause.
   */
  public void observeTime(long nowNanos) {
    state.now(nowNanos);
    if (roles.leading == null) {
      return;
    }
    long timeout = state.timing.electionTimeoutMaxNanos();
    boolean quorumLost = state.now() - roles.leading.quorumHeardNanos() >= timeout;
    if (quorumLost) {
      roles.becomeFollower(state.currentTerm(), null);
    }
  }

  /** Fires the timers that are due, after this turn's messages were stepped. */
  public void tick() {
    if (degradedReason != null) {
      return;
    }
    state.stall.observe();
    if (roles.leading != null) {
      roles.leading.tick();
      if (roles.leading.hasRemovedItself()) {
        roles.leading.stepDownAfterRemoval();
        roles.becomeFollower(state.currentTerm(), null);
      }
    } else if (newcomers.isFounding()) {
      if (newcomers.found()) {
        roles.becomeCandidate(false);
      } else if (state.clock.isDue(state.now())) {
        state.leader(null);
      }
    } else if (state.clock.isDue(state.now())) {
      state.leader(null); // even if this peer may not campaign, or its clients would stay with it
      if (state.mayCampaign()) {
        roles.becomePreCandidate();
      } else {
        state.clock.rearm(state.now());
      }
    } else {
      roles.challengeStalledLeader();
    }
  }

  /** Whether a message comes from a cluster that was founded at another time; it must not count. */
  public boolean isForeign(Sender sender) {
    long own = sender().founding();
    return own != 0 && sender.founding() != 0 && own != sender.founding();
  }

  /** A message arrived. Anything may arrive: late, doubled, from another term. */
  public void step(Sender sender, Message message) {
    if (degradedReason == null && newcomers.pending().isEmpty()) {
      messages.step(sender, message);
    }
  }

  /**
   * The connection to a peer was closed from its side. A hint that the peer is dead; safety does
   * not depend on it. A follower forgets that leader, answers campaigns, and starts a pre-vote, as
   * after an election timeout. A leader no longer waits for that follower.
   */
  public void peerDisconnected(PeerId peer) {
    if (roles.leading != null) {
      roles.leading.disconnected(peer);
    } else if (peer.equals(state.leader())) {
      state.leader(null);
      state.clock.leaderDisconnected();
      if (!newcomers.isFounding() && state.mayCampaign()) {
        roles.becomePreCandidate();
      }
    }
  }

  /**
   * Part of a large message has arrived from a peer. Heartbeats or their replies wait behind it, so
   * it resets the same timers as they do. It confirms no round, and does not keep a majority from
   * replacing a leader that serves nothing.
   */
  public void linkProgressed(PeerId peer) {
    PeerTracker tracker = roles.leading == null ? null : roles.leading.tracker(peer);
    if (tracker != null) {
      tracker.heard(state.now());
    } else if (roles.leading == null && degradedReason == null) {
      messages.follower().onPartialMessage(peer);
    }
  }

  /** A peer passed on a request, so its clients may wait for what it applies. */
  public void servesClients(PeerId peer) {
    if (roles.leading != null) {
      roles.leading.servesClients(peer);
    }
  }

  /**
   * A peer that should send something does not. It may have missed that this one became a member,
   * or have lost its store, so it is told this peer's address.
   */
  public void peerSilent(PeerId peer) {
    newcomers.introduceTo(peer);
  }

  /**
   * These other peers ignore this process, because another one has its store identity. If they are
   * a majority of the voters, it gives that identity up: their verdict ends with their processes.
   * Its own configuration may be outdated, so a majority in a newer one of theirs counts too.
   */
  public void ignoredAsCopyBy(NavigableMap<PeerId, ConfigurationHistory.Placed> peers) {
    if (peers.isEmpty() || degradedReason != null) {
      return;
    }
    ConfigurationHistory.Placed own = state.configurations().newest();
    Stream<ConfigurationHistory.Placed> newer =
        peers.values().stream().filter(it -> !own.entry().isAtLeastAsUpToDateAs(it.entry()));
    if (Stream.concat(Stream.of(own), newer)
        .anyMatch(it -> Quorum.isQuorum(it.configuration(), peers::containsKey))) {
      roles.becomeFollower(state.currentTerm(), null);
      roles.election = null; // its own vote was that of the store
      state.giveUpStore();
    }
  }

  /**
   * Messages can arrive from now on. The silence before says nothing about other peers.
   *
   * @param handshakeNanos how long the first message of a peer may take to arrive
   */
  public void portOpened(long handshakeNanos) {
    newcomers.portOpened(handshakeNanos);
  }

  /** An operator asks this peer to bootstrap a cluster of these members, if all are empty. */
  public void requestBootstrap(Configuration members) {
    newcomers.request(members);
  }

  /** Why no cluster may be bootstrapped, as far as this peer knows; for people. */
  public Optional<String> bootstrapVeto() {
    return newcomers.veto();
  }

  /**
   * Drops the request, and a {@link #pendingBootstrap} whose snapshot was not stored.
   *
   * @return what the bootstrap was waiting for; for people
   */
  public String cancelBootstrap() {
    return newcomers.cancel();
  }

  /**
   * The configuration of the initial snapshot that must be stored now. Until {@link #bootstrapped},
   * this peer is neither empty nor a member, so it ignores all messages.
   */
  public Optional<Configuration> pendingBootstrap() {
    return newcomers.pending();
  }

  /** The initial snapshot is durable. */
  public void bootstrapped(SnapshotDescriptor snapshot) {
    if (degradedReason == null) {
      newcomers.foundWith(snapshot);
      roles.becomeCandidate(false);
    }
  }

  public Proposed propose(byte[] command) {
    return roles.leading == null
        ? new Proposed.NotLeader(leaderHint())
        : roles.leading.propose(command);
  }

  /**
   * Begins a change of the members. Accepted means that the first entry of the change is in this
   * leader's log; the change is complete when the first configuration that is not joint, at or
   * after that entry, is applied.
   */
  public Proposed proposeMembership(MembershipChange change) {
    return roles.leading == null
        ? new Proposed.NotLeader(leaderHint())
        : roles.leading.proposeMembership(change);
  }

  /**
   * Asks a majority whether this peer still leads. The answer comes as a confirmed or failed read
   * of a later {@link Ready}, under the same ticket.
   *
   * @return null when accepted
   */
  public @Nullable Proposed readIndex(long ticket) {
    if (roles.leading == null) {
      return new Proposed.NotLeader(leaderHint());
    }
    return roles.leading.readIndex(ticket)
        ? null
        : new Proposed.Busy(
            "pendingReadsMax (" + state.limits.pendingReadsMax() + ") reads are already pending");
  }

  private @Nullable PeerId leaderHint() {
    return degradedReason == null ? state.leader() : null;
  }

  /**
   * Hands leadership over. Proposals are refused until it ended: when this peer no longer leads, or
   * when {@link #transferTarget()} is empty again.
   *
   * @return why it is refused, or null
   */
  public @Nullable String transferLeadership(PeerId target) {
    return roles.leading == null
        ? state.self + " is not the leader"
        : roles.leading.transferTo(target);
  }

  /**
   * A peer, this one or another, runs short of memory, disk or the like. A leader that does hands
   * over to a voter that does not. It forgets this after 50 heartbeats, so repeat it while it
   * lasts.
   */
  public void runsShort(PeerId peer) {
    if (roles.leading != null) {
      roles.leading.runsShort(peer);
    }
  }

  /** Every batch up to this number is durable. */
  public void durable(long batchNumber) {
    if (degradedReason != null) {
      return;
    }
    if (state.persist().completesHardState(batchNumber)) {
      state.clock.hardStateStored(state.now(), diskWaitNanos());
    }
    for (Outbound released : state.persist().durable(batchNumber, state.currentTerm())) {
      if (released.receivers().get(0).equals(state.self)) {
        step(sender(), released.message());
      } else {
        if (released.message() instanceof VoteReply) {
          state.clock.rearm(state.now()); // the candidate learns of the vote only now
        }
        state.outbox.send(released.receivers(), released.message());
      }
    }
    if (roles.leading != null) {
      roles.leading.advanceCommit();
    }
  }

  /** Entries that were asked for by a {@link Ready#fetches}. */
  public void fetched(long ticket, List<Entry> entries) {
    if (roles.leading != null) {
      roles.leading.fetched(ticket, entries);
    }
  }

  /** The state machine has applied everything up to {@code index}. */
  public void applied(long index) {
    if (roles.leading != null) {
      roles.leading.applied(state.appliedIndex() + 1, index);
    }
    state.applied(index);
  }

  /**
   * A snapshot of this peer's own state is durable.
   *
   * @param retainedMax no more entries before it stay in the log, whatever the settings say. Unless
   *     it is 0, a follower that is catching up keeps what it needs of those since the previous
   *     snapshot
   */
  public void snapshotTaken(SnapshotDescriptor snapshot, long retainedMax) {
    if (roles.leading != null) {
      roles.leading.sendToSpares(); // Or they would need the snapshot.
    }
    long previous = snapshot().map(last -> last.last().index()).orElse(0L);
    long needed = retainedMax == 0 ? Long.MAX_VALUE : catchUpIndex().orElse(Long.MAX_VALUE);
    state.snapshotTaken(snapshot, retainedMax, Math.max(previous, needed));
    trackers().forEach(tracker -> tracker.needsNewerSnapshot(false));
  }

  /**
   * A snapshot from a leader is durable here.
   *
   * @return whether this peer now holds everything up to its end
   */
  public boolean snapshotReceived(SnapshotDescriptor snapshot) {
    if (degradedReason != null) {
      return false;
    }
    state.snapshotReceived(snapshot, roles.leading != null);
    return true;
  }

  /** The state machine was replaced by the snapshot that {@link #restorable()} named. */
  public void snapshotRestored(SnapshotDescriptor snapshot) {
    state.restored(snapshot);
  }

  /** The transfer of a snapshot to a peer was given up; it is probed again. */
  public void snapshotTransferFailed(PeerId peer) {
    PeerTracker tracker = roles.leading == null ? null : roles.leading.tracker(peer);
    if (tracker != null) {
      tracker.snapshotFailed();
      tracker.needsNewerSnapshot(true);
    }
  }

  /**
   * Answers a chunk of the current term's leader.
   *
   * @param installed attested only when everything that changed so far is durable
   */
  public void answerChunk(
      PeerId to, SnapshotId snapshot, long nextOffset, boolean installed, long round) {
    if (installed) {
      messages.follower().attestSnapshot(to, snapshot, round);
    } else {
      state.outbox.send(
          to, new InstallSnapshotReply(state.currentTerm(), snapshot, nextOffset, false, round));
    }
  }

  /** Storage failed: this peer could no longer keep a promise, so from now on it says nothing. */
  public void degrade(String reason) {
    if (degradedReason == null) {
      roles.becomeFollower(state.currentTerm(), null);
      List<Long> failedReads = state.outbox.failedReads();
      state.outbox.clear();
      failedReads.forEach(state.outbox::readFailed);
      degradedReason = reason;
    }
  }

  // Output.

  /** Hands over what must be done; empties it. */
  public Ready takeReady() {
    if (roles.leading != null) {
      roles.leading.flush();
    }
    boolean roleChanged =
        roles.role != publishedRole
            || state.currentTerm() != publishedTerm
            || !Objects.equals(publishedLeader, state.leader());
    publishedRole = roles.role;
    publishedTerm = state.currentTerm();
    publishedLeader = state.leader();
    boolean gathering = roles.leading != null && roles.leading.isGathering();
    LogStorage.Batch batch =
        degradedReason == null && !gathering ? state.persist().takeBatch(state.now()) : null;
    return state.outbox.take(batch, roleChanged);
  }

  /** When {@link #tick} must be called at the latest. */
  public long nextDeadlineNanos() {
    if (roles.leading != null) {
      return roles.leading.nextDeadlineNanos();
    }
    long timeout = state.clock.deadlineNanos();
    if (!newcomers.isFounding()) {
      return timeout;
    }
    long founding = newcomers.deadlineNanos();
    return state.leader() != null && timeout - founding < 0 ? timeout : founding;
  }

  // State.

  /** What this peer says of itself with every message. */
  public Sender sender() {
    return state.sender();
  }

  /** Whether this peer belongs to a cluster, as far as it knows. */
  public boolean belongsToCluster() {
    return newcomers.belongsToCluster();
  }

  /**
   * Whether this peer founded a cluster with an empty store and is its only member. If members of
   * another cluster send to it, it has lost its store and was told of no other peer.
   */
  public boolean hasFoundedAlone() {
    return state.configuration().founding() != 0
        && state.configuration().members().size() == 1
        && (state.log().headIndex() == 0 || newcomers.holdsInitialSnapshot());
  }

  /**
   * How far this peer once held the log, when its disk turned out to be an older state of itself; 0
   * if it never did.
   */
  public long attestedBeforeRollback() {
    return messages.follower().attestedBeforeRollback();
  }

  /** Whether this process was recognised as a copy, and its new store identity is durable. */
  public boolean hasGivenUpStore() {
    return state.hasGivenUpStore();
  }

  /** Why this peer takes part in no cluster yet, for people; empty when it follows a leader. */
  public Optional<String> waitsFor() {
    return newcomers.waitsFor();
  }

  /**
   * The highest feature level that every member has confirmed to this leader; 0 until all have, and
   * on a peer that does not lead.
   */
  public int commonFeatureLevel() {
    return roles.leading == null ? 0 : roles.leading.commonFeatureLevel();
  }

  /** The time that was last observed. */
  public long nowNanos() {
    return state.now();
  }

  public PeerId self() {
    return state.self;
  }

  public Role role() {
    return roles.role;
  }

  public long currentTerm() {
    return state.currentTerm();
  }

  /** Messages that were refused because their term leaps. */
  public long refusedTerms() {
    return messages.refusedTerms();
  }

  public Optional<PeerId> votedFor() {
    return Optional.ofNullable(state.vote());
  }

  /** The leader of the current term; empty once it has been silent for an election timeout. */
  public Optional<PeerId> leader() {
    return Optional.ofNullable(state.leader());
  }

  /** Whether this peer leads and has applied an entry of its own term. */
  public boolean isLeaderReady() {
    return roles.leading != null && roles.leading.isReady();
  }

  public long commitIndex() {
    return state.commitIndex();
  }

  public long appliedIndex() {
    return state.appliedIndex();
  }

  /**
   * Whether a committed entry is older than this process's part in the cluster: it was stored
   * before the start, or fetched to catch up after it.
   */
  public boolean isReplayed(EntryId entry) {
    return state.isReplayed(entry);
  }

  /** What may be applied now: committed, durable here, and after any pending restore. */
  public long applicableIndex() {
    return state.applicableIndex();
  }

  /** A committed entry that is not applied yet, or another in memory. */
  public Entry entry(long index) {
    return state.log().entry(index);
  }

  public EntryId firstEntryPosition() {
    return state.log().head();
  }

  public EntryId lastEntry() {
    return state.log().last();
  }

  /** The term of an entry of the log; -1 when it is compacted or does not exist. */
  public long termAt(long index) {
    return state.log().termAt(index);
  }

  public long durableIndex() {
    return state.persist().durableIndex();
  }

  /** For how long the oldest write that is not durable yet has waited for the disk; 0 if none. */
  public long diskWaitNanos() {
    return state.persist().oldestAgeNanos(state.now());
  }

  public Configuration configuration() {
    return state.configuration();
  }

  /**
   * The peers this one may talk to: the members, recently removed peers, and peers that introduced
   * themselves or asked whether there is a cluster. A leader that removes itself is one until
   * another leads: it needs the others' answers to commit its removal (thesis §4.2.2).
   */
  public Collection<Member> contacts() {
    List<Member> contacts = new ArrayList<>(state.configuration().members().values());
    PeerId leader = state.leader();
    if (leader != null && !state.configuration().members().containsKey(leader)) {
      state.configurations().lastKnown(leader).ifPresent(contacts::add);
    }
    if (roles.leading != null) {
      contacts.addAll(roles.leading.removedPeers());
    }
    return newcomers.with(contacts).stream().map(state.addresses::reach).toList();
  }

  /** How the addresses in this peer's settings differ from those in its log; for people. */
  public Optional<String> addressDifference() {
    return state.addresses.listed().differenceFrom(state.configuration());
  }

  public ConfigurationHistory.Placed configurationAt(long index) {
    return state.configurations().at(index);
  }

  public Optional<SnapshotDescriptor> snapshot() {
    return Optional.ofNullable(state.snapshot());
  }

  /** The installed snapshot the state machine must take before anything else is applied. */
  public Optional<SnapshotDescriptor> restorable() {
    return Optional.ofNullable(state.restorable());
  }

  /** The best successor of this leader: the most up-to-date voter of those that answer. */
  public Optional<PeerId> successor() {
    return roles.leading == null ? Optional.empty() : roles.leading.successor();
  }

  public Optional<PeerId> transferTarget() {
    return Optional.ofNullable(roles.leading == null ? null : roles.leading.transferTarget());
  }

  public Optional<String> degradedReason() {
    return Optional.ofNullable(degradedReason);
  }

  /** The lowest match index of the followers that are catching up; empty if none is. */
  public OptionalLong catchUpIndex() {
    return trackers().stream()
        .filter(tracker -> tracker.isCatchingUp(state.now()))
        .filter(tracker -> !tracker.needsNewerSnapshot())
        .mapToLong(PeerTracker::matchIndex)
        .min();
  }

  /** What this leader knows of the other members; empty when it does not lead. */
  public Collection<PeerTracker> trackers() {
    return roles.leading == null ? List.of() : roles.leading.trackers();
  }
}
