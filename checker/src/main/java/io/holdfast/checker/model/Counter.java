package io.holdfast.checker.model;

import static io.holdfast.checker.vocabulary.Declaration.operation;

import io.holdfast.checker.history.Operation;
import io.holdfast.checker.verdict.Violation;
import io.holdfast.checker.vocabulary.Form;
import io.holdfast.checker.vocabulary.Meaning;
import io.holdfast.checker.vocabulary.Observed;
import io.holdfast.checker.vocabulary.Returns;
import io.holdfast.checker.vocabulary.Vocabulary;
import org.jspecify.annotations.Nullable;

/**
 * A counter that starts at 0: {@code add n}, {@code increment} and {@code decrement} (by 1 if no
 * number is given), {@code addAndGet n} returning the new count, and {@code read}.
 */
public final class Counter extends BuiltIn<Long> {
  private static final Form INTEGER = new Form("an integer", it -> it instanceof Long);
  private static final Form AMOUNT =
      new Form("an integer or no value", it -> it == null || it instanceof Long);
  private static final Vocabulary VOCABULARY =
      new Vocabulary(
          operation("add", Returns.ANY_COUNT).taking(INTEGER),
          operation("increment", Returns.ANY_COUNT).taking(AMOUNT),
          operation("decrement", Returns.ANY_COUNT).taking(AMOUNT),
          operation("addAndGet", Returns.NEW_COUNT).taking(INTEGER),
          operation("read", Returns.READ, "get").withoutArgument().giving(INTEGER));

  /** Makes the model. */
  public Counter() {
    super("counter", VOCABULARY);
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

  /** The count before the operation, if its result tells; otherwise {@code null}. */
  public static @Nullable Long found(Operation operation) {
    if (!(count(operation) instanceof Long said)) {
      return null;
    }
    boolean before =
        operation.function().equals("read") || Observed.of(operation, Meaning.PREVIOUS) != null;
    return before ? said : said - delta(operation);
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
  public String describeState(Long state) {
    return "the counter is " + state;
  }
}
