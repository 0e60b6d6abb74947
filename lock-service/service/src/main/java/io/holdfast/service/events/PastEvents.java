package io.holdfast.service.events;

import java.util.List;

/**
 * A page of the events that a peer remembers of one lock.
 *
 * @param events the newest first
 * @param more whether the peer remembers older ones
 * @param firstIndex the log index from which on it remembers all events, of any lock
 * @param firstTimeMillis the time of the oldest of those; 0 if there is none, or it has none
 */
public record PastEvents(
    List<PastEvent> events, boolean more, long firstIndex, long firstTimeMillis) {
  public PastEvents {
    events = List.copyOf(events);
  }
}
