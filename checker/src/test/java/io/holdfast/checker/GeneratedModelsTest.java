package io.holdfast.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.ValueSlot;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Step;
import io.holdfast.checker.search.MemoryBudget;
import io.holdfast.checker.search.PartitionSearch;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence;
import io.holdfast.checker.verdict.PartitionVerdict;
import io.holdfast.checker.verdict.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Models that declare nothing get the verdict of a brute force, whatever they read. */
class GeneratedModelsTest {
  private static final int SEEDS = Integer.getInteger("holdfast.generatedModels", 4_000);
  private static final CheckOptions OPTIONS = CheckOptions.defaults().withThreads(1);
  private static final List<Function<Operation, Object>> PARTS =
      List.of(
          Operation::id,
          Operation::process,
          Operation::function,
          Operation::key,
          Operation::input,
          Operation::output,
          it -> it.outcome().name(),
          Operation::invokedAt,
          Operation::returnedAt,
          Operation::invokedNanos,
          Operation::returnedNanos,
          Operation::error);

  /** A random table. Each state reads other parts, so operations may differ in only one state. */
  private record Generated(long seed, int states, boolean isPartitionedByKey)
      implements Model<Integer> {
    @Override
    public String name() {
      return "generated";
    }

    @Override
    public Integer initial() {
      return 0;
    }

    @Override
    public Step<Integer> step(Integer state, Operation operation) {
      List<Integer> next = next(state, operation);
      if (next.isEmpty() && seed % 5 > 0) {
        return Step.refused(() -> "the state is " + state);
      }
      return next.size() == 1 ? Step.to(next.get(0)) : Step.toAny(next);
    }

    List<Integer> next(int state, Operation operation) {
      SplittableRandom ofState = new SplittableRandom(100 * seed + state);
      long hash = ofState.nextLong() + (operation.isPending() ? 1 : 0);
      for (Function<Operation, Object> part : PARTS) {
        if (ofState.nextInt(PARTS.size()) <= seed % 3 || seed % 50 == 0) {
          hash = 1_000_003 * hash + Objects.hashCode(part.apply(operation));
        }
      }
      SplittableRandom random = new SplittableRandom(hash);
      boolean refuses = random.nextInt(10) < (operation.isPending() ? 2 : 6);
      return random.ints(refuses ? 0 : 1 + random.nextInt(8) / 7, 0, states).boxed().toList();
    }
  }

