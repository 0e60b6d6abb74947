package io.holdfast.checker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.model.Step;
import io.holdfast.checker.verdict.Evidence;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A failure blames the model, the recording or the object, whichever is at fault. */
class ModelAuditTest extends RecorderFixture {
  private static final String FAULTY = "the model is faulty";
  private static final String REFUTED = "the history is not linearizable";

  /** A cache of two keys that evicts the least recently used. */
  private static Model<Collection<Object>> lru(UnaryOperator<Collection<Object>> copy) {
    return Model.of(
        copy.apply(List.of()),
        (keys, op) -> {
          if (op.function().equals("size")) {
            return Step.expect(op, keys.size(), keys);
          }
          Collection<Object> next = copy.apply(keys);
          boolean hit = next.remove(op.input());
          next.add(op.input());
          if (next.size() > 2) {
            next.remove(next.iterator().next());
          }
          return Step.expect(op, hit, next);
        });
  }

  /** A key in upper case is a hit. */
  private void put(String keys) {
    twice(recorder, "size", () -> 0);
    for (int at = 0; at < keys.length(); at++) {
      char key = keys.charAt(at);
      recorder.call(
          "put", String.valueOf(Character.toLowerCase(key)), () -> Character.isUpperCase(key));
    }
  }

  @Test
  void equalSetsInAnotherOrderAreShownWithTheOperationsThatTellThemApart() {
    put("abAcA");

    assertThat(failure(lru(ArrayList::new))).isNull();
    assertThat(failure(lru(LinkedHashSet::new)))
        .isInstanceOf(AssertionError.class)
        .hasMessageStartingWith(FAULTY)
        .hasMessageContainingAll(
            "[\"a\", \"b\"] and [\"b\", \"a\"] are equal",
            "after 'put \"c\" returned false', 'put \"a\" returned true' is legal only from the second",
            "is impossible",
            "report: ");
  }

  @Test
  void aPassThatOnlyEqualStatesAllowIsBlamedOnThemToo() {
    put("abAcB");

    assertThat(failure(lru(LinkedHashSet::new))).hasMessageContaining("are equal, but behave");
  }

  @Test
  void anOrderThatNoStepReadsIsNoFault() {
    twice(recorder, "size", () -> 0);
    List.of("a", "b", "a", "b", "a").forEach(key -> recorder.run("touch", key, () -> {}));
    recorder.call("size", () -> 3);
    Model<Set<Object>> model =
        Model.of(
            Set.of(),
            (keys, op) -> {
              if (op.function().equals("size")) {
                return Step.expect(op, keys.size(), keys);
              }
              Set<Object> next = new LinkedHashSet<>(keys);
              next.remove(op.input());
              next.add(op.input());
              return Step.to(next);
            });

    assertThat(failure(model)).hasMessageStartingWith(REFUTED);
  }

  private record Versioned(int value, int version) {
    @Override
    public boolean equals(Object other) {
      return other instanceof Versioned that && value == that.value;
    }

    @Override
    public int hashCode() {
      return value;
    }

    @Override
    public String toString() {
      return "value " + value;
    }
  }

  @Test
  void aFieldThatEqualsLeavesOutIsShown() {
    twice(recorder, "version", () -> 0);
    List.of(1, 0, 2).forEach(value -> recorder.run("set", value, () -> {}));
    recorder.call("version", () -> 3);
    Model<Versioned> model =
        Model.of(
            new Versioned(0, 0),
            (state, op) ->
                op.function().equals("set")
                    ? Step.to(new Versioned((int) op.input(), state.version() + 1))
                    : Step.expect(op, state.version(), state));

    assertThat(failure(model))
        .hasMessageStartingWith(FAULTY)
        .hasMessageContainingAll("Versioned[value=0, version=0]", "Versioned[value=0, version=2]");
  }

  @Test
  void aChangeOfTheSharedInitialStateIsShown() {
    AtomicBoolean absent = new AtomicBoolean(true);
    twice(recorder, "add", () -> absent.getAndSet(false));

    assertThat(failure(Model.of(new HashSet<>(), (set, op) -> Step.expect(op, set.add("a"), set))))
        .hasMessageContaining("changed the state [] to [\"a\"]");
  }

  private static final class Count {
    private int count;
  }

  @Test
  void aChangeOfAClassWithoutEqualsOrTextIsShown() {
    recorder.call("next", () -> 1);
    recorder.call("next", () -> 2);

    assertThat(failure(Model.of(new Count(), (it, op) -> Step.expect(op, ++it.count, it))))
        .hasMessageContaining("changed the state Count[count=0] to Count[count=");
  }

