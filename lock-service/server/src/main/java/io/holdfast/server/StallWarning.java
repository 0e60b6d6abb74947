package io.holdfast.server;

import io.holdfast.locks.MultiLockStall;
import io.holdfast.server.config.ConfigKeys;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Explains a wait for a free lock behind a multi-lock, at most once a minute. */
final class StallWarning {
  private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private boolean hasWarned;
  private long warnedNanos;

  /** The warning that this stall calls for, if any. */
  Optional<String> about(MultiLockStall stall, long nowNanos) {
    if (hasWarned && nowNanos - warnedNanos < INTERVAL_NANOS) {
      return Optional.empty();
    }
    hasWarned = true;
    warnedNanos = nowNanos;
    return Optional.of(
        "session "
            + stall.session()
            + " waits for the available lock '"
            + stall.wanted()
            + "' behind a multi-lock, which waits for that session's lock '"
            + stall.held()
            + "'; if the session nests these locks, declare the nesting (see docs/clients.md), or"
            + " set "
            + ConfigKeys.LOCK_OVERTAKE_PAUSE_MILLIS.name()
            + " to 0");
  }
}
