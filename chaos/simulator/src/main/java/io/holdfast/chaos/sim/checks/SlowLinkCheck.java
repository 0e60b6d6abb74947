package io.holdfast.chaos.sim.checks;

import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.SlowLink;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.sim.PeerNetwork;
import io.holdfast.raft.sim.SimWorld;
import java.util.Objects;

/**
 * A follower catches up while its link is slow. It is sent at most 1.3 times the bytes that it
 * lacks, in 1.3 times the time of a TCP copy plus two election timeouts, and keeps its leader.
 */
public final class SlowLinkCheck {
  public static final String NAME = "slow-link";

  private final SimWorld world;
  private final PeerNetwork network;
  private final SlowLink link;
  private final ServicePeer leader;
  private final ServicePeer follower;
  private final long startNanos;
  private long lackedBytes;
  private long countedIndex;
  private long lostBytes;
  private boolean follows;

  /** Begins as the follower returns. */
  public SlowLinkCheck(
      SimWorld world,
      PeerNetwork network,
      SlowLink link,
      ServicePeer leader,
      ServicePeer follower) {
    this.world = world;
    this.network = network;
    this.link = link;
    this.leader = leader;
    this.follower = follower;
    startNanos = world.now();
    countedIndex = follower.core().lastEntry().index();
    if (countedIndex < leader.core().firstEntryPosition().index()) {
      SnapshotDescriptor snapshot = leader.core().snapshot().orElseThrow();
      lackedBytes = snapshot.id().sizeBytes();
      countedIndex = snapshot.last().index();
    }
    world.coverage().mark(lackedBytes > 0 ? "slow link: snapshot" : "slow link: log");
    countNewEntries();
  }

  private void countNewEntries() {
    while (countedIndex < leader.core().durableIndex()) {
      lackedBytes += Objects.requireNonNull(leader.image().entry(++countedIndex)).payload().length;
    }
  }

  private long carriedBytes() {
    return network.carriedBytes(leader.id(), follower.id());
  }

  public boolean isHalfway() {
    return 2 * carriedBytes() >= lackedBytes;
  }

  /** What was in flight may be sent again: at most what the link carries in an election timeout. */
  public void interrupted() {
    world.coverage().mark("slow link: interrupted");
    lostBytes = Math.min(lackedBytes, link.bytesIn(timing().electionTimeoutMaxMillis()));
  }

  private Timing timing() {
    return link.plan().node().timing();
  }

  /** The time within which the follower must catch up. */
  public long millisMax() {
    long copyMillis =
        link.copyMillis(lackedBytes) + (lostBytes > 0 ? link.copyMillis(lostBytes) : 0);
    return copyMillis * 13 / 10 + 2 * timing().electionTimeoutMaxMillis();
  }

  /** Call it after each event, until the follower has caught up. */
  public void check() {
    countNewEntries();
    long millis = (world.now() - startNanos) / 1_000_000;
    boolean followed = follows;
    follows = follower.core().leader().isPresent();
    if (carriedBytes() > lackedBytes * 13 / 10 + lostBytes) {
      violate("was sent " + carriedBytes());
    } else if (millis > millisMax()) {
      violate("is behind after " + millis + " ms");
    } else if (!leader.isReadyLeader() || (followed && !follows)) {
      violate("lost its leader after " + millis + " ms");
    }
  }

  private void violate(String what) {
    world.violate(NAME, follower.id() + " lacked " + lackedBytes + " bytes, and " + what);
  }
}