  @Test
  void aChangeOfALaterStateIsShownWithItsOperation() {
    recorder.run("add", "a", () -> {});
    AtomicBoolean present = new AtomicBoolean(true);
    twice(recorder, "poll", () -> present.getAndSet(false) ? "a" : "b");
    Model<ArrayDeque<Object>> model =
        Model.of(
            new ArrayDeque<>(),
            (queue, op) ->
                op.function().equals("add")
                    ? Step.to(new ArrayDeque<>(List.of(op.input())))
                    : Step.expect(op, queue.poll(), queue));

    assertThat(failure(model))
        .hasMessageStartingWith(FAULTY)
        .hasMessageMatching("(?s).*'poll returned \"[ab]\"' changed the state \\[\"a\"] to \\[].*");
  }

  private static final class Hashed {
    private final int value;
    private int cached;

    Hashed(int value) {
      this.value = value;
    }

    int doubled() {
      cached = cached == 0 ? 2 * value : cached;
      return cached;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Hashed that && value == that.value;
    }

    @Override
    public int hashCode() {
      return value;
    }
  }

  @Test
  void aCachedValueIsNoChange() {
    twice(recorder, "get", () -> 3);

    assertThat(failure(Model.of(new Hashed(1), (it, op) -> Step.expect(op, it.doubled(), it))))
        .hasMessageStartingWith(REFUTED);
  }

  private record Memo(int[] value, Map<Integer, Integer> products) {
    int times(int factor) {
      return products.computeIfAbsent(factor, it -> it * value[0]);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Memo that && Arrays.equals(value, that.value);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(value);
    }
  }

  private static Memo memo(int value) {
    return new Memo(new int[] {value}, new HashMap<>());
  }

  @Test
  void aCacheThatEqualsLeavesOutIsNoChangeAlthoughItIsPrinted() {
    twice(recorder, "get", () -> 3);

    assertThat(failure(Model.of(memo(1), (it, op) -> Step.expect(op, it.times(2), it))))
        .hasMessageStartingWith(REFUTED);
    assertThat(failure(Model.of(memo(3), (it, op) -> Step.expect(op, it.value()[0]++, it))))
        .hasMessageContaining("changed the state Memo[value=[3]");
  }

  @Test
  void aRecordThatComparesItsArrayDoesNotLackEquals() {
    assertThat(undecided(Model.of(memo(0), (it, op) -> stepOf(op, memo(it.times(31) + op.id())))))
        .doesNotContain("lacks equals");
  }

  private static final class Unprintable {
    @Override
    public String toString() {
      throw new NoClassDefFoundError("an optional dependency");
    }
  }

  @Test
  void aStateThatCannotBeExaminedStillPasses() {
    twice(recorder, "get", () -> 0);

    assertThat(failure(Model.of(new Unprintable(), (it, op) -> Step.to(it)))).isNull();
  }

  /** Prints the contents of a state. */
  static final class Contents {
    private Contents() {}

    public static void main(String[] arguments) {
      System.out.print(StateContents.all(List.of("a", 1)));
    }
  }

  @Test
  void packagesThatTheBuildHasOpenedDoNotHideContents() throws IOException {
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--add-opens=java.base/java.lang=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Contents.class.getName())
            .start();

