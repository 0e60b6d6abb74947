package io.holdfast.checker.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.Searched;
import io.holdfast.checker.definition.EveryOrder;
import io.holdfast.checker.history.History;
import io.holdfast.checker.model.ForcedOrderModel;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.model.Queue;
import io.holdfast.checker.search.MemoryBudget;
import io.holdfast.checker.search.PartitionSearch;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence.Counterexample;
import io.holdfast.checker.verdict.Method;
import io.holdfast.checker.verdict.Verdict;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The checker against every order of the second definitions, on many small histories of every
 * model. {@code -Dholdfast.randomHistories=1000000} tries as many of each.
 */
@Tag("slow")
class DifferentialTest {
  private static final int HISTORIES_PER_MODEL =
      Integer.getInteger("holdfast.randomHistories", 20_000);
  private static final long MEMORY_BYTES = 1L << 30;

  private static final CheckOptions VERDICT_ONLY =
      CheckOptions.defaults()
          .withThreads(1)
          .withMemoryLimitBytes(MEMORY_BYTES)
          .withExplanationLimit(Duration.ZERO);

  /** One in so many histories is also judged with all its evidence. */
  private static final long EVIDENCE_EVERY = 20;

  static Stream<String> models() {
    return Models.NAMES.stream();
  }

  @ParameterizedTest
  @MethodSource("models")
  void searchAndFastPathAgreeWithTheSecondDefinition(String name) {
    Model<?> model = Models.named(name);
    LongAdder valid = new LongAdder();
    LongAdder forced = new LongAdder();
    LongStream.range(0, HISTORIES_PER_MODEL)
        .parallel()
        .forEach(seed -> compare(model, seed, valid, forced));
    assertThat(valid.sum())
        .as("valid histories among those of %s", name)
        .isBetween(HISTORIES_PER_MODEL / 4L, HISTORIES_PER_MODEL * 19L / 20);
    if (hasFastPath(model)) {
      assertThat(forced.sum())
          .as("histories of %s that the fast path decided", name)
          .isGreaterThan(HISTORIES_PER_MODEL / 3);
    }
  }

  /** Seeds whose verdict was right, but not its explanation. */
  @ParameterizedTest
  @ValueSource(longs = {531_660, 900_120})
  void whatIsShownAsAContradictionIsOne(long seed) {
    compare(Models.named("fenced-lock"), seed, new LongAdder(), new LongAdder());
  }

  private static boolean hasFastPath(Model<?> model) {
    return model instanceof Queue
        || (model instanceof ForcedOrderModel lock && lock.forcedOrder() != null);
  }

  private static <S> void compare(Model<S> model, long seed, LongAdder valid, LongAdder forced) {
    History history = RandomHistories.history(model.name(), seed);
    Conclusion expected =
        EveryOrder.exists(model.name(), history) ? Conclusion.VALID : Conclusion.INVALID;
    if (expected == Conclusion.VALID) {
      valid.increment();
    }
    if (hasFastPath(model)) {
      // The checker would ask the search only where the fast path fails.
      int[] ids = new int[history.size()];
      Arrays.setAll(ids, id -> id);
      Conclusion found =
          new PartitionSearch<>(model, history, ids, new MemoryBudget(MEMORY_BYTES))
              .run(Long.MAX_VALUE / 2)
              .orElseThrow();
      demand(found == expected, "search says " + found, model, seed);
    }
    Verdict verdict = Searched.by(new LinearizabilityChecker(VERDICT_ONLY), model, history);
    demand(verdict.conclusion() == expected, "the checker differs", model, seed);
    if (verdict.partitions().get(0).method() == Method.FORCED_ORDER) {
      forced.increment();
    }
    if (seed % EVIDENCE_EVERY == 0) {
      judgeEvidence(model, history, expected, seed);
    }
  }

  private static <S> void judgeEvidence(
      Model<S> model, History history, Conclusion expected, long seed) {
    CheckOptions options =
        CheckOptions.defaults()
            .withThreads(1)
            .withMemoryLimitBytes(MEMORY_BYTES)
            .withExplanationLimit(Duration.ofHours(1));
    for (boolean fastPath : new boolean[] {false, true}) {
      Verdict verdict =
          Searched.by(
              new LinearizabilityChecker(options.withForcedOrder(fastPath)), model, history);
      demand(verdict.conclusion() == expected, "the checker differs", model, seed);
      if (verdict.partitions().get(0).evidence() instanceof Counterexample counterexample) {
        int[] kept = counterexample.minimal();
        demand(counterexample.minimalProven(), "no proof of minimality", model, seed);
        demand(!fits(model.name(), history, kept), "the sub-history is valid", model, seed);
        for (int id : kept) {
          int[] fewer = Arrays.stream(kept).filter(other -> other != id).toArray();
          boolean accused = id == counterexample.accused();
          demand(accused || fits(model.name(), history, fewer), "it is not minimal", model, seed);
        }
      }
    }
  }

  private static boolean fits(String model, History history, int[] kept) {
    return EveryOrder.exists(
        model, history, id -> Arrays.stream(kept).noneMatch(other -> other == id));
  }

  private static void demand(boolean condition, String found, Model<?> model, long seed) {
    if (!condition) {
      History history = RandomHistories.history(model.name(), seed);
      StringBuilder text = new StringBuilder(found + ": " + model.name() + ", seed " + seed);
      history.operations().forEach(operation -> text.append("\n  ").append(operation));
      throw new AssertionError(text.toString());
    }
  }
}
