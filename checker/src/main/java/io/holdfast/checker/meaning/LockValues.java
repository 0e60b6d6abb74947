package io.holdfast.checker.meaning;

import static io.holdfast.checker.history.LockValue.NONE;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.model.Functions;
import io.holdfast.checker.vocabulary.Vocabulary;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values of lock operations: takes the fields of a {@link LockValue}, refuses one of the
 * wrong type that may be needed, and notes the rest. Values of other objects are data and stay
 * whole.
 */
final class LockValues {

  private static final List<String> NUMBERS =
      List.of("token", "fence", "owner", "ttl", "permits", "limit");

  private final Draft draft;
  private final Source source;
  private final Findings findings;

  /** That of the built-in model; {@code null} while a file is read for any model. */
  private final @Nullable Vocabulary vocabulary;

  /** The further fields of the values of the current operation. */
  private final StringBuilder details = new StringBuilder();

  LockValues(Draft draft, Source source, @Nullable Vocabulary vocabulary, Findings findings) {
    this.draft = draft;
    this.source = source;
    this.vocabulary = vocabulary;
    this.findings = findings;
  }

  static boolean isGrant(String function) {
    return function.equals("acquire") || function.equals("tryAcquire");
  }

  static boolean isToken(String field) {
    return field.equalsIgnoreCase("token") || field.equalsIgnoreCase("fence");
  }

  static boolean isMode(Object value) {
    return value.equals("shared") || value.equals("exclusive");
  }

  /** Reads the values, once keys are split off. */
  void read() {

    for (int id = 0; id < draft.size(); id++) {
      String function = draft.function(id);
      boolean lock = Functions.OF_LOCKS.contains(function);
      Object input = draft.input(id);
      if (lock && input != null && !(input instanceof LockValue)) {
        draft.setInput(id, readInput(id, function, input));
      }
      Object output = draft.outcome(id) == Outcome.OK ? draft.output(id) : null;
      if (output != null && !(output instanceof LockValue) && (lock || function.equals("read"))) {
        readOutput(id, function, input, output);
      }

      if (!details.isEmpty()) {
        draft.detail(id, details.toString());
        details.setLength(0);
      }
    }
  }

  private @Nullable Object readInput(int id, String function, Object input) {
    if (input instanceof Map<?, ?> map) {
      return convertAt(draft.invokedLine(id), function, map);
    }
    if (isGrant(function) && isMode(input) && mayNeed("mode")) {
      // The word alone must not make the guess a model that allows two holders.
      return vocabulary == null ? input : LockValue.mode(input.toString());
    }
    if (isBareToken(input) && (function.equals("release") || function.equals("expire"))) {
      if (input.equals(draft.output(id))) {
        draft.setOutput(id, null);
      }
      return LockValue.token((Long) input);
    }
    if (vocabulary != null
        && vocabulary.needs("permits")
        && input instanceof Long
        && (isGrant(function) || function.equals("release"))) {
      return input;
    }
    findings.unusedFields.add(
        isMode(input)
            ? "the mode of " + draft.recordedFunction(id) + ", unlike --model rw-lock"
            : "the argument of " + draft.recordedFunction(id));
    // A number may be a token and a list a pair with a key: models with tokens must refuse them.
    if (input instanceof List || Values.integer(input) != NONE) {
      return input;
    }
    detail("value", input);
    return null;
  }

  private boolean isBareToken(Object value) {
    return vocabulary != null && vocabulary.requiresTokens() && value instanceof Long;
  }

  private void readOutput(int id, String function, @Nullable Object input, Object output) {
    if (function.equals("read") && isBareToken(output)) {
      draft.setOutput(id, LockValue.token((Long) output));
    } else if (output instanceof Map<?, ?> map) {
      LockValue read = convertAt(draft.returnedLine(id), function, map);
      draft.setOutput(id, read == null ? map : read);
      // Beside a lock's own fields, others only describe the hold. Without them, they are the
      // result.
      if (!hasLockField(map)
          && !output.equals(input)
          && map.values().stream().anyMatch(Objects::nonNull)) {
        String name = draft.recordedFunction(id);
        findings.unchecked.computeIfAbsent(
            name,
            first ->
                "%s%s, which has no field of a lock, such as token or ttl; rename its fields, or pass --result %s=ignored"
                    .formatted(
                        Values.returned(name, output), Findings.at(draft.returnedLine(id)), name));
      }
    }
  }

  static boolean hasLockField(Map<?, ?> map) {
    return map.keySet().stream().anyMatch(LockValues::isField);
  }

  static boolean isField(@Nullable Object written) {
    String name = String.valueOf(written).strip().toLowerCase(Locale.ROOT);
    return NUMBERS.contains(name) || name.equals("mode");
  }

  private @Nullable LockValue convertAt(int line, String function, Map<?, ?> map) {
    try {
      return convert(function, map);
    } catch (HistoryException e) {
      throw new HistoryException(String.valueOf(e.getMessage()), line);
    }
  }

  /** The lock's fields of the map; {@code null} if it has none. */
  private @Nullable LockValue convert(String function, Map<?, ?> map) {
    Map<String, @Nullable Object> known = new HashMap<>();
    for (Map.Entry<?, ?> field : map.entrySet()) {
      String written = String.valueOf(field.getKey());
      String name = written.strip().toLowerCase(Locale.ROOT);
      Object value = field.getValue();
      boolean shadowed =
          (!name.equals(written) && map.containsKey(name))
              || (name.equals("fence") && map.get("token") != null)
              // Only a read is judged by its owner. Elsewhere services put a name there.
              || (name.equals("owner") && !(value instanceof Long) && !function.equals("read"));
      if (shadowed || !isField(name) || (value != null && !isUsable(function, name, value))) {
        findings.unusedFields.add("value." + Values.brief(written));
        detail(written, value);
      } else if (value != null) {
        findings.hasFences |= name.equals("fence");
        known.put(name.equals("fence") ? "token" : name, value);
      }
    }
    return known.isEmpty()
        ? null
        : new LockValue(
            number(known, "token"),
            number(known, "owner"),
            number(known, "ttl"),
            (String) known.get("mode"),
            number(known, "permits"),
            number(known, "limit"));
  }

  private static long number(Map<String, @Nullable Object> fields, String name) {
    return fields.get(name) instanceof Long number ? number : NONE;
  }

  private boolean mayNeed(String field) {
    return vocabulary == null
        || vocabulary.needs(field.equals("fence") || field.equals("owner") ? "token" : field);
  }

  /** Whether the field has its type. Another type is rejected in a file, or if it is needed. */
  private boolean isUsable(String function, String name, Object value) {
    boolean mode = name.equals("mode");
    boolean fits = mode ? value instanceof String : value instanceof Long;
    // A lease without fencing tokens often has a random text under that name.
    boolean isText = value instanceof String && isToken(name) && mayNeed("ttl") && !mayNeed(name);
    if (!fits && !isText && (source.kind() != Source.Kind.OBJECTS || mayNeed(name))) {
      throw new HistoryException(
          "\"%s\" in the value of %s is %s; expected %s"
              .formatted(
                  name,
                  function,
                  Values.shown(value),
                  mode
                      ? "\"shared\" or \"exclusive\""
                      : name.equals("ttl") ? Ttls.EXPECTED : "a 64-bit integer without quotes"));
    }
    return fits;
  }

  private void detail(String name, @Nullable Object value) {
    details.append(details.isEmpty() ? "" : ", ").append(name).append(' ');
    details.append(Objects.toString(value));
  }
}
