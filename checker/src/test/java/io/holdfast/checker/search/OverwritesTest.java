package io.holdfast.checker.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.definition.EveryOrder;
import io.holdfast.checker.explain.Replay;
import io.holdfast.checker.fuzz.WriteHistories;
import io.holdfast.checker.fuzz.WriteHistories.Shape;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.model.Overwriting;
import io.holdfast.checker.model.Step;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence.Counterexample;
import io.holdfast.checker.verdict.PartitionVerdict;
import io.holdfast.checker.verdict.Violation;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The search skips orders of unobserved writes, and loses no verdict by it. {@code
 * -Dholdfast.randomHistories=1000000} tries as many histories of each model.
 */
class OverwritesTest {
  private static final int HISTORIES = Integer.getInteger("holdfast.randomHistories", 5_000);
  private static final int WRITES = 70;
  private static final int ROUNDS = 3;
  private static final CheckOptions SEARCH_ONLY =
      CheckOptions.defaults()
          .withForcedOrder(false)
          .withMemoryLimitBytes(64L << 20)
          .withExplanationLimit(Duration.ofHours(1));

  static List<String> models() {
    return WriteHistories.MODELS;
  }

  @ParameterizedTest
  @MethodSource("models")
  void theSearchAgreesWithTheSecondDefinition(String name) {
    Model<?> model = Models.named(name);
    long valid = LongStream.range(0, HISTORIES).filter(seed -> compare(model, seed)).count();
    assertThat(valid).isBetween(HISTORIES / 4L, HISTORIES * 19L / 20);
  }

  /** Also with answers in doubt, as when a counterexample is minimized. */
  private static <S> boolean compare(Model<S> model, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    History history = WriteHistories.history(model.name(), Shape.small(random), random);
    int[] ids = history.operationsOfKey(0);
    Operations<S> operations = new Operations<>(model, history, ids);
    boolean valid = EveryOrder.exists(model.name(), history);
    Search<S> search = search(new Problem<>(operations));
    demand(finds(search) == valid, "another verdict", seed, history);
    if (valid) {
      Replay.verify(model, history, ids, search.order());
      return true;
    }
    int stuckAt = history.returnedAt(search.accused());
    demand(
        finds(search(new Problem<>(operations, i -> true, stuckAt - 1)))
            && (operations.lookahead != null
                || !finds(search(new Problem<>(operations, i -> true, stuckAt)))),
        "another operation is the first to contradict",
        seed,
        history);
    int bits = random.nextInt() & random.nextInt(1 << 16);
    IntPredicate doubtful = id -> (bits >> id & 1) == 1;
    IntPredicate certain = i -> !doubtful.test(operations.all[i].id());
    demand(
        finds(search(new Problem<>(operations, certain, Operation.NEVER)))
            == EveryOrder.exists(model.name(), history, doubtful),
        "another verdict with doubts about " + Integer.toBinaryString(bits),
        seed,
        history);
    return false;
  }

  private static <S> Search<S> search(Problem<S> problem) {
    MemoryBudget budget = new MemoryBudget(1L << 30);
    return new Search<>(problem, new Transitions<>(problem.operations.model, budget), budget);
  }

  private static boolean finds(Search<?> search) {
    return search.run(Long.MAX_VALUE / 2) == Search.Progress.FOUND;
  }

  private static void demand(boolean condition, String found, long seed, History history) {
    if (!condition) {
      StringBuilder text = new StringBuilder(found + ", seed " + seed);
      history.operations().forEach(operation -> text.append("\n  ").append(operation));
      throw new AssertionError(text.toString());
    }
  }

  private record Call(String function, @Nullable Object input, @Nullable Object output) {}

  /** How to write a value unobserved, and how to write and read the observed ones. */
  private record Kind(
      String model,
      String title,
      LongFunction<Call> unobserved,
      LongFunction<Call> write,
      LongFunction<Call> read) {
    @Override
    public String toString() {
      return model + ", " + title;
    }
  }

  private static Kind register(String model, String title, LongFunction<Call> unobserved) {
    return new Kind(
        model, title, unobserved, v -> new Call("write", v, null), v -> new Call("read", null, v));
  }

  private static Kind text(String function) {
    return new Kind(
        "kv",
        function,
        v -> new Call(function, function.equals("delete") ? null : "u" + v, null),
        v -> new Call("put", "v" + v, null),
        v -> new Call("get", null, "v" + v));
  }

  private static Kind registers(String title, LongFunction<List<?>> unobserved) {
    return new Kind(
        "multi-register",
        title,
        v -> transaction(unobserved.apply(v)),
        v -> transaction(List.of(List.of("w", 0L, v))),
        v -> transaction(List.of(List.of("r", 0L, v))));
  }

  private static Call transaction(List<?> accesses) {
    return new Call("txn", accesses, accesses);
  }

