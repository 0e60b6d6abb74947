package io.holdfast.raft.core;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.log.RaftLog;
import io.holdfast.raft.membership.ConfigurationHistory;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Sender;
import io.holdfast.raft.spi.LogStorage;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What all roles share: term and vote, log and configurations, commit and applied index, and the
 * two ways out (messages that may leave at once, and those that wait for the disk).
 */
final class RaftState {
  final PeerId self;
  final Timing timing;
  final ReplicationLimits limits;
  final Outbox outbox = new Outbox();
  final ElectionClock clock;
  final StallWatch stall;
  final Addresses addresses;
  private final RaftLog log;
  private final ConfigurationHistory configurations;
  private final PersistQueue persist;
  final int featureLevel;
  final boolean replacesDamagedStore;

  /** What all founders announced when this process bootstrapped the cluster; otherwise 0. */
  int foundersLevel;

  private final long retainedEntries;
  private long nowNanos;
  private final RandomGenerator random;
  private long store;

  /** The identity of the store that other peers know, until the new one is on the disk. */
  private long formerStore;

  private long storeKnownWithBatch;

  /** Whether this process has left its store identity to another process. */
  private boolean gaveUpStore;

  private long currentTerm;
  private @Nullable PeerId vote;
  private @Nullable PeerId leader;
  private long matchedWithLeader;
  private long commitIndex;
  private long appliedIndex;
  private @Nullable SnapshotDescriptor snapshot;
  private @Nullable SnapshotDescriptor toRestore;
  private long restoreAfterBatch;
  private long lastFetchTicket;

  /** Where the cluster's log stood when this process met its first leader; null until then. */
  private @Nullable EntryId joinedAt;

  RaftState(
      CoreSettings settings, LogStorage.Recovered recovered, RandomGenerator random, long now) {
    self = settings.self();
    timing = settings.timing();
    limits = settings.limits();
    retainedEntries = settings.retainedEntries();
    featureLevel = settings.featureLevel();
    replacesDamagedStore = recovered.predecessor().isPresent();
    nowNanos = now;
    this.random = random;
    clock = new ElectionClock(timing, random);
    stall = new StallWatch(this, random);
    addresses = new Addresses(this, settings.listed());
    currentTerm = recovered.hardState().currentTerm();
    vote = recovered.hardState().vote();
    snapshot = recovered.snapshot().orElse(null);
    RaftLog stored = new RaftLog(recovered.head(), recovered.entries());
    if (snapshot == null) {
      if (stored.headIndex() != 0) {
        throw new IllegalArgumentException(
            "the log starts after "
                + stored.head()
                + " and no snapshot covers the earlier entries");
      }
      configurations = new ConfigurationHistory(EntryId.NONE, settings.initialConfiguration());
      log = stored;
      persist = new PersistQueue(log, stored.lastIndex());
    } else {
      EntryId covered = snapshot.last();
      configurations =
          new ConfigurationHistory(snapshot.configurationEntry(), snapshot.configuration());
      // A crash after the snapshot was written, and before the log was cut, leaves the old log.
      boolean superseded = !stored.contains(covered);
      log = superseded ? new RaftLog(covered, List.of()) : stored;
      persist = new PersistQueue(log, stored.lastIndex());
      if (superseded) {
        persist.replacedBy(covered);
      }
      commitIndex = covered.index();
      toRestore = snapshot;
      restoreAfterBatch = persist.coveringBatch();
    }
    boolean isNew = recovered.hardState().equals(HardState.INITIAL) && isEmpty();
    if (isNew || HardState.NOBODY.equals(vote)) {
      // Or a new store in an old cluster, which the first release made abstain.
      vote = null;
      store = newIdentity();
      storeHardState();
    } else {
      store = recovered.hardState().store();
    }
    for (long i = Math.max(log.headIndex(), commitIndex) + 1; i <= log.lastIndex(); i++) {
      configurations.appended(log.entry(i));
    }
    if (snapshot != null && currentTerm < snapshot.last().term()) {
      // The snapshot became durable, but the term it came in did not. No vote was given in either.
      enterTerm(snapshot.last().term(), null);
    }
    if (currentTerm < log.last().term()) {
      throw new IllegalArgumentException(
          "the stored term " + currentTerm + " is older than the last entry " + log.last());
    }
  }

  long now() {
    return nowNanos;
  }

  /** Time never runs backwards here, even if the caller's clock does. */
  void now(long nanos) {
    if (nanos - nowNanos > 0) {
      nowNanos = nanos;
    }
  }

  RaftLog log() {
    return log;
  }

  PersistQueue persist() {
    return persist;
  }

  ConfigurationHistory configurations() {
    return configurations;
  }

  Configuration configuration() {
    return configurations.effective();
  }

  long currentTerm() {
    return currentTerm;
  }

  @Nullable PeerId vote() {
    return vote;
  }

  @Nullable PeerId leader() {
    return leader;
  }

