package io.holdfast.checker.input;

import static io.holdfast.checker.history.LockValue.NONE;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.PlainValues;
import io.holdfast.checker.input.Note.Kind;
import java.util.Arrays;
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
  private static final Pattern INTEGER = Pattern.compile("-?\\d{1,18}");
  private static final Pattern TOKEN_LIKE =
      Pattern.compile("(?i)token|fenc|revision|epoch|zxid|sequence|generation");

  private static final Pattern TOKEN_NAME = Pattern.compile("(?i)fence|(fenc(e|ing).?)?token");
  private static final Set<String> SETTINGS = Set.of("ttl", "mode", "permits", "limit");

  private final Draft draft;
  private final Notes notes;

  /** The name of the built-in model; {@code null} while a file is read for any model. */
  private final @Nullable String model;

  /** The further fields of the values read since the last {@link #attachDetails}. */
  private final StringBuilder details = new StringBuilder();

  /** For each key, the last grant with a number that may be a token. */
  private final Map<String, Grant> lastGrants = new HashMap<>();

  /** By id, the tokens found beside the values; as long as the last such id requires. */
  private long[] tokensBeside = {};

  private record Grant(int id, long number) {}

  LockValues(Draft draft, Notes notes, @Nullable String model) {
    this.model = model;
    this.draft = draft;
    this.notes = notes;
  }

  /** Converts a value as soon as it is read if that is possible, so that no map is retained. */
  @Nullable Object early(String function, @Nullable Object value) {
    return value instanceof Map<?, ?> map && FUNCTIONS.contains(function) && hasLockField(map)
        ? convert(function, map)
        : value;
  }

  static boolean isGrant(String function) {
    return function.equals("acquire") || function.equals("tryAcquire");
  }

  /** Notes further fields that belong into the value; the token among them, or {@code NONE}. */
  long readBeside(String function, Fields fields, int line) {
    if (!FUNCTIONS.contains(function)) {
      return NONE;
    }
    long[] token = {NONE};
    fields.forEachFurther(
        (name, value) -> {
          boolean isToken = TOKEN_NAME.matcher(name).matches();
          if (isToken || SETTINGS.contains(name.toLowerCase(Locale.ROOT))) {
            notes.add(Kind.MISPLACED_FIELDS, line, name);
            token[0] = isToken ? integer(value) : token[0];
          }
        });
    return token[0];
  }

  /** Keeps what {@link #readBeside} returned, so that {@link #finish} sees whether tokens fall. */
  void keepBeside(int id, long token) {
    if (token == NONE) {
      return;
    }
    int length = tokensBeside.length;
    if (id >= length) {
      tokensBeside = Arrays.copyOf(tokensBeside, 2 * id + 1);
      Arrays.fill(tokensBeside, length, tokensBeside.length, NONE);
    }
    tokensBeside[id] = token;
  }

  /** Gives the operation the further fields of the values just read. */
  void attachDetails(int id) {
    String text = takeDetails();
    if (text != null) {
      draft.detail(id, text);
    }
  }

  @Nullable String takeDetails() {
    String text = details.isEmpty() ? null : details.toString();
    details.setLength(0);
    return text;
  }

  /** Reads what is left once keys are split off and the history is known to be about locks. */
  void finish() {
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
      if (id < tokensBeside.length
          && isGrant(function)
          && draft.outcome(id) == Outcome.OK
          && LockValue.tokenOf(draft.output(id)) == NONE) {
        compareWithLastGrant(id, tokensBeside[id]);
      }
      attachDetails(id);
    }
  }

  private @Nullable Object readInput(int id, String function, Object input) {
    if (input instanceof Map<?, ?> map) {
      return convertAt(draft.invokedLine(id), function, map);
    }
    boolean isMode = isGrant(function) && (input.equals("shared") || input.equals("exclusive"));
    if (isMode && mayNeed("mode")) {
      // The word alone must not make the guess a model that allows two holders.
      return model == null ? input : LockValue.mode(input.toString());
    }
    notes.add(Kind.UNREAD_VALUES, draft.invokedLine(id), function + " " + Values.shown(input));
    // A number may be a token and a list a pair with a key: models with tokens must refuse them.
    if (input instanceof List || integer(input) != NONE) {
      return input;
    }
    detail("value", input);
    return null;
  }

  private void readOutput(int id, String function, @Nullable Object input, Object output) {
    int line = draft.returnedLine(id);
    Object read = output;
    if (output instanceof Map<?, ?> map) {
      read = convertAt(line, function, map);
      draft.setOutput(id, read == null ? map : read);
    }
    boolean understood = read instanceof LockValue || PlainValues.truth(read) != null;
    if (!isGrant(function) || understood || output.equals(input)) {
      return;
    }
    notes.add(Kind.UNREAD_VALUES, line, function + " returned " + Values.shown(output));
    if (id >= tokensBeside.length || tokensBeside[id] == NONE) {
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
          return integer(field.getValue());
        }
      }
    }
    return integer(output);
  }

  private static long integer(@Nullable Object value) {
    if (value instanceof String text && INTEGER.matcher(text).matches()) {
      return Long.parseLong(text);
    }
    return value instanceof Long number ? number : NONE;
  }

  static boolean hasLockField(Map<?, ?> map) {
    return map.get("mode") != null
        || NUMBERS.stream().anyMatch(name -> map.get(name) instanceof Long);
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
      boolean isKnown = NUMBERS.contains(name) || name.equals("mode");
      if (shadowed || !isKnown || (value != null && !isUsable(function, name, value))) {
        notes.add(Kind.UNKNOWN_FIELDS, 0, "value." + Values.brief(written));
        detail(written, value);
      } else if (value != null) {
        if (name.equals("fence")) {
          notes.add(Kind.FENCES, 0);
        }
        known.put(name.equals("fence") ? "token" : name, value);
      }
    }
    return Values.ofMap(known) instanceof LockValue lock ? lock : null;
  }

  private boolean mayNeed(String field) {
    return model == null
        || switch (field) {
          case "mode" -> model.equals("rw-lock");
          case "permits", "limit" -> model.equals("semaphore");
          case "ttl" -> model.equals("leased-lock");
          default -> model.endsWith("-lock");
        };
  }

  /** Whether the field has its type. Rejects another type if the model may need the field. */
  private boolean isUsable(String function, String name, Object value) {
    boolean mode = name.equals("mode");
    boolean fits = mode ? value instanceof String : value instanceof Long;
    if (!fits && mayNeed(name)) {
      throw new HistoryException(
          "\"%s\" in the value of %s is %s; expected %s"
              .formatted(
                  name,
                  function,
                  Values.shown(value),
                  mode ? "\"shared\" or \"exclusive\"" : "a 64-bit integer without quotes"));
    }
    return fits;
  }

  private void detail(String name, @Nullable Object value) {
    details.append(details.isEmpty() ? "" : ", ").append(name).append(' ');
    details.append(Objects.toString(value));
  }
}
