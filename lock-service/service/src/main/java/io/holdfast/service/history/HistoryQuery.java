package io.holdfast.service.history;

import io.holdfast.locks.command.LockName;
import io.holdfast.service.history.HoldRow.Position;

/**
 * Asks for a page of the holds of one lock that overlap a range of time.
 *
 * @param max ended holds on the page, 1 to {@link #HOLDS_MAX}
 * @param before only holds that ended before this
 */
public record HistoryQuery(
    LockName lock, long sinceMillis, long untilMillis, int max, Position before) {
  public static final int HOLDS_DEFAULT = 100;
  public static final int HOLDS_MAX = 1_000;

  /** The {@link #before} of the first page. */
  public static final Position FIRST = new Position(Long.MAX_VALUE, 0);

  /** Whether the hold overlaps the range. An unknown time excludes none. */
  public boolean overlaps(HoldRow hold) {
    HoldRow.End end = hold.end();
    return (hold.start().millis() == 0 || hold.start().millis() <= untilMillis)
        && (end == null || end.millis() == 0 || end.millis() >= sinceMillis);
  }
}
