package io.holdfast.api;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;

/**
 * The instants at which the clock of a zone reaches some local times. All that a {@link Schedule}
 * knows about daylight saving is here.
 *
 * @param onceEach whether a repeated time counts only the first time, and a skipped one when it is
 *     skipped; otherwise a time counts as often as the clock shows it
 */
record ZonedTimes(LocalTimes times, ZoneRules rules, boolean onceEach) {
  /** Offsets are within 18 hours of UTC, so no two differ by more. */
  private static final long SHIFT_MILLIS_MAX = 36 * 3_600_000L;

  /** Schedulers start jobs at whole minutes, so none starts at the edge that this makes. */
  private static final long EARLY_MILLIS_MAX = 30_000;

  private static final int EARLY_PARTS_PER_PERIOD = 20;

  long periodFor(long startMillis, long shortestMillis) {
    return atOrBefore(
        startMillis + Math.min(EARLY_MILLIS_MAX, shortestMillis / EARLY_PARTS_PER_PERIOD));
  }

  long atOrBefore(long millis) {
    if (onceEach) {
      return firstShown(times.atOrBefore(latestShown(millis)));
    }
    for (long at = millis; ; ) {
      long offset = offset(at);
      long found = times.atOrBefore(at + offset) - offset;
      long change = changeAtOrBefore(at);
      if (found >= change) {
        return found;
      }
      // Changes that are far from both ends cannot matter.
      at =
          at - change > SHIFT_MILLIS_MAX
              ? Math.min(change - 1, found + SHIFT_MILLIS_MAX)
              : change - 1;
    }
  }

  long after(long millis) {
    return after(millis, Long.MAX_VALUE);
  }

  /** Returns the limit or a later instant if there is none before the limit. */
  long after(long millis, long limitMillis) {
    if (onceEach) {
      return firstShown(times.atOrAfter(latestShown(millis) + 1));
    }
    for (long at = millis + 1; at < limitMillis; ) {
      long offset = offset(at);
      long found = times.atOrAfter(at + offset) - offset;
      long change = changeAfter(at);
      if (found < change) {
        return found;
      }
      at = change - at > SHIFT_MILLIS_MAX ? Math.max(change, found - SHIFT_MILLIS_MAX) : change;
    }
    return limitMillis;
  }

  long count(long fromMillis, long toMillis) {
    long limit = Math.min(toMillis, fromMillis + Schedule.COUNTED_MILLIS_MAX);
    long count = 0;
    for (long first = after(fromMillis - 1); first < limit; ) {
      // The first may stand for any number of skipped times. The others before a change are plain.
      long end = Math.min(limit, changeAfter(first));
      long offset = offset(first);
      count += 1 + times.count(first + 1 + offset, end + offset);
      first = after(end - 1);
    }
    return count;
  }

  /** The latest time that the clock has shown by this instant, even if it was set back since. */
  private long latestShown(long millis) {
    long shown = millis + offset(millis);
    long change = changeAtOrBefore(millis);
    return change < millis - SHIFT_MILLIS_MAX
        ? shown
        : Math.max(shown, change - 1 + offset(change - 1));
  }

  /** The first instant at which the clock shows this time or a later one. */
  private long firstShown(long local) {
    LocalDateTime time =
        LocalDateTime.ofEpochSecond(Math.floorDiv(local, 1_000L), 0, ZoneOffset.UTC);
    ZoneOffsetTransition change = rules.getTransition(time);
    if (change == null) {
      return local - millis(rules.getOffset(time));
    }
    return change.isGap()
        ? 1_000 * change.toEpochSecond()
        : local - millis(change.getOffsetBefore());
  }

  private long changeAfter(long millis) {
    ZoneOffsetTransition change = rules.nextTransition(Instant.ofEpochMilli(millis));
    return change == null ? Long.MAX_VALUE : 1_000 * change.toEpochSecond();
  }

  private long changeAtOrBefore(long millis) {
    ZoneOffsetTransition change = rules.previousTransition(Instant.ofEpochMilli(millis + 1));
    return change == null ? Long.MIN_VALUE : 1_000 * change.toEpochSecond();
  }

  private long offset(long millis) {
    return millis(rules.getOffset(Instant.ofEpochMilli(millis)));
  }

  private static long millis(ZoneOffset offset) {
    return 1_000L * offset.getTotalSeconds();
  }
}
