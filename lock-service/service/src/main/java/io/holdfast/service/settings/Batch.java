package io.holdfast.service.settings;

import io.holdfast.locks.OvertakingPolicy;
import io.holdfast.locks.command.Command;

/**
 * The work that a peer does in parts, so that no turn of its loop and no command grows with the
 * load. The sizes affect no replicated decision, and only a simulator changes them.
 */
public enum Batch {
  /** Sessions that a new leader takes over in one turn. */
  SESSIONS_ADOPTED(1_000),
  /** Deadlines of renewed sessions that one turn corrects; many can come up together. */
  DEADLINES_CORRECTED(1_000),
  /** Holds and waits whose timers one turn reads from the state. */
  TIMERS_READ(1_000),
  /** Sessions in one expiry command. */
  SESSIONS_EXPIRED(1_000),
  /**
   * Sessions, holds and waits that one expiry command ends, unless one session alone has more: some
   * milliseconds of work, so that no peer's loop stops for long when a client with many locks dies.
   */
  EXPIRY_ENDS(2_000),
  /** Timed holds that one command ends. */
  HOLDS_ENDED(Command.EndHolds.HOLDS_MAX),
  /** Commands in flight that end sessions, and as many that end holds. */
  EXPIRIES_IN_FLIGHT(4),
  /** Commands in flight that end waits. */
  TIMEOUTS_IN_FLIGHT(1_000),
  /** Multi-locks that one search for overtaking requests follows. */
  MULTI_LOCKS_FOLLOWED(OvertakingPolicy.SLICE_WAITS_MAX),
  /** Keep-alives that wait to share a quorum round. */
  KEEP_ALIVES(1_024),
  /** Acquires that wait to share a commit. */
  DEFERRED_ACQUIRES(1_024),
  /** Requests or answers in one frame between peers. A peer refuses a frame with more. */
  FORWARDED(4_096),
  /**
   * Watches, and events for them, that one turn looks at, and as many for readers of past events.
   * That takes about 0.1 ms.
   */
  WATCH_STEPS(1_024),
  /** Jobs that one turn judges. */
  JOBS_SWEPT(500),
  /** Sessions whose use of the limits one turn measures. */
  SESSIONS_SWEPT(500);

  private final int defaultSize;

  Batch(int defaultSize) {
    this.defaultSize = defaultSize;
  }

  /** The size in production. */
  public int defaultSize() {
    return defaultSize;
  }

  /** The sizes of one peer. */
  public interface Sizes {
    Sizes DEFAULT = Batch::defaultSize;

    /** From 1 to the default size, and the same at every call. */
    int of(Batch batch);
  }
}
