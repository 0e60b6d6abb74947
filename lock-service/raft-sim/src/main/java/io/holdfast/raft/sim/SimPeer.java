package io.holdfast.raft.sim;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.core.ListedAddresses;
import io.holdfast.raft.core.RaftCore;
import io.holdfast.raft.core.Role;
import io.holdfast.raft.driver.EventLoop;
import io.holdfast.raft.driver.ForwardingListener;
import io.holdfast.raft.driver.NodeListener;
import io.holdfast.raft.driver.RaftNode;
import io.holdfast.raft.driver.RaftNodeSettings;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.raft.spi.StateMachine;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.raft.spi.Transport;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One peer. Its disk and its clock survive a crash, its process does not. A subclass decides what
 * the process runs.
 */
public abstract class SimPeer {
  private static final long WAKE_NANOS = 20_000;

  /**
   * The parts of a peer.
   *
   * @param clock shows the time of its machine
   */
  public record Parts(
      Member member,
      RaftNodeSettings node,
      DiskBackend disk,
      SimStorage.Health health,
      PeerClock clock) {}

  /** Sees the events of peers, for the invariants. */
  public interface Watcher {
    /** Ignores all events. */
    Watcher NONE = new Watcher() {};

    default void started(SimPeer peer) {}

    default void turned(SimPeer peer) {}

    default void persisting(SimPeer peer, LogStorage.Batch batch) {}

    default void applied(SimPeer peer, EntryId id) {}

    /** An empty disk took the place of this one. */
    default void storeLost(SimPeer peer, DiskImage lost) {}

    default void restored(SimPeer peer, EntryId last) {}

    default void roleChanged(SimPeer peer, Role role, long term, Optional<PeerId> leader) {}
  }

  /**
   * The event loop and the parts of one process.
   *
   * @param loop the node itself, or a layer that wraps it
   */
  public record Program(RaftNode<?> node, EventLoop loop) {}

  private final SimWorld world;
  private final PeerNetwork network;
  private final Watcher watcher;
  private final Parts parts;
  private final RandomGenerator random;
  private RaftNodeSettings settings;
  private Member member;
  private @Nullable Life life;
  private @Nullable String damaged;
  private long pausedUntilNanos;
  private int lives;

  /** One life of the process. */
  private static final class Life {
    private final Program program;
    private final SimStorage storage;
    private EventQueue.@Nullable Planned planned;
    private long plannedNanos = Long.MAX_VALUE;
    private @Nullable String degraded;

    private Life(Program program, SimStorage storage) {
      this.program = program;
      this.storage = storage;
    }
  }

  /** The parts of the machine that a starting process finds. */
  public final class Machine {
    private @Nullable SimStorage storage;

    private Machine() {}

    private LogStorage storage() {
      SimStorage opened =
          new SimStorage(
              world,
              parts.disk(),
              parts.health(),
              split(),
              batch -> watcher.persisting(SimPeer.this, batch));
      storage = opened;
      return opened;
    }

    private Transport transport() {
      return network.open(id(), lives);
    }

    /** A separate random source for each caller. */
    public RandomGenerator random() {
      return split();
    }

    /**
     * The node of this life, on its disk and network. Made once.
     *
     * @param listener told after the invariants
     */
    public <R> RaftNode<R> node(StateMachine<R> machine, NodeListener<R> listener) {
      return new RaftNode<>(
          settings, storage(), transport(), machine, random(), new Listening<>(listener));
    }
  }

  protected SimPeer(SimWorld world, PeerNetwork network, Watcher watcher, Parts parts) {
    this.world = world;
    this.network = network;
    this.watcher = watcher;
    this.parts = parts;
    this.settings = parts.node();
    this.member = parts.member();
    network.place(member);
    this.random = world.random().of("peer", parts.member().id().value());
  }

  /**
   * How long after new work the loop runs. Work that arrives within this time shares a turn, as on
   * a thread that must wake up first.
   */
  protected long wakeNanos() {
    return WAKE_NANOS;
  }

  /** Builds what the process runs; called at every start. */
  protected abstract Program install(Machine machine);

