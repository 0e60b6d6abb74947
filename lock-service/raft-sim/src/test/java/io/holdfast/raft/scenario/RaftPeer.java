package io.holdfast.raft.scenario;

import io.holdfast.raft.EntryId;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.Role;
import io.holdfast.raft.driver.CatchUp;
import io.holdfast.raft.driver.NodeListener;
import io.holdfast.raft.driver.RaftNode;
import io.holdfast.raft.sim.ModelDisk;
import io.holdfast.raft.sim.PeerNetwork;
import io.holdfast.raft.sim.SimPeer;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A peer that runs a bare node over a {@link ChainMachine}. */
final class RaftPeer extends SimPeer {
  private final List<CatchUp> catchUps = new ArrayList<>();
  private final SimWorld world;
  private final ModelDisk disk;

  /** The state after each entry, as the first peer that applied it had it. */
  private final TreeMap<Long, Long> chains;

  private final int snapshotPadding;
  private @Nullable RaftNode<Long> node;
  private @Nullable ChainMachine machine;
  private long restores;

  RaftPeer(
      SimWorld world,
      PeerNetwork network,
      Watcher watcher,
      Parts parts,
      ModelDisk disk,
      TreeMap<Long, Long> chains,
      int snapshotPadding) {
    super(world, network, watcher, parts);
    this.world = world;
    this.disk = disk;
    this.chains = chains;
    this.snapshotPadding = snapshotPadding;
  }

  @Override
  protected Program install(Machine on) {
    health().fail(false);
    ChainMachine fresh = new ChainMachine(snapshotPadding);
    RaftNode<Long> started = on.node(fresh, new Compared());
    machine = fresh;
    node = started;
    return new Program(started, started);
  }

  @Override
  public RaftNode<Long> node() {
    if (node == null || !isUp()) {
      throw new AssertionError(id() + " is down");
    }
    return node;
  }

  List<CatchUp> catchUps() {
    return catchUps;
  }

  ChainMachine machine() {
    if (machine == null || !isUp()) {
      throw new AssertionError(id() + " is down");
    }
    return machine;
  }

  boolean isLeader() {
    return isUp() && core().role() == Role.LEADER;
  }

  /** How often a snapshot replaced the state machine, restarts included. */
  long restores() {
    return restores;
  }

  /** A crash after which the first {@code kept} of the batches that were not synced are there. */
  void crashKeeping(int kept) {
    disk.keepAtNextCrash(kept);
    crash();
  }

  /** Each write fails until the peer is started again. */
  void failWrites() {
    health().fail(true);
  }

  void pauseMillis(long millis) {
    pauseUntil(world.now() + millis * 1_000_000);
  }

  /** From now on this peer's monotonic clock runs at another rate. */
  void clockRate(double rate) {
    clock().setRate(world.now(), Math.round((rate - 1) * 1_000_000));
    clockChanged();
  }

  /** This peer's monotonic clock jumps forward. */
  void clockJumpMillis(long millis) {
    clock().jump(world.now(), millis * 1_000_000);
    clockChanged();
  }

  /** Payload bytes of the stored log. */
  long logBytes() {
    return image().read(image().head().index() + 1, Long.MAX_VALUE).stream()
        .mapToLong(entry -> entry.payload().length)
        .sum();
  }

  /** Flips a bit in the newest stored snapshot. */
  void corruptSnapshot() {
    byte[] bytes =
        Optional.ofNullable(image().snapshotBytes(image().newestSnapshot().orElseThrow().id()))
            .orElseThrow();
    bytes[0] ^= 1;
  }

  /** Compares the state with that of the others after every entry and every snapshot. */
  private final class Compared implements NodeListener<Long> {
    @Override
    public void catchingUp(CatchUp progress) {
      catchUps.add(progress);
    }

    @Override
    public void applied(EntryId id, Long result) {
      chains.putIfAbsent(id.index(), machine().chain());
      compare(id);
    }

    @Override
    public void restored(EntryId snapshotLast) {
      restores++;
      compare(snapshotLast);
    }

    private void compare(EntryId id) {
      if (chains.floorEntry(id.index()).getValue() != machine().chain()) {
        world.violate("I15", id() + " has another state than others had after entry " + id);
      }
    }

    @Override
    public void leaderReady(long term, long nowNanos) {
      if (!isLeader() || core().currentTerm() != term) {
        world.violate("I1", id() + " is ready for term " + term + ", which it does not lead");
      }
    }

    @Override
    public void roleChanged(Role role, long term, Optional<PeerId> leader) {}

    @Override
    public void applicationMessage(PeerId from, byte[] payload) {}

    @Override
    public void degraded(String reason) {}
  }
}
