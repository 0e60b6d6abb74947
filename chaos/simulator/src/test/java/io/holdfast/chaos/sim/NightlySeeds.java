package io.holdfast.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.sim.plan.SimOptions;
import io.holdfast.raft.sim.Coverage;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** The seeds of a nightly test. {@code -Dholdfast.simulate.seeds=10000} runs more. */
final class NightlySeeds {
  static final int SEEDS = Integer.getInteger("holdfast.simulate.seeds", 1_000);

  private static final long FIRST_SEED = Long.getLong("holdfast.simulate.firstSeed", 1);
  private static final long UNLISTED_CEILING = 10;

  private NightlySeeds() {}

  /** Requires that every seed is clean, and that no exemption exceeds its ceiling. */
  static Coverage run(SimAttack attack, Consumer<SimOutcome> each) {
    Coverage coverage = new Coverage();
    int jobs = Runtime.getRuntime().availableProcessors();
    try (Seeds<SimOutcome> seeds =
        new Seeds<>(
            FIRST_SEED, FIRST_SEED + SEEDS - 1, jobs, it -> attack.run(it, SimOptions.DRAWN))) {
      while (seeds.hasNext()) {
        SimOutcome outcome = seeds.next();
        String replay = SimFailure.replay(outcome.seed(), outcome.options());
        assertThat(outcome.violation()).as("%s --attacks %s", replay, attack.title()).isNull();
        assertThat(outcome.undecided()).as("seed %d undecided", outcome.seed()).isFalse();
        each.accept(outcome);
        coverage.add(outcome.coverage());
      }
    }
    assertThat(aboveTheirCeilings(attack, coverage)).as("exemption-ceilings.txt").isEmpty();
    return coverage;
  }

  static List<String> aboveTheirCeilings(SimAttack attack, Coverage coverage) {
    Map<String, Long> ceilings = new HashMap<>();
    for (List<String> row : rows("/exemption-ceilings.txt")) {
      if (row.get(0).equals(attack.title())) {
        ceilings.put(row.get(2), Long.parseLong(row.get(1)));
      }
    }
    List<String> above = new ArrayList<>();
    for (Map.Entry<String, Long> used : coverage.exemptions().entrySet()) {
      long ceiling = ceilings.getOrDefault(used.getKey(), UNLISTED_CEILING) * SEEDS / 1_000;
      if (used.getValue() > ceiling) {
        above.add("%s: %d times, at most %d".formatted(used.getKey(), used.getValue(), ceiling));
      }
    }
    return above;
  }

  /** The rows of a table whose columns are separated by bars. */
  static List<List<String>> rows(String resource) {
    try (InputStream file = NightlySeeds.class.getResourceAsStream(resource)) {
      return new String(Objects.requireNonNull(file).readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#") && !line.isBlank())
          .map(line -> List.of(line.strip().split(" *\\| *", -1)))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
