package io.holdfast.checker.input.format;

import static io.holdfast.checker.history.LockValue.NONE;

import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Literal;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.PlainValues;
import io.holdfast.checker.history.Values;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Stores the maps inside values compactly, since a history may have millions. One that a {@link
 * LockValue} holds without loss is stored as that, and {@link LockValue#asMap} restores it.
 */
final class Maps {
  private static final int SMALL_MAX = 8;

  /** The map that is being read at each depth of nesting. */
  private final List<Row> open = new ArrayList<>();

  /** An empty row for the fields of a map at this depth. */
  Row begin(int depth) {
    while (open.size() <= depth) {
      open.add(new Row());
    }
    Row fields = open.get(depth);
    fields.begin(0, 0);
    return fields;
  }

  /**
   * The map with these fields.
   *
   * @throws HistoryException if a name has two values
   */
  static Object of(Row fields) {
    LockValue lock = lock(fields);
    if (lock != null) {
      return lock;
    }
    Map<String, @Nullable Object> map = new LinkedHashMap<>();
    for (int i = 0; i < fields.size; i++) {
      Object before = map.put(fields.names[i], fields.values[i]);
      if (before != null && !before.equals(fields.values[i])) {
        throw new HistoryException("two different values for " + Values.shown(fields.names[i]));
      }
    }
    return map.size() > SMALL_MAX ? map : new Small(map);
  }

  private static @Nullable LockValue lock(Row fields) {
    long[] numbers = {NONE, NONE, NONE, NONE, NONE};
    String mode = null;
    for (int i = 0; i < fields.size; i++) {
      Object value = fields.values[i];
      int place =
          switch (fields.names[i]) {
            case "token" -> 0;
            case "owner" -> 1;
            case "ttl" -> 2;
            case "permits" -> 3;
            case "limit" -> 4;
            default -> -1;
          };
      if (place < 0) {
        if (mode != null || !fields.names[i].equals("mode") || !(value instanceof String word)) {
          return null;
        }
        mode = word;
      } else if ((value instanceof Literal ? PlainValues.of(value) : value) instanceof Long number
          && number != NONE
          && numbers[place] == NONE) {
        numbers[place] = number;
      } else {
        return null;
      }
    }
    return fields.size == 0
        ? null
        : new LockValue(numbers[0], numbers[1], numbers[2], mode, numbers[3], numbers[4]);
  }

  /** An immutable map in one array, at a fraction of the size of a hash map. */
  private static final class Small extends AbstractMap<String, @Nullable Object> {
    /** The names, and then their values. */
    private final @Nullable Object[] parts;

    Small(Map<String, @Nullable Object> map) {
      parts = Arrays.copyOf(map.keySet().toArray(), 2 * map.size());
      System.arraycopy(map.values().toArray(), 0, parts, map.size(), map.size());
    }

    @Override
    public int size() {
      return parts.length / 2;
    }

    @Override
    public @Nullable Object get(@Nullable Object name) {
      int place = Arrays.asList(parts).indexOf(name);
      return place >= 0 && place < size() ? parts[size() + place] : null;
    }

    @Override
    public List<@Nullable Object> values() {
      return Arrays.asList(Arrays.copyOfRange(parts, size(), parts.length));
    }

    @Override
    public Set<Entry<String, @Nullable Object>> entrySet() {
      Map<String, @Nullable Object> map = new LinkedHashMap<>();
      for (int i = 0; i < size(); i++) {
        map.put(String.valueOf(parts[i]), parts[size() + i]);
      }
      return map.entrySet();
    }
  }
}
