package io.holdfast.spring;

import io.holdfast.client.Leadership;

/**
 * This instance leads an election from now on. If the term ends while a listener of this event
 * runs, {@code holdfast.supervised-elections} interrupts the listener, and announces the end when
 * it has returned. Without that setting, the end is announced both at once and then.
 */
public record LeadershipGrantedEvent(String election, Leadership leadership) {}
