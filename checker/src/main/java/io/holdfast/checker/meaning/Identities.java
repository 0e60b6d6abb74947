package io.holdfast.checker.meaning;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.KeyValue;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Register;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds objects without an {@code equals} of their own. Such an object equals only itself, which is
 * right as long as operations observe the very objects that were written. A copy would make a
 * correct read look stale, and a wrong refusal look right.
 */
final class Identities {
  private static final ClassValue<Boolean> HAS_EQUALS = overriding("equals", Object.class);
  private static final ClassValue<Boolean> HAS_TEXT = overriding("toString");

  private final Draft draft;
  private final Model<?> model;
  private final Set<Object> written = new HashSet<>();

  /** Each observed object, with the first operation that observed it. */
  private final Map<Object, Integer> observed = new LinkedHashMap<>();

  private Identities(Draft draft, Model<?> model) {
    this.draft = draft;
    this.model = model;
    if (model.initial() instanceof Register.Value initial) {
      forEach(initial.value(), written::add);
    }
  }

  private void add(int id) {
    Object input = draft.input(id);
    Consumer<Object> observe = object -> observed.putIfAbsent(object, id);
    switch (draft.function(id)) {
      case "cas" -> {
        if (input instanceof List<?> pair && pair.size() == 2) {
          forEach(pair.get(0), observe);
          forEach(pair.get(1), written::add);
        }
      }
      case "contains", "remove" -> forEach(input, observe);
      case "read", "get", "dequeue", "txn" -> {
        forEach(draft.function(id).equals("txn") ? input : null, written::add);
        forEach(draft.outcome(id) == Outcome.OK ? draft.output(id) : null, observe);
      }
      default -> forEach(input, written::add);
    }
  }

  /** Rejects the history if an operation observed such an object, and none wrote it. */
  static void demandComparable(Draft draft, Model<?> model) {
    Identities identities = new Identities(draft, model);
    for (int id = 0; id < draft.size(); id++) {
      identities.add(id);
    }
    identities.observed.forEach(
        (object, id) -> {
          if (!identities.written.contains(object)) {
            throw new HistoryException(
                "model %s cannot compare the %s of operation %s (%s), because the class has no equals; expected numbers, strings, collections, or a class with equals and hashCode"
                    .formatted(model.name(), object.getClass().getName(), id, draft.function(id)),
                draft.invokedLine(id));
          }
        });
  }

  /** Whether the value and all its parts have an {@code equals} of their own. */
  static boolean hasEquals(@Nullable Object value) {
    if (value instanceof List<?> list) {
      return list.stream().allMatch(Identities::hasEquals);
    }
    return value instanceof Map<?, ?> map
        ? Stream.concat(map.keySet().stream(), map.values().stream())
            .allMatch(Identities::hasEquals)
        : value == null || HAS_EQUALS.get(value.getClass());
  }

  private static ClassValue<Boolean> overriding(String method, Class<?>... parameters) {
    return new ClassValue<>() {
      @Override
      protected Boolean computeValue(Class<?> type) {
        try {
          return type.getMethod(method, parameters).getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException e) {
          throw new AssertionError("every class has " + method, e);
        }
      }
    };
  }

  private boolean isComparable(Class<?> type) {
    return HAS_EQUALS.get(type) || (model instanceof KeyValue && HAS_TEXT.get(type));
  }

  private void forEach(@Nullable Object value, Consumer<Object> action) {
    if (value == null || value instanceof Long || value instanceof String) {
      return;
    }
    if (value instanceof List<?> list) {
      list.forEach(element -> forEach(element, action));
    } else if (value instanceof Map<?, ?> map) {
      map.keySet().forEach(key -> forEach(key, action));
      map.values().forEach(element -> forEach(element, action));
    } else if (!isComparable(value.getClass())) {
      action.accept(value);
    }
  }
}
