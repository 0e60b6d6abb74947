/**
 * An acquire, from the call to its leases. Start with {@link
 * io.holdfast.client.internal.acquiring.Acquisition}, which has the caller's deadline and its
 * retries. Each of its requests is an {@code AcquireRequest}, which passes through the phases of
 * {@code AcquirePhase}.
 *
 * <p>A request is followed to its end even if its caller has gone, and a grant that nobody takes is
 * released. Otherwise a cancellation that crosses a grant would leave the lock held, by no lease,
 * for as long as the session lives.
 */
@NullMarked
package io.holdfast.client.internal.acquiring;

import org.jspecify.annotations.NullMarked;