  /** Starts the process; a peer whose data is damaged stays down. */
  public final void start() {
    if (life != null) {
      throw new IllegalStateException(id() + " is up");
    }
    lives++;
    world.note(id(), () -> "starts, life " + lives);
    Machine machine = new Machine();
    Program program = install(machine);
    Life begun = new Life(program, Objects.requireNonNull(machine.storage));
    life = begun;
    try {
      program.node().start(localNow());
    } catch (StorageException refused) {
      world.note(id(), () -> "refuses its data: " + refused.getMessage());
      world.coverage().mark("disk: damaged data refused");
      damaged = refused.getMessage();
      if (!parts.disk().isDamaged()) {
        world.violate("storage", id() + " rejects intact data: " + refused.getMessage());
      }
      life = null;
      network.died(id());
      return;
    }
    watcher.started(this);
    program.loop().onWork(() -> plan(begun, world.now() + wakeNanos()));
    plan(begun, world.now());
  }

  /** The highest feature level that its program knows. */
  public final int featureLevel() {
    return settings.featureLevel();
  }

  private RandomGenerator split() {
    return new SplittableRandom(random.nextLong());
  }

  private long localNow() {
    return parts.clock().local(world.now());
  }

  /** Plans the next turn, unless an earlier one is planned. */
  private void plan(Life of, long atNanos) {
    long at = Math.max(atNanos, pausedUntilNanos);
    if (at >= of.plannedNanos || life != of) {
      return;
    }
    if (of.planned != null) {
      of.planned.cancel();
    }
    of.plannedNanos = at;
    of.planned = world.at(at, () -> turn(of));
  }

  private void turn(Life of) {
    of.planned = null;
    of.plannedNanos = Long.MAX_VALUE;
    if (life != of) {
      return;
    }
    if (world.now() < pausedUntilNanos) {
      plan(of, pausedUntilNanos);
      return;
    }
    EventLoop loop = of.program.loop();
    loop.turn(localNow());
    watcher.turned(this);
    long wake = parts.clock().world(loop.nextWakeNanos());
    plan(of, Math.max(wake, world.now() + wakeNanos()));
  }

  /** Ends the process like kill -9 or a power cut: unsynced writes may be lost. */
  public final void crash() {
    Life ended = life;
    if (ended == null) {
      return;
    }
    world.note(id(), () -> "crashes");
    life = null;
    if (ended.planned != null) {
      ended.planned.cancel();
    }
    ended.storage.crash(random);
    pausedUntilNanos = 0;
    network.died(id());
  }

  public final void pauseUntil(long nanos) {
    pausedUntilNanos = Math.max(pausedUntilNanos, nanos);
  }

  /** Resumes a paused process. */
  public final void resume() {
    pausedUntilNanos = world.now();
    Life here = life;
    if (here != null && here.planned != null) {
      here.planned.cancel();
      here.planned = null;
      here.plannedNanos = Long.MAX_VALUE;
    }
    if (here != null) {
      plan(here, world.now());
    }
  }

  /** The clock changed: plans the next turn again by the new time. */
  public final void clockChanged() {
    Life here = life;
    if (here != null && world.now() >= pausedUntilNanos) {
      plan(here, world.now());
    }
  }

  /** Changes a stored bit of a stopped peer. */
  public final void flipBit() {
    if (life == null && parts.disk().flipBit(random)) {
      world.coverage().mark("disk: bit flipped");
    }
  }

  /** Damages a file of a stopped peer. */
  public final void damageFile() {
    parts.disk().damageFile(random);
  }

  /** See {@link DiskBackend#damageCopiesOfFiles}. */
  public final void damageCopiesOfFiles() {
    parts.disk().damageCopiesOfFiles(random);
  }

  /** Changes the settings of the process from its next start on. */
  public final void configure(RaftNodeSettings next) {
    settings = next;
  }

  /**
   * Copies the disk.
   *
   * @return puts the copy in the place of the stopped peer's disk
   */
  public final Runnable copyDisk() {
    Runnable copy = parts.disk().copy();
    return () -> {
      if (life != null) {
        throw new IllegalStateException(id() + " is up");
      }
      world.note(id(), () -> "has its disk rolled back");
      DiskImage later = new DiskImage(parts.disk().image());
      copy.run();
      watcher.storeLost(this, later);
    };
  }

  /** A second process starts on the directory of this one. */
  public final void startSecondProcess() {
    if (life != null && !parts.disk().refusesSecondProcess()) {
      world.violate("storage", id() + " shares its directory with a second process");
    }
  }

  /**
   * Puts a copy of another peer's data in the place of a stopped peer's, whose own is lost.
   *
   * @return whether it is there; a model of a disk does not say whose it is
   */
  public final boolean copyDiskOf(SimPeer other) {
    return life == null && parts.disk().copyFrom(other.parts.disk());
  }

