package io.holdfast.chaos.sim;

import io.holdfast.chaos.sim.checks.FailoverCheck;
import io.holdfast.chaos.sim.checks.LoadCheck;
import io.holdfast.chaos.sim.clients.Habits;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.faults.PeerOutage;
import io.holdfast.chaos.sim.plan.Failover;
import io.holdfast.chaos.sim.plan.SimOptions;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;

/**
 * One run of the attack {@code failover}: a healthy cluster, an outage of one peer, and its return.
 *
 * <p>The seed draws:
 *
 * <ul>
 *   <li>Cluster: 3 or 5 peers and 2 to 4 Java clients, with disks and links up to the limits of the
 *       promise.
 *   <li>TTL: 5 s in half of the runs, and otherwise up to 10 s.
 *   <li>Failed peer: The leader in two thirds of the runs, otherwise a follower.
 *   <li>Fault: {@code kill}, {@code sigterm}, {@code pause}, {@code disk-hang}, {@code partition}
 *       (from the peers, or from the clients too), {@code oneway} (inbound or outbound), or {@code
 *       clog} (slow links and a burst of writes). In half of the partitions the peer sends no
 *       client away, so that the client must leave by itself.
 *   <li>Length: Over two TTLs, or in a quarter of the runs anything from 1 ms to 10 minutes. In a
 *       third of the runs the peer fails again as it recovers.
 *   <li>Addresses: All members, or one balancer. Behind it, the members' addresses are reachable or
 *       drop packets.
 *   <li>Balancer: Round robin, random, or least connections with a retry of refused connections.
 *       Its health check takes 2 to 30 s.
 *   <li>Handshakes: None, or 10 or 100 ms each, one at a time at each peer.
 *   <li>Habits of each client: Some of these: it holds a lock, tries free locks, idles until a late
 *       try, waits, watches, makes stale or linearizable reads, and calls {@code cluster()}. One
 *       client in five starts during the fault.
 * </ul>
 */
final class FailoverRun {
  private static final long BOOTSTRAP_MILLIS_MAX = 5_000;

  /** Longer than the request timeout. */
  private static final long LAST_CALLS_MILLIS_MAX = 30_000;

  /** Nothing can lose a request any more, so there is no time for the peers' timeout of 5 s. */
  private static final long SERVICE_MILLIS_MAX = 4_000;

  private final SimWorld world;
  private final SimOptions options;
  private final Failover failover;
  private final Cluster cluster;
  private final FailoverCheck check;
  private final Habits habits;

  private FailoverRun(long seed, SimOptions options, long ttlMillis) {
    this.options = options;
    world = new SimWorld(seed, options.tracing());
    failover = Failover.draw(world.random(), options, ttlMillis);
    cluster = Cluster.withDefaultLimits(world, failover.plan());
    cluster.clientNetwork().entrance().configure(failover);
    check = new FailoverCheck(world, cluster, failover.notificationMillisMax());
    cluster.ledger().listen(check);
    cluster.clientNetwork().tap(new LoadCheck(world, cluster.clientNetwork(), false));
    habits = new Habits(world, cluster, failover, options.kept(), check);
  }

  static SimOutcome run(long seed, SimOptions options) {
    return run(seed, options, Failover.drawTtlMillis(new SeededRandom(seed)));
  }

  /** The same with a given TTL, which may be too short for the promise. */
  static SimOutcome run(long seed, SimOptions options, long ttlMillis) {
    FailoverRun run = new FailoverRun(seed, options, ttlMillis);
    SimRun.play(run.world, run::live, run.habits::exit);
    return run.outcome(seed);
  }

  private void live() {
    Stepper time = new Stepper(world);
    if (!Liveness.bootstraps(time, cluster, BOOTSTRAP_MILLIS_MAX)) {
      return;
    }
    world.note("cluster", () -> "is ready");
    habits.start();
    if (options.kept().keepsAction(0)) {
      new PeerOutage(world, cluster, failover).plan();
    }
    // After the peer's return, each session is renewed once more, and each lease is released.
    if (time.pass(failover.plan().faultMillis() + failover.ttlMillis() / 2)) {
      habits.finish();
      if (time.await(
          "I17",
          LAST_CALLS_MILLIS_MAX,
          () -> check.pending().isEmpty(),
          () -> "still pending: " + check.pending())) {
        Liveness.everyPeerServes(world, time, cluster::peers, SERVICE_MILLIS_MAX);
      }
    }
  }

  private SimOutcome outcome(long seed) {
    return SimOutcome.withoutHistories(
        seed, options, world, cluster, check.leases(), habits.begun(), failover.lines());
  }
}