  void leader(@Nullable PeerId peer) {
    leader = peer;
  }

  /** The identity of the store. Another store does not know the promises of this one. */
  long store() {
    return store;
  }

  /**
   * The disk was put back to an earlier state and has forgotten its newer promises, like a lost
   * one. So it must not count under the identity that made them.
   */
  boolean takeForAnotherStore() {
    if (!persist.isDurable(storeKnownWithBatch)) {
      return false; // is being written
    }
    if (Member.isCopy(store) && !configuration().names(self, store)) {
      return false; // A leader may send here by a guess. Only this entry proves a move.
    }
    formerStore = store;
    store = newIdentity();
    storeHardState();
    storeKnownWithBatch = persist.coveringBatch();
    return true;
  }

  /**
   * This process is a copy, and the original keeps the identity. No further message carries it,
   * even before the new one is durable. That one says {@link Member#isCopy}. The log stays, so this
   * store never passes for an empty one.
   */
  void giveUpStore() {
    store = Member.UNKNOWN_STORE - newIdentity();
    formerStore = store;
    storeHardState();
    storeKnownWithBatch = persist.coveringBatch();
    gaveUpStore = true;
  }

  boolean hasGivenUpStore() {
    return gaveUpStore && persist.isDurable(storeKnownWithBatch);
  }

  Sender sender() {
    return new Sender(
        self,
        featureLevel,
        clusterIdentity(),
        persist.isDurable(storeKnownWithBatch) ? store : formerStore);
  }

  /**
   * 0 while there is none. An identity that is added to a running cluster counts once it is
   * committed: until then another leader may replace the entry with another identity.
   */
  private long clusterIdentity() {
    boolean mayBeReplaced =
        configurations.newest().entry().index() > commitIndex
            && configurations.newestAddsIdentity();
    return isRestored() || mayBeReplaced ? 0 : configuration().founding();
  }

  /** A random number that no other store has. */
  long newIdentity() {
    return random.nextLong(1, Long.MAX_VALUE);
  }

  /**
   * Enters a new term, in which this peer has not voted yet.
   *
   * @param votedFor null unless this peer campaigns
   */
  void enterTerm(long term, @Nullable PeerId votedFor) {
    if (term <= currentTerm) {
      throw new IllegalStateException("term " + term + " does not follow " + currentTerm);
    }
    currentTerm = term;
    vote = votedFor;
    matchedWithLeader = 0;
    storeHardState();
  }

  void voteFor(PeerId candidate) {
    if (vote != null && !vote.equals(candidate)) {
      throw new IllegalStateException(
          "second vote in term " + currentTerm + ": " + vote + ", then " + candidate);
    }
    if (vote == null) {
      vote = candidate;
      storeHardState();
    }
  }

  private void storeHardState() {
    persist.hardState(new HardState(currentTerm, vote, store));
  }

  boolean isEmpty() {
    return log.lastIndex() == 0 && snapshot == null;
  }

  /** Whether this peer holds a restored backup, and no cluster has begun with it. */
  boolean isRestored() {
    return configuration().founding() == Configuration.RESTORED;
  }

  /** Whether this peer knows of no cluster that it belongs to. */
  boolean isUnfounded() {
    return isRestored() || (isEmpty() && !configuration().names(self, store));
  }

  /** This term has a leader, which has committed up to the index. */
  void metLeader(long leaderCommit) {
    if (Member.isCopy(store)) {
      takeForAnotherStore(); // A voter must not stay marked: its peers follow no move of a copy.
    }
    if (joinedAt == null) {
      EntryId committed = new EntryId(currentTerm, leaderCommit);
      joinedAt = log.last().isAtLeastAsUpToDateAs(committed) ? log.last() : committed;
    }
  }

  boolean isReplayed(EntryId entry) {
    return joinedAt == null || joinedAt.isAtLeastAsUpToDateAs(entry);
  }

  /** How far the log is known to agree with that of this term's leader. */
  long matchedWithLeader() {
    return matchedWithLeader;
  }

  void matchedWithLeader(long index) {
    matchedWithLeader = Math.max(matchedWithLeader, index);
  }

  /**
   * A peer outside the voters stays quiet, and so does one whose store is not the one that votes,
   * or that {@link #awaitsElection}. One that would be a voter but for entries not known to be
   * committed must campaign all the same, without counting itself: it may hold the only copy of the
   * entry that lets the others elect (thesis §4.2.2). It may know of commitment late, so any
   * configuration since then counts: with {3,7,8} to {7} under way, 7 cannot win against the longer
   * logs of 3 and 8, which have {7} already.
   */
  boolean mayCampaign() {
    return configurations.isVoterSince(commitIndex, self, store) && !awaitsElection();
  }

  /**
   * Whether this term's election may yet succeed, because this peer is writing its term or vote, or
   * has just done so. It starts and supports no further election meanwhile, so an election gets the
   * time that the disks need. A disk that hangs holds up no majority that can do without it.
   */
  boolean awaitsElection() {
    return !persist.isHardStateDurable() || clock.awaitsOtherDisks(nowNanos);
  }

