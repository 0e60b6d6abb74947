package io.holdfast.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.bench.SequentialHistories;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.model.Step;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence;
import io.holdfast.checker.verdict.PartitionVerdict;
import io.holdfast.checker.verdict.Violation;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Sequential histories need next to no memory, and a full heap costs no more than it must. */
class MemoryTest {
  private static final int OPERATIONS = 20_000;

  @ParameterizedTest
  @FieldSource("io.holdfast.checker.model.Models#NAMES")
  void aSequentialHistoryNeedsNoMemoryForASearch(String model) {
    LinearizabilityChecker checker =
        new LinearizabilityChecker(CheckOptions.defaults().withMemoryLimitBytes(1 << 20));

    History valid = SequentialHistories.history(model, OPERATIONS, true);
    History invalid = SequentialHistories.history(model, OPERATIONS, false);

    assertThat(checker.check(Models.named(model), valid).conclusion()).isEqualTo(Conclusion.VALID);
    assertThat(checker.check(Models.named(model), invalid).partitions().get(0).evidence())
        .isInstanceOfSatisfying(
            Evidence.Counterexample.class,
            why -> assertThat(why.accused()).isEqualTo(OPERATIONS - 1));
  }

  @Test
  void aFullHeapDuringTheReplayIsUnknownForThatKeyAlone() {
    List<PartitionVerdict> verdicts = check("fills the heap when replayed");

    assertThat(verdicts)
        .extracting(PartitionVerdict::conclusion)
        .containsExactly(Conclusion.UNKNOWN, Conclusion.VALID);
    assertThat(verdicts.get(0).evidence()).isEqualTo(Evidence.Undecided.ofFullHeap());
  }

  @Test
  void aFullHeapDuringTheExplanationKeepsTheVerdict() {
    List<PartitionVerdict> verdicts = check("fills the heap when explained");

    assertThat(verdicts)
        .extracting(PartitionVerdict::conclusion)
        .containsExactly(Conclusion.INVALID, Conclusion.VALID);
    assertThat(verdicts.get(0).evidence()).isEqualTo(new Evidence.Unexplained());
  }

  private static List<PartitionVerdict> check(String function) {
    HistoryBuilder builder = new HistoryBuilder();
    builder.invoke(0, function, "first", null, 0);
    builder.ok(0, null, 1);
    builder.invoke(0, "fits", "second", null, 2);
    builder.ok(0, null, 3);
    return new LinearizabilityChecker(CheckOptions.defaults().withFailFast(false))
        .check(new Greedy(new AtomicInteger()), builder.build())
        .partitions();
  }

  private record Greedy(AtomicInteger steps) implements Model<Integer> {
    @Override
    public String name() {
      return "greedy";
    }

    @Override
    public Integer initial() {
      return 0;
    }

    @Override
    public Step<Integer> step(Integer state, Operation operation) {
      if (operation.function().endsWith("replayed") && steps.incrementAndGet() > 1) {
        throw new OutOfMemoryError("Java heap space");
      }
      return operation.function().endsWith("explained")
          ? Step.refused(
              Violation.STALE_READ,
              () -> {
                throw new OutOfMemoryError("Java heap space");
              })
          : Step.to(state);
    }
  }
}
