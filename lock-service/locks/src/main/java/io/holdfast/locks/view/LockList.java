package io.holdfast.locks.view;

import java.util.List;

/**
 * Some of the locks.
 *
 * @param locks each with its first holder and its first waiter only
 * @param more whether others are left out
 */
public record LockList(List<LockView> locks, boolean more) {
  public LockList {
    locks = List.copyOf(locks);
  }
}
