package io.holdfast.checker.meaning;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.Functions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Moves the fields that were recorded beside a lock's value, such as a column token, into it. */
final class LockFields {
  private LockFields() {}

  /** A token is the result of a grant or a read. Everything else belongs to the request. */
  static void merge(Draft draft, Source source, Predicate<String> counts) {
    source
        .lockFields()
        .forEach(
            (id, fields) ->
                fields.forEach(
                    (name, value) -> {
                      String function = draft.function(id);
                      if (!counts.test(name)) {
                        return;
                      }
                      if (name.equals("token")
                          && (LockValues.isGrant(function) || function.equals("read"))) {
                        if (draft.outcome(id) == Outcome.OK) {
                          draft.setOutput(id, with(draft.output(id), name, value));
                        }
                      } else if (Functions.OF_LOCKS.contains(function)) {
                        Object request = draft.input(id);
                        if (request instanceof String word && LockValues.isMode(word)) {
                          request = LockValue.mode(word);
                        } else if (request instanceof Long permits && name.equals("limit")) {
                          request = LockValue.permits(permits);
                        }
                        draft.setInput(id, with(request, name, value));
                      }
                    }));
  }

  /** A field inside the value takes precedence. */
  private static Map<Object, @Nullable Object> with(
      @Nullable Object value, String name, Object field) {
    Map<Object, @Nullable Object> all =
        new LinkedHashMap<>(
            value instanceof LockValue lock
                ? lock.asMap()
                : value instanceof Map<?, ?> map ? map : Map.of());
    all.putIfAbsent(name, field);
    return all;
  }
}
