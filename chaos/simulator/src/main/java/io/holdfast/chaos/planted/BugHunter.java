package io.holdfast.chaos.planted;

import io.holdfast.chaos.sim.SimAttack;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the simulation on code with a planted bug in it. */
public final class BugHunter {
  private final Planter planter;
  private final int jobs;
  private final Consumer<String> warnings;

  /** The results without a bug, by attack and seed. Most bugs are found by the same few seeds. */
  private final Map<List<?>, Optional<List<String>>> controls = new ConcurrentHashMap<>();

  /**
   * @param jobs how many seeds run at once
   * @param warnings told of each seed that fails without a bug, on any thread
   */
  public BugHunter(Planter planter, int jobs, Consumer<String> warnings) {
    this.warnings = warnings;
    this.jobs = jobs;
    this.planter = planter;
  }

  /**
   * Looks for a bug with one attack after the other, until one finds it from most first seeds. The
   * attack that the bug's definition names is tried first.
   *
   * @param attacks one or more
   * @throws PlantedBugException if the bug cannot be planted in these sources
   */
  public Hunt hunt(PlantedBug bug, List<SimAttack> attacks, List<Long> firstSeeds, int seedsMax) {
    Object faulty = load(bug, SeedProbe.class);
    List<SimAttack> ordered = new ArrayList<>(attacks);
    ordered.sort(Comparator.comparing(attack -> !isNamedBy(bug, attack)));
    List<Hunt> hunts = new ArrayList<>();
    for (SimAttack attack : ordered) {
      Hunt hunt =
          Hunt.of(
              bug,
              firstSeeds,
              seedsMax,
              jobs,
              probe(faulty, this::control, attack, isNamedBy(bug, attack)));
      if (hunt.medianSeeds().isPresent()) {
        return hunt;
      }
      hunts.add(hunt);
    }
    return Collections.max(hunts, Comparator.comparingLong(Hunt::found));
  }

  private @Nullable List<String> control(String attack, long seed) {
    return controls
        .computeIfAbsent(
            List.of(attack, seed), key -> Optional.ofNullable(new SeedProbe().apply(attack, seed)))
        .orElse(null);
  }

  private static boolean isNamedBy(PlantedBug bug, SimAttack attack) {
    return attack.name().equals(bug.attack().name());
  }

  /**
   * A seed finds the bug only if it is clean without it.
   *
   * @param expected if false, findings name the attack after the check
   */
  @SuppressWarnings("unchecked") // SeedProbe, loaded once more, implements the shared interface.
  Hunt.Probe probe(
      Object loaded,
      BiFunction<String, Long, @Nullable List<String>> control,
      SimAttack attack,
      boolean expected) {
    var simulation = (BiFunction<String, Long, @Nullable List<String>>) loaded;
    String suffix = expected ? "" : " (attack " + attack.title() + ")";
    return seed ->
        Optional.ofNullable(simulation.apply(attack.name(), seed))
            .filter(
                told -> {
                  List<String> without = control.apply(attack.name(), seed);
                  if (without != null) {
                    warnings.accept(
                        "seed "
                            + seed
                            + " of "
                            + attack.title()
                            + " also fails without the bug: "
                            + without.get(0));
                  }
                  return without == null;
                })
            .map(told -> new Finding(seed, told.get(0) + suffix, told.get(1)));
  }

  /**
   * Plants a bug and creates an object of a class in the faulty code. Use only types of the
   * platform and of libraries to call it, because only these are shared.
   *
   * @param type public, with a public constructor without parameters
   * @throws PlantedBugException if the bug cannot be planted in these sources
   */
  public Object load(PlantedBug bug, Class<?> type) {
    PlantedLoader loader = new PlantedLoader(planter.plant(bug), BugHunter.class.getClassLoader());
    try {
      return loader.loadClass(type.getName()).getConstructor().newInstance();
    } catch (ReflectiveOperationException e) {
      throw new PlantedBugException(type.getName() + " cannot be loaded with bug " + bug.name(), e);
    }
  }
}
