package io.holdfast.checker.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.model.Step;
import io.holdfast.checker.verdict.Conclusion;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The shortcuts of the built-in models stay sound when updates return what they found. */
class CheckedResultsTest {
  private static final int SEEDS = Integer.getInteger("holdfast.resultSeeds", 300);
  private static final int CLIENTS = 4;
  private static final int TURNS = 45;

  /** One entry of a map, without shortcuts. It holds "" when it is absent. */
  private static final class Entry implements Model<String> {
    @Override
    public String name() {
      return "entry";
    }

    @Override
    public String initial() {
      return "";
    }

    @Override
    public Step<String> step(String state, Operation operation) {
      String function = operation.function();
      return operation.isPending() || Objects.equals(operation.output(), result(state, function))
          ? Step.to(after(state, function, operation.input()))
          : Step.refused(() -> "it holds " + state);
    }
  }

  private static @Nullable Object result(String state, String function) {
    return switch (function) {
      case "delete" -> !state.isEmpty();
      case "append" -> null;
      default -> state.isEmpty() ? null : state;
    };
  }

  private static String after(String state, String function, @Nullable Object input) {
    if (input instanceof List<?> pair) {
      return state.equals(Objects.toString(pair.get(0), "")) ? String.valueOf(pair.get(1)) : state;
    }
    return switch (function) {
      case "put" -> String.valueOf(input);
      case "append" -> state + input;
      case "delete" -> "";
      default -> state;
    };
  }

  @ParameterizedTest
  @CsvSource({
    "register, get put",
    "cas-register, get put cas",
    "kv, get put cas delete",
    "kv, get put append delete"
  })
  void aBuiltInModelAgreesWithAPlainOne(String name, String functions) {
    Model<?> model = Models.named(name);
    ReadOptions options =
        ReadOptions.defaults()
            .withResult("put", "previous")
            .withResult("cas", "previous")
            .withResult("delete", "existed");
    LinearizabilityChecker checker =
        new LinearizabilityChecker(CheckOptions.defaults().withThreads(1));
    Set<Conclusion> seen = EnumSet.noneOf(Conclusion.class);
    for (int seed = 0; seed < SEEDS; seed++) {
      History history = run(new Random(seed), functions.split(" ", -1));
      Conclusion expected = checker.check(new Entry(), history).conclusion();
      seen.add(expected);
      assertThat(checker.check(model, Review.of(model, history, options).history()).conclusion())
          .as("seed %s: %s", seed, history.operations())
          .isEqualTo(expected);
    }
    assertThat(seen).containsExactly(Conclusion.VALID, Conclusion.INVALID);
  }

  /** Clients of an entry that sometimes loses an update or an answer. */
  private static History run(Random random, String[] functions) {
    HistoryBuilder builder = new HistoryBuilder();
    int[] phases = new int[CLIENTS];
    String[] asked = new String[CLIENTS];
    @Nullable Object[] values = new Object[CLIENTS];
    int distinct = random.nextBoolean() ? 3 : 1_000;
    String state = "";
    for (int now = 0; now < TURNS; now++) {
      int client = random.nextInt(CLIENTS);
      switch (phases[client]++ % 3) {
        case 0 -> {
          asked[client] = functions[random.nextInt(functions.length)];
          String value = "v" + random.nextInt(distinct);
          values[client] =
              switch (asked[client]) {
                case "cas" -> Arrays.asList(state.isEmpty() ? null : state, value);
                case "put", "append" -> value;
                default -> null;
              };
          builder.invoke(client, asked[client], "", values[client], now);
        }
        case 1 -> {
          String next = after(state, asked[client], values[client]);
          values[client] = result(state, asked[client]);
          state = random.nextInt(6) == 0 ? state : next;
        }
        default -> {
          if (random.nextInt(6) == 0) {
            builder.info(client, now);
          } else {
            builder.ok(client, values[client], now);
          }
        }
      }
    }
    return builder.build();
  }
}
