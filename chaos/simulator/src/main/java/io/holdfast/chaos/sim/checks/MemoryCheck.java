package io.holdfast.chaos.sim.checks;

import io.holdfast.chaos.sim.cluster.ServicePeer;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts the elements of every collection and map that a peer's Raft node and service hold. It
 * finds them by reflection, so that a queue that is added later is checked too. Arrays and the
 * replicated state are not counted.
 */
public final class MemoryCheck {
  /** Well above what the few clients of a run need, and below what a leak reaches in seconds. */
  private static final long ELEMENTS_MAX = 200;

  /**
   * Requests pile up until they time out, when there is no leader or after a pause. So do appends
   * to a silent peer, up to {@code inflightMessagesMax}.
   */
  private static final long REQUESTS_MAX = 2_000;

  private static final Set<String> OF_REQUESTS =
      Set.of(
          "ClientQueue",
          "ClientTurns",
          "DeadlineQueue",
          "Forwarder",
          "Mailbox",
          "PendingCalls",
          "ReadIndexTracker",
          "Requests",
          "SendWindow");

  private static final Set<String> RAFT_PACKAGES =
      Set.of(
          "io.holdfast.raft.core",
          "io.holdfast.raft.driver",
          "io.holdfast.raft.log",
          "io.holdfast.raft.membership",
          "io.holdfast.raft.tracker");

  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Deque<Object> pending = new ArrayDeque<>();
  private final SortedMap<String, Long> elementsByField = new TreeMap<>();

  private MemoryCheck() {}

  /** The first field of a running peer that holds more than it may. */
  public static Optional<String> excess(ServicePeer peer) {
    MemoryCheck check = new MemoryCheck();
    check.visit(peer.service());
    while (!check.pending.isEmpty()) {
      check.count(check.pending.removeFirst());
    }
    long unapplied = peer.core().lastEntry().index() - peer.core().appliedIndex();
    long sessions = peer.machine().capacity().counts().sessions();
    for (Map.Entry<String, Long> field : check.elementsByField.entrySet()) {
      String owner = field.getKey().substring(0, field.getKey().indexOf('.'));
      long base = OF_REQUESTS.contains(owner) ? REQUESTS_MAX : ELEMENTS_MAX;
      long bound = base + 2 * (unapplied + sessions);
      if (field.getValue() > bound) {
        return Optional.of(
            "%s holds %d elements in %s; with %d unapplied entries and %d sessions the bound is %d"
                .formatted(
                    peer.id(), field.getValue(), field.getKey(), unapplied, sessions, bound));
      }
    }
    return Optional.empty();
  }

  private void visit(@Nullable Object value) {
    if (value instanceof Collection<?> collection) {
      collection.forEach(this::visit);
    } else if (value instanceof Map<?, ?> map) {
      visit(map.keySet());
      visit(map.values());
    } else if (value != null
        && isChecked(value.getClass())
        && !value.getClass().isSynthetic()
        && seen.add(value)) {
      pending.add(value);
    }
  }

  private static boolean isChecked(Class<?> type) {
    return RAFT_PACKAGES.contains(type.getPackageName())
        || type.getName().startsWith("io.holdfast.service.");
  }

  private void count(Object owner) {
    for (Field field : owner.getClass().getDeclaredFields()) {
      if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
        Object value = read(field, owner);
        long elements =
            value instanceof Collection<?> collection
                ? collection.size()
                : value instanceof Map<?, ?> map ? map.size() : 0;
        if (elements > 0) {
          String name = owner.getClass().getSimpleName() + "." + field.getName();
          elementsByField.merge(name, elements, Math::max);
        }
        visit(value);
      }
    }
  }

  private static @Nullable Object read(Field field, Object owner) {
    try {
      field.setAccessible(true);
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(field + " cannot be read", e);
    }
  }
}