  /** Sends the message as soon as everything that changed so far is durable. */
  void sendWhenDurable(PeerId to, Message message) {
    if (persist.isSettled() && !to.equals(self)) {
      outbox.send(to, message);
    } else {
      persist.hold(currentTerm, to, message);
    }
  }

  /**
   * @return whether the configuration changed
   */
  boolean append(Entry entry) {
    log.append(entry);
    boolean changed = configurations.appended(entry);
    if (changed) {
      configurationChanged();
    }
    return changed;
  }

  void truncateFrom(long index) {
    if (index <= commitIndex) {
      throw new IllegalStateException(
          "entry " + log.idAt(index) + " is committed and cannot be overwritten");
    }
    log.truncateFrom(index);
    persist.truncatedFrom(index);
    if (configurations.truncatedFrom(index)) {
      configurationChanged();
    }
  }

  private void configurationChanged() {
    addresses.dropOutdatedCorrections();
    outbox.configurationChanged();
  }

  /** Never repeats a number: an answer may arrive when this peer already leads another term. */
  long nextFetchTicket() {
    return ++lastFetchTicket;
  }

  long commitIndex() {
    return commitIndex;
  }

  /**
   * @return whether the commit index rose
   */
  boolean commitTo(long index) {
    if (index > log.lastIndex()) {
      throw new IllegalStateException(
          "commit " + index + " is beyond the end of the log " + log.last());
    }
    if (index <= commitIndex) {
      return false;
    }
    commitIndex = index;
    return true;
  }

  long appliedIndex() {
    return appliedIndex;
  }

  /**
   * Only what is committed and durable here may be applied, and nothing before a pending restore.
   */
  long applicableIndex() {
    return toRestore != null ? appliedIndex : Math.min(commitIndex, persist.durableIndex());
  }

  void applied(long index) {
    if (index < appliedIndex || index > applicableIndex()) {
      throw new IllegalStateException(
          "applied " + index + ", allowed is " + appliedIndex + ".." + applicableIndex());
    }
    appliedIndex = index;
    log.evict(limits.logCacheBytesMax(), index);
  }

  @Nullable SnapshotDescriptor snapshot() {
    return snapshot;
  }

  /** A snapshot of this peer's own state is durable: what it covers may be compacted. */
  void snapshotTaken(SnapshotDescriptor taken, long retainedMax, long keptAfter) {
    long index = taken.last().index();
    if (index > appliedIndex || index < log.headIndex()) {
      return;
    }
    if (snapshot == null || index >= snapshot.last().index()) {
      snapshot = taken;
    }
    long newHead = Math.min(keptAfter, index - Math.min(retainedEntries, retainedMax));
    if (newHead > log.headIndex()) {
      EntryId head = log.idAt(newHead);
      log.compactTo(newHead);
      persist.compacted(head);
    }
    configurations.compactedTo(Math.min(index, Math.max(newHead, 0)));
  }

  /** A snapshot of another peer is durable here: takes over what this peer does not know yet. */
  void snapshotReceived(SnapshotDescriptor received, boolean leads) {
    EntryId last = received.last();
    if (last.index() <= commitIndex) {
      keepIfNewer(received);
    } else if (log.contains(last)) {
      commitTo(last.index());
      keepIfNewer(received);
    } else if (leads) {
      throw new IllegalStateException("snapshot " + last + " is not part of the leader's log");
    } else {
      install(received);
    }
  }

  /**
   * Storage keeps only the newest snapshots. So the newest is the one to send and to restore, also
   * if the log has made it unnecessary while it was being written.
   */
  private void keepIfNewer(SnapshotDescriptor received) {
    if (snapshot != null && received.last().index() <= snapshot.last().index()) {
      return;
    }
    snapshot = received;
    if (toRestore != null) {
      toRestore = received;
      restoreAfterBatch = persist.coveringBatch();
    }
  }

  /** Replaces the log by a durable snapshot of another peer (Raft paper §7). */
  private void install(SnapshotDescriptor received) {
    EntryId last = received.last();
    if (last.index() <= commitIndex) {
      throw new IllegalStateException(
          "snapshot " + last + " is behind the commit index " + commitIndex);
    }
    log.resetTo(last);
    persist.replacedBy(last);
    configurations.reset(received.configurationEntry(), received.configuration());
    configurationChanged();
    commitIndex = last.index();
    snapshot = received;
    toRestore = received;
    restoreAfterBatch = persist.coveringBatch();
  }

  /** The installed snapshot the state machine must take now: the log that follows it is durable. */
  @Nullable SnapshotDescriptor restorable() {
    return toRestore != null && persist.isDurable(restoreAfterBatch) ? toRestore : null;
  }

  void restored(SnapshotDescriptor restored) {
    if (restored.equals(toRestore)) {
      toRestore = null;
      appliedIndex = restored.last().index();
    }
  }
}
