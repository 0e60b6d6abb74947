package io.holdfast.spring;

import io.holdfast.client.LossReason;

/**
 * This instance leads an election no more.
 *
 * @param token the fencing token of the leadership that ended
 * @param reason {@link LossReason#CLOSED} if the application stops or resigns; then the next leader
 *     is elected only when all listeners of this event have returned
 */
public record LeadershipLostEvent(String election, long token, LossReason reason) {}
