package io.holdfast.chaos.sim.faults;

import io.holdfast.chaos.sim.faults.Nemesis.Action;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.raft.sim.SeededRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Draws the faults before the run begins, so that it can be minimised by leaving some out. */
public final class Schedule {
  /** In a long life, half of these outlast the long timeouts of peers and clients. */
  private static final Set<Fault> OUTAGES =
      EnumSet.of(
          Fault.KILL,
          Fault.PARTITION,
          Fault.ONEWAY,
          Fault.PAUSE,
          Fault.DISK_HANG,
          Fault.CLIENT_PAUSE,
          Fault.CLIENT_CRASH,
          Fault.CLIENT_CUT,
          Fault.CLIENT_SUSPEND);

  /** Half of the long lives begin without faults, for the periods that any fault restarts. */
  private static final long CALM_MILLIS = 70_000;

  private Schedule() {}

  /**
   * The faults of a plan that come and go; the others are part of the network or the clocks.
   *
   * @param firstNumber of the actions
   */
  public static List<Action> draw(SeededRandom draws, Plan plan, int firstNumber) {
    RandomGenerator random = draws.of("stretch", 0);
    List<Action> actions = new ArrayList<>();
    long calmMillis = plan.isLong() && random.nextBoolean() ? CALM_MILLIS : 0;
    List<Action> drawn = unstretched(draws, plan);
    for (Action action : plan.quiet() ? spaced(random, plan, drawn) : drawn) {
      long atMillis = action.atMillis() * plan.stretch();
      if (atMillis > 0 && atMillis < calmMillis) {
        continue;
      }
      boolean lastsLong = random.nextBoolean() && plan.isLong() && OUTAGES.contains(action.fault());
      actions.add(
          new Action(
              firstNumber + actions.size(),
              action.fault(),
              atMillis,
              action.lastsMillis() * (lastsLong ? plan.stretch() : 1),
              action.draw()));
    }
    return actions;
  }

  /** Picks as many of the actions as a quiet run has time for. */
  private static List<Action> spaced(RandomGenerator random, Plan plan, List<Action> drawn) {
    List<Action> picked = new ArrayList<>();
    for (long at = Plan.QUIET_START_MILLIS;
        at < plan.faultMillis() && !drawn.isEmpty();
        at += Plan.QUIET_FAULT_MILLIS) {
      Action any = drawn.remove(random.nextInt(drawn.size()));
      picked.add(new Action(picked.size(), any.fault(), at, any.lastsMillis(), any.draw()));
    }
    return picked;
  }

  private static long millis(Plan plan) {
    return plan.faultMillis() / plan.stretch();
  }

  private static List<Action> unstretched(SeededRandom draws, Plan plan) {
    RandomGenerator random = draws.of("nemesis", 0);
    List<Fault> kinds = new ArrayList<>(plan.faults());
    kinds.removeAll(
        List.of(
            Fault.LOSS,
            Fault.DUPLICATE,
            Fault.REORDER,
            Fault.CLOCK_RATE,
            Fault.SLOW_DISK,
            Fault.TIGHT_DISK));
    kinds.remove(Fault.MEMBERSHIP);
    kinds.remove(Fault.HEALING);
    kinds.remove(Fault.FORMER_VERSION);
    kinds.removeAll(LongFaults.KINDS);
    kinds.removeAll(Fault.OF_HOLDS);
    kinds.removeAll(Fault.ONCE);
    kinds.removeAll(Fault.RARE);
    kinds.removeAll(Fault.AT_EVENTS);
    Collections.sort(kinds);
    List<Action> actions = new ArrayList<>();
    addLongFaults(draws.of("long-faults", 0), plan, actions);
    long at = 500 + SeededRandom.between(random, 0, plan.gapMillisMean());
    while (!kinds.isEmpty() && at < millis(plan)) {
      Fault fault = kinds.get(random.nextInt(kinds.size()));
      double skewed = random.nextDouble();
      long lasts = 20 + (long) (skewed * skewed * 4_000);
      actions.add(new Action(actions.size(), fault, at, lasts, random.nextLong()));
      at += SeededRandom.between(random, 0, 2 * plan.gapMillisMean());
    }
    if (plan.faults().contains(Fault.MEMBERSHIP)) {
      addChanges(draws.of("members", 0), plan, actions);
    }
    for (Fault fault : Fault.OF_HOLDS) {
      if (plan.faults().contains(fault)) {
        addAimed(draws.of(fault.title(), 0), fault, plan, actions);
      }
    }
    for (Fault fault : Fault.AT_EVENTS) {
      if (plan.faults().contains(fault)) {
        addAimed(draws.of(fault.title(), 0), fault, plan, actions);
      }
    }
    addOnce(draws.of("once", 0), plan, actions);
    for (Fault fault :
        List.of(
            Fault.SIGTERM,
            Fault.CLIENT_CLOSE,
            Fault.CLIENT_SUSPEND,
            Fault.MOVE,
            Fault.HEALING,
            Fault.FORMER_VERSION,
            Fault.LONG_LIFE,
            Fault.CREDENTIALS,
            Fault.BAD_LINK)) {
      if (plan.faults().contains(fault)) {
        addAimed(draws.of(fault.title(), 0), fault, plan, actions);
      }
    }
    return actions;
  }

  /** The backup is taken in the last third of the faults; the others begin with the run. */
  private static void addOnce(RandomGenerator random, Plan plan, List<Action> actions) {
    for (Fault fault : Fault.ONCE) {
      long late = SeededRandom.between(random, millis(plan) * 2 / 3, millis(plan));
      long lasts = SeededRandom.between(random, 50, 2_000);
      if (plan.faults().contains(Fault.LARGE_STATE)) {
        late = millis(plan) - 1; // the state grows until then
      }
      long at = fault == Fault.RESTORE ? late : 0;
      if (plan.faults().contains(fault)) {
        actions.add(new Action(actions.size(), fault, at, lasts, random.nextLong()));
      }
    }
  }

  private static void addLongFaults(RandomGenerator random, Plan plan, List<Action> actions) {
    for (Fault fault : LongFaults.KINDS) {
      long at = SeededRandom.between(random, 1_000, 3_000);
      if (plan.faults().contains(fault) && at < millis(plan)) {
        long lasts = millis(plan) - at;
        actions.add(new Action(actions.size(), fault, at, lasts, random.nextLong()));
      }
    }
  }

  private static void addAimed(
      RandomGenerator random, Fault fault, Plan plan, List<Action> actions) {
    long gapMax = fault == Fault.ELECTIONS ? 12_000 : 3_000;
    long at = 500 + SeededRandom.between(random, 0, 3_000);
    while (at < millis(plan)) {
      long lasts = SeededRandom.between(random, 50, 3_000);
      actions.add(new Action(actions.size(), fault, at, lasts, random.nextLong()));
      at += SeededRandom.between(random, gapMax / 4, gapMax);
    }
  }

  /** Changes of members follow their own rhythm, so that they meet all kinds of faults. */
  private static void addChanges(RandomGenerator random, Plan plan, List<Action> actions) {
    long gapMean = SeededRandom.oneOf(random, 150L, 500L, 1_500L);
    long at = 500 + SeededRandom.between(random, 0, gapMean);
    while (at < millis(plan)) {
      long lasts = SeededRandom.between(random, 50, 3_000);
      actions.add(new Action(actions.size(), Fault.MEMBERSHIP, at, lasts, random.nextLong()));
      at += SeededRandom.between(random, 0, 2 * gapMean);
    }
  }
}
