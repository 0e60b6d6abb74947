package io.holdfast.service;

import io.holdfast.api.Feature;
import io.holdfast.api.LeaderHint;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.MultiLockStall;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.view.MachineCounts;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.Role;
import io.holdfast.raft.driver.NodeStatus;
import io.holdfast.raft.driver.RaftNode;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Shared by all parts of a peer's request handling: the node, the state, the time of the turn. */
final class PeerContext {
  /** Finding the oldest contended hold visits every lock with a queue, so not at each turn. */
  private static final long CONTENTION_SCAN_NANOS = 1_000_000_000L;

  /** A shorter wait behind a multi-lock needs no explanation. */
  private static final long STALL_MILLIS = 2_000;

  /** Longer than the longest heartbeat interval that can be configured. */
  private static final long SILENT_VOTER_NANOS = 15_000_000_000L;

  private final PeerId self;
  private final PeerServiceSettings settings;
  private final LockStateMachine machine;
  private final RandomGenerator random;
  private final Batch.Sizes sizes;
  private final PeerBuilds builds = new PeerBuilds(this);
  private final PeerMetrics metrics = new PeerMetrics();
  private final AppliedTimes appliedTimes = new AppliedTimes();
  private @Nullable RaftNode<CommandResult> node;
  private long nowNanos;
  private long appliedIndex;
  private boolean asRestored;
  private Role role = Role.FOLLOWER;
  private long term;
  private @Nullable PeerId leader;
  private boolean ready;
  private @Nullable LeaderHint leaderHint;
  private boolean nodeAsked;
  private long contentionScanNanos;
  private @Nullable JobSweep jobSweep;

  PeerContext(
      PeerId self, PeerServiceSettings settings, LockStateMachine machine, RandomGenerator random) {
    this(self, settings, machine, random, Batch.Sizes.DEFAULT);
  }

  PeerContext(
      PeerId self,
      PeerServiceSettings settings,
      LockStateMachine machine,
      RandomGenerator random,
      Batch.Sizes sizes) {
    this.sizes = sizes;
    this.self = self;
    this.settings = settings;
    this.machine = machine;
    this.random = random;
  }

  void bind(RaftNode<CommandResult> value) {
    if (node != null) {
      throw new IllegalStateException("the service has a node already");
    }
    node = value;
  }

  RaftNode<CommandResult> node() {
    RaftNode<CommandResult> bound = node;
    if (bound == null) {
      throw new IllegalStateException("the service has no node yet; bind one first");
    }
    return bound;
  }

  PeerServiceSettings settings() {
    return settings;
  }

  int sizeOf(Batch batch) {
    return sizes.of(batch);
  }

  LockStateMachine machine() {
    return machine;
  }

  RandomGenerator random() {
    return random;
  }

  PeerMetrics metrics() {
    return metrics;
  }

  /** The time at which the current turn began. */
  long nowNanos() {
    return nowNanos;
  }

  /** The wall clock, on which no safety may depend. */
  long wallMillis() {
    return settings.periods().wallMillis().getAsLong();
  }

  /** The command as this peer proposes it. */
  byte[] encode(Command command) {
    return CommandCodec.encode(command, Feature.PERIODS.isIn(machine.level()) ? wallMillis() : 0);
  }

  void setNow(long value) {
    nowNanos = value;
  }

  /** The last command, or the snapshot, that the local state contains. */
  long appliedIndex() {
    return appliedIndex;
  }

  /**
   * The last entry of any kind that is applied. An index from another peer may be compared only
   * with this one, because that peer's snapshot may end with an entry that is no command.
   */
  long reachedIndex() {
    return node().core().appliedIndex();
  }

  /** Whether no command was applied since a snapshot was restored. */
  boolean isAsRestored() {
    return asRestored;
  }

  void setRestored(long index) {
    appliedIndex = index;
    asRestored = true;
  }

  void setApplied(long index) {
    asRestored = false;
    appliedIndex = index;
  }

  PeerBuilds builds() {
    return builds;
  }