  @Test
  void verdictsAgreeWithABruteForce() {
    int valid = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Generated model = new Generated(seed, random.nextInt(2, 9), random.nextBoolean());
      History history = history(random);
      boolean truth =
          history.operations().stream()
              .filter(it -> it.outcome() != Outcome.NOT_DONE)
              .collect(Collectors.groupingBy(it -> model.isPartitionedByKey() ? it.key() : ""))
              .values()
              .stream()
              .allMatch(operations -> hasOrder(model, 0, operations));
      Verdict verdict =
          Searched.by(
              new LinearizabilityChecker(OPTIONS.withForcedOrder(random.nextBoolean())),
              model,
              history);
      assertThat(verdict.conclusion())
          .as("seed %d", seed)
          .isEqualTo(truth ? Conclusion.VALID : Conclusion.INVALID);
      if (!model.isPartitionedByKey()) {
        assertThat(stepByStep(model, history)).as("seed %d", seed).isEqualTo(verdict.conclusion());
      }
      valid += truth ? 1 : 0;
    }
    assertThat(valid).isBetween(SEEDS / 5, SEEDS * 4 / 5);
  }

  /** A search compares twins and tries its relaxation between its turns, which short ones lack. */
  private static Conclusion stepByStep(Generated model, History history) {
    int[] ids = IntStream.range(0, history.size()).toArray();
    PartitionSearch<Integer> search =
        new PartitionSearch<>(model, history, ids, new MemoryBudget(1 << 26));
    return Stream.generate(() -> search.run(1)).flatMap(Optional::stream).findFirst().orElseThrow();
  }

  @Test
  void unansweredRequestsThatDifferInTheirTimesDoNotHideAnImpossibleResult() {
    Model<Long> cache =
        Model.of(
            0L,
            (end, op) ->
                op.function().equals("put")
                    ? Step.to(op.invokedNanos() + 100)
                    : Step.expect(op, op.invokedNanos() < end, 0L));
    HistoryBuilder builder = new HistoryBuilder();
    for (int time = 0; time < 40; time++) {
      builder.invoke(0, "put", "", null, time);
      builder.info(0, time);
    }
    for (int time = 40; time <= 140; time += 5) {
      builder.invoke(1, "remove", "", null, time);
      builder.ok(1, true, time);
    }
    PartitionVerdict verdict =
        Searched.by(new LinearizabilityChecker(OPTIONS), cache, builder.build())
            .partitions()
            .get(0);
    assertThat(((Evidence.Counterexample) verdict.evidence()).accused()).isEqualTo(60);
    assertThat(verdict.steps()).isLessThan(100_000);
  }

  private static boolean hasOrder(Generated model, int state, List<Operation> left) {
    for (Operation first : left) {
      if (left.stream().noneMatch(it -> it.returnedAt() < first.invokedAt())) {
        List<Operation> rest = left.stream().filter(it -> it.id() != first.id()).toList();
        if (model.next(state, first).stream().anyMatch(next -> hasOrder(model, next, rest))) {
          return true;
        }
      }
    }
    return left.stream().allMatch(Operation::isPending);
  }

  private static History history(SplittableRandom random) {
    List<Outcome> outcomes = new ArrayList<>(List.of(Outcome.values()));
    outcomes.addAll(List.of(Outcome.OK, Outcome.OK, Outcome.UNKNOWN, Outcome.UNKNOWN));
    HistoryBuilder builder = new HistoryBuilder();
    int processes = random.nextInt(1, 4);
    long time = 0;
    for (int events = random.nextInt(6, 19); events > 0; events--) {
      int process = random.nextInt(processes);
      time += random.nextInt(3);
      if (builder.openFunction(process) == null) {
        builder.invoke(
            process, "f" + mostlyZero(random), "k" + mostlyZero(random), mostlyZero(random), time);
      } else {
        ValueSlot output = new ValueSlot();
        output.set(mostlyZero(random));
        Outcome outcome = outcomes.get(random.nextInt(outcomes.size()));
        builder.error(
            builder.complete(process, outcome, -1, output, time), "e" + mostlyZero(random));
      }
    }
    return builder.build();
  }

  private static int mostlyZero(SplittableRandom random) {
    return random.nextInt(10) / 9;
  }

  @ParameterizedTest
  @CsvSource({"1,150,VALID", "1,201,INVALID", "200,150,VALID", "200,201,INVALID"})
  void equalUnansweredRequestsDoNotMultiplyTheSteps(int processes, long read, Conclusion expected) {
    Model<Long> counter =
        Model.of(
            0L, (n, op) -> op.function().equals("add") ? Step.to(n + 1) : Step.expect(op, n, n));
    Verdict verdict =
        Searched.by(new LinearizabilityChecker(OPTIONS), counter, unanswered(200, processes, read));
    assertThat(verdict.conclusion()).isEqualTo(expected);
    assertThat(verdict.partitions().get(0).steps()).isLessThan(1_000);
  }

  @Test
  void aModelThatReadsNoTimesIsNotAskedAboutEachRequestInEachState() {
    AtomicInteger calls = new AtomicInteger();
    Model<Long> counter =
        Model.of(
            0L,
            (n, op) -> {
              calls.incrementAndGet();
              return op.isPending() ? Step.to(n + 1) : Step.expect(op, n, n);
            });
    Verdict verdict =
        Searched.by(new LinearizabilityChecker(OPTIONS), counter, unanswered(500, 2, 501));
    assertThat(verdict.conclusion()).isEqualTo(Conclusion.INVALID);
    assertThat(calls).hasValueLessThan(5_000);
  }

  @Test
  void everyWayToTellTheLastOfEqualRequestsApartIsNoticed() {
    History history = unanswered(4, 1, 1);
    Operation last = history.operation(3);
    List<Function<Operation, Object>> ways =
        List.of(
            Operation::id,
            Operation::invokedAt,
            Operation::invokedNanos,
            Operation::returnedNanos,
            Operation::hashCode,
            Operation::toString,
            last::equals,
            it -> it.equals(last),
            it -> it.withOutcome(Outcome.OK).id());
    for (Function<Operation, Object> way : ways) {
      assertValidIfOnlyTheFourthAdds(history, way);
    }
    assertValidIfOnlyTheFourthAdds(unanswered(4, 4, 1), Operation::process);
  }

  @Test
  void equalInputsMayDifferInTheirOrder() {
    HistoryBuilder builder = new HistoryBuilder();
    for (int i = 0; i < 4; i++) {
      builder.invoke(0, "add", "", new LinkedHashSet<>(i < 3 ? List.of(1, 2) : List.of(2, 1)), i);
      builder.info(0, i);
    }
    builder.invoke(0, "read", "", null, 4);
    builder.ok(0, 1L, 4);
    assertValidIfOnlyTheFourthAdds(builder.build(), it -> String.valueOf(it.input()));
  }

  private static void assertValidIfOnlyTheFourthAdds(
      History history, Function<Operation, Object> part) {
    Object fourth = part.apply(history.operation(3));
    Model<Long> model =
        Model.of(
            0L,
            (n, op) ->
                op.isPending()
                    ? Step.to(part.apply(op).equals(fourth) ? n + 1 : n)
                    : Step.expect(op, n, n));
    assertThat(Searched.by(new LinearizabilityChecker(OPTIONS), model, history).conclusion())
        .as("by %s", fourth)
        .isEqualTo(Conclusion.VALID);
  }

  /** The two requests agree at first. Comparing them later applies the first one a second time. */
  @Test
  void anExceptionInAComparisonOnlyTellsTheOperationsApart() {
    Model<Long> model =
        Model.of(
            0L,
            (n, op) -> {
              if (n == 1 && op.id() == 0) {
                throw new IllegalStateException("applied twice");
              }
              return op.isPending() ? Step.to(n + 1) : Step.expect(op, n, n);
            });
    HistoryBuilder builder = new HistoryBuilder();
    for (int i = 0; i < 2; i++) {
      builder.invoke(0, "add", "", null, i);
      builder.info(0, i);
      builder.invoke(0, "read", "", null, i);
      builder.ok(0, 1 + 5 * i, i);
    }
    Verdict verdict =
        Searched.by(
            new LinearizabilityChecker(OPTIONS.withExplanationLimit(Duration.ZERO)),
            model,
            builder.build());
    assertThat(verdict.conclusion()).isEqualTo(Conclusion.INVALID);
  }

  private static History unanswered(int count, int processes, long read) {
    HistoryBuilder builder = new HistoryBuilder();
    for (int i = 0; i < count; i++) {
      builder.invoke(i % processes, "add", "", null, i);
      builder.info(i % processes, i);
    }
    builder.invoke(0, "read", "", null, count);
    builder.ok(0, read, count);
    return builder.build();
  }
}
