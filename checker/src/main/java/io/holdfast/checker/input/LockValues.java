package io.holdfast.checker.input;

import static io.holdfast.checker.history.LockValue.NONE;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.PlainValues;
import io.holdfast.checker.input.Note.Kind;
import io.holdfast.checker.model.Functions;
import io.holdfast.checker.vocabulary.Vocabulary;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values of lock operations: takes the fields of a {@link LockValue}, refuses one of the
 * wrong type that may be needed, and notes the rest. Values of other objects are data and stay
 * whole.
 */
final class LockValues {
  static final Set<String> FUNCTIONS =
      Set.of("acquire", "tryAcquire", "release", "keepAlive", "expire", "resize");

  private static final List<String> NUMBERS =
      List.of("token", "fence", "owner", "ttl", "permits", "limit");
  private static final Pattern TOKEN_LIKE =
      Pattern.compile("(?i)token|fenc|revision|epoch|zxid|sequence|generation");

  private final Draft draft;
  private final Recording recording;
  private final Notes notes;

  /** That of the built-in model; {@code null} while a file is read for any model. */
  private final @Nullable Vocabulary vocabulary;

  /** The further fields of the values of the current operation. */
  private final StringBuilder details = new StringBuilder();

  /** For each key, the last grant with a number that may be a token. */
  private final Map<String, Grant> lastGrants = new HashMap<>();

  private record Grant(int id, long number) {}

  LockValues(Pass pass, Draft draft, @Nullable Vocabulary vocabulary) {
    this.draft = draft;
    recording = pass.recording;
    notes = pass.notes;
    this.vocabulary = vocabulary;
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
    recording.beside.forEach(
        (field, lines) -> {
          if (FUNCTIONS.contains(Functions.usual(field.get(0)))) {
            lines.forEach(line -> notes.add(Kind.MISPLACED_FIELDS, line, field.get(1)));
          }
        });
    if (draft.functions().stream().noneMatch(FUNCTIONS::contains)) {
      return;
    }
    for (int id = 0; id < draft.size(); id++) {
      String function = draft.function(id);
      boolean lock = FUNCTIONS.contains(function);
      Object input = draft.input(id);
      if (lock && input != null && !(input instanceof LockValue)) {
        draft.setInput(id, readInput(id, function, input));
      }
      Object output = draft.outcome(id) == Outcome.OK ? draft.output(id) : null;
      if (output != null && !(output instanceof LockValue) && (lock || function.equals("read"))) {
        readOutput(id, function, input, output);
      }
      if (isGrant(function)
          && draft.outcome(id) == Outcome.OK
          && LockValue.tokenOf(draft.output(id)) == NONE) {
        compareWithLastGrant(id, recording.tokenBeside(id));
      }
      if (!details.isEmpty()) {
        draft.detail(id, details.toString());
        details.setLength(0);
      }
    }
  }

  private @Nullable Object readInput(int id, String function, Object input) {
    if (input instanceof Map<?, ?> map) {
      return convertAt(draft.invokedLine(id), function, map, false);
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
    notes.add(
        Kind.UNREAD_VALUES,
        draft.invokedLine(id),
        draft.recordedFunction(id) + " " + Values.shown(input));
    adviseOnRequest(function, input);
    // A number may be a token and a list a pair with a key: models with tokens must refuse them.
    if (input instanceof List || Values.integer(input) != NONE) {
      return input;
    }
    detail("value", input);
    return null;
  }

  /** Names only a model or a field that would read this value. */
  private void adviseOnRequest(String function, Object input) {
    if (vocabulary == null) {
      return;
    }
    if (isGrant(function) && isMode(input)) {
      notes.advise(Kind.UNREAD_VALUES, "a bare shared or exclusive needs --model rw-lock");
    } else if (input instanceof Long && !function.equals("resize")) {
      boolean ofLease = isGrant(function) || function.equals("keepAlive");
      notes.advise(
          Kind.UNREAD_VALUES,
          vocabulary.needs("token") && ofLease
              ? "if the number is a TTL, record it as {\"ttl\": n} and use the model leased-lock"
              : isGrant(function)
                  ? "a bare number of permits needs --model semaphore"
                  : "a bare token needs --model fenced-lock");
    }
  }

  private boolean isBareToken(Object value) {
    return vocabulary != null && vocabulary.requiresTokens() && value instanceof Long;
  }

  private void readOutput(int id, String function, @Nullable Object input, Object output) {
    int line = draft.returnedLine(id);
    Object read = output;
    if (function.equals("read") && isBareToken(output)) {
      draft.setOutput(id, LockValue.token((Long) output));
    }
    if (output instanceof Map<?, ?> map) {
      read = convertAt(line, function, map, !output.equals(input));
      draft.setOutput(id, read == null ? map : read);
    }
    boolean understood = read instanceof LockValue || PlainValues.truth(read) != null;
    if (!isGrant(function) || understood || output.equals(input)) {
      return;
    }
    notes.add(Kind.UNREAD_VALUES, line, Values.returned(draft.recordedFunction(id), output), true);
    if (output instanceof Long && vocabulary != null && !vocabulary.requiresTokens()) {
      notes.advise(Kind.UNREAD_VALUES, "a bare token needs --model fenced-lock");
    }
    if (recording.tokenBeside(id) == NONE) {
      compareWithLastGrant(id, possibleToken(output));
    }
  }

  private void compareWithLastGrant(int id, long number) {
    Grant last = number == NONE ? null : lastGrants.put(draft.key(id), new Grant(id, number));
    if (last != null && number < last.number() && draft.precedes(last.id(), id)) {
      notes.add(Kind.POSSIBLE_TOKENS, draft.returnedLine(id), number + " after " + last.number());
    }
  }

  private static long possibleToken(Object output) {
    if (output instanceof Map<?, ?> map) {
      for (Map.Entry<?, ?> field : map.entrySet()) {
        if (TOKEN_LIKE.matcher(String.valueOf(field.getKey())).find()) {
          return Values.integer(field.getValue());
        }
      }
    }
    return Values.integer(output);
  }

  static boolean hasLockField(Map<?, ?> map) {
    return map.get("mode") != null
        || NUMBERS.stream().anyMatch(name -> map.get(name) instanceof Long);
  }

  private @Nullable LockValue convertAt(
      int line, String function, Map<?, ?> map, boolean isResult) {
    try {
      return convert(function, map, isResult);
    } catch (HistoryException e) {
      throw new HistoryException(String.valueOf(e.getMessage()), line);
    }
  }

  /** The lock's fields of the map; {@code null} if it has none. */
  private @Nullable LockValue convert(String function, Map<?, ?> map, boolean isResult) {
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
      boolean isKnown = NUMBERS.contains(name) || name.equals("mode");
      if (shadowed || !isKnown || (value != null && !isUsable(function, name, value))) {
        notes.add(Kind.UNKNOWN_FIELDS, 0, "value." + Values.brief(written), isResult);
        detail(written, value);
      } else if (value != null) {
        if (name.equals("fence")) {
          notes.add(Kind.FENCES, 0);
        }
        known.put(name.equals("fence") ? "token" : name, value);
      }
    }
    return Maps.lock(known);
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
    if (!fits && !isText && (recording.format != null || mayNeed(name))) {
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
