package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/**
 * Why an acquire was not granted its period.
 *
 * @param periodMillis when the period that it asked for begins, in milliseconds since the epoch
 * @param run the run that is the reason; null if the lock has no holder and is only awaited
 */
public record Skip(Reason reason, long periodMillis, @Nullable Run run) {
  /** The reasons. Only {@link #RUNNING} can end without an administrator. */
  public enum Reason implements WireNamed {
    /** The lock is taken, for this period, for another or for none. */
    RUNNING,
    /** The period has succeeded, or has used up the attempts that the request allows. */
    DONE,
    /** A later period was granted. */
    SUPERSEDED
  }

  /** The same with another run. */
  public Skip by(@Nullable Run other) {
    return new Skip(reason, periodMillis, other);
  }
}
