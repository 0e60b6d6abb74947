package io.holdfast.chaos.sim;

import io.holdfast.chaos.sim.checks.MajorityCheck;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Publisher;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.faults.PeerFaults;
import io.holdfast.chaos.sim.plan.Failover.Outage;
import io.holdfast.chaos.sim.plan.FaultLengths;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * The runs of the attack {@code links} in which links and peers fail while they are in use, under
 * the {@link MajorityCheck}. A chain has up to three steps:
 *
 * <ol>
 *   <li>One peer fails, for 1 ms to 10 minutes, often under a stream of writes, or its uplink is
 *       narrower than a lasting load.
 *   <li>At the moment of its recovery, it or the leader fails again, usually briefly.
 *   <li>The largest minority of the others fails, so that the majority needs the first peer.
 * </ol>
 */
final class FaultChains {
  private static final long MILLI = 1_000_000;
  private static final int CHAINS = 3;
  private static final int STREAM_WRITES_MAX = 400;
  private static final long STREAM_EVERY_MILLIS = 8;

  /** After so long, Raft no longer takes the next slow leader for a sign that all are slow. */
  private static final int REST_SILENCES = 31;

  /** A peer that is stopping is not healthy yet when its fault ends, so there is no SIGTERM. */
  private static final Outage[] ANY = {
    Outage.KILL,
    Outage.PAUSE,
    Outage.DISK_HANG,
    Outage.CUT_FROM_PEERS,
    Outage.CUT_INBOUND,
    Outage.CUT_OUTBOUND,
    Outage.SLOW_INBOUND,
    Outage.SLOW_OUTBOUND,
    Outage.SLOW_BOTH_WAYS
  };

  /** These delay messages and lose none, so they mislead whatever measures a delay. */
  private static final Outage[] DELAYING = {
    Outage.PAUSE, Outage.DISK_HANG, Outage.DISK_HANG, Outage.SLOW_OUTBOUND
  };

  private static final Outage[] LOSING = {Outage.CUT_FROM_PEERS, Outage.CUT_INBOUND};

  private final SimWorld world;
  private final Stepper time;
  private final Cluster cluster;
  private final Timing timing;
  private final long boundMillis;
  private final Random random;
  private final Publisher holder = new Publisher("held");
  private final PeerFaults faults;
  private final MajorityCheck check;

  FaultChains(SimWorld world, Stepper time, Cluster cluster, Timing timing) {
    this.world = world;
    this.time = time;
    this.cluster = cluster;
    this.timing = timing;
    boundMillis = MajorityCheck.boundMillis(timing);
    random = new Random(world.random().of("fault-chains", 0).nextLong());
    faults = new PeerFaults(world, cluster, 0, holder);
    check = new MajorityCheck(world, cluster, timing, holder);
  }

  /** Returns whether the run is still clean. */
  boolean play(ServicePeer leader) {
    holder.acquire(leader, 4 * boundMillis);
    if (!time.await("liveness", boundMillis, holder::wasGranted, () -> "no grant")) {
      return false;
    }
    check.start();
    boolean clean = chain();
    for (int chain = 1; clean && chain < CHAINS; chain++) {
      clean = time.pass(REST_SILENCES * timing.silenceNanos() / MILLI) && chain();
    }
    return clean;
  }

  private boolean chain() {
    ServicePeer first = random.nextBoolean() ? leader() : anyPeer();
    if (!(random.nextInt(6) == 0 ? overloadUplink(first) : failUnderWrites(first))) {
      return false;
    }
    if (random.nextInt(4) != 0) {
      awaitRecovery(first);
      world.coverage().mark("majority: second fault at the recovery");
      ServicePeer second = random.nextInt(4) == 0 ? leader() : first;
      long millis = random.nextInt(4) == 0 ? anyMillis() : FaultLengths.briefMillis(random);
      if (!fail(List.of(second), outage(LOSING), millis)) {
        return false;
      }
    }
    List<ServicePeer> others = new ArrayList<>(cluster.peers());
    others.remove(first);
    Collections.shuffle(others, random);
    Outage last = SeededRandom.oneOf(random, Outage.KILL, Outage.PAUSE, Outage.CUT_FROM_PEERS);
    return time.pass(FaultLengths.briefMillis(random))
        && fail(others.subList(0, others.size() / 2), last, 2 * boundMillis);
  }

  private boolean failUnderWrites(ServicePeer peer) {
    if (random.nextInt(4) != 0) {
      for (int write = random.nextInt(STREAM_WRITES_MAX); write > 0; write--) {
        world.afterMillis(write * STREAM_EVERY_MILLIS, () -> holder.publish(leader(), 300));
      }
    }
    return fail(List.of(peer), outage(DELAYING), anyMillis());
  }

  private boolean overloadUplink(ServicePeer peer) {
    world.coverage().mark("majority: uplink narrower than a lasting load");
    long millis = FaultLengths.lastingMillis(random);
    faults.overloadUplink(peer, millis * MILLI, random);
    return passWithout(List.of(peer), millis);
  }

  /** Half of the time, one of those that are likely to matter. */
  private Outage outage(Outage[] preferred) {
    return SeededRandom.oneOf(random, random.nextBoolean() ? preferred : ANY);
  }

  private long anyMillis() {
    int tenth = random.nextInt(10);
    if (tenth == 0) {
      world.coverage().mark("majority: fault of minutes");
      return FaultLengths.longMillis(random);
    }
    return tenth < 3 ? FaultLengths.briefMillis(random) : FaultLengths.lastingMillis(random);
  }

  private boolean fail(List<ServicePeer> minority, Outage outage, long millis) {
    minority.forEach(peer -> faults.inflict(outage, peer, millis * MILLI, random));
    return passWithout(minority, millis);
  }

  private boolean passWithout(List<ServicePeer> minority, long millis) {
    check.failing(minority);
    boolean clean = time.pass(millis);
    check.failing(List.of());
    return clean;
  }

  /** Runs until the leader learns that the peer makes progress, or for an election timeout. */
  private void awaitRecovery(ServicePeer peer) {
    long matched = matchIndex(peer);
    long untilNanos = world.now() + timing.electionTimeoutMaxNanos();
    boolean stepped = true;
    while (stepped && matchIndex(peer) == matched && world.violation().isEmpty()) {
      stepped = world.stepOnce(untilNanos);
    }
  }

  private long matchIndex(ServicePeer peer) {
    return cluster.leader().stream()
        .flatMap(leader -> leader.core().trackers().stream())
        .filter(tracker -> tracker.peer().equals(peer.id()))
        .mapToLong(tracker -> tracker.matchIndex())
        .sum();
  }

  /** Any peer, if none leads. */
  private ServicePeer leader() {
    return cluster.leader().orElseGet(this::anyPeer);
  }

  private ServicePeer anyPeer() {
    return cluster.peers().get(random.nextInt(cluster.peers().size()));
  }
}
