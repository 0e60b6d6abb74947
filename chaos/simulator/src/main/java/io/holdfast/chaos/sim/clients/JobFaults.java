package io.holdfast.chaos.sim.clients;

import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.chaos.sim.plan.Plan;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Aims the kinds of faults that a run has at the runs of its jobs, and at their releases. */
final class JobFaults {
  private static final long MILLI = 1_000_000;

  /** One run in so many meets each kind. */
  private static final int RARITY = 10;

  private final Clients clients;
  private final Cluster cluster;
  private final Plan plan;
  private final long ttlNanos;

  JobFaults(Clients clients, Cluster cluster) {
    this.clients = clients;
    this.cluster = cluster;
    this.plan = clients.plan();
    this.ttlNanos = plan.client().ttlMillis() * MILLI;
  }

  private boolean strikes(Fault fault, RandomGenerator random) {
    return random.nextInt(RARITY) == 0
        && plan.faults().contains(fault)
        && !plan.quiet()
        && !cluster.isHealing();
  }

  void duringRun(ClientHost host, String lock, RandomGenerator random) {
    if (strikes(Fault.CLIENT_CRASH, random)) {
      cluster.later(random.nextLong(100 * MILLI), () -> clients.crash(host, ttlNanos / 4));
    } else if (strikes(Fault.CLIENT_SUSPEND, random)) {
      long nanos = random.nextLong(ttlNanos / 2);
      cluster.later(MILLI, () -> host.suspend(nanos));
    } else if (strikes(Fault.REVOKE, random)) {
      // Not counted: a restored cluster remembers the ids of the old one.
      RequestId id = RequestId.of("force-job-" + random.nextLong());
      new OneShotCalls(clients.world(), cluster, cluster.tenancy().administrator(), random)
          .insist(new Request.ForceRelease(lock, id), reply -> {});
    }
  }

  /** The release or its answer is lost, and the session may end before a retry gets through. */
  void atRelease(ClientHost host, RandomGenerator random) {
    // Twice as often as the other faults.
    if (IntStream.range(0, 2).anyMatch(draw -> strikes(Fault.CLIENT_CUT, random))) {
      long silentNanos = random.nextLong(ttlNanos * 5 / 4);
      cluster.later(
          random.nextLong(2 * MILLI),
          () -> {
            cluster.clientNetwork().reset(host.number());
            cluster.clientNetwork().silence(host.number(), silentNanos);
          });
    } else if (strikes(Fault.CLIENT_CRASH, random)) {
      cluster.later(random.nextLong(2 * MILLI), () -> clients.crash(host, ttlNanos / 4));
    }
  }
}
