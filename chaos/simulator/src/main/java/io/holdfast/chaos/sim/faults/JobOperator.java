package io.holdfast.chaos.sim.faults;

import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.checks.FleetChecks;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.DirectClient;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Fleet;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** An administrator who repairs, resets and retires jobs, whatever their state is. */
public final class JobOperator {
  private final SimWorld world;
  private final Cluster cluster;
  private final Fleet fleet;
  private final FleetChecks checks;
  private int requests;

  public JobOperator(SimWorld world, Cluster cluster, Fleet fleet, FleetChecks checks) {
    this.world = world;
    this.cluster = cluster;
    this.fleet = fleet;
    this.checks = checks;
  }

  /** Sends one request straight to a running leader, so that the checks know its time. */
  public void act(RandomGenerator random) {
    ServicePeer leader =
        cluster.leader().filter(it -> it.isReadyLeader() && !it.isPaused()).orElse(null);
    if (leader == null) {
      world.coverage().mark("jobs: operator finds no leader");
      return;
    }
    // A follower with a faster disk applies first. The checks must know the state that decides.
    if (leader.core().appliedIndex() < cluster.ledger().appliedIndex()) {
      world.coverage().mark("jobs: operator finds the leader behind");
      return;
    }
    String lock = fleet.jobs().get(random.nextInt(fleet.jobs().size())).lock();
    RequestId id = RequestId.of("operator-" + ++requests);
    Request request =
        switch (random.nextInt(10)) {
          case 0 -> new Request.ResetJob(lock, id);
          case 1, 2 ->
              new Request.RetireJobs(
                  SeededRandom.oneOf(
                      random, lock, lock.substring(0, 3), lock.substring(0, 1), lock.substring(1)),
                  "",
                  id);
          case 3, 4, 5 -> new Request.RepairJob(lock, 0, id);
          default -> new Request.RepairJob(lock, recentInstant(random), id);
        };
    world.note("operator", request::toString);
    Consumer<Reply> check =
        request instanceof Request.RepairJob repair
            ? checks.repairs().asks(repair, leader.core().currentTerm())
            : reply -> {};
    new DirectClient("")
        .send(leader, request, check.andThen(reply -> world.note("operator", reply::toString)));
  }

  /** In the next period, the present one or an earlier one. */
  private long recentInstant(RandomGenerator random) {
    long period = fleet.calendar().next(cluster.wallClocks().trueMillis());
    for (int left = SeededRandom.oneOf(random, 1, 1, 2, random.nextInt(5), random.nextInt(20));
        left > 0;
        left--) {
      period = fleet.calendar().beginning(period - 1);
    }
    return Math.max(
        1,
        random.nextInt(4) == 0 ? random.nextLong(period, fleet.calendar().next(period)) : period);
  }
}