  /** Writes what a restore has made of a backup to the empty disk of a stopped peer. */
  public final void restoreBackup(
      SnapshotDescriptor snapshot, byte[] state, LogStorage.Batch first) {
    parts.disk().prepare(snapshot, state, first);
  }

  /** Whether a bit of its disk was changed: it may refuse its data at any time. */
  public final boolean hasDamagedDisk() {
    return parts.disk().isDamaged();
  }

  /** Puts an empty disk in the place of a stopped peer's. */
  public final void loseStore() {
    if (life != null) {
      throw new IllegalStateException(id() + " is up");
    }
    world.note(id(), () -> "loses its store");
    damaged = null;
    watcher.storeLost(this, parts.disk().replace());
  }

  public final PeerId id() {
    return parts.member().id();
  }

  public final Member member() {
    return member;
  }

  /** Takes a stopped peer, with its disk, to another address. */
  public final void relocate(String peerAddress) {
    if (life != null) {
      throw new IllegalStateException(id() + " is up");
    }
    world.note(id(), () -> "is now at " + peerAddress);
    member = member.withAddresses(peerAddress, member.clientAddress());
    network.place(member);
  }

  /** Changes the addresses that the peer finds in its settings when it starts. */
  public final void list(ListedAddresses listed) {
    settings = settings.withListed(listed);
  }

  public final PeerClock clock() {
    return parts.clock();
  }

  public final SimStorage.Health health() {
    return parts.health();
  }

  public final Configuration initialConfiguration() {
    return settings.initialConfiguration();
  }

  /** What is durable. */
  public final DiskImage image() {
    return parts.disk().image();
  }

  public final boolean isUp() {
    return life != null;
  }

  public final boolean isPaused() {
    return world.now() < pausedUntilNanos;
  }

  /** When its pause ends, or ended last. */
  public final long pausedUntilNanos() {
    return pausedUntilNanos;
  }

  /** Why its data was refused; a damaged peer never starts again. */
  public final Optional<String> damaged() {
    return Optional.ofNullable(damaged);
  }

  /** Why it is degraded in this life, if it is. */
  public final Optional<String> degraded() {
    return life == null ? Optional.empty() : Optional.ofNullable(life.degraded);
  }

  /** Whether only a restart can bring it back, even if it does not know yet. */
  public final boolean needsRestart() {
    return life != null && (life.degraded != null || life.storage.hasFailed());
  }

  /** How often the process was started. */
  public final int lives() {
    return lives;
  }

  private Life life() {
    if (life == null) {
      throw new IllegalStateException(id() + " is down");
    }
    return life;
  }

  public RaftNode<?> node() {
    return life().program.node();
  }

  public final RaftCore core() {
    return node().core();
  }

  public final boolean isReadyLeader() {
    return life != null && core().role() == Role.LEADER && core().isLeaderReady();
  }

  /** Tells the invariants first, then the next listener. */
  private final class Listening<R> extends ForwardingListener<R> {
    private Listening(NodeListener<R> next) {
      super(next);
    }

    @Override
    public void applied(EntryId entry, R result) {
      watcher.applied(SimPeer.this, entry);
      super.applied(entry, result);
    }

    @Override
    public void roleChanged(Role role, long term, Optional<PeerId> leader) {
      world.note(id(), () -> role + " term=" + term + " leader=" + leader);
      watcher.roleChanged(SimPeer.this, role, term, leader);
      super.roleChanged(role, term, leader);
    }

    @Override
    public void leaderReady(long term, long nowNanos) {
      world.note(id(), () -> "leads term " + term + " and is ready");
      world.coverage().mark("election: leader ready");
      super.leaderReady(term, nowNanos);
    }

    @Override
    public void restored(EntryId snapshotLast) {
      world.note(id(), () -> "restored a snapshot up to " + snapshotLast);
      watcher.restored(SimPeer.this, snapshotLast);
      super.restored(snapshotLast);
    }

    @Override
    public void degraded(String reason) {
      world.note(id(), () -> "steps aside: " + reason);
      world.coverage().mark("disk: degraded peer");
      life().degraded = reason;
      if (!reason.contains("simulated") && !parts.disk().isDamaged()) {
        world.violate(
            "I17", id() + " stopped participating although its disk is healthy: " + reason);
      }
      super.degraded(reason);
    }

    @Override
    public void stalled(long gapNanos) {
      world.coverage().mark("pause: peer noticed that it stood still");
      super.stalled(gapNanos);
    }
  }
}
