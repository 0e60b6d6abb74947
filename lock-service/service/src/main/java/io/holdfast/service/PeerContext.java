package io.holdfast.service;

import io.holdfast.api.Feature;
import io.holdfast.api.LeaderHint;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.RaftCore;
import io.holdfast.raft.core.Role;
import io.holdfast.raft.driver.RaftNode;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Shared by all parts of a peer's request handling: the node, the state, the time of the turn. */
final class PeerContext {
  private final PeerId self;
  private final PeerServiceSettings settings;
  private final LockStateMachine machine;
  private final RandomGenerator random;
  private final Batch.Sizes sizes;
  private final PeerMetrics metrics = new PeerMetrics();
  private final PeerClock clock = new PeerClock();
  private @Nullable RaftNode<CommandResult> node;
  private long appliedIndex;
  private boolean asRestored;
  private Role role = Role.FOLLOWER;
  private long term;
  private @Nullable PeerId leader;
  private boolean ready;
  private @Nullable LeaderHint leaderHint;
  private boolean nodeAsked;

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

  PeerClock clock() {
    return clock;
  }

  /** The time at which the current turn began. */
  long nowNanos() {
    return clock.nowNanos();
  }

  /** The wall clock, on which no safety may depend. */
  long wallMillis() {
    return settings.periods().wallMillis().getAsLong();
  }

  /** The command as this peer proposes it. */
  byte[] encode(Command command) {
    return CommandCodec.encode(command, Feature.PERIODS.isIn(machine.level()) ? wallMillis() : 0);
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

  /** How long ago an entry was applied, at least, as far as this peer remembers. */
  long millisSince(long index) {
    return clock.millisSince(index);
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

  /** The number that the cluster drew, once it is committed: until then it may be replaced. */
  long founding() {
    RaftCore core = node().core();
    return core.configurationAt(core.commitIndex()).configuration().founding();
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
