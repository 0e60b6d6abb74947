package io.holdfast.chaos.sim;

import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.checks.ReplicaCheck;
import io.holdfast.chaos.sim.checks.SlowLinkCheck;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.DirectClient;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.SimOptions;
import io.holdfast.chaos.sim.plan.SlowLink;
import io.holdfast.raft.sim.SimWorld;
import java.util.List;
import java.util.Set;

/**
 * One run of the attack {@code links}: a follower misses many writes, and returns over a {@link
 * SlowLink} that stays slow. Unless the quorum needs the follower, writes continue, and must not
 * wait for it. In some runs the leader dies halfway through, or the follower's disk has no room.
 * Half of the runs have {@link FaultChains} instead.
 */
final class LinksRun {
  private static final long BOOTSTRAP_MILLIS_MAX = 20_000;
  private static final long TTL_MILLIS = 600_000;
  private static final String METADATA = "m".repeat(480);
  private static final int BATCH_WRITES = 250;
  private static final long WRITE_EVERY_MILLIS = 200;
  private static final long WRITE_MILLIS_MAX = 100;
  private static final long INTERRUPTION_MILLIS = 60;
  private static final long NO_ROOM_MILLIS = 3_000;

  private final SimWorld world;
  private final Stepper time;
  private final SlowLink link;
  private final Cluster cluster;
  private final ReplicaCheck replicas;
  private int writes;
  private int written;

  private LinksRun(long seed, SimOptions options) {
    world = new SimWorld(seed, options.tracing());
    time = new Stepper(world);
    link = SlowLink.draw(world.random(), options);
    cluster = Cluster.withDefaultLimits(world, link.plan());
    replicas = new ReplicaCheck(world, true);
  }

  static SimOutcome run(long seed, SimOptions options) {
    LinksRun run = new LinksRun(seed, options);
    SimRun.play(run.world, run::live, () -> {});
    return SimOutcome.withoutHistories(
        seed, options, run.world, run.cluster, 0, Set.of(), List.of(run.link.toString()));
  }

  private void live() {
    if (!Liveness.bootstraps(time, cluster, BOOTSTRAP_MILLIS_MAX) || !time.pass(1_000)) {
      return;
    }
    ServicePeer leader = cluster.leader().orElseThrow();
    if (!link.chains()) {
      catchUp(leader);
    } else if (new FaultChains(world, time, cluster, link.plan().node().timing()).play(leader)) {
      Liveness.everyPeerServes(world, time, cluster::peers);
    }
    cluster.peers().stream().filter(ServicePeer::isUp).forEach(replicas::checkState);
  }

  private void catchUp(ServicePeer leader) {
    List<ServicePeer> followers = cluster.peers().stream().filter(it -> it != leader).toList();
    ServicePeer slow = followers.get(0);
    if (!missWrites(leader, slow)) {
      return;
    }
    for (ServicePeer peer : cluster.peers()) {
      cluster.network().setBandwidth(slow.id(), peer.id(), link.kilobits() * 1_000);
      cluster.network().setDistance(slow.id(), peer.id(), link.delayMillis() * 1_000_000);
    }
    world.note(slow.id(), () -> "returns over a slow link");
    cluster.healLinks();
    cluster.restart(slow);
    if (link.needed()) {
      world.coverage().mark("slow link: needed for the quorum");
      followers.subList(1, 1 + followers.size() / 2).forEach(cluster::crash);
    } else {
      world.afterMillis(
          link.plan().node().timing().electionTimeoutMinMillis(), () -> keepWriting(leader));
    }
    if (!link.needed() && world.random().of("leader-dies", 0).nextInt(4) == 0) {
      killHalfway(leader, slow);
    } else if (link.needed()
        && slow.core().lastEntry().index() < leader.core().firstEntryPosition().index()
        && world.random().of("no-room", 0).nextInt(4) == 0) {
      refuseSnapshotsAtFirst(leader, slow);
    } else if (catchesUp(leader, slow)) {
      Liveness.everyPeerServes(world, time, () -> List.of(leader, slow));
    }
  }

