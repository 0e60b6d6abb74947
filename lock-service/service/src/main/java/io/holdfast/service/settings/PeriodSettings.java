package io.holdfast.service.settings;

import io.holdfast.api.Skip;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * What a peer needs for periods. Its functions are called on the peer's event loop, and must return
 * at once.
 *
 * @param wallMillis the wall clock, in milliseconds since the epoch. It dates runs, and refuses
 *     periods that lie ahead; a wrong one costs progress but never safety
 * @param aheadMillisMax how far a period may begin after that clock
 * @param superseded learns on the leader that a request for this lock was superseded
 * @param reservePercent the share of the state that new jobs must leave to sessions and locks
 */
public record PeriodSettings(
    LongSupplier wallMillis,
    long aheadMillisMax,
    BiConsumer<String, Skip> superseded,
    int reservePercent) {
  public static final int RESERVE_PERCENT_DEFAULT = 12;
  public static final long AHEAD_MILLIS_DEFAULT = 300_000;

  /** For a peer without a wall clock, which refuses every period. */
  public static final PeriodSettings NO_CLOCK = byClock(() -> 0);

  /** With the default reserve. */
  public PeriodSettings(
      LongSupplier wallMillis, long aheadMillisMax, BiConsumer<String, Skip> superseded) {
    this(wallMillis, aheadMillisMax, superseded, RESERVE_PERCENT_DEFAULT);
  }

  /** The defaults with this wall clock. */
  public static PeriodSettings byClock(LongSupplier wallMillis) {
    return new PeriodSettings(wallMillis, AHEAD_MILLIS_DEFAULT, (lock, skip) -> {});
  }
}
