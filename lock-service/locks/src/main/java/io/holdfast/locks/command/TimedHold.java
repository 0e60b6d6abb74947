package io.holdfast.locks.command;

/**
 * A hold that ends by itself. The state only remembers it; the leader watches the time.
 *
 * @param session who holds the lock, or held it last
 * @param millis how long it lasts, from its grant or, if it is kept, from its release
 * @param kept whether the holder is done and the lock only stays taken
 */
public record TimedHold(HoldRef hold, long session, long millis, boolean kept) {}
