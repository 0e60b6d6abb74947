package io.holdfast.chaos.sim;

import io.holdfast.chaos.sim.checks.FailoverCheck;
import io.holdfast.chaos.sim.clients.Habits;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.faults.PeerOutage;
import io.holdfast.chaos.sim.plan.Failover;
import io.holdfast.chaos.sim.plan.SimOptions;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.util.List;
import java.util.Map;

/** One run of the attack {@code failover}: a healthy cluster, one outage, and the peer's return. */
final class FailoverRun {
  private static final long BOOTSTRAP_MILLIS_MAX = 5_000;

  /** Longer than the request timeout. */
  private static final long LAST_CALLS_MILLIS_MAX = 30_000;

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
    check = new FailoverCheck(world, cluster.ledger(), failover.notificationMillisMax());
    cluster.ledger().listen(check);
    habits = new Habits(world, cluster, failover, options.kept(), check);
  }

  static SimOutcome run(long seed, SimOptions options) {
    return run(seed, options, Failover.drawTtlMillis(new SeededRandom(seed)));
  }

  /** The same with a given TTL, which may be too short for the promise. */
  static SimOutcome run(long seed, SimOptions options, long ttlMillis) {
    SimRun.silenceClients();
    FailoverRun run = new FailoverRun(seed, options, ttlMillis);
    try {
      run.live();
    } catch (RuntimeException uncaught) {
      run.world.violate("I17", "uncaught " + uncaught);
    } finally {
      run.habits.exit();
    }
    return run.outcome(seed);
  }

  private void live() {
    Stepper time = new Stepper(world);
    cluster.peers().forEach(ServicePeer::start);
    if (!time.await(
        "liveness", BOOTSTRAP_MILLIS_MAX, () -> cluster.leader().isPresent(), () -> "no leader")) {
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
      time.await(
          "I17",
          LAST_CALLS_MILLIS_MAX,
          () -> check.pending().isEmpty(),
          () -> "still pending: " + check.pending());
    }
  }

  private SimOutcome outcome(long seed) {
    return new SimOutcome(
        seed,
        options,
        world.violation().orElse(null),
        false,
        world.hash(),
        world.events(),
        world.now(),
        0,
        check.leases(),
        cluster.invariants().committed(),
        world.coverage(),
        habits.begun(),
        failover.lines(),
        List.copyOf(world.trace()),
        Map.of());
  }
}
