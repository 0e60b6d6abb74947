package io.holdfast.chaos.history;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.IntStream;

/** Figures of a history: operations by outcome, grants, and times without an uncached grant. */
public final class Figures {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final long[] grantsNanos;
  private final Map<Outcome, Integer> byOutcome = new EnumMap<>(Outcome.class);
  private final int operations;
  private int granted;
  private final long lastAnswerMillis;

  /** Reads the history once. */
  public Figures(History history) {
    this.operations = history.size();
    long[] grants = new long[history.size()];
    int found = 0;
    long last = 0;
    for (int id = 0; id < history.size(); id++) {
      byOutcome.merge(history.outcome(id), 1, Integer::sum);
      last = Math.max(last, history.returnedLine(id) > 0 ? history.returnedNanos(id) : 0);
      boolean asksForLock = Recorder.isGrant(history.functions().get(history.functionId(id)));
      if (asksForLock && history.outcome(id) == Outcome.OK) {
        granted++;
        if (isUncachedGrant(history, id)) {
          grants[found++] = history.returnedNanos(id);
        }
      }
    }
    grantsNanos = Arrays.copyOf(grants, found);
    Arrays.sort(grantsNanos);
    lastAnswerMillis = last / NANOS_PER_MILLI;
  }

  /**
   * The times at which the service granted a lock, ascending. If no client acquires locks, those of
   * every success.
   */
  public static long[] trafficMillis(History history) {
    return trafficMillis(history, Long.MAX_VALUE);
  }

  /** The same for the calls that took at most this long. */
  public static long[] trafficMillis(History history, long tookMillisMax) {
    boolean usesLocks = history.functions().stream().anyMatch(Recorder::isGrant);
    return IntStream.range(0, history.size())
        .filter(id -> history.outcome(id) == Outcome.OK)
        .filter(id -> !usesLocks || isUncachedGrant(history, id))
        .filter(
            id ->
                (history.returnedNanos(id) - history.invokedNanos(id)) / NANOS_PER_MILLI
                    <= tookMillisMax)
        .mapToLong(id -> history.returnedNanos(id) / NANOS_PER_MILLI)
        .sorted()
        .toArray();
  }

  /** Whether this operation's success shows that the service granted a lock, and no cache did. */
  public static boolean isUncachedGrant(History history, int id) {
    return Recorder.isGrant(history.functions().get(history.functionId(id)))
        && !(history.hasInput(id)
            && history.operation(id).input() instanceof LockValue asked
            && asked.owner() != LockValue.NONE);
  }

  public int operations() {
    return operations;
  }

  public int grants() {
    return granted;
  }

  /** Operations with this outcome. */
  public int count(Outcome outcome) {
    return byOutcome.getOrDefault(outcome, 0);
  }

  /** A time without a grant. */
  public record Gap(long fromMillis, long toMillis) {
    /** How long it is. */
    public long millis() {
      return toMillis - fromMillis;
    }
  }

  /** The longest time without a grant between two moments. The moments count as grants. */
  public Gap longestGap(long fromMillis, long toMillis) {
    long from = fromMillis * NANOS_PER_MILLI;
    long to = toMillis * NANOS_PER_MILLI;
    long last = from;
    long begin = from;
    long longest = 0;
    for (long grant : grantsNanos) {
      if (grant >= from && grant <= to) {
        if (grant - last > longest) {
          longest = grant - last;
          begin = last;
        }
        last = grant;
      }
    }
    if (to - last > longest) {
      longest = to - last;
      begin = last;
    }
    return new Gap(begin / NANOS_PER_MILLI, (begin + longest) / NANOS_PER_MILLI);
  }

  /**
   * The longest time without a grant that began between two moments. It runs to the next grant, or
   * else to the end of the history.
   */
  public long gapMillis(long fromMillis, long toMillis) {
    long until = untilGrantMillis(toMillis);
    long end = until < 0 ? Math.max(toMillis, lastAnswerMillis) : toMillis + until;
    return longestGap(fromMillis, end).millis();
  }

  /**
   * The time from a moment to the next grant.
   *
   * @return milliseconds, -1 if no grant followed
   */
  public long untilGrantMillis(long fromMillis) {
    long from = fromMillis * NANOS_PER_MILLI;
    int at = Arrays.binarySearch(grantsNanos, from);
    int next = at >= 0 ? at : -at - 1;
    return next == grantsNanos.length ? -1 : (grantsNanos[next] - from) / NANOS_PER_MILLI;
  }
}
