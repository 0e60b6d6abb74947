package io.holdfast.service.events;

import io.holdfast.api.Event.Cause;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.TimedHold;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Says why a hold has ended, where the type of its event does not.
 *
 * <p>At the maximum hold time, a client library releases the lock under its running work, a TTL
 * before the service would end the hold. Not every such release says so. So <b>a release after the
 * maximum hold time, by the times in the log, has that cause too</b>. A peer that has the grant
 * only from a snapshot does not know its time, and reports an ordinary release.
 */
final class HoldEnds {
  /** The logged time at which each hold reaches its maximum hold time. */
  private final Map<HoldRef, Long> dueMillis = new LinkedHashMap<>();

  /**
   * Takes every event. Returns a cause only for the end of a hold.
   *
   * @param timeMillis the leader's wall clock in the event's entry, or 0
   */
  @Nullable Cause causeOf(LockEvent event, long timeMillis) {
    if (event instanceof LockEvent.HoldTimed timed) {
      TimedHold hold = timed.hold();
      if (timed.releasedAtMaxHold()) {
        dueMillis.put(hold.hold(), Long.MIN_VALUE); // It is kept, and its end has that cause.
      } else if (hold.kept() || timeMillis == 0) {
        dueMillis.remove(hold.hold());
      } else {
        dueMillis.put(hold.hold(), timeMillis + hold.millis());
      }
    }
    if (!(event instanceof LockEvent.Freed freed)) {
      return null;
    }
    Long due =
        dueMillis.isEmpty()
            ? null
            : dueMillis.remove(new HoldRef(freed.lock(), freed.holder().token()));
    return switch (freed.cause()) {
      case EXPIRED -> Cause.SESSION_EXPIRED;
      case CLOSED, SESSION_REVOKED -> Cause.SESSION_CLOSED;
      case HOLD_EXPIRED, RELEASED_AT_MAX_HOLD -> Cause.MAX_HOLD;
      case DELAY_ENDED -> Cause.DELAY_ENDED;
      case RELEASED -> due != null && timeMillis >= due ? Cause.MAX_HOLD : null;
      case FORCED -> null;
    };
  }

  /** Events were skipped, which may have ended any hold. */
  void forgetAll() {
    dueMillis.clear();
  }
}
