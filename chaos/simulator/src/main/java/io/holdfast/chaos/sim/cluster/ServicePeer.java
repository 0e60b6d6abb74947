package io.holdfast.chaos.sim.cluster;

import io.holdfast.chaos.sim.plan.Sizes;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.driver.EventLoop;
import io.holdfast.raft.driver.ForwardingListener;
import io.holdfast.raft.driver.NodeListener;
import io.holdfast.raft.driver.RaftNode;
import io.holdfast.raft.sim.DiskBackend;
import io.holdfast.raft.sim.PeerNetwork;
import io.holdfast.raft.sim.RaftInvariants;
import io.holdfast.raft.sim.SimPeer;
import io.holdfast.raft.sim.SimWorld;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.service.PeerService;
import io.holdfast.service.settings.PeerServiceSettings;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A peer that runs the whole lock service. */
public final class ServicePeer extends SimPeer {
  /**
   * Turns in a row without sleep or a new entry: 50 ms, more than any backlog of requests needs.
   */
  private static final int BUSY_TURNS_MAX = 2_500;

  private final SimWorld world;
  private final RaftInvariants invariants;
  private final List<Listener> listeners;
  private final DiskBackend disk;
  private PeerServiceSettings settings;
  private @Nullable PeerService service;
  private @Nullable LockStateMachine machine;
  private Sizes sizes = Sizes.PRODUCTION;
  private boolean endsTurnsEarly;
  private boolean stopping;
  private boolean diskFull;

  ServicePeer(
      SimWorld world,
      PeerNetwork network,
      RaftInvariants invariants,
      List<Listener> listeners,
      Parts parts,
      PeerServiceSettings settings) {
    super(world, network, invariants, parts);
    this.world = world;
    this.invariants = invariants;
    this.listeners = listeners;
    this.settings = settings;
    this.disk = parts.disk();
  }

  @Override
  protected Program install(Machine on) {
    LockStateMachine locks = new LockStateMachine(sizes.machine());
    PeerService serving = new PeerService(id(), settings, locks, on.random(), sizes);
    RaftNode<CommandResult> node = on.node(locks, new Observed(serving.listener()));
    serving.bind(node);
    if (endsTurnsEarly) {
      RandomGenerator random = on.random();
      node.endTurnsWhen(() -> random.nextInt(3) != 0);
    }
    stopping = false;
    service = serving;
    machine = locks;
    return new Program(node, new WatchedLoop(serving));
  }

  /** Writes this to the empty disk of a peer that has not started yet. */
  void prepareDisk(LogStorage.Batch batch) {
    disk.prepare(batch);
  }

  /** From the next start on, most turns leave requests and entries to the following one. */
  void endTurnsEarly() {
    endsTurnsEarly = true;
  }

  /** From the next start on. */
  void setSizes(Sizes value) {
    sizes = value;
  }

  /** Changes {@code lock.overtake-pause-millis}, from the next start on. */
  public void setOvertakePause(long millis) {
    settings = settings.withTimes(settings.times().withOvertakePauseMillis(millis));
  }

  /** The first step of a graceful stop. */
  public void beginStop() {
    stopping = true;
    boolean unused =
        node()
            .execute(
                () -> {
                  service().beginStop();
                  node().beginClose();
                });
  }

  public boolean isStopping() {
    return stopping;
  }

  /** Tells the service, as a server does that watches its free space. */
  public void setDiskFull(boolean full) {
    diskFull = full;
    if (isUp()) {
      service().refuseGrowth(full ? Optional.of("the disk is full") : Optional.empty());
    }
  }

  public boolean isDiskFull() {
    return diskFull;
  }

  /** Its disk, in a run on the real storage. */
  public VolumeDisk volume() {
    return (VolumeDisk) disk;
  }

  public String clientAddress() {
    return member().clientAddress();
  }

  public PeerService service() {
    return running(service);
  }

  public LockStateMachine machine() {
    return running(machine);
  }

  private <T> T running(@Nullable T part) {
    if (part == null || !isUp()) {
      throw new IllegalStateException(id() + " is down");
    }
    return part;
  }

  /** Learns what the state machine of a peer does. */
  public interface Listener {
    /**
     * @param command null for an entry of Raft's own
     */
    default void applied(
        ServicePeer peer, EntryId id, CommandResult result, byte @Nullable [] command) {}

    default void restored(ServicePeer peer, EntryId last) {}
  }

  /** A loop that never sleeps has a timer that is due and does not fire. */
  private final class WatchedLoop implements EventLoop {
    private final EventLoop loop;
    private long appliedIndex;
    private int busyTurns;

    private WatchedLoop(EventLoop loop) {
      this.loop = loop;
    }

    @Override
    public void turn(long nowNanos) {
      loop.turn(nowNanos);
      boolean spins = loop.nextWakeNanos() - nowNanos <= 0 && core().appliedIndex() == appliedIndex;
      appliedIndex = core().appliedIndex();
      busyTurns = spins ? busyTurns + 1 : 0;
      if (busyTurns > BUSY_TURNS_MAX) {
        world.violate("I17", "the event loop of " + id() + " never sleeps");
      }
    }

    @Override
    public long nextWakeNanos() {
      return loop.nextWakeNanos();
    }

    @Override
    public void onWork(Runnable wakeUp) {
      loop.onWork(wakeUp);
    }
  }

  private final class Observed extends ForwardingListener<CommandResult> {
    private Observed(NodeListener<CommandResult> next) {
      super(next);
    }

    @Override
    public void applied(EntryId entry, CommandResult result) {
      byte[] command = invariants.payload(entry);
      listeners.forEach(it -> it.applied(ServicePeer.this, entry, result, command));
      super.applied(entry, result);
    }

    @Override
    public void restored(EntryId snapshotLast) {
      listeners.forEach(it -> it.restored(ServicePeer.this, snapshotLast));
      super.restored(snapshotLast);
    }
  }
}