  static Stream<Kind> kinds() {
    return Stream.of(
        register("register", "writes", v -> new Call("write", v, null)),
        register("cas-register", "writes of few values", v -> new Call("write", 9 + v % 5, null)),
        text("put"),
        text("append"),
        text("delete"),
        registers("one register", v -> List.of(List.of("w", 0L, v))),
        registers("many registers", v -> List.of(List.of("w", v, v))),
        registers("a shared register", v -> List.of(List.of("w", 0L, v), List.of("w", v, v))),
        registers("pairs", v -> List.of(List.of("w", v % 17, v), List.of("w", v % 19, v))),
        registers("after a read", v -> List.of(List.of("r", 0L, 1L), List.of("w", v, v))),
        new Kind(
            "set",
            "adds",
            v -> new Call("add", v, null),
            v -> new Call(v == 1 ? "remove" : "add", 0L, null),
            v -> new Call("contains", 0L, v != 1)));
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void unobservedWritesAreDecidedAndExplainedInFewSteps(Kind kind) {
    for (boolean answered : new boolean[] {false, true}) {
      for (boolean valid : new boolean[] {true, false}) {
        assertEasy(Models.named(kind.model()), history(kind, answered, valid, List.of()), valid);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFailedCompareAndSetDoesNotTellUnobservedWritesApart(boolean answered) {
    Kind kind = register("cas-register", "writes", v -> new Call("write", v, null));
    List<Call> failing =
        LongStream.of(1, 2, 1, 2).mapToObj(v -> new Call("cas", List.of(v, 0L), null)).toList();
    assertEasy(Models.named("cas-register"), history(kind, answered, false, failing), false);
  }

  @Test
  void anUnansweredWriteOfNullIsObservedByACheckedReadOfNil() {
    HistoryBuilder builder = new HistoryBuilder();

    complete(builder, transaction(List.of(List.of("w", 0L, 1L))));
    builder.invoke(1, "txn", "", List.of(Arrays.asList("w", 0L, null)), 0);
    complete(builder, transaction(List.of(Arrays.asList("r", 0L, null))));
    History history = builder.build();
    assertEasy(Models.named("multi-register"), history, true);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aModelWithoutCellsIsNotExponentialInUnansweredWrites(boolean valid) {
    Model<Long> own =
        new Model<>() {
          @Override
          public String name() {
            return "own";
          }

          @Override
          public Long initial() {
            return 0L;
          }

          @Override
          public Step<Long> step(Long state, Operation operation) {
            if (operation.function().equals("write")) {
              return Step.to((Long) Objects.requireNonNull(operation.input()));
            }
            return state.equals(operation.output())
                ? Step.to(state)
                : Step.refused(Violation.STALE_READ, () -> "it is " + state);
          }
        };
    Kind kind = register("own", "writes", v -> new Call("write", v, null));
    assertEasy(own, history(kind, false, valid, List.of()), valid);
  }

  @Test
  void lookingForTheReadersOfUnansweredWritesIsSpreadOverRuns() {
    HistoryBuilder builder = new HistoryBuilder();
    for (long process = 1; process <= 100; process++) {
      builder.invoke(process, "write", "", process, 0);
    }
    for (int read = 0; read < 1000; read++) {
      complete(builder, new Call("read", null, null));
    }
    Search<?> search = search(new Problem<>(operations(builder)));

    assertThat(search.run(100)).isEqualTo(Search.Progress.UNFINISHED);
    assertThat(search.steps()).isLessThan(200);
    assertThat(finds(search)).isTrue();
  }

  @Test
  void operationsThatStayOpenThroughALongHistoryAreFound() {
    HistoryBuilder builder = new HistoryBuilder();
    builder.invoke(1, "read", "", null, 0);
    builder.invoke(2, "write", "", -1L, 0);
    for (long value = 0; value < 50_000; value++) {
      complete(builder, new Call("write", value, null));
      complete(builder, new Call("read", null, value));
    }
    complete(builder, new Call("write", -2L, null));
    complete(builder, new Call("write", -3L, null));
    builder.ok(1, -2L, 0);
    builder.ok(2, null, 0);

    assertThat(finds(search(new Problem<>(operations(builder))))).isTrue();
  }

  @Test
  void theStartOfAHistoryIsSearchedWithoutLookingAtTheRest() {
    HistoryBuilder builder = new HistoryBuilder();
    for (long value = 0; value < 1000; value++) {
      complete(builder, new Call("write", value, null));
      complete(builder, new Call("read", null, value));
    }
    Operations<?> operations = operations(builder);
    int afterSecondWrite = operations.returnedAt[2];

    assertThat(finds(search(new Problem<>(operations, i -> true, afterSecondWrite)))).isTrue();
    assertThat(operations.footprints.readersTested()).isLessThan(10);
  }

  /** A search that tries every operation in the order of the invocations never turns back here. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void operationsThatTakeEffectWhenInvokedAreDecided(long seed) {
    History history = withEarlyEffects(seed);

    PartitionVerdict verdict =
        new LinearizabilityChecker(SEARCH_ONLY.withForcedOrder(true))
            .check(Models.named("kv"), history)
            .partitions()
            .get(0);

    assertThat(verdict.conclusion()).isEqualTo(Conclusion.VALID);
    assertThat(verdict.steps()).isLessThan(100_000);
  }

  @Test
  void theMemoryThatOneSearchNeedsIsEnoughForBoth() {
    History history = withEarlyEffects(1);
    Model<?> model = Models.named("kv");
    int[] ids = history.operationsOfKey(0);
    long bytes = 1 << 16;
    while (!new PartitionSearch<>(model, history, ids, new MemoryBudget(bytes), false)
        .run(Long.MAX_VALUE / 2)
        .equals(Optional.of(Conclusion.VALID))) {
      bytes += bytes / 4;
    }

    for (long limit = bytes + bytes / 8; limit < 8 * bytes; limit += bytes / 4) {
      CheckOptions options = CheckOptions.defaults().withMemoryLimitBytes(limit);
      assertThat(new LinearizabilityChecker(options).check(model, history).conclusion())
          .as("with %s bytes; the search without cells needs %s", limit, bytes)
          .isEqualTo(Conclusion.VALID);
    }
  }

  private static History withEarlyEffects(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    HistoryBuilder builder = new HistoryBuilder();
    Runnable[] completions = new Runnable[60];
    Arrays.fill(completions, (Runnable) () -> {});
    String held = "";
    for (int invoked = 0; invoked < 1000; invoked++) {
      int client = random.nextInt(completions.length);
      completions[client].run();
      String function = List.of("get", "get", "put", "append", "append").get(random.nextInt(5));
      boolean reads = function.equals("get");
      String written = "<" + invoked + ">";
      String found = reads ? held : null;
      builder.invoke(client, function, "", reads ? null : written, 0);
      completions[client] = () -> builder.ok(client, found, 0);
      held = reads ? held : function.equals("put") ? written : held + written;
    }
    Arrays.stream(completions).forEach(Runnable::run);
    return builder.build();
  }

  private static Operations<?> operations(HistoryBuilder ofRegister) {
    History history = ofRegister.build();
    return new Operations<>(Models.named("register"), history, history.operationsOfKey(0));
  }

  /** Writes of 1, 2 and 3 are each read while many other writes are open; 1 again if invalid. */
  private static History history(Kind kind, boolean answered, boolean valid, List<Call> failing) {
    HistoryBuilder builder = new HistoryBuilder();
    for (int round = 1; round <= ROUNDS; round++) {
      addRound(builder, kind, 100L * round, answered, failing);
    }
    complete(builder, kind.write().apply(3));
    complete(builder, kind.read().apply(valid ? 3 : 1));
    return builder.build();
  }

  private static void addRound(
      HistoryBuilder builder, Kind kind, long base, boolean answered, List<Call> failing) {
    complete(builder, kind.write().apply(1));
    for (int process = 1; process <= WRITES; process++) {
      Call call = kind.unobserved().apply(base + process);
      builder.invoke(base + process, call.function(), "", call.input(), 0);
    }
    complete(builder, kind.read().apply(1));
    for (Call call : failing) {
      builder.invoke(0, call.function(), "", call.input(), 0);
      builder.fail(0, null, 0);
      complete(builder, kind.write().apply(2));
    }
    complete(builder, kind.write().apply(2));
    complete(builder, kind.read().apply(2));
    for (int process = WRITES; process >= 1 && answered; process--) {
      builder.ok(base + process, kind.unobserved().apply(base + process).output(), 0);
    }
  }

  private static void complete(HistoryBuilder builder, Call call) {
    builder.invoke(0, call.function(), "", call.input(), 0);
    builder.ok(0, call.output(), 0);
  }

  private static void assertEasy(Model<?> model, History history, boolean valid) {
    PartitionVerdict verdict =
        new LinearizabilityChecker(SEARCH_ONLY).check(model, history).partitions().get(0);
    assertThat(verdict.conclusion()).isEqualTo(valid ? Conclusion.VALID : Conclusion.INVALID);
    assertThat(verdict.steps()).isLessThan((long) ROUNDS * WRITES * WRITES * WRITES);
    if (!valid) {
      Counterexample why = (Counterexample) verdict.evidence();
      assertThat(why.accused()).isEqualTo(history.size() - 1);
      assertThat(why.minimalProven()).as("minimal: %s", Arrays.toString(why.minimal())).isTrue();
      if (model instanceof Overwriting) {
        assertThat(why.minimal()).hasSize(2);
      }
    }
  }
}
