/**
 * Cached locks, whose holds the client keeps and reuses without a message. Start with {@link
 * io.holdfast.client.internal.cache.LockCache}. A {@code CachedLock} queues the acquires of one
 * lock, a {@code CachedHold} is the hold at the service, and a {@link
 * io.holdfast.client.internal.cache.LocalLease} is one use of it.
 *
 * <p>Application threads begin and end leases here, outside the core's loop. Once a hold is
 * recalled, no further lease begins, and it is released only after its last one. Otherwise busy
 * threads would starve another client, or work on beside it.
 */
@NullMarked
package io.holdfast.client.internal.cache;

import org.jspecify.annotations.NullMarked;
