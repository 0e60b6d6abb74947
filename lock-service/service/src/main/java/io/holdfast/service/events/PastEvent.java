package io.holdfast.service.events;

import io.holdfast.api.Event;

/**
 * An event that a peer remembers.
 *
 * @param agoMillis its age, by its logged time or by when the peer saw it, whichever is earlier
 */
public record PastEvent(Event.LockChanged event, long agoMillis) {}
