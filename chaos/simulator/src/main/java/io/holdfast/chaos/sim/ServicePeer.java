package io.holdfast.chaos.sim;

import io.holdfast.locks.CommandResult;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.driver.ForwardingListener;
import io.holdfast.raft.driver.NodeListener;
import io.holdfast.raft.driver.RaftNode;
import io.holdfast.raft.sim.DiskBackend;
import io.holdfast.raft.sim.PeerNetwork;
import io.holdfast.raft.sim.RaftInvariants;
import io.holdfast.raft.sim.SimPeer;
import io.holdfast.raft.sim.SimWorld;
import io.holdfast.service.PeerService;
import io.holdfast.service.PeerServiceSettings;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A peer that runs the whole lock service. */
final class ServicePeer extends SimPeer {
  private final SimWorld world;
  private final RaftInvariants invariants;
  private final LockTruth truth;
  private final PeerServiceSettings settings;
  private final DiskBackend disk;
  private @Nullable PeerService service;
  private @Nullable LockStateMachine machine;
  private boolean endsTurnsEarly;
  private boolean stopping;

  ServicePeer(
      SimWorld world,
      PeerNetwork network,
      RaftInvariants invariants,
      LockTruth truth,
      Parts parts,
      PeerServiceSettings settings) {
    super(world, network, invariants, parts);
    this.world = world;
    this.invariants = invariants;
    this.truth = truth;
    this.settings = settings;
    this.disk = parts.disk();
  }

  @Override
  protected Program install(Machine on) {
    LockStateMachine locks = new LockStateMachine();
    PeerService serving = new PeerService(id(), settings, locks, on.random());
    RaftNode<CommandResult> node = on.node(locks, new Judged(serving.listener()));
    serving.bind(node);
    if (endsTurnsEarly) {
      RandomGenerator random = on.random();
      node.endTurnsWhen(() -> random.nextInt(3) != 0);
    }
    stopping = false;
    service = serving;
    machine = locks;
    return new Program(node, serving);
  }

  /** From the next start on, most turns leave requests and entries to the following one. */
  void endTurnsEarly() {
    endsTurnsEarly = true;
  }

  /** The first step of a graceful stop. */
  void beginStop() {
    stopping = true;
    boolean unused =
        node()
            .execute(
                () -> {
                  service().beginStop();
                  node().beginClose();
                });
  }

  boolean isStopping() {
    return stopping;
  }

  /** Its disk, in a run on the real storage. */
  VolumeDisk volume() {
    return (VolumeDisk) disk;
  }

  String clientAddress() {
    return member().clientAddress();
  }

  PeerService service() {
    return running(service);
  }

  LockStateMachine machine() {
    return running(machine);
  }

  private <T> T running(@Nullable T part) {
    if (part == null || !isUp()) {
      throw new IllegalStateException(id() + " is down");
    }
    return part;
  }

  /** Compares the results of the state machine with those of other peers. */
  private final class Judged extends ForwardingListener<CommandResult> {
    private Judged(NodeListener<CommandResult> next) {
      super(next);
    }

    @Override
    public void applied(EntryId entry, CommandResult result) {
      truth.applied(ServicePeer.this, entry, result, invariants.payload(entry));
      checkLevel();
      super.applied(entry, result);
    }

    @Override
    public void restored(EntryId snapshotLast) {
      truth.restored(ServicePeer.this, snapshotLast);
      checkLevel();
      super.restored(snapshotLast);
    }

    /** What only a newer program can read waits until every member runs it. */
    private void checkLevel() {
      Configuration members = core().configuration();
      boolean isNewer =
          machine().level() > featureLevel() || (featureLevel() == 0 && members.founding() != 0);
      if (isNewer && members.members().containsKey(id())) {
        world.violate("versions", id() + " is sent data that its version cannot read");
      }
    }
  }
}
