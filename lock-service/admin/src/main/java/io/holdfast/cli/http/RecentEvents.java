package io.holdfast.cli.http;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A page of the events that a peer remembers of one lock. What older peers do not send is null.
 *
 * @param events the newest first
 * @param firstIndex the log index from which on it remembers all events
 * @param firstTime of the oldest of those, of any lock
 */
public record RecentEvents(
    List<Event> events,
    @Nullable Boolean more,
    @Nullable Long firstIndex,
    @Nullable String firstTime) {
  public RecentEvents {
    events = List.copyOf(Objects.requireNonNull(events, "events is missing"));
  }

  /** One event, with the fields of a watch's. */
  public record Event(
      long index,
      String type,
      @Nullable Long session,
      @Nullable String owner,
      @Nullable Long token,
      @Nullable String time,
      @Nullable String client,
      @Nullable String cause) {
    public Event {
      Objects.requireNonNull(type, "type is missing");
    }
  }
}
