/**
 * {@code holdfast acquire}, {@code renew}, {@code release} and {@code withdraw}: a lease that
 * outlives the command, for scripts that manage it themselves. Start with {@link
 * io.holdfast.cli.lease.AcquireCommand}.
 *
 * <p>An acquire that exits without printing a grant withdraws its request ({@code PendingAcquire}).
 * Nobody else knows that request, so a later grant would block the lock for a whole TTL.
 */
@NullMarked
package io.holdfast.cli.lease;

import org.jspecify.annotations.NullMarked;
