package io.holdfast.service.events;

import io.holdfast.api.Event;
import io.holdfast.api.Event.Cause;
import io.holdfast.api.Event.Change;
import io.holdfast.api.Holder;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.LockValue;
import io.holdfast.locks.command.ShortText;
import org.jspecify.annotations.Nullable;

/** Turns the events of one log entry into what watchers see. */
final class LockChanges {
  private final long index;
  private final long timeMillis;

  private LockChanges(long index, long timeMillis) {
    this.index = index;
    this.timeMillis = timeMillis;
  }

  /**
   * Null if the event is not for watchers.
   *
   * @param timeMillis the leader's wall clock in the event's entry, or 0
   * @param cause as {@link HoldEnds} gives it
   */
  static Event.@Nullable LockChanged of(LockEvent event, long timeMillis, @Nullable Cause cause) {
    LockChanges entry = new LockChanges(event.index(), timeMillis);
    return switch (event.kind()) {
      case GRANTED -> {
        LockEvent.Granted granted = (LockEvent.Granted) event;
        yield entry.ofHold(
            Change.GRANTED, granted.lock(), granted.holder(), granted.client(), null);
      }
      case FREED -> entry.freed((LockEvent.Freed) event, cause);
      case QUEUED -> entry.queued((LockEvent.Queued) event);
      case VALUE_CHANGED -> entry.valueChanged((LockEvent.ValueChanged) event);
      case SESSION_OPENED,
          SESSION_ENDED,
          WAIT_GRANTED,
          WAIT_ENDED,
          HOLD_TIMED,
          LOCK_FORGOTTEN,
          EVENTS_LOST ->
          null;
    };
  }

  private Event.LockChanged freed(LockEvent.Freed freed, @Nullable Cause cause) {
    Change change =
        switch (freed.cause()) {
          case RELEASED, RELEASED_AT_MAX_HOLD, DELAY_ENDED -> Change.RELEASED;
          case EXPIRED, CLOSED, SESSION_REVOKED, HOLD_EXPIRED -> Change.EXPIRED;
          case FORCED -> Change.FORCED;
        };
    return ofHold(change, freed.lock(), freed.holder(), freed.client(), cause);
  }

  private Event.LockChanged ofHold(
      Change change, LockName lock, Holder holder, LockEvent.Client client, @Nullable Cause cause) {
    return new Event.LockChanged(
        WatchWindow.NO_WATCH,
        index,
        change,
        lock.value(),
        holder.session(),
        holder.owner(),
        holder.token().value(),
        null,
        holder.cached(),
        timeMillis,
        ShortText.of(client.description()),
        cause);
  }

  private Event.LockChanged queued(LockEvent.Queued queued) {
    return new Event.LockChanged(
        WatchWindow.NO_WATCH,
        index,
        Change.QUEUED,
        queued.lock().value(),
        queued.request().session(),
        queued.owner(),
        0,
        null,
        false,
        timeMillis,
        "",
        null);
  }

  private Event.LockChanged valueChanged(LockEvent.ValueChanged changed) {
    return new Event.LockChanged(
        WatchWindow.NO_WATCH,
        index,
        Change.VALUE,
        changed.lock().value(),
        0,
        null,
        changed.token().value(),
        changed.value().map(LockValue::asUtf8).orElse(null),
        false,
        timeMillis,
        "",
        null);
  }
}
