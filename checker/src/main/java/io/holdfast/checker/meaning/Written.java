package io.holdfast.checker.meaning;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.model.BuiltIn;
import io.holdfast.checker.model.Register;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The values that some operation writes, and the initial one. Most histories never need them. */
final class Written {
  private static final Set<String> WRITES = Set.of("write", "put", "enqueue", "cas", "append");
  private static final int ABSENCE_LENGTH_MAX = 40;
  private static final Pattern ABSENCE =
      Pattern.compile(
          "(?i)\\W*(err(or)?.?)?((key.?)?(not.?found|does.?not.?exist|not.?exists?)|no.?(such.?)?key"
              + "|missing|absent|empty|miss|nil|null|none|undefined|enoent)\\W*");

  private final Draft draft;
  private final BuiltIn<?> model;
  private @Nullable Set<@Nullable Object> values;

  Written(Draft draft, BuiltIn<?> model) {
    this.draft = draft;
    this.model = model;
  }

  boolean contains(@Nullable Object value) {
    if (values == null) {
      values = new HashSet<>();
      values.add(model.initial() instanceof Register.Value first ? first.value() : null);
      for (int id = 0; id < draft.size(); id++) {
        List<?> operands = draft.function(id).equals("cas") ? Values.pair(draft.input(id)) : null;
        if (WRITES.contains(draft.function(id))) {
          values.add(operands == null ? draft.input(id) : operands.get(1));
        }
      }
    }
    return values.contains(value);
  }

  /** Whether the result is a word such as {@code not_found} that nobody wrote. */
  boolean namesAbsence(@Nullable Object result) {
    return result instanceof String word && isWordForAbsence(word) && !contains(word);
  }

  static boolean isWordForAbsence(String word) {
    return word.length() <= ABSENCE_LENGTH_MAX && ABSENCE.matcher(word).matches();
  }

  /** Whether the result is a map around the value of a register that never held a map. */
  boolean isWrapped(Object result) {
    return model instanceof Register
        && result instanceof Map<?, ?> map
        && !contains(result)
        && map.values().stream().anyMatch(it -> it != null && contains(it))
        && Objects.requireNonNull(values).stream().noneMatch(Map.class::isInstance);
  }
}
