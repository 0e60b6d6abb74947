package io.holdfast.locks;

import io.holdfast.api.CandidateWaiter;
import io.holdfast.locks.view.JobView;
import io.holdfast.locks.view.LockList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Lists locks: by name, or those first that an operator looks for. It looks at a bounded number of
 * locks, so that a question costs a few milliseconds at most, however many locks there are.
 */
final class LockRanking {
  static final int LOOKED_AT_MAX = 20_000;

  private static final Comparator<LockRecord> LONGEST_QUEUE_FIRST =
      Comparator.comparingInt((LockRecord lock) -> -lock.waiterCount)
          .thenComparing(lock -> lock.name);

  private final State state;

  LockRanking(State state) {
    this.state = state;
  }

  static void requireMax(int max) {
    if (max < 1 || max > LockList.QUERY_MAX) {
      throw new IllegalArgumentException(
          "max is " + max + "; the allowed range is 1 to " + LockList.QUERY_MAX);
    }
  }

  LockList named(String prefix, String after, int max) {
    return first(page(state.locks::from, prefix, after, max), max, false);
  }

  /** Up to one more than {@code max}, which shows that there are more. */
  List<JobView> jobs(String prefix, String after, int max) {
    return page(state.jobs::from, prefix, after, max).stream()
        .map(lock -> new JobHandle(lock).view(true))
        .toList();
  }

  Stream<JobHandle> jobHandles(String prefix, String after) {
    return named(state.jobs::from, prefix, after).map(JobHandle::new);
  }

  static List<LockRecord> page(
      BiFunction<String, Boolean, Iterable<LockRecord>> from,
      String prefix,
      String after,
      int max) {
    return named(from, prefix, after).limit(max + 1L).toList();
  }

  private static Stream<LockRecord> named(
      BiFunction<String, Boolean, Iterable<LockRecord>> from, String prefix, String after) {
    boolean isFurther = after.compareTo(prefix) >= 0;
    // The collection's own spliterator would first count all its elements.
    Iterator<LockRecord> rest = from.apply(isFurther ? after : prefix, !isFurther).iterator();
    return StreamSupport.stream(
            Spliterators.spliteratorUnknownSize(rest, Spliterator.ORDERED), false)
        .takeWhile(lock -> lock.name.value().startsWith(prefix));
  }

  /** Locks with a queue. If there are too many, the newest of them are left out. */
  LockList longestQueues(String prefix, int max) {
    List<LockRecord> found = new ArrayList<>();
    int lookedAt = 0;
    for (LockRecord lock : state.awaited) {
      if (lookedAt++ == LOOKED_AT_MAX) {
        return first(sorted(found, LONGEST_QUEUE_FIRST), max, true);
      }
      if (lock.name.value().startsWith(prefix)) {
        found.add(lock);
      }
    }
    return first(sorted(found, LONGEST_QUEUE_FIRST), max, false);
  }

  /** Held locks, by the age of their oldest hold. */
  LockList longestHeld(String prefix, int max) {
    List<LockRecord> named =
        prefix.isEmpty() ? null : state.locks.beginningWith(prefix, LOOKED_AT_MAX);
    if (named != null) {
      named.removeIf(lock -> lock.firstHold == null);
      return first(sorted(named, Comparator.comparingLong(LockRanking::heldSince)), max, false);
    }
    List<LockRecord> found = new ArrayList<>();
    Hold hold = state.holdsByAge.oldest();
    for (int lookedAt = 0; hold != null && lookedAt < LOOKED_AT_MAX; lookedAt++) {
      if (hold.lock.firstHold == hold && hold.lock.name.value().startsWith(prefix)) {
        found.add(hold.lock);
        if (found.size() > max) {
          break;
        }
      }
      hold = hold.newer;
    }
    return first(found, max, hold != null);
  }

  /** See {@link LockQueries#oldestContendedGrant}. */
  OptionalLong oldestContendedGrant() {
    long oldest = Long.MAX_VALUE;
    int lookedAt = 0;
    for (LockRecord lock : state.awaited) {
      if (lookedAt++ == LOOKED_AT_MAX) {
        break;
      }
      Hold first = lock.firstHold;
      if (first != null && !expectsStandbys(first)) {
        oldest = Math.min(oldest, first.grantedAt);
      }
    }
    return oldest == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(oldest);
  }

  private static boolean expectsStandbys(Hold hold) {
    return hold.value != null
        || CandidateWaiter.isCandidate(hold.actor)
        || Job.attemptOf(hold) != null;
  }

  private static long heldSince(LockRecord lock) {
    @Nullable Hold first = lock.firstHold;
    return first == null ? Long.MAX_VALUE : first.grantedAt;
  }

  private static List<LockRecord> sorted(List<LockRecord> locks, Comparator<LockRecord> order) {
    locks.sort(order);
    return locks;
  }

  private static LockList first(List<LockRecord> locks, int max, boolean more) {
    return new LockList(
        locks.stream().limit(max).map(lock -> lock.view(1)).toList(), more || locks.size() > max);
  }
}
