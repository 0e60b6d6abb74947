package io.holdfast.locks.view;

import io.holdfast.locks.command.Limit;

/**
 * Totals of the state, for metrics.
 *
 * @param locks locks remembered, idle ones included
 * @param tokenFloor a new lock's first token is above it
 * @param bytes what {@link Limit#STATE_BYTES} bounds
 */
public record MachineCounts(
    int sessions, int locks, int idleLocks, int holds, int waits, long tokenFloor, long bytes) {}
