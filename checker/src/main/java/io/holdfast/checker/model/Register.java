package io.holdfast.checker.model;

import static io.holdfast.checker.history.PlainValues.shown;
import static io.holdfast.checker.vocabulary.Declaration.operation;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.PlainValues;
import io.holdfast.checker.registers.Zones;
import io.holdfast.checker.verdict.Violation;
import io.holdfast.checker.vocabulary.Declaration;
import io.holdfast.checker.vocabulary.Form;
import io.holdfast.checker.vocabulary.Meaning;
import io.holdfast.checker.vocabulary.Observed;
import io.holdfast.checker.vocabulary.Returns;
import io.holdfast.checker.vocabulary.Vocabulary;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A register with {@code read} and {@code write}, and with {@code cas [from, to]} if it has
 * compare-and-set. A compare-and-set that failed observed another value than {@code from}.
 */
public final class Register extends BuiltIn<Register.Value>
    implements Decidable<Register.Value>, Overwriting<Register.Value> {
  private static final Form OPERANDS =
      new Form(
          "a list of two values, [from, to]", it -> it instanceof List<?> pair && pair.size() == 2);
  private static final Declaration READ = operation("read", Returns.READ, "get").withoutArgument();
  private static final Declaration WRITE = operation("write", Returns.REPLACED, "put", "insert");
  static final Declaration CAS = operation("cas", Returns.COMPARED).taking(OPERANDS).conditional();

  /**
   * The state of the register.
   *
   * @param value the value, {@code null} when nothing was ever written
   */
  public record Value(@Nullable Object value) {
    // The generated methods link method handles, which takes as long as checking a small history.
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Value that && Objects.equals(value, that.value);
    }

    @Override
    public int hashCode() {
      return Objects.hashCode(value);
    }
  }

  private static final Value FORGOTTEN = new Value(new Object());

  private final Value initial;
  private final boolean statesInitial;

  private Register(String name, Vocabulary vocabulary, @Nullable Object initial) {
    super(name, vocabulary);
    statesInitial = initial != null;
    this.initial = new Value(initial == Nil.OBSERVED ? null : PlainValues.of(initial));
  }

  /** A register with read and write, holding {@code initial} at first. */
  public static Register plain(@Nullable Object initial) {
    return new Register("register", new Vocabulary(READ, WRITE), initial);
  }

  /** A register with read, write and compare-and-set, holding {@code initial} at first. */
  public static Register withCas(@Nullable Object initial) {
    return new Register("cas-register", new Vocabulary(READ, WRITE, CAS), initial);
  }

  @Override
  public Value initial() {
    return initial;
  }

  @Override
  public boolean statesInitialValue() {
    return statesInitial;
  }

  @Override
  public Step<Value> step(Value state, Operation operation) {
    Observed previous = Observed.of(operation, Meaning.PREVIOUS);
    if (previous != null && !Objects.equals(previous.value(), state.value())) {
      return stale("found", previous.value(), state);
    }
    return switch (operation.function()) {
      case "read" ->
          operation.outcome() == Outcome.UNKNOWN
                  || Objects.equals(operation.output(), state.value())
              ? Step.to(state)
              : stale("read", operation.output(), state);
      case "write" -> Step.to(new Value(operation.input()));
      default -> compareAndSet(state, operation);
    };
  }

  private static Step<Value> compareAndSet(Value state, Operation operation) {
    List<?> pair = (List<?>) Objects.requireNonNull(operation.input());
    boolean equal = Objects.equals(pair.get(0), state.value());
    if (operation.outcome() == Outcome.FAIL) {
      return equal
          ? Step.refused(
              Violation.STALE_READ,
              () ->
                  "it found a value other than "
                      + shown(pair.get(0))
                      + ", which the register holds")
          : Step.to(state);
    }
    return equal ? Step.to(new Value(pair.get(1))) : stale("found", pair.get(0), state);
  }

  private static Step<Value> stale(String verb, @Nullable Object seen, Value state) {
    return Step.refused(
        Violation.STALE_READ,
        () ->
            "it "
                + verb
                + " "
                + Texts.unlike(seen, state.value())
                + " while the register holds "
                + Texts.unlike(state.value(), seen));
  }

  @Override
  public Optional<Decision<Value>> decide(History history, int[] ids) {
    for (int id : ids) {
      if (!history.outputsPlainLock(id)
          && Observed.of(history.operation(id), Meaning.PREVIOUS) != null) {
        return Optional.empty();
      }
    }
    return Zones.decide(history, ids, initial.value())
        .map(
            found ->
                found.conflict().length == 0
                    ? new Order<>(found.order())
                    : new Conflict<>(this, found.conflict(), found.order()));
  }

  @Override
  public Footprint footprint(Operation operation) {
    Observed previous = Observed.of(operation, Meaning.PREVIOUS);
    List<?> pair = operation.function().equals("cas") ? (List<?>) operation.input() : null;
    List<Write> writes =
        isReadOnly(operation)
            ? List.of()
            : List.of(new Write(WHOLE, pair == null ? operation.input() : pair.get(1), false));
    if (operation.function().equals("write") && previous == null) {
      return Footprint.blind(writes);
    }
    Object found =
        previous != null ? previous.value() : pair == null ? operation.output() : pair.get(0);
    return new Footprint(
        List.of(WHOLE),
        write -> Objects.equals(write.value(), found),
        operation.outcome() == Outcome.FAIL && previous == null,
        writes);
  }

  @Override
  public Value forget(Value state, @Nullable Object cell) {
    return FORGOTTEN;
  }

  @Override
  public boolean isForgotten(Value state, @Nullable Object cell) {
    return state.equals(FORGOTTEN);
  }

  @Override
  public boolean isReadOnly(Operation operation) {
    return super.isReadOnly(operation)
        || (operation.function().equals("cas")
            && operation.input() instanceof List<?> pair
            && Objects.equals(pair.get(0), pair.get(1)));
  }

  @Override
  public String describe(Operation operation) {
    if (operation.function().equals("cas")
        && operation.input() instanceof List<?> pair
        && pair.size() == 2) {
      return "cas from "
          + shown(pair.get(0))
          + " to "
          + shown(pair.get(1))
          + Texts.result(operation);
    }
    return super.describe(operation);
  }

  @Override
  public String describeState(Value state) {
    return "the register holds " + shown(state.value());
  }
}
