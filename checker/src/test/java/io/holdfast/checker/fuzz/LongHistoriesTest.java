package io.holdfast.checker.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.Searched;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.verdict.Conclusion;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A test that lasted long and hurt much must not end as unknown. */
class LongHistoriesTest {
  private static final int OPERATIONS = 1_000;
  private static final int SEEDS = 5;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "owner-mutex",
        "reentrant-mutex",
        "fenced-lock",
        "dense-fenced-lock",
        "reentrant-fenced-lock",
        "leased-lock",
        "queue"
      })
  void hundredsOfRequestsWithoutAnAnswerLeaveNothingUndecided(String model) {
    for (long seed = 0; seed < SEEDS; seed++) {
      History history = LongHistories.history(model, seed, OPERATIONS);
      assertThat(history.operations())
          .filteredOn(operation -> operation.outcome() == Outcome.UNKNOWN)
          .hasSizeGreaterThan(200);
      assertThat(
              Searched.by(
                      new LinearizabilityChecker(CheckOptions.defaults()),
                      Models.named(model),
                      history)
                  .conclusion())
          .as("seed %d", seed)
          .isEqualTo(Conclusion.VALID);
    }
  }
}
