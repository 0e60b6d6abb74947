package io.holdfast.checker.input;

import static io.holdfast.checker.history.LockValue.NONE;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** Evidence of whether 0 is a refusal or a grant, where requests for a lock return 1 and 0. */
final class ZeroGrants {
  private final Draft draft;
  private final History times;
  private final boolean semaphore;
  private final long limit;

  /**
   * Makes it for one review.
   *
   * @param limit the limit that was given with a semaphore, or 0
   */
  ZeroGrants(Draft draft, History times, boolean semaphore, long limit) {
    this.draft = draft;
    this.times = times;
    this.semaphore = semaphore;
    this.limit = limit;
  }

  /**
   * Whether a request returned 0 although there was room for it. The results of a semaphore must
   * also be able to count its remaining permits, and no client of another lock may have retried.
   */
  boolean mayBeGrants(int[] requests) {
    boolean possible =
        semaphore
            ? Arrays.stream(requests).anyMatch(id -> result(id) == room(id))
            : !someRetry(requests);
    return possible && someZeroHadRoom(requests);
  }

  private boolean someRetry(int[] requests) {
    Set<List<Object>> refused = new HashSet<>();
    for (int id : requests) {
      List<Object> client = List.of(draft.key(id), times.process(id));
      if (refused.contains(client)) {
        return true;
      }
      if (result(id) == 0) {
        refused.add(client);
      }
    }
    return false;
  }

  /** Counts each hold from the invocation of its request to the completion of its release. */
  private boolean someZeroHadRoom(int[] requests) {
    Map<String, NavigableMap<Long, Long>> granted = new HashMap<>();
    Map<String, NavigableMap<Long, Long>> released = new HashMap<>();
    for (int id = 0; id < draft.size(); id++) {
      boolean ok = draft.outcome(id) == Outcome.OK && result(id) != 0;
      if (LockValues.isGrant(draft.function(id)) && (ok || draft.outcome(id) == Outcome.UNKNOWN)) {
        of(granted, id).merge(times.invokedNanos(id), permits(id), Long::sum);
      } else if (ok && draft.function(id).equals("release")) {
        of(released, id).merge(times.returnedNanos(id), permits(id), Long::sum);
      }
    }
    granted.values().forEach(ZeroGrants::accumulate);
    released.values().forEach(ZeroGrants::accumulate);
    for (int id : requests) {
      if (result(id) == 0) {
        Map.Entry<Long, Long> taken = of(granted, id).floorEntry(times.returnedNanos(id));
        Map.Entry<Long, Long> given = of(released, id).lowerEntry(times.invokedNanos(id));
        long held = (taken == null ? 0 : taken.getValue()) - (given == null ? 0 : given.getValue());
        if (held <= room(id)) {
          return true;
        }
      }
    }
    return false;
  }

  private NavigableMap<Long, Long> of(Map<String, NavigableMap<Long, Long>> byKey, int id) {
    return byKey.computeIfAbsent(draft.key(id), key -> new TreeMap<>());
  }

  private static void accumulate(NavigableMap<Long, Long> permits) {
    long sum = 0;
    for (Map.Entry<Long, Long> entry : permits.entrySet()) {
      sum += entry.getValue();
      entry.setValue(sum);
    }
  }

  private long result(int id) {
    return Values.integer(draft.output(id));
  }

  /** How many permits others may hold beside those of this request. */
  private long room(int id) {
    long own = field(id, "limit");
    return semaphore ? (own == NONE ? limit : own) - permits(id) : 0;
  }

  private long permits(int id) {
    long permits = draft.input(id) instanceof Long bare ? bare : field(id, "permits");
    return semaphore && permits != NONE ? permits : 1;
  }

  private long field(int id, String name) {
    Object input = draft.input(id) instanceof LockValue lock ? Maps.of(lock) : draft.input(id);
    return input instanceof Map<?, ?> map ? Values.integer(map.get(name)) : NONE;
  }
}
