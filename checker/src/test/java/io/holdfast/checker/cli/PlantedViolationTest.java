package io.holdfast.checker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.truth.Recording;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A valid history with one planted violation never exits with 0, in any format, shape and style of
 * results. {@code -Dholdfast.runs=1000} tries as many runs of each model.
 */
@Tag("slow")
class PlantedViolationTest {
  private static final int RUNS = Integer.getInteger("holdfast.runs", 30);

  static List<String> models() {
    return Recording.MODELS;
  }

  @ParameterizedTest
  @MethodSource("models")
  void neverExitsWithZero(String model) {
    int planted = 0;
    int convicted = 0;
    List<String> passed = new ArrayList<>();
    for (long seed = 0; seed < 10L * RUNS && planted < RUNS; seed++) {
      Recording recording = new Recording(model, seed);
      if (!recording.plantViolation()) {
        continue;
      }
      planted++;
      for (Recording.File file : recording.files()) {
        Said said = Said.of("--verdict-only --model " + model, file.text());
        convicted += said.code() == 1 ? 1 : 0;
        if (said.code() == 0 || said.text().contains("internal error")) {
          passed.add(recording + " " + file.shape() + "\n" + file.text() + said.text());
        }
      }
    }

    assertThat(passed.stream().min(Comparator.comparing(String::length)))
        .as("the shortest of %d", passed.size())
        .isEmpty();
    assertThat(planted).isEqualTo(RUNS);
    assertThat(convicted).isGreaterThan(planted);
  }
}
