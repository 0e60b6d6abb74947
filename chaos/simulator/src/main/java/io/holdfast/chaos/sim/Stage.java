package io.holdfast.chaos.sim;

import io.holdfast.chaos.sim.faults.Nemesis;
import io.holdfast.chaos.sim.faults.Schedule;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.chaos.sim.plan.SimOptions;
import io.holdfast.raft.sim.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/**
 * What the seed draws for one cluster of a run.
 *
 * @param draws the random sources of this cluster, which differ from those of the others
 */
record Stage(Origin origin, Plan plan, List<Nemesis.Action> schedule, SeededRandom draws) {
  private static final int SUCCESSORS_MAX = 3;

  /** What a cluster starts from. */
  enum Origin {
    /** Empty disks, as after the loss of all data: tokens and session ids start again. */
    EMPTY_DISKS,
    LATEST_BACKUP,
    /** The backup of the first cluster, which may have been restored before. */
    FIRST_BACKUP
  }

  /** One cluster, or with the fault {@code restore} several, of which the last is restored. */
  static List<Stage> draw(SeededRandom draws, SimOptions options, boolean ownClients) {
    Plan first = Plan.draw(draws, options, ownClients);
    List<Stage> stages = new ArrayList<>();
    stages.add(new Stage(Origin.EMPTY_DISKS, first, Schedule.draw(draws, first, 0), draws));
    if (!first.faults().contains(Fault.RESTORE)) {
      return stages;
    }
    RandomGenerator random = draws.of("successors", 0);
    for (int left = 1 + random.nextInt(SUCCESSORS_MAX); left > 0; left--) {
      Origin origin =
          left > 1 && random.nextInt(3) == 0
              ? Origin.EMPTY_DISKS
              : SeededRandom.oneOf(random, Origin.LATEST_BACKUP, Origin.FIRST_BACKUP);
      Plan plan = first.successor(left > 1);
      SeededRandom own = new SeededRandom(random.nextLong());
      int actions = stages.stream().mapToInt(it -> it.schedule.size()).sum();
      stages.add(new Stage(origin, plan, Schedule.draw(own, plan, actions), own));
    }
    return stages;
  }

  @Override
  public String toString() {
    return plan + " from " + origin.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
