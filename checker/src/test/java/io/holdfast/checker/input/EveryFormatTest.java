package io.holdfast.checker.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.Searched;
import io.holdfast.checker.fuzz.RandomHistories;
import io.holdfast.checker.history.History;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.verdict.Conclusion;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.FieldSource;

@Tag("slow")
class EveryFormatTest {
  static final String[] MODELS = Models.NAMES.toArray(String[]::new);

  private static final int SEEDS = Integer.getInteger("holdfast.formatSeeds", 40);
  private static final int PROGRAMS = 5;
  private static final int FUZZED_INPUTS = 500;

  @ParameterizedTest
  @FieldSource("MODELS")
  void aHistoryHasOneVerdictThroughTheBuilderAndInEveryFormat(String model) {
    Set<Conclusion> seen = EnumSet.noneOf(Conclusion.class);
    for (long seed = 0; seed < SEEDS; seed++) {
      History history = Written.withDistinctTimes(RandomHistories.history(model, seed));
      Conclusion expected = judge(model, history);
      seen.add(expected);
      Random random = new Random(seed);
      for (int program = 0; program < PROGRAMS; program++) {
        ReadOptions inMillis = ReadOptions.defaults().withTtlUnit(TimeUnit.MILLISECONDS);
        assertThat(
                judge(
                    model,
                    Review.of(Models.named(model), JavaProgram.record(history, random), inMillis)
                        .history()))
            .as("seed %s through the builder: %s", seed, history.operations())
            .isEqualTo(expected);
      }
      boolean pairs = seed % 2 == 1;
      ReadOptions options =
          ReadOptions.defaults()
              .withTtlUnit(TimeUnit.MILLISECONDS)
              .withTimeUnit(TimeUnit.NANOSECONDS)
              .withIgnoredColumn("node")
              .withIgnoredColumn("trace");
      options = pairs ? options.withIndependent(true) : options;
      for (Written written : Written.values()) {
        String text = written.text(history, pairs, new Random(seed));
        HistoryReader.Reading reading =
            HistoryReader.readStream("h", new ByteArrayInputStream(text.getBytes(UTF_8)), options);
        assertThat(reading.format()).as(text).isEqualTo(written.format);
        assertThat(reading.history().size()).as(text).isEqualTo(history.size());
        if (model.equals("leased-lock") && !written.hasTimes()) {
          assertThatThrownBy(() -> judge(model, reading.history()))
              .hasMessageContaining("the history has no timestamps");
          continue;
        }
        assertThat(judge(model, reading.history()))
            .as("seed %s%n%s", seed, text)
            .isEqualTo(expected);
      }
    }
    assertThat(seen).containsExactly(Conclusion.VALID, Conclusion.INVALID);
  }

  @ParameterizedTest
  @EnumSource
  void damagedInputIsReadOrRefused(Written written) {
    int refused = 0;
    for (long seed = 0; seed < FUZZED_INPUTS; seed++) {
      refused += ReaderFuzzer.isRefused(written, seed) ? 1 : 0;
    }
    assertThat(refused).isStrictlyBetween(0, FUZZED_INPUTS);
  }

  private static Conclusion judge(String model, History history) {
    CheckOptions options =
        CheckOptions.defaults().withThreads(1).withExplanationLimit(Duration.ZERO);
    return Searched.by(new LinearizabilityChecker(options), Models.named(model), history)
        .conclusion();
  }
}
