package io.holdfast.checker.meaning;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.PlainValues;
import io.holdfast.checker.model.Functions;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Gathers the fields of a lock's value that were recorded beside it, or under another name. */
public final class LockFields {
  /** The name of a TTL may end with its unit. */
  private static final Pattern NAME =
      Pattern.compile(
          "(?i)\\s*(?:(fence|(?:fenc(?:e|ing).?)?token)|(mode|permits|limit)"
              + "|(?:ttl|lease(?!s\\s*$)(?=.*s\\)?\\s*$))[\\s_(-]*(?:(ms|millis|milliseconds)|(s|secs?|seconds))?\\)?)\\s*");

  private static final Pattern NUMBER = Pattern.compile("-?\\d{1,19}(\\.\\d{1,9})?");

  private static final List<String> STATUSES =
      List.of("ok", "success", "acquired", "granted", "released", "renewed");

  private LockFields() {}

  /** Whether a field with this name belongs in a lock's value. */
  public static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  /** Whether a field with this name says that a lock operation succeeded or failed. */
  public static boolean isStatus(String name) {
    return STATUSES.contains(name.strip().toLowerCase(Locale.ROOT));
  }

  /** Adds such a field under its usual name. A token that is no number is left out. */
  public static void put(Map<String, Object> fields, String name, Object recorded) {
    Matcher field = NAME.matcher(name);
    if (!field.matches()) {
      return;
    }
    Object value =
        recorded instanceof String text && NUMBER.matcher(text).matches()
            ? new BigDecimal(text)
            : recorded;
    Object plain = Objects.requireNonNull(PlainValues.of(value));
    if (field.group(1) != null) {
      if (plain instanceof Long) {
        fields.put("token", plain);
      }
    } else if (field.group(2) != null) {
      fields.put(field.group(2).toLowerCase(Locale.ROOT), plain);
    } else {
      String unit = field.group(3) != null ? "ms" : field.group(4) != null ? "s" : null;
      boolean namesUnit = unit != null && plain instanceof Number size && size.doubleValue() > 0;
      fields.put("ttl", namesUnit ? plain + String.valueOf(unit) : plain);
    }
  }

  /** Gives the fields inside values, such as {@code fencingToken}, their usual names. */
  static void respell(Draft draft) {
    for (int id = 0; id < draft.size(); id++) {
      if (Functions.OF_LOCKS.contains(draft.function(id))) {
        if (draft.input(id) instanceof Map<?, ?> request) {
          draft.setInput(id, respelled(request));
        }
        if (draft.output(id) instanceof Map<?, ?> result) {
          draft.setOutput(id, withStatus(respelled(result)));
        }
      }
    }
  }

  /** A result that says whether it succeeded is that status, or else the hold that it tells. */
  private static Object withStatus(Map<Object, @Nullable Object> result) {
    for (String name : STATUSES) {
      if (result.get(name) instanceof Boolean success) {
        result.remove(name);
        if (!success || result.values().stream().allMatch(Objects::isNull)) {
          return success;
        }
      }
    }
    return result;
  }

  private static Map<Object, @Nullable Object> respelled(Map<?, ?> value) {
    Map<Object, @Nullable Object> all = new LinkedHashMap<>(value);
    value.forEach(
        (name, recorded) -> {
          if (recorded != null && !LockValues.isField(name)) {
            Map<String, Object> usual = new HashMap<>();
            put(usual, String.valueOf(name), recorded);
            if (!usual.isEmpty() && usual.keySet().stream().noneMatch(all::containsKey)) {
              all.remove(name);
              all.putAll(usual);
            }
          }
        });
    return all;
  }

  /** The fields beside the values of events that cannot have another meaning than a lock's. */
  static Set<String> telling(Source source) {
    Set<String> names = new HashSet<>(Set.of("token"));
    for (Map<String, Object> fields : source.lockFields().values()) {
      if (fields.get("mode") instanceof String mode && LockValues.isMode(mode)) {
        names.add("mode");
      }
      if (fields.get("ttl") instanceof String withUnit && withUnit.endsWith("s")) {
        names.add("ttl");
      }
    }
    return names;
  }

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
                        if (draft.outcome(id) != Outcome.OK) {
                          return;
                        }
                        if (value.equals(0L)
                            && LockValues.isGrant(function)
                            && !source.statesOutcome(id)
                            && draft.output(id) == null) {
                          draft.refuse(id);
                        } else {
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