    assertThat(child.getInputStream()).hasContent("[\"a\", 1]");
  }

  @Test
  void aReadThatLeadsToOneOfSeveralStatesIsShown() {
    twice(recorder, "get", () -> 0);
    recorder.call("get", () -> 9);
    Model<Integer> model =
        Model.of(
            0,
            Set.of("get"),
            (n, op) ->
                op.output().equals(n) ? Step.toAny(List.of(n, n + 1)) : Step.refused(() -> "no"));

    assertThat(failure(model)).hasMessageContaining("as a read, but it led from the state 0 to 1");
  }

  @Test
  void aReadThatChangesTheStateIsShown() {
    recorder.run("bump", () -> {});
    recorder.repeat(
        1,
        1,
        (thread, round) ->
            recorder.run(
                "bump",
                () -> {
                  throw new IOException();
                }));
    twice(recorder, "get", () -> 2);
    Model<Integer> model =
        Model.of(
            0,
            Set.of("bump", "get"),
            (n, op) -> op.function().equals("bump") ? Step.to(n + 1) : Step.expect(op, n, n));

    assertThat(failure(model))
        .hasMessageContaining("'bump' as a read, but it led from the state 0 to 1");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10_000})
  void aReadThatCopiesAStateWithoutEqualsIsNoFault(int length) {
    twice(recorder, "get", () -> 0);
    recorder.call("get", () -> 2);

    assertThat(
            failure(
                Model.of(
                    new int[length],
                    Set.of("get"),
                    (it, op) -> Step.expect(op, it[0], it.clone()))))
        .hasMessageStartingWith(REFUTED);
  }

  @Test
  void aStepThatKeepsItsStateElsewhereIsShown() {
    recorder.call("take", () -> true);
    twice(recorder, "take", () -> false);
    AtomicBoolean outside = new AtomicBoolean();

    assertThat(
            failure(Model.of(0, (n, op) -> Step.expect(op, !outside.getAndSet(!outside.get()), n))))
        .hasMessageContaining("both allowed and refused");
  }

  @Test
  void aModelThatThrowsOnlyWithoutSomeOperationsKeepsItsVerdict() {
    twice(recorder, "size", () -> 0);
    recorder.run("put", 1, () -> {});
    recorder.call("take", () -> 1);
    recorder.run("put", 2, () -> {});
    recorder.call("take", () -> 3);
    Model<List<Object>> queue =
        Model.of(
            List.of(),
            (list, op) ->
                switch (op.function()) {
                  case "size" -> Step.expect(op, list.size(), list);
                  case "put" -> Step.to(List.of(op.input()));
                  default -> Step.expect(op, list.get(0), List.of());
                });

    assertThat(failure(queue))
        .isInstanceOf(AssertionError.class)
        .hasMessageStartingWith(REFUTED)
        .hasMessageContainingAll("take returned 3", "it must return 2");
  }

  @Test
  void aCheckedExceptionOrOneInAReasonKeepsTheVerdictToo() {
    twice(recorder, "put", () -> 1);
    recorder.call("take", () -> 1);
    recorder.call("put", () -> 2);
    recorder.call("take", () -> 3);
    List<BiFunction<List<Object>, Operation, Step<List<Object>>>> takes =
        List.of(
            (list, op) -> Step.expect(op, list.get(0), List.of()),
            (list, op) ->
                list.contains(op.output())
                    ? Step.to(List.of())
                    : Step.refused(() -> "the head is " + list.get(0)),
            (list, op) ->
                list.isEmpty()
                    ? unchecked(new IOException("empty"))
                    : Step.expect(op, list.get(0), List.of()));

    assertThat(takes)
        .allSatisfy(
            take ->
                assertThat(
                        failure(
                            Model.<List<Object>>of(
                                List.of(),
                                (list, op) ->
                                    op.function().equals("put")
                                        ? Step.to(List.of(op.output()))
                                        : take.apply(list, op))))
                    .hasMessageStartingWith(REFUTED));
  }

  /** Throws as a model in Kotlin or Scala may. */
  @SuppressWarnings("unchecked")
  private static <S, E extends Exception> Step<S> unchecked(Exception thrown) throws E {
    throw (E) thrown;
  }

  @Test
  void aFutureGetsItsAdviceFirstWhateverFails() {
    recorder.call("read", CompletableFuture::new);
    String advice = "read returned a java.util.concurrent.CompletableFuture";

    assertThat(failure(Model.of(0, (n, op) -> Step.expect(op, n, n))))
        .hasMessageStartingWith(advice)
        .hasMessageContainingAll("wait for the result inside the call", "is impossible");
    assertThat(failure(Model.of(0, (n, op) -> Step.to((int) op.output()))))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageStartingWith(advice);
    assertThat(failure(Models.named("register")))
        .isInstanceOf(HistoryException.class)
        .hasMessageStartingWith(advice);
    assertThat(failure(Model.of(0, (n, op) -> Step.to(n)))).isNull();
  }

  @Test
  void anUndecidedVerdictNamesAStateWithoutEqualsAndTheReads() {
    assertThat(undecided(Model.of(new int[1], (it, op) -> stepOf(op, it.clone()))))
        .contains("contain the class int[], which lacks equals", "Model.of(initial, reads, step)");
    assertThat(undecided(Model.of(0, Set.of("get"), (it, op) -> stepOf(op, 31 * it + op.id()))))
        .doesNotContain("lacks equals", "reads");
  }

  private static <S> Step<S> stepOf(Operation operation, S next) {
    return operation.function().equals("get") ? Step.refused(() -> "never") : Step.to(next);
  }

  private static String undecided(Model<?> model) {
    HistoryBuilder history = new HistoryBuilder();
    int writers = 30;
    for (int process = 0; process < writers; process++) {
      history.invoke(process, "add", "", process, process);
    }
    for (int process = 0; process < writers; process++) {
      history.ok(process, null, writers + process);
    }
    history.invoke(0, "get", "", null, 100);
    history.ok(0, 0, 101);
    Evidence evidence =
        new LinearizabilityChecker(CheckOptions.defaults().withMemoryLimitBytes(1 << 20))
            .judge(model, history.build())
            .verdict()
            .partitions()
            .get(0)
            .evidence();
    return ((Evidence.Undecided) evidence).explanation();
  }

  @Test
  void anExceptionOfASoundModelIsNotBlamedOnItsStates() {
    recorder.call("get", () -> "text");

    Throwable thrown =
        catchThrowable(
            () -> recorder.assertLinearizable(Model.of(0, (n, op) -> Step.to((int) op.output()))));

    assertThat(thrown).cause().isInstanceOf(ClassCastException.class);
  }
}
