package io.holdfast.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Step;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence.Counterexample;
import io.holdfast.checker.verdict.Verdict;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A user's model may span keys, and may have a null state. */
class OwnStatesTest {
  private record Own<S>(S initial, BiFunction<S, Operation, Step<S>> rule) implements Model<S> {
    @Override
    public String name() {
      return "own";
    }

    @Override
    public Step<S> step(S state, Operation operation) {
      return rule.apply(state, operation);
    }

    @Override
    public boolean isPartitionedByKey() {
      return false;
    }
  }

  private static Step<Map<String, Long>> account(Map<String, Long> balances, Operation operation) {
    Long balance = balances.getOrDefault(operation.key(), 0L);
    if (operation.function().equals("deposit")) {
      Map<String, Long> next = new HashMap<>(balances);
      next.put(operation.key(), balance + (Long) operation.input());
      return Step.to(next);
    }
    return balance.equals(operation.output())
        ? Step.to(balances)
        : Step.refused(() -> "the balance is " + balance);
  }

  @ParameterizedTest
  @CsvSource({"0,VALID", "5,INVALID"})
  void operationsThatDifferOnlyInTheirKeyAreToldApart(long balanceOfB, Conclusion expected) {
    HistoryBuilder builder = new HistoryBuilder();
    builder.invoke(0, "deposit", "a", 5L, 1);
    builder.invoke(1, "balance", "a", null, 2);
    builder.ok(1, balanceOfB, 3);
    builder.ok(0, null, 4);
    builder.invoke(1, "balance", "b", null, 5);
    builder.ok(1, balanceOfB, 6);
    assertThat(check(new Own<>(Map.of(), OwnStatesTest::account), builder).conclusion())
        .isEqualTo(expected);
  }

  private static Step<@Nullable Object> cell(@Nullable Object state, Operation operation) {
    return switch (operation.function()) {
      case "write" -> Step.to(operation.input());
      case "evict" -> Step.toAny(Arrays.asList(state, null));
      default ->
          Objects.equals(state, operation.output())
              ? Step.to(state)
              : Step.refused(() -> "it holds " + state);
    };
  }

  @ParameterizedTest
  @CsvSource({"false,,", "false,5,", "false,6,'5, or null'", "true,,", "true,6,'5, or null'"})
  void aStateMayBeNull(boolean overlapping, @Nullable Long read, @Nullable String lastStates) {
    HistoryBuilder builder = new HistoryBuilder();
    builder.invoke(0, "write", "", 5L, 1);
    if (overlapping) {
      builder.invoke(1, "read", "", null, 1);
      builder.ok(1, null, 1);
    }
    builder.ok(0, null, 1);
    builder.invoke(0, "evict", "", null, 2);
    builder.ok(0, null, 2);
    builder.invoke(0, "read", "", null, 3);
    builder.ok(0, read, 3);
    Verdict verdict = check(new Own<@Nullable Object>(null, OwnStatesTest::cell), builder);
    if (lastStates == null) {
      assertThat(verdict.conclusion()).isEqualTo(Conclusion.VALID);
    } else {
      assertThat(((Counterexample) verdict.partitions().get(0).evidence()).prefix().state())
          .isEqualTo(lastStates);
    }
  }

  private static Verdict check(Model<?> model, HistoryBuilder builder) {
    return new LinearizabilityChecker(CheckOptions.defaults()).check(model, builder.build());
  }
}
