package io.holdfast.api;

/**
 * An endless set of readings of a wall clock, each in milliseconds since that clock showed 1
 * January 1970. {@link ZonedTimes} turns them into instants.
 */
interface LocalTimes {
  long atOrAfter(long local);

  long atOrBefore(long local);

  /** How many are at or after the first reading and before the second, which is not earlier. */
  long count(long fromLocal, long toLocal);
}
