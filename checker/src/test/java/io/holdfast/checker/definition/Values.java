package io.holdfast.checker.definition;

import static io.holdfast.checker.definition.Definition.isOk;
import static io.holdfast.checker.definition.Definition.isRefused;
import static io.holdfast.checker.definition.Definition.onlyIf;
import static io.holdfast.checker.definition.Definition.unknownFunction;

import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.Nil;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Objects that hold values. */
final class Values {
  private Values() {}

  static Definition<Optional<Object>> register() {
    return new Definition<>(
        Optional.empty(),
        (value, operation) ->
            switch (operation.function()) {
              case "read" ->
                  onlyIf(!isOk(operation) || equal(value.orElse(null), operation.output()), value);
              case "write" ->
                  List.of(isRefused(operation) ? value : Optional.ofNullable(operation.input()));
              case "cas" -> compareAndSet(value, operation);
              default -> throw unknownFunction(operation);
            });
  }

  private static List<Optional<Object>> compareAndSet(Optional<Object> value, Operation operation) {
    List<?> pair = (List<?>) argument(operation);
    boolean fits = equal(value.orElse(null), pair.get(0));
    if (isRefused(operation)) {
      return onlyIf(!fits, value);
    }
    return fits ? List.of(Optional.ofNullable(pair.get(1))) : onlyIf(!isOk(operation), value);
  }

  static Definition<String> text() {
    return new Definition<>(
        "",
        (text, operation) ->
            switch (operation.function()) {
              case "get" -> onlyIf(!isOk(operation) || text.equals(operation.output()), text);
              case "put" -> List.of(isRefused(operation) ? text : (String) argument(operation));
              case "append" -> List.of(isRefused(operation) ? text : text + argument(operation));
              case "delete" -> List.of(isRefused(operation) ? text : "");
              case "cas" ->
                  compareAndSet(Optional.of(text), operation).stream()
                      .map(after -> (String) after.orElseThrow())
                      .toList();
              default -> throw unknownFunction(operation);
            });
  }

  static Definition<List<Object>> queue() {
    return new Definition<>(
        List.of(),
        (queue, operation) -> {
          switch (operation.function()) {
            case "enqueue" -> {
              List<Object> longer = new ArrayList<>(queue);
              longer.add(argument(operation));
              return List.of(isRefused(operation) ? queue : longer);
            }
            case "dequeue" -> {
              if (isRefused(operation) || queue.isEmpty()) {
                return onlyIf(queue.isEmpty() && !isOk(operation), queue);
              }
              boolean fits = !isOk(operation) || queue.get(0).equals(operation.output());
              return onlyIf(fits, queue.subList(1, queue.size()));
            }
            default -> throw unknownFunction(operation);
          }
        });
  }

  /** The elements are kept sorted. */
  static Definition<List<Long>> bag() {
    return new Definition<>(
        List.of(),
        (bag, operation) -> {
          if (isRefused(operation)) {
            return onlyIf(bag.isEmpty() || operation.function().equals("enqueue"), bag);
          }
          if (operation.function().equals("enqueue")) {
            Long element = (Long) argument(operation);
            return List.of(Stream.concat(bag.stream(), Stream.of(element)).sorted().toList());
          }
          List<List<Long>> after = new ArrayList<>();
          for (int i = 0; i < bag.size(); i++) {
            List<Long> rest = new ArrayList<>(bag);
            if (rest.remove(i).equals(operation.output()) || !isOk(operation)) {
              after.add(rest);
            }
          }
          return after;
        });
  }

  static Definition<Map<Object, Object>> registers() {
    return new Definition<>(
        Map.of(),
        (registers, operation) -> {
          if (isRefused(operation)) {
            return List.of(registers);
          }
          Object told = operation.output() == null ? argument(operation) : operation.output();
          Map<Object, Object> after = new HashMap<>(registers);
          boolean fits = true;
          for (Object item : (List<?>) told) {
            List<?> access = (List<?>) item;
            if (access.get(0).toString().startsWith("w")) {
              after.put(access.get(1), access.get(2));
            } else {
              Object seen = access.get(2) == Nil.OBSERVED ? null : access.get(2);
              fits &= operation.output() == null || equal(seen, after.get(access.get(1)));
            }
          }
          return onlyIf(fits, after);
        });
  }

  static Definition<Set<Object>> set() {
    return new Definition<>(
        Set.of(),
        (set, operation) -> {
          switch (operation.function()) {
            case "add", "remove" -> {
              if (isRefused(operation)) {
                return List.of(set);
              }
              Set<Object> changed = new TreeSet<>(set);
              if (operation.function().equals("add")) {
                changed.add(argument(operation));
              } else {
                changed.remove(argument(operation));
              }
              boolean differs = !changed.equals(set);
              boolean tells = operation.output() instanceof Boolean;
              return onlyIf(!tells || equal(operation.output(), differs), changed);
            }
            case "contains" -> {
              boolean contains = set.contains(argument(operation));
              return onlyIf(!isOk(operation) || equal(operation.output(), contains), set);
            }
            case "read" -> {
              return onlyIf(!isOk(operation) || isAllOf(set, operation.output()), set);
            }
            default -> throw unknownFunction(operation);
          }
        });
  }

  private static boolean isAllOf(Set<Object> set, @Nullable Object answer) {
    return answer instanceof List<?> told && told.size() == set.size() && told.containsAll(set);
  }

  static Definition<Long> counter() {
    return new Definition<>(
        0L,
        (sum, operation) -> {
          if (isRefused(operation)) {
            return List.of(sum);
          }
          long next =
              switch (operation.function()) {
                case "add", "addAndGet" -> sum + (Long) argument(operation);
                case "increment" -> sum + 1;
                case "decrement" -> sum - 1;
                case "read" -> sum;
                default -> throw unknownFunction(operation);
              };
          boolean tells = List.of("read", "addAndGet").contains(operation.function());
          return onlyIf(!tells || !isOk(operation) || equal(operation.output(), next), next);
        });
  }

  private static Object argument(Operation operation) {
    return Objects.requireNonNull(operation.input(), "value of the invocation");
  }

  private static boolean equal(@Nullable Object one, @Nullable Object other) {
    return Objects.equals(one, other);
  }
}
