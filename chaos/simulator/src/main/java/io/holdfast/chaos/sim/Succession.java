package io.holdfast.chaos.sim;

import io.holdfast.chaos.sim.Stage.Origin;
import io.holdfast.chaos.sim.clients.Survivors;
import io.holdfast.chaos.sim.cluster.Backup;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** An operator who replaces one cluster by the next, at the same addresses, while clients run. */
final class Succession {
  /** A client may first try many addresses at which no member is. */
  private static final long SERVED_MILLIS_MAX = 60_000;

  private final SimWorld world;
  private final Stepper time;
  private final Function<Stage, Generation> build;
  private final RandomGenerator random;
  private final Survivors survivors;
  private final List<Cluster> earlier = new ArrayList<>();
  private final List<Backup> backups = new ArrayList<>();
  private final List<Backup> restored = new ArrayList<>();

  Succession(SimWorld world, Stepper time, Function<Stage, Generation> build) {
    this.world = world;
    this.time = time;
    this.build = build;
    this.random = world.random().of("succession", 0);
    this.survivors = new Survivors(world);
  }

  void run(Generation first, List<Stage> stages) {
    Generation current = first;
    current.start();
    for (Stage stage : stages) {
      if (!lives(current) || backups.isEmpty()) {
        return;
      }
      current.destroy(random.nextBoolean());
      if (random.nextBoolean()) {
        waitForLeases();
      }
      if (world.violation().isPresent()) {
        return;
      }
      current = build.apply(stage);
      start(current);
    }
    lives(current);
  }

  private boolean lives(Generation current) {
    // The former version has no identity by which a client could tell it from its successor.
    if (!current.stage().plan().faults().contains(Fault.FORMER_VERSION)) {
      survivors.meet(current.cluster());
    }
    current.live();
    earlier.add(current.cluster());
    current.backup().ifPresent(backups::add);
    survivors.resume();
    return time.await(
        "succession",
        SERVED_MILLIS_MAX,
        () -> survivors.unserved().isEmpty(),
        () -> "the cluster does not serve " + survivors.unserved());
  }

  /** The operator knows the clients' TTL, and takes the backup's word if that is shorter. */
  private void waitForLeases() {
    long printedMillis = backups.get(backups.size() - 1).leaseMillisMax();
    if (time.pass(Math.min(printedMillis, Survivors.TTL_MILLIS))) {
      survivors.checkExpired();
    }
  }

  private void start(Generation next) {
    Origin origin = next.stage().origin();
    world.note("operator", () -> "starts a cluster: " + next.stage());
    if (origin == Origin.EMPTY_DISKS) {
      world.coverage().mark("succession: cluster from empty disks");
      next.start();
      return;
    }
    Backup backup = backups.get(origin == Origin.FIRST_BACKUP ? 0 : backups.size() - 1);
    if (restored.contains(backup)) {
      world.coverage().mark("succession: backup restored again");
    } else if (backup.isOfRestoredCluster()) {
      world.coverage().mark("succession: restore of a restore");
    }
    restored.add(backup);
    next.startFrom(backup, earlier);
  }
}
