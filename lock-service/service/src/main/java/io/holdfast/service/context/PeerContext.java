package io.holdfast.service.context;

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
import io.holdfast.service.metrics.PeerMetrics;
import io.holdfast.service.settings.Batch;
import io.holdfast.service.settings.PeerServiceSettings;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Shared by all parts of a peer's request handling: the node, the state, the time of the turn. */
public final class PeerContext {
  private final PeerId self;
  private final PeerServiceSettings settings;
  private final LockStateMachine machine;
  private final RandomGenerator random;
  private final Batch.Sizes sizes;
  private final PeerMetrics metrics = new PeerMetrics();
  private final PeerClock clock = new PeerClock();
  private @Nullable RaftNode<CommandResult> node;
  private long appliedIndex;
  private Role role = Role.FOLLOWER;
  private long term;
  private @Nullable PeerId leader;
  private boolean established;
  private boolean ready;
  private @Nullable LeaderHint leaderHint;
  private boolean nodeAsked;

  public PeerContext(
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

  public void bind(RaftNode<CommandResult> value) {
    if (node != null) {
      throw new IllegalStateException("the service has a node already");
    }
    node = value;
  }

  public RaftNode<CommandResult> node() {
    RaftNode<CommandResult> bound = node;
    if (bound == null) {
      throw new IllegalStateException("the service has no node yet; bind one first");
    }
    return bound;
  }

  public PeerServiceSettings settings() {
    return settings;
  }

  public int sizeOf(Batch batch) {
    return sizes.of(batch);
  }

  public LockStateMachine machine() {
    return machine;
  }

  public RandomGenerator random() {
    return random;
  }

  public PeerMetrics metrics() {
    return metrics;
  }

  public PeerClock clock() {
    return clock;
  }

  /** The time at which the current turn began. */
  public long nowNanos() {
    return clock.nowNanos();
  }

  /** The wall clock, on which no safety may depend. */
  public long wallMillis() {
    return settings.periods().wallMillis().getAsLong();
  }

  /** The command as this peer proposes it. */
  public byte[] encode(Command command) {
    return CommandCodec.encode(command, wallMillis());
  }

  /** The last command, or the snapshot, that the local state contains. */
  public long appliedIndex() {
    return appliedIndex;
  }

  /**
   * The last entry of any kind that is applied. An index from another peer may be compared only
   * with this one, because that peer's snapshot may end with an entry that is no command.
   */
  public long reachedIndex() {
    return node().core().appliedIndex();
  }

  public void setApplied(long index) {
    appliedIndex = index;
  }

  /** How long ago an entry was applied, at least, as far as this peer remembers. */
  public long millisSince(long index) {
    return clock.millisSince(index);
  }

  public void setLeadership(Role newRole, long newTerm, @Nullable PeerId newLeader) {
    established = established && newRole == Role.LEADER && newTerm == term;
    ready = ready && established;
    role = newRole;
    term = newTerm;
    leader = newLeader;
    renewLeaderHint();
  }

  /** The leader, or its address, may have changed. */
  public void renewLeaderHint() {
    leaderHint = null;
    findLeaderHint();
  }

  /** A leader may be known before the configuration that says where clients reach it. */
  public void findLeaderHint() {
    if (leader != null && leaderHint == null) {
      Member member = node().core().configuration().members().get(leader);
      leaderHint =
          member == null ? null : new LeaderHint(member.id().toString(), member.clientAddress());
    }
  }

  /** The number that the cluster drew, once it is committed: until then it may be replaced. */
  public long founding() {
    RaftCore core = node().core();
    return core.configurationAt(core.commitIndex()).configuration().founding();
  }

  /** Whether this peer takes part: it may wait to be added, or have been removed. */
  public boolean isMember() {
    return ready || node().core().configuration().members().containsKey(self);
  }

  /** Whether it was a member once and never will be again. */
  public boolean isRemoved() {
    return node().core().configuration().retired().contains(self);
  }

  public void setEstablished() {
    established = true;
  }

  public void setReady() {
    ready = true;
  }

  public Role role() {
    return role;
  }

  public long term() {
    return term;
  }

  public @Nullable PeerId leader() {
    return leader;
  }

  /** Whether this peer leads and has applied an entry of its own term. */
  public boolean isEstablished() {
    return established;
  }

  /** Whether this peer serves as leader: it is established, and has the minimum feature level. */
  public boolean isReady() {
    return ready;
  }

  public PeerId self() {
    return self;
  }

  public boolean isSelf(PeerId peer) {
    return peer.equals(self);
  }

  /** The leader, for clients; null if it or its address is unknown. */
  public @Nullable LeaderHint leaderHint() {
    return leaderHint;
  }

  /** The node got a request that its next turn must handle. */
  public void noteNodeAsked() {
    nodeAsked = true;
  }

  public void clearNodeAsked() {
    nodeAsked = false;
  }

  public boolean isNodeAsked() {
    return nodeAsked;
  }
}
