package io.holdfast.locks.view;

import java.util.List;

/**
 * Some of the locks.
 *
 * @param locks each with its first holder and its first waiter only
 * @param more whether others are left out
 */
public record LockList(List<LockView> locks, boolean more) {
  /** Locks, jobs or sessions that one query lists at most. */
  public static final int QUERY_MAX = 10_000;

  public LockList {
    locks = List.copyOf(locks);
  }
}
