package io.holdfast.checker.model;

import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.verdict.Violation;
import io.holdfast.checker.vocabulary.BuiltIn;
import io.holdfast.checker.vocabulary.Meaning;
import io.holdfast.checker.vocabulary.Observed;
import io.holdfast.checker.vocabulary.Returns;
import io.holdfast.checker.vocabulary.Vocabulary;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A counter that starts at 0: {@code add n}, {@code increment} and {@code decrement} (by 1 if no
 * number is given), {@code addAndGet n} returning the new count, and {@code read}.
 */
public final class Counter implements Model<Long>, BuiltIn {
  private static final Vocabulary VOCABULARY =
      Vocabulary.NONE
          .with("add", Returns.ANY_COUNT)
          .with("increment", Returns.ANY_COUNT)
          .with("decrement", Returns.ANY_COUNT)
          .with("addAndGet", Returns.NEW_COUNT)
          .with("read", Returns.READ, "get");

  /** Makes the model. */
  public Counter() {}

  @Override
  public Vocabulary vocabulary() {
    return VOCABULARY;
  }

  @Override
  public String name() {
    return "counter";
  }

  @Override
  public Long initial() {
    return 0L;
  }

  @Override
  public Step<Long> step(Long state, Operation operation) {
    boolean read = operation.function().equals("read");
    long after = read ? state : state + delta(operation);
    boolean before = read || Observed.of(operation, Meaning.PREVIOUS) != null;
    if (count(operation) instanceof Long said && said != (before ? state : after)) {
      return Step.refused(
          Violation.STALE_READ,
          () ->
              "it returned "
                  + said
                  + " while the counter "
                  + (before ? "is " + state : "became " + after));
    }
    return Step.to(after);
  }

  /** The result, if it is a count. */
  private static @Nullable Object count(Operation operation) {
    if (operation.output() instanceof Observed result) {
      return result.meaning() == Meaning.IGNORED ? null : result.value();
    }
    return VOCABULARY.returns(operation.function()) == Returns.ANY_COUNT
        ? null
        : operation.output();
  }

  private static long delta(Operation operation) {
    long amount = operation.input() instanceof Long given ? given : 1;
    return operation.function().equals("decrement") ? -amount : amount;
  }

  @Override
  public boolean isReadOnly(Operation operation) {
    return operation.function().equals("read");
  }

  @Override
  public Object signature(Operation operation) {
    return Arrays.asList(
        operation.function(), operation.input(), operation.output(), operation.outcome());
  }

  @Override
  public @Nullable String problem(Operation operation) {
    return switch (operation.function()) {
      case "add", "addAndGet" ->
          operation.input() instanceof Long ? null : Problems.badInput(operation, "an integer");
      case "increment", "decrement" ->
          operation.input() == null || operation.input() instanceof Long
              ? null
              : Problems.badInput(operation, "an integer or no value");
      case "read" ->
          operation.outcome() != Outcome.OK || operation.output() instanceof Long
              ? null
              : Problems.badOutput(operation, "an integer");
      default -> Problems.unknownFunction(name(), vocabulary(), operation);
    };
  }

  @Override
  public String describeState(Long state) {
    return "the counter is " + state;
  }
}
