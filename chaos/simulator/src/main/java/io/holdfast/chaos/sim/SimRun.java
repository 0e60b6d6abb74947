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
 *
 * <p>It has these steps:
 *
 * <ol>
 *   <li>Setup. The seed selects 1, 3 or 5 peers, 2 to 8 clients, timeouts, limits (often tiny),
 *       disk and link speeds, and the faults.
 *   <li>Safety phase, usually 4 to 16 virtual seconds. Clients work under faults. About one run in
 *       six is <em>quiet</em>: it has only one or two faults, each followed by ten seconds without
 *       another, and production replication limits. No run is quiet with {@code --faults} or {@code
 *       --fault-millis}.
 *   <li>Liveness phase. A majority is healed; in half of the runs the rest stays down or
 *       partitioned. Membership changes must complete or revert, all calls end, and the healthy
 *       peers converge.
 *   <li>Checking. The checker verifies each lock's history and published values.
 *   <li>Succession, with {@code restore}. One to three clusters follow at the same addresses, from
 *       the first or latest backup or empty disks, and repeat steps 2 to 4. Four Java clients keep
 *       running across these clusters. In half of the cases, the next cluster starts only after
 *       their leases have expired.
 * </ol>
 *
 * <p>The default attack has these clients:
 *
 * <ul>
 *   <li>Recorded threads: Use locks, semaphores and reads; their histories go to the checker.
 *   <li>Timed threads: Use {@code maxHold}, {@code endAfter}, {@code keepFor}, bounded waits, lock
 *       sets and nested locks.
 *   <li>Caching threads, in half of the runs: Take four locks repeatedly, mostly with {@code
 *       cached()}, exclusive and shared, with tries, cancellations and nesting.
 *   <li>Working threads, in half of the runs: Use {@code run}, {@code call} and {@code callAsync}
 *       on two nested locks, often with unbounded waits.
 *   <li>Schedulers, in 40% of the runs: Start two jobs once per period: on time, early or up to
 *       three periods late, as tries or standbys, with and without {@code standBy()} and a limit on
 *       attempts. Runs succeed, fail, are given back or outlast their period. A job is also run by
 *       hand, and reset.
 *   <li>An administrator: Resizes a semaphore.
 *   <li>A request generator: Draws valid and invalid requests, and resends any of them later. It
 *       works before, during and after an upgrade. It neither caches nor watches.
 *   <li>Probes: Renew at the last moment, read from every supposed leader, and watch from any
 *       index.
 * </ul>
 *
 * <p>In a run with schedulers, each wall clock is off by up to a quarter of a period. One host's
 * and one peer's may be far off, the peer's until the faults end. The faults {@code client-crash},
 * {@code client-cut}, {@code client-suspend} and {@code revoke} are also aimed at the runs of jobs
 * and at their releases.
 */
public final class SimRun {
  /** Simulated clients warn of what faults cause. The field keeps the logger, and so its level. */
  private static final Logger CLIENT_LOG = Logger.getLogger("io.holdfast.client");

  static {
    CLIENT_LOG.setLevel(Level.OFF);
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

  /**
   * Plays a run of any attack, in which an uncaught exception is a violation.
   *
   * @param exit ends the threads of its clients
   */
  static void play(SimWorld world, Runnable life, Runnable exit) {
    try {
      life.run();
    } catch (RuntimeException uncaught) {
      world.violate("I17", "uncaught " + uncaught);
    } finally {
      exit.run();
    }
  }

  private Generation add(Stage stage) {
    generations.add(new Generation(world, time, stage, options.kept(), external));
    return last();
  }

  private Generation last() {
    return generations.get(generations.size() - 1);
  }

  private SimOutcome run() {
    play(world, this::live, () -> generations.forEach(Generation::exit));
    return outcome();
  }

  private void live() {
    if (stages.size() == 1 || external != null) {
      last().start();
      last().live();
    } else {
      new Succession(world, time, this::add).run(last(), stages.subList(1, stages.size()));
    }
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
