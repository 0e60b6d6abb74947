package io.holdfast.chaos.sim.clients;

import io.holdfast.chaos.sim.checks.Checks;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.raft.sim.SimWorld;

/** The callers that talk to the peers directly, and do what the Java client never does. */
public final class Probes {
  private static final int LATE_KEEP_ALIVE_PROBES = 3;

  private final SimWorld world;
  private final Cluster cluster;
  private final Plan plan;
  private final Checks checks;
  private final ResizeProbe resizes;

  public Probes(SimWorld world, Cluster cluster, Plan plan, Checks checks) {
    this.world = world;
    this.cluster = cluster;
    this.plan = plan;
    this.checks = checks;
    resizes = new ResizeProbe(world, cluster, cluster.tenancy(), checks.history());
    cluster.ledger().follow(HandOverProbe.LOCK);
    OrderedLocksProbe.LOCKS.forEach(cluster.ledger()::follow);
    cluster.ledger().listen(resizes);
  }

  /** The cluster begins with this state of another. */
  public void restoredFrom(LockStateMachine saved) {
    resizes.restoredFrom(saved);
  }

  /** Starts those that share locks and limits with the simulator's own clients. */
  public void startRivals() {
    resizes.start();
    JobProbe job = new JobProbe(world, cluster, checks.sessions());
    cluster.ledger().listen(job);
    job.start();
    cluster.oldStore().ifPresent(store -> OldStoreProbe.start(world, cluster, store));
  }

  /** Starts those that run beside any workload. */
  public void start() {
    new RequestGenerator(world, cluster, checks.clocks(), world.random().of("generator", 0))
        .start(false);
    new StaleReadProbe(world, cluster).start();
    new WatchProbe(world, cluster, checks.observers()).start();
    for (int i = 0; plan.hasExactClocks() && i < LATE_KEEP_ALIVE_PROBES; i++) {
      LateKeepAliveProbe probe = new LateKeepAliveProbe(world, cluster, i);
      cluster.ledger().listen(probe);
      probe.start();
    }
  }
}
