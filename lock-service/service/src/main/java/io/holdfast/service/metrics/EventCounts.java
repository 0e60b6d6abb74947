package io.holdfast.service.metrics;

import io.holdfast.locks.command.LockEvent;

/** Counts the events of the log. */
final class EventCounts {
  private EventCounts() {}

  static void count(LockEvent event, PeerMetrics metrics) {
    switch (event.kind()) {
      case GRANTED -> metrics.add(PeerCounter.GRANTS);
      case FREED -> {
        switch (((LockEvent.Freed) event).cause()) {
          case RELEASED, RELEASED_AT_MAX_HOLD -> metrics.add(PeerCounter.RELEASES);
          case FORCED -> metrics.add(PeerCounter.FORCED_RELEASES);
          case EXPIRED, CLOSED, SESSION_REVOKED, HOLD_EXPIRED ->
              metrics.add(PeerCounter.HOLDS_LOST);
          case DELAY_ENDED -> {
            // Was counted when it was revoked.
          }
        }
      }
      case QUEUED -> metrics.add(PeerCounter.WAITS);
      case WAIT_ENDED -> metrics.add(PeerCounter.WAITS_ENDED);
      case SESSION_OPENED -> metrics.add(PeerCounter.SESSIONS_OPENED);
      case SESSION_ENDED ->
          metrics.add(
              switch (((LockEvent.SessionEnded) event).reason()) {
                case EXPIRED -> PeerCounter.SESSIONS_EXPIRED;
                case CLOSED -> PeerCounter.SESSIONS_CLOSED;
                case UNKNOWN -> throw new IllegalStateException("the log knows why: " + event);
              });
      case WAIT_GRANTED, HOLD_TIMED, VALUE_CHANGED, LOCK_FORGOTTEN, EVENTS_LOST -> {
        // Has no counter.
      }
    }
  }
}
