package io.holdfast.service.events;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A map from selections that finds those of a lock without visiting the others. */
final class SelectionMap<V> {
  private final Map<String, V> byLock = new LinkedHashMap<>();

  /** The prefixes of each length that has any, the shortest first. */
  private final Map<Integer, Map<String, V>> byPrefix = new TreeMap<>();

  V computeIfAbsent(Selection selection, Supplier<V> first) {
    return mapOf(selection).computeIfAbsent(selection.name(), name -> first.get());
  }

  void remove(Selection selection) {
    mapOf(selection).remove(selection.name());
    byPrefix.remove(selection.name().length(), Map.of());
  }

  private Map<String, V> mapOf(Selection selection) {
    return selection.isPrefix()
        ? byPrefix.computeIfAbsent(selection.name().length(), length -> new LinkedHashMap<>())
        : byLock;
  }

  void forEach(Consumer<V> action) {
    byLock.values().forEach(action);
    byPrefix.values().forEach(ofLength -> ofLength.values().forEach(action));
  }

  /** Costs one lookup for the lock, and at most one for each of its prefixes. */
  void forEachContaining(String lock, Consumer<V> action) {
    visit(byLock.get(lock), action);
    for (Map.Entry<Integer, Map<String, V>> ofLength : byPrefix.entrySet()) {
      if (ofLength.getKey() > lock.length()) {
        return;
      }
      visit(ofLength.getValue().get(lock.substring(0, ofLength.getKey())), action);
    }
  }

  private void visit(@Nullable V value, Consumer<V> action) {
    if (value != null) {
      action.accept(value);
    }
  }
}
