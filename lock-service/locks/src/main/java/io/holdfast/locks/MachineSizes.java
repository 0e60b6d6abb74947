package io.holdfast.locks;

import io.holdfast.locks.command.Limit;

/**
 * The sizes of a {@link LockStateMachine} that only a simulator changes. They are not replicated,
 * so all replicas must be given the same.
 *
 * @param stateBytesMax caps {@link Limit#STATE_BYTES}, whose least value few clients cannot reach
 * @param restoreRecordsMax how many records one slice of a restore links or checks; 1 or more
 */
public record MachineSizes(long stateBytesMax, int restoreRecordsMax) {
  public static final MachineSizes DEFAULT = new MachineSizes(Limit.STATE_BYTES.max(), 2_000);
}
