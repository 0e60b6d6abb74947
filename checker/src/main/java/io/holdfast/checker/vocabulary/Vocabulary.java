package io.holdfast.checker.vocabulary;

import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.PlainValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The operations of a built-in model, and what each returns. Immutable. */
public final class Vocabulary {
  /** No operations. */
  public static final Vocabulary NONE = new Vocabulary(Map.of(), Map.of(), Set.of());

  private final Map<String, Returns> operations;
  private final Map<String, String> borrowed;
  private final Set<String> lockFields;

  private Vocabulary(
      Map<String, Returns> operations, Map<String, String> borrowed, Set<String> lockFields) {
    this.operations = operations;
    this.borrowed = borrowed;
    this.lockFields = lockFields;
  }

  /**
   * The same with one more operation.
   *
   * @param others the names of other models' operations that stand for this one
   */
  public Vocabulary with(String name, Returns returns, String... others) {
    Map<String, Returns> all = new LinkedHashMap<>(operations);
    all.put(name, returns);
    Map<String, String> names = new HashMap<>(borrowed);
    for (String other : others) {
      names.put(other, name);
    }
    return new Vocabulary(all, names, lockFields);
  }

  /** The same for a lock whose verdicts depend on these fields of a value. */
  public Vocabulary needing(String... fields) {
    return new Vocabulary(operations, borrowed, Set.of(fields));
  }

  /** Whether verdicts depend on this field of a lock's value. */
  public boolean needs(String field) {
    return lockFields.contains(field);
  }

  /** Whether every grant must have a token, so that a bare number can be nothing else. */
  public boolean requiresTokens() {
    return needs("token") && !needs("mode");
  }

  /** The model's name for the operation that has this usual name. */
  public String name(String usual) {
    return borrowed.getOrDefault(usual, usual);
  }

  /** What the operation returns; {@code null} if the model does not have it. */
  public @Nullable Returns returns(String function) {
    return operations.get(function);
  }

  /** The names of the operations, as in "read, write or cas". */
  public String listed() {
    List<String> names = new ArrayList<>(operations.keySet());
    String last = names.remove(names.size() - 1);
    return String.join(", ", names) + " or " + last;
  }

  /** Whether a successful operation of a reviewed history has a result that is not checked. */
  public boolean ignores(Operation operation) {
    Object result = operation.output();
    Returns returns = returns(operation.function());
    if (result instanceof Observed observed) {
      return observed.meaning() == Meaning.IGNORED;
    }
    if (returns == null) {
      return false;
    }
    return switch (returns) {
      case READ, ELEMENT, STEPS -> false;
      case NEW_COUNT -> !(result instanceof Long);
      case MEMBERSHIP -> !(result instanceof Boolean);
      case CHANGED -> !(result instanceof Boolean) && saysMore(operation);
      // A count may equal the input, and true may mean that there was something to remove.
      case ANY_COUNT -> result instanceof Long || saysMore(operation);
      case REMOVED -> result != null && !"ok".equals(result) && !result.equals(operation.input());
      // Other values of grants, and the fields of maps, have notes of their own.
      case GRANT -> (LockValue.tokenOf(result) > 0 && !needs("token")) || namesOtherHold(operation);
      case NOTHING, REPLACED, COMPARED, HOLD ->
          isOfLock(result)
              ? namesOtherToken(operation) || namesOtherHold(operation)
              : saysMore(operation);
    };
  }

  private boolean isOfLock(@Nullable Object result) {
    return operations.containsKey("acquire")
        && (result instanceof LockValue || result instanceof Map);
  }

  private static boolean namesOtherToken(Operation operation) {
    long token = LockValue.tokenOf(operation.output());
    return token > 0 && token != LockValue.tokenOf(operation.input());
  }

  /**
   * Whether the result of a lock operation has an owner, permits, a limit or a mode other than
   * those of the request. Models take these from the request alone.
   */
  public static boolean namesOtherHold(Operation operation) {
    if (!(operation.output() instanceof LockValue told)) {
      return false;
    }
    LockValue asked =
        operation.input() instanceof LockValue lock
            ? lock
            : LockValue.permits(operation.input() instanceof Long bare ? bare : LockValue.NONE);
    return differs(told.owner(), asked.owner(), operation.process())
        || differs(told.permits(), asked.permits(), 1)
        || differs(told.limit(), asked.limit(), LockValue.NONE)
        || (told.mode() != null
            && !Objects.requireNonNullElse(asked.mode(), "exclusive").equals(told.mode()));
  }

  private static boolean differs(long told, long asked, long byDefault) {
    return told != LockValue.NONE && told != (asked == LockValue.NONE ? byDefault : asked);
  }

  /** Whether the result is more than nothing, the input, or a word for success. */
  private static boolean saysMore(Operation operation) {
    Object result = operation.output();
    return result != null
        && !result.equals(operation.input())
        && !Boolean.TRUE.equals(PlainValues.truth(result));
  }
}
