package io.holdfast.spring;

import io.holdfast.client.Leadership;

/**
 * This instance leads an election from now on. The end is announced at once, also while a listener
 * of this event runs; in that case it is announced again when that listener has returned.
 */
public record LeadershipGrantedEvent(String election, Leadership leadership) {}