  private boolean missWrites(ServicePeer leader, ServicePeer slow) {
    if (link.killed()) {
      cluster.crash(slow);
    } else {
      cluster.cutOff(slow);
    }
    while (writes < link.missedWrites()) {
      write(leader, METADATA);
      if (writes % BATCH_WRITES == 0 && !time.pass(WRITE_EVERY_MILLIS)) {
        return false;
      }
    }
    return time.await(
            "liveness", BOOTSTRAP_MILLIS_MAX, () -> written == writes, () -> "writes failed")
        && time.pass(link.plan().node().timing().electionTimeoutMaxMillis());
  }

  private void write(ServicePeer leader, String metadata) {
    new DirectClient("")
        .send(
            leader,
            new Request.OpenSession("write-" + ++writes, TTL_MILLIS, metadata),
            reply -> written += reply instanceof Reply.SessionOpened ? 1 : 0);
  }

  private void keepWriting(ServicePeer leader) {
    write(leader, "");
    int due = writes;
    world.afterMillis(
        WRITE_MILLIS_MAX,
        () -> {
          if (written < due && leader.isUp()) {
            world.violate(SlowLinkCheck.NAME, "a write takes over " + WRITE_MILLIS_MAX + " ms");
          }
        });
    world.afterMillis(WRITE_EVERY_MILLIS, () -> keepWriting(leader));
  }

  /** The next leader has another snapshot, and may need the follower for its quorum. */
  private void killHalfway(ServicePeer leader, ServicePeer slow) {
    SlowLinkCheck check = new SlowLinkCheck(world, cluster.network(), link, leader, slow);
    while (!check.isHalfway() && world.violation().isEmpty() && world.stepOnce(Long.MAX_VALUE)) {
      check.check();
    }
    // Without the first session, the two snapshots differ from their start.
    long first = leader.machine().sessions().list(0, 1).get(0).id();
    new DirectClient("").send(leader, new Request.CloseSession(first), reply -> {});
    time.pass(WRITE_MILLIS_MAX);
    for (ServicePeer peer : cluster.peers()) {
      if (peer != leader && peer != slow) {
        boolean unused = peer.node().execute(peer.node()::compactLog);
      }
    }
    world.coverage().mark("slow link: leader killed");
    long goal = leader.core().commitIndex();
    cluster.crash(leader);
    time.await(
        "liveness",
        BOOTSTRAP_MILLIS_MAX + check.millisMax(),
        () -> slow.core().appliedIndex() > goal,
        () -> slow.id() + " does not catch up with the next leader");
  }

  /** Nothing is written meanwhile, so no newer snapshot replaces a transfer that is stuck. */
  private void refuseSnapshotsAtFirst(ServicePeer leader, ServicePeer slow) {
    SlowLinkCheck check = new SlowLinkCheck(world, cluster.network(), link, leader, slow);
    long goal = leader.core().commitIndex();
    slow.health().refuseSnapshots(1);
    world.afterMillis(NO_ROOM_MILLIS, () -> slow.health().refuseSnapshots(0));
    time.await(
        "liveness",
        BOOTSTRAP_MILLIS_MAX + check.millisMax(),
        () -> slow.core().appliedIndex() >= goal,
        () -> slow.id() + " does not catch up once its disk has room");
  }

  /** The follower must get what it missed, and then what was written meanwhile. */
  private boolean catchesUp(ServicePeer leader, ServicePeer slow) {
    SlowLinkCheck check = new SlowLinkCheck(world, cluster.network(), link, leader, slow);
    boolean interrupts = link.interrupted();
    for (int lap = 0; lap < 2; lap++) {
      long goal = leader.core().commitIndex();
      while (slow.core().appliedIndex() < goal
          && world.violation().isEmpty()
          && world.stepOnce(Long.MAX_VALUE)) {
        if (interrupts && check.isHalfway()) {
          interrupts = false;
          check.interrupted();
          cluster.cutOff(slow);
          world.afterMillis(INTERRUPTION_MILLIS, cluster::healLinks);
        }
        check.check();
      }
    }
    return world.violation().isEmpty();
  }
}
