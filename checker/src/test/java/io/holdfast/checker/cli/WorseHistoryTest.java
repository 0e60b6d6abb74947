package io.holdfast.checker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.truth.Faults;
import io.holdfast.checker.truth.Recording;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * A further impossible result does not make an invalid history valid. {@code -Dholdfast.runs=1000}
 * tries as many runs of each object.
 */
class WorseHistoryTest {
  private static final int RUNS = Integer.getInteger("holdfast.runs", 20);
  private static final int FAULTS_PER_RUN = 2;

  private final List<String> improved = new ArrayList<>();
  private int tried;

  @Test
  void aFurtherWrongResultNeverMakesAHistoryValid() {
    worsen();
    assertThat(improved.stream().min(Comparator.comparing(String::length))).isEmpty();
  }

  private void worsen() {
    for (String model : Recording.MODELS) {
      // Only these have results of updates that can mean several things.
      boolean hasMeanings = model.matches("register|cas-register|kv|counter");
      int before = tried;
      for (long seed = 0; seed < (hasMeanings ? 4 * RUNS : RUNS); seed++) {
        Recording recording =
            seed / 10 % 2 == 0
                ? Recording.ofLongFaultyRun(model, seed)
                : new Recording(model, seed);
        worsen(recording.events(), "--verdict-only --model " + model, new Random(seed));
      }
      assertThat(tried).as("invalid histories of %s", model).isGreaterThan(before);
    }
  }

  private void worsen(List<Map<String, @Nullable Object>> events, String options, Random random) {
    if (Said.of(options, Recording.text(events)).code() == 0) {
      return;
    }
    for (int i = 0; i < FAULTS_PER_RUN; i++) {
      String worse = Recording.text(Faults.withImpossibleResult(events, random));
      Said said = Said.of(options, worse);
      tried++;
      if (said.code() == 0) {
        improved.add(worse + said.text());
      }
    }
  }
}