  /** Remembers how much is applied by now, and sets the gauges of what all parts share. */
  void measure(NodeStatus status) {
    builds.announceIfDue(status.configuration().members().keySet());
    appliedTimes.note(appliedIndex, nowNanos);
    MachineCounts counts = machine.capacity().counts();
    metrics.set(PeerGauge.TERM, status.term());
    metrics.set(PeerGauge.IS_LEADER, ready ? 1 : 0);
    metrics.set(PeerGauge.COMMIT_INDEX, status.commitIndex());
    metrics.set(PeerGauge.APPLIED_INDEX, status.appliedIndex());
    metrics.set(PeerGauge.TERMS_REFUSED, status.refusedTerms());
    metrics.set(PeerGauge.FEATURE_LEVEL, machine.level());
    metrics.set(PeerGauge.FEATURE_LEVEL_SUPPORTED, io.holdfast.api.Limits.FEATURE_LEVEL);
    metrics.set(PeerGauge.SESSIONS, counts.sessions());
    metrics.set(PeerGauge.LOCKS, counts.locks());
    metrics.set(PeerGauge.HOLDS_CACHED, machine.locks().cachedHolds());
    metrics.set(PeerGauge.STATE_BYTES, counts.bytes());
    if (Math.abs(nowNanos - contentionScanNanos) >= CONTENTION_SCAN_NANOS) {
      contentionScanNanos = nowNanos;
      metrics.set(PeerGauge.JOBS, machine.jobs().count());
      metrics.set(PeerGauge.JOBS_OVERDUE, machine.jobs().overdue(wallMillis()));
      int reserve = settings.periods().reservePercent();
      metrics.set(PeerGauge.JOBS_CAPACITY_PERCENT, machine.jobs().capacityPercent(reserve));
      if (jobSweep == null) {
        jobSweep = new JobSweep();
      }
      OptionalLong oldest = machine.locks().oldestContendedGrant();
      metrics.set(
          PeerGauge.CONTENDED_HOLD_MILLIS,
          oldest.isPresent() ? millisSince(oldest.getAsLong()) : 0);
      metrics.setStall(ready ? longStall() : null);
      metrics.setSilentVoters(
          status.peers().stream()
              .filter(peer -> peer.silentNanos() >= SILENT_VOTER_NANOS)
              .map(NodeStatus.PeerStatus::peer)
              .filter(status.configuration()::isVoter)
              .toList());
    }
    if (jobSweep != null && jobSweep.advance(machine, wallMillis(), sizeOf(Batch.JOBS_SWEPT))) {
      metrics.setJobTrouble(jobSweep.found());
      jobSweep = null;
    }
  }

  private @Nullable MultiLockStall longStall() {
    return MultiLockStall.oldestIn(machine)
        .filter(it -> millisSince(it.queuedAt()) >= STALL_MILLIS)
        .orElse(null);
  }

  /** How long ago an entry was applied, at least, as far as this peer remembers. */
  long millisSince(long index) {
    return appliedTimes.millisSince(index, nowNanos);
  }

  void setLeadership(Role newRole, long newTerm, @Nullable PeerId newLeader) {
    ready = ready && newRole == Role.LEADER && newTerm == term;
    role = newRole;
    term = newTerm;
    leader = newLeader;
    renewLeaderHint();
  }

  /** The leader, or its address, may have changed. */
  void renewLeaderHint() {
    leaderHint = null;
    findLeaderHint();
  }

  /** A leader may be known before the configuration that says where clients reach it. */
  void findLeaderHint() {
    if (leader != null && leaderHint == null) {
      Member member = node().core().configuration().members().get(leader);
      leaderHint =
          member == null ? null : new LeaderHint(member.id().toString(), member.clientAddress());
    }
  }

  /** Whether this peer takes part: it may wait to be added, or have been removed. */
  boolean isMember() {
    return ready || node().core().configuration().members().containsKey(self);
  }

  /** Whether it was a member once and never will be again. */
  boolean isRemoved() {
    return node().core().configuration().retired().contains(self);
  }

  void setReady() {
    ready = true;
  }

  Role role() {
    return role;
  }

  long term() {
    return term;
  }

  @Nullable PeerId leader() {
    return leader;
  }

  /** Whether this peer leads and has applied an entry of its own term. */
  boolean isReady() {
    return ready;
  }

  PeerId self() {
    return self;
  }

  boolean isSelf(PeerId peer) {
    return peer.equals(self);
  }

  /** The leader, for clients; null if it or its address is unknown. */
  @Nullable LeaderHint leaderHint() {
    return leaderHint;
  }

  /** The node got a request that its next turn must handle. */
  void noteNodeAsked() {
    nodeAsked = true;
  }

  void clearNodeAsked() {
    nodeAsked = false;
  }

  boolean isNodeAsked() {
    return nodeAsked;
  }
}
