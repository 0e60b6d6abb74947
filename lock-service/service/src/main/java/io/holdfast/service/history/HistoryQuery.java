package io.holdfast.service.history;

import io.holdfast.locks.command.LockName;
import io.holdfast.service.history.HoldRow.Position;

/**
 * Asks for a page of the holds of one lock that overlap a range of time.
 *
 * @param max ended holds on the page, 1 to {@link #HOLDS_MAX}
 */
public record HistoryQuery(
    LockName lock, long sinceMillis, long untilMillis, int max, Cursor cursor) {
  public static final int HOLDS_DEFAULT = 100;
  public static final int HOLDS_MAX = 1_000;

  /**
   * Where a page begins.
   *
   * @param before only holds that ended before this
   * @param hint where the peer that made the cursor stopped reading its file; it is checked before
   *     use, so any peer takes any cursor
   */
  public record Cursor(Position before, int hint) {
    public static final Cursor FIRST = new Cursor(new Position(Long.MAX_VALUE, 0), 0);
  }

  /** Whether the hold overlaps the range. An unknown time excludes none. */
  public boolean overlaps(HoldRow hold) {
    HoldRow.End end = hold.end();
    return (hold.start().millis() == 0 || hold.start().millis() <= untilMillis)
        && (end == null || end.millis() == 0 || end.millis() >= sinceMillis);
  }
}
