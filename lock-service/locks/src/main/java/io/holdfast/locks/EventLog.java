package io.holdfast.locks;

import io.holdfast.locks.command.LockEvent;
import java.util.ArrayList;
import java.util.List;

/** Events that were not drained yet. They are not part of the replicated state. */
final class EventLog {
  static final int EVENTS_MAX = 1 << 20;

  private List<LockEvent> events = new ArrayList<>();

  void add(LockEvent event) {
    if (events.size() >= EVENTS_MAX) {
      events = new ArrayList<>();
      events.add(new LockEvent.EventsLost(event.index()));
    }
    events.add(event);
  }

  List<LockEvent> drain() {
    if (events.isEmpty()) {
      return List.of();
    }
    List<LockEvent> drained = events;
    events = new ArrayList<>();
    return drained;
  }
}
