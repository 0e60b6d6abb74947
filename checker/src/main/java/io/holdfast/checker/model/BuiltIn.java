package io.holdfast.checker.model;

import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.PlainValues;
import io.holdfast.checker.vocabulary.Declaration;
import io.holdfast.checker.vocabulary.Form;
import io.holdfast.checker.vocabulary.Returns;
import io.holdfast.checker.vocabulary.Vocabulary;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One of the checker's own models. It declares its operations in a vocabulary, from which follow
 * the errors for bad input, the failures that count and the results that stay unchecked. The model
 * adds its states and steps. Users implement {@link Model} instead.
 *
 * @param <S> type of the states
 */
public abstract class BuiltIn<S> implements Model<S> {
  private final String name;
  private final Vocabulary vocabulary;

  BuiltIn(String name, Vocabulary vocabulary) {
    this.name = name;
    this.vocabulary = vocabulary;
  }

  @Override
  public String name() {
    return name;
  }

  /** Its operations, and what their results may mean. Only the checker may use this. */
  public Vocabulary vocabulary() {
    return vocabulary;
  }

  @Override
  public boolean usesPlainValues() {
    return true;
  }

  @Override
  public boolean isReadOnly(Operation operation) {
    return isQuery(operation) || (operation.outcome() == Outcome.FAIL && isConditional(operation));
  }

  @Override
  public boolean isRelevant(Operation operation) {
    return switch (operation.outcome()) {
      case FAIL -> isConditional(operation);
      case UNKNOWN -> !isQuery(operation);
      case OK, NOT_DONE -> true;
    };
  }

  private boolean isQuery(Operation operation) {
    Returns returns = vocabulary.returns(operation.function());
    return returns == Returns.READ || returns == Returns.MEMBERSHIP;
  }

  /** A user's model that wraps a lock may add operations, and relies on their refusals to count. */
  private boolean isConditional(Operation operation) {
    Declaration declared = vocabulary.find(operation.function());
    return declared == null ? vocabulary.isOfLock() : declared.isConditional();
  }

  /** Without the process, which a model with owners must add. */
  @Override
  public Object signature(Operation operation) {
    return Arrays.asList(
        operation.function(), operation.input(), operation.output(), operation.outcome());
  }

  @Override
  public @Nullable String problem(Operation operation) {
    String function = operation.function();
    Declaration declared = vocabulary.find(function);
    if (declared == null) {
      return "unknown operation \"%s\" for model %s; expected %s"
          .formatted(function, name, vocabulary.listed());
    }
    String problem = misfit(function, "is invoked", operation.input(), declared.input());
    return problem == null && operation.outcome() == Outcome.OK
        ? misfit(function, "completes", operation.output(), declared.output())
        : problem;
  }

  private static @Nullable String misfit(
      String function, String verb, @Nullable Object value, List<Form> forms) {
    for (int i = 0; i < forms.size(); i++) {
      if (!forms.get(i).admits().test(value)) {
        return "%s %s with value %s; expected %s"
            .formatted(function, verb, PlainValues.shown(value), forms.get(i).expected());
      }
    }
    return null;
  }

  /** Whether a lock's result has a field that the model does not read. */
  @Override
  public boolean ignoresOutput(Operation operation) {
    Declaration declared = vocabulary.find(operation.function());
    return declared != null
        && vocabulary.isOfLock()
        && !declared.unreadResultFields(operation).isEmpty();
  }

  /** Whether the user has named the initial value. Only the checker may use this. */
  public boolean statesInitialValue() {
    return false;
  }
}
