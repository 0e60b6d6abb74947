/**
 * A session, its leases and their release. Start with {@link
 * io.holdfast.client.internal.session.SessionCore}, which sends the keep-alives and decides when
 * the session is lost. {@link io.holdfast.client.internal.session.LeaseCore} is one hold, {@link
 * io.holdfast.client.internal.session.RequestSequence} numbers the requests so that each takes
 * effect once, and {@link io.holdfast.client.internal.session.Reconciler} makes the leases agree
 * with the holds at the service.
 *
 * <p>A session's time counts from when its last acknowledged keep-alive was sent, not from when the
 * answer came. So a lease is lost here before the service can grant its lock to another client,
 * however late an answer is.
 */
@NullMarked
package io.holdfast.client.internal.session;

import org.jspecify.annotations.NullMarked;
