package io.holdfast.chaos.sim.checks;

import io.holdfast.api.Limits;
import io.holdfast.chaos.sim.cluster.OldStore;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.raft.sim.SimWorld;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Compares every peer's results and state with those of the first peer that applied the entry. */
public final class ReplicaCheck implements ServicePeer.Listener {
  private static final int DIGEST_EVERY = 64;
  private static final int CHECK_EVERY = 16;
  private static final int SNAPSHOT_EVERY = 32;

  private final SimWorld world;
  private final Map<Long, CommandResult> results = new HashMap<>();
  private final Map<Long, String> digests = new HashMap<>();
  private final SnapshotCheck snapshots;

  /** Large states are checked less often, because that takes time linear in their size. */
  private final long sparseness;

  public ReplicaCheck(SimWorld world, boolean largeState) {
    this.world = world;
    this.snapshots = new SnapshotCheck(world);
    this.sparseness = largeState ? 16 : 1;
  }

  @Override
  public void applied(
      ServicePeer peer, EntryId id, CommandResult result, byte @Nullable [] command) {
    long index = id.index();
    if (command != null) {
      checkMinimumLevel(peer, id);
    }
    CommandResult known = results.putIfAbsent(index, result);
    if (known == null) {
      if (command != null) {
        snapshots.applied(peer.machine(), id, command, result, SNAPSHOT_EVERY * sparseness);
      }
      if (index % (CHECK_EVERY * sparseness) == 0) {
        checkMachine(peer);
      }
    } else if (!known.equals(result)) {
      world.violate(
          "I7", peer.id() + " got " + result + " from entry " + id + ", another got " + known);
    }
    if (index % (DIGEST_EVERY * sparseness) == 0) {
      compareDigest(peer, index);
    }
    checkLevel(peer);
  }

  /** Checks the whole state of a peer now. */
  public void checkState(ServicePeer peer) {
    checkMachine(peer);
    compareDigest(peer, peer.core().appliedIndex());
  }

  private void checkMachine(ServicePeer peer) {
    try {
      peer.machine().checkInvariants();
    } catch (IllegalStateException broken) {
      world.violate("I16", peer.id() + " has an inconsistent lock state: " + broken.getMessage());
    }
  }

  @Override
  public void restored(ServicePeer peer, EntryId last) {
    if (peer.image().newestSnapshot().filter(ReplicaCheck::hasSeveralChunks).isPresent()) {
      world.coverage().mark("snapshot: several production chunks loaded");
    }
    compareDigest(peer, last.index());
    checkLevel(peer);
  }

  private static boolean hasSeveralChunks(SnapshotDescriptor snapshot) {
    return snapshot.id().sizeBytes() > 2L * SnapshotPolicy.DEFAULT.chunkBytes();
  }

  private void compareDigest(ServicePeer peer, long index) {
    String digest = peer.machine().stateDigest();
    String known = digests.putIfAbsent(index, digest);
    if (known != null && !known.equals(digest)) {
      world.violate(
          "I15", peer.id() + " has a different state than other peers after entry " + index);
    }
  }

  /** Only an old store's commands run below the minimum level. */
  private void checkMinimumLevel(ServicePeer peer, EntryId id) {
    if (id.term() > OldStore.TERM && peer.machine().level() < Limits.FEATURE_LEVEL_MIN) {
      world.violate("versions", id + " is applied at feature level " + peer.machine().level());
    }
  }

  /** What only a newer program can read waits until every member runs it. */
  private void checkLevel(ServicePeer peer) {
    Configuration members = peer.core().configuration();
    boolean isNewer = peer.machine().level() > peer.featureLevel();
    if (isNewer && members.members().containsKey(peer.id())) {
      world.violate("versions", peer.id() + " is sent data that its version cannot read");
    }
  }
}
