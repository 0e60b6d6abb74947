package io.holdfast.chaos.sim;

import io.holdfast.chaos.sim.faults.Nemesis;
import io.holdfast.chaos.sim.plan.SimOptions;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * One run of the simulation: the life of a cluster, and of those that replace it. It has no static
 * state, so runs are independent.
 */
public final class SimRun {
  /** Simulated clients warn of what faults cause. The field keeps the logger, and so its level. */
  private static final Logger CLIENT_LOG = Logger.getLogger("io.holdfast.client");

  static {
    silenceClients();
  }

  private final long seed;
  private final SimOptions options;
  private final @Nullable ExternalWorkload external;
  private final SimWorld world;
  private final Stepper time;
  private final List<Stage> stages;
  private final List<Generation> generations = new ArrayList<>();

  private SimRun(long seed, SimOptions options, @Nullable ExternalWorkload external) {
    this.seed = seed;
    this.options = options;
    this.external = external;
    world = new SimWorld(seed, options.tracing());
    time = new Stepper(world);
    stages = Stage.draw(world.random(), options, external == null);
    add(stages.get(0));
  }

  /**
   * Runs one seed, on the calling thread only.
   *
   * @return its outcome; the same for the same seed and options on every machine
   */
  public static SimOutcome run(long seed, SimOptions options) {
    return new SimRun(seed, options, null).run();
  }

  /**
   * Runs one seed with clients of the caller's own in place of the simulator's.
   *
   * @param external of this run alone; what it does must follow from its environment
   */
  public static SimOutcome run(long seed, SimOptions options, ExternalWorkload external) {
    return new SimRun(seed, options, external).run();
  }

  /** The same, and records the faults and the states of the peers. The outcome is unchanged. */
  public static SimOutcome run(
      long seed, SimOptions options, ExternalWorkload external, SimObserver observer) {
    SimRun run = new SimRun(seed, options, external);
    Generation only = run.last();
    run.time.afterEachEvent(() -> observer.sample(run.world.now(), only.cluster().peers()));
    SimOutcome outcome = run.run();
    observer.ended(only.stage().plan(), only.stage().schedule(), outcome.virtualNanos());
    return outcome;
  }

  /** Numbers of the faults that the seed draws with these options, for a minimiser. */
  static Set<Integer> actions(long seed, SimOptions options) {
    Set<Integer> numbers = new TreeSet<>();
    // An external workload names its faults, so its schedule is the one of the own clients.
    for (Stage stage : Stage.draw(new SeededRandom(seed), options, true)) {
      stage.schedule().forEach(it -> numbers.add(it.number()));
    }
    numbers.removeIf(it -> !options.kept().keepsAction(it));
    return numbers;
  }

  static void silenceClients() {
    CLIENT_LOG.setLevel(Level.OFF);
  }

  private Generation add(Stage stage) {
    generations.add(new Generation(world, time, stage, options.kept(), external));
    return last();
  }

  private Generation last() {
    return generations.get(generations.size() - 1);
  }

  private SimOutcome run() {
    try {
      if (stages.size() == 1 || external != null) {
        last().start();
        last().live();
      } else {
        new Succession(world, time, this::add).run(last(), stages.subList(1, stages.size()));
      }
    } catch (RuntimeException uncaught) {
      world.violate("I17", "uncaught " + uncaught);
    } finally {
      generations.forEach(Generation::exit);
    }
    return outcome();
  }

  private SimOutcome outcome() {
    List<String> lines = new ArrayList<>();
    Set<Integer> begun = new TreeSet<>();
    for (Generation generation : generations) {
      begun.addAll(generation.begun());
      lines.add(generation.stage().toString());
      for (Nemesis.Action action : generation.stage().schedule()) {
        if (options.kept().keepsAction(action.number())) {
          lines.add(action.toString());
        }
      }
    }
    return new SimOutcome(
        seed,
        options,
        world.violation().orElse(null),
        generations.stream().anyMatch(Generation::isUndecided),
        world.hash(),
        world.events(),
        world.now(),
        sum(it -> it.history().operations()),
        sum(Generation::leases),
        sum(Generation::entries),
        world.coverage(),
        begun,
        lines,
        List.copyOf(world.trace()),
        last().history().histories());
  }

  private long sum(ToLongFunction<Generation> count) {
    return generations.stream().mapToLong(count).sum();
  }
}
