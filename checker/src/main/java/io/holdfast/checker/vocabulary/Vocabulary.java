package io.holdfast.checker.vocabulary;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The operations of a built-in model. Immutable. */
public final class Vocabulary {
  private final Map<String, Declaration> operations = new LinkedHashMap<>();
  private final Set<String> lockFields;

  /** Makes the vocabulary of a model whose verdicts depend on no field of a lock's value. */
  public Vocabulary(Declaration... all) {
    this(Set.of(), all);
  }

  /** Makes the vocabulary of a lock whose verdicts depend on these fields of a value. */
  public Vocabulary(Set<String> lockFields, Declaration... all) {
    this.lockFields = lockFields;
    for (Declaration operation : all) {
      operations.put(operation.name(), operation);
    }
  }

  /** Whether verdicts depend on this field of a lock's value. */
  public boolean needs(String field) {
    return lockFields.contains(field);
  }

  /** Whether the model is a lock or a semaphore. */
  public boolean isOfLock() {
    return operations.containsKey("acquire");
  }

  /** Whether every grant must have a token, so that a bare number can be nothing else. */
  public boolean requiresTokens() {
    return needs("token") && !needs("mode");
  }

  /** The model's name for the operation that has this usual name. */
  public String name(String usual) {
    for (Declaration operation : operations.values()) {
      if (operation.borrowed().contains(usual)) {
        return operation.name();
      }
    }
    return usual;
  }

  /** The operation with this name; {@code null} if the model does not have it. */
  public @Nullable Declaration find(String function) {
    return operations.get(function);
  }

  /** What the operation returns; {@code null} if the model does not have it. */
  public @Nullable Returns returns(String function) {
    Declaration operation = find(function);
    return operation == null ? null : operation.returns();
  }

  /** The names of the operations, as in "read, write or cas". */
  public String listed() {
    List<String> names = new ArrayList<>(operations.keySet());
    String last = names.remove(names.size() - 1);
    return String.join(", ", names) + " or " + last;
  }
}
