package io.holdfast.api;

/**
 * What each feature level adds to level 0, the first release. A level is a version of the
 * replicated format and behaviour. The leader enables one once every member supports it, and a log
 * is replayed by the rules of the level that was enabled at each entry.
 */
public enum Feature {
  /** Two acquires of one owner are two holds; {@code waiter}, {@code holdMillis} and keeping. */
  SEPARATE_HOLDS(1),
  /** Idle locks make room in a state that has nearly reached its bound in bytes. */
  EVICTION_BY_BYTES(2),
  /** The log names the address of a client without credentials. */
  ADDRESSES(3),
  /**
   * The log records how long timed holds and waits have run, the end of a maximum hold spares a
   * kept lock, and {@code keepMillis} does not depend on the TTL ceiling.
   */
  RECORDED_TIMERS(4),
  /**
   * The state retains grants while their holds last, the keys of dropped answers, and the holds
   * that sessions lost. A repeated grant says whether it is still held.
   */
  RETENTION(4),
  /** Semaphores can be resized. */
  RESIZING(4),
  /** Cached holds: {@code cached} and {@code using}. */
  CACHING(5),
  /**
   * A try that waits for a recall neither hides a deadlock nor makes another try fail, and a resize
   * finds deadlocks through cached holds.
   */
  TRANSPARENT_TRIES(6),
  /** A reused request id is also noticed for a similar request. */
  SCRAMBLED_FINGERPRINTS(6),
  /** A request can overtake waiting multi-locks, so waiting behind one closes no cycle. */
  OVERTAKING(7),
  /** An acquire can name a period, and a lock records the periods that succeeded. */
  PERIODS(8),
  /** A standby's attempt counts once it has confirmed its start, and a retry can be delayed. */
  CONFIRMED_STARTS(9),
  /** A job's record has its schedule and its recent periods, and can be repaired or retired. */
  JOB_HISTORY(9),
  /** Remembered responses are evicted to make space, and never cause a refusal. */
  RESPONSE_EVICTION(10),
  /** An immediate grant of a period awaits confirmation too, if its request says so. */
  EVERY_START_CONFIRMED(10),
  /**
   * A hold that an administrator revokes keeps its lock for one session TTL, or until its work has
   * ended. A forced release can name a token, and a release can say why it is sent.
   */
  REVOCATION_DELAY(11);

  private final int level;

  Feature(int level) {
    this.level = level;
  }

  /** The first level that has it. */
  public int level() {
    return level;
  }

  /** Whether this level has it. */
  public boolean isIn(int featureLevel) {
    return featureLevel >= level;
  }
}
