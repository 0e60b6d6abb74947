package io.holdfast.spring;

import io.holdfast.client.Leadership;

/**
 * This instance leads an election from now on. If the term ends while a listener of this event
 * runs, the listener is interrupted, and the end is announced when it has returned. A listener that
 * throws ends the term.
 */
public record LeadershipGrantedEvent(String election, Leadership leadership) {}
