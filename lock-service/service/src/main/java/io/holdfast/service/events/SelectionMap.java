package io.holdfast.service.events;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A map from selections that finds those of a lock without visiting the others. */
final class SelectionMap<V> {
  private final Map<String, V> byLock = new LinkedHashMap<>();
  private final NavigableMap<String, V> byPrefix = new TreeMap<>();

  V computeIfAbsent(Selection selection, Supplier<V> first) {
    return mapOf(selection).computeIfAbsent(selection.name(), name -> first.get());
  }

  void remove(Selection selection) {
    mapOf(selection).remove(selection.name());
  }

  private Map<String, V> mapOf(Selection selection) {
    return selection.isPrefix() ? byPrefix : byLock;
  }

  void forEach(Consumer<V> action) {
    byLock.values().forEach(action);
    byPrefix.values().forEach(action);
  }

  /**
   * Visits the selections that contain the lock. Its prefixes sort before it, the longest last. Any
   * other key on the way bounds them: they are no longer than what it shares with the lock.
   */
  void forEachContaining(String lock, Consumer<V> action) {
    V own = byLock.get(lock);
    if (own != null) {
      action.accept(own);
    }
    Map.Entry<String, V> entry = byPrefix.floorEntry(lock);
    while (entry != null) {
      String key = entry.getKey();
      if (lock.startsWith(key)) {
        action.accept(entry.getValue());
        entry = byPrefix.lowerEntry(key);
      } else {
        entry = byPrefix.floorEntry(commonPrefix(key, lock));
      }
    }
  }

  private static String commonPrefix(String one, String other) {
    int length = 0;
    int most = Math.min(one.length(), other.length());
    while (length < most && one.charAt(length) == other.charAt(length)) {
      length++;
    }
    return one.substring(0, length);
  }
}
