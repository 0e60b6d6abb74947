package io.holdfast.client;

import io.holdfast.api.LockRow;

/**
 * A lock in a list.
 *
 * @param limit permits in all if it is a semaphore, otherwise 0
 * @param token the newest token granted
 * @param holders number of holders
 * @param waiting length of the queue
 * @param cached whether its oldest hold is cached
 */
public record LockSummary(
    String name, int limit, long token, int holders, int waiting, boolean cached) {
  static LockSummary of(LockRow row) {
    return new LockSummary(
        row.lock(),
        row.limit(),
        row.token(),
        row.holders(),
        row.waiting(),
        row.holder() != null && row.holder().cached());
  }
}
