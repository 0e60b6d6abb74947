package io.holdfast.server.gateway.connection;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Accepted connections that are not set up yet. Client addresses take turns, and the oldest
 * connection of an address goes first. Not thread-safe.
 */
final class AcceptQueue<C> {
  record Entry<C>(C connection, String client, long acceptedNanos) {}

  /** The oldest first. */
  private final Map<C, Entry<C>> all = new LinkedHashMap<>();

  /** Those of {@link #all} that {@link #nextAged} has yet to return, the oldest first. */
  private final Set<Entry<C>> young = new LinkedHashSet<>();

  /** The first client is next. */
  private final Map<String, Queue<Entry<C>>> byClient = new LinkedHashMap<>();

  private boolean wasOutOfTurn;

  void add(C connection, String client, long nowNanos) {
    Entry<C> entry = new Entry<>(connection, client, nowNanos);
    all.put(connection, entry);
    young.add(entry);
    byClient.computeIfAbsent(client, unused -> new ArrayDeque<>(1)).add(entry);
  }

  /**
   * Removes the oldest connection of the next eligible client; null if there is none.
   *
   * @param preferred a few clients that also get every second turn. The one with the fewest
   *     connections takes it, so that a burst from one of them does not delay the others.
   */
  @Nullable Entry<C> takeNext(List<String> preferred, Predicate<String> isEligible) {
    Optional<String> early = wasOutOfTurn ? Optional.empty() : leastWaiting(preferred, isEligible);
    wasOutOfTurn = early.isPresent();
    String client =
        early.or(() -> byClient.keySet().stream().filter(isEligible).findFirst()).orElse(null);
    if (client == null) {
      return null;
    }
    Queue<Entry<C>> ofClient = Objects.requireNonNull(byClient.remove(client));
    Entry<C> next = ofClient.remove();
    all.remove(next.connection());
    young.remove(next);
    if (!ofClient.isEmpty()) {
      byClient.put(client, ofClient);
    }
    return next;
  }

  private Optional<String> leastWaiting(List<String> clients, Predicate<String> isEligible) {
    return clients.stream()
        .map(byClient::get)
        .filter(ofClient -> ofClient != null && isEligible.test(ofClient.element().client()))
        .min(
            Comparator.<Queue<Entry<C>>>comparingInt(Queue::size)
                .thenComparingLong(ofClient -> ofClient.element().acceptedNanos()))
        .map(ofClient -> ofClient.element().client());
  }

  @Nullable Entry<C> oldest() {
    return all.isEmpty() ? null : all.values().iterator().next();
  }

  /**
   * Returns each connection once when it has waited for {@code ageNanos}, the oldest first; null if
   * there is none. It keeps its place in the queue.
   */
  @Nullable C nextAged(long ageNanos, long nowNanos) {
    Entry<C> first = young.isEmpty() ? null : young.iterator().next();
    if (first == null || nowNanos - first.acceptedNanos() < ageNanos) {
      return null;
    }
    young.remove(first);
    return first.connection();
  }

  /** Returns whether the connection was in the queue. */
  boolean remove(C connection) {
    Entry<C> entry = all.remove(connection);
    if (entry == null) {
      return false;
    }
    young.remove(entry);
    Queue<Entry<C>> ofClient = Objects.requireNonNull(byClient.get(entry.client()));
    ofClient.remove(entry);
    if (ofClient.isEmpty()) {
      byClient.remove(entry.client());
    }
    return true;
  }

  int size() {
    return all.size();
  }
}
