/**
 * Whether this peer takes a request, when it is its turn, and how long it may wait. Start with
 * {@link io.holdfast.service.admission.Admission}, which refuses requests while the peer is full,
 * lagging, cut off from the leader, degraded or stopping. {@link
 * io.holdfast.service.admission.ClientTurns} queues each client's requests before that decision, so
 * that a flood slows only its sender, and {@link io.holdfast.service.admission.PendingCalls} keeps
 * a request after it.
 *
 * <p>A request that was taken ends once, at the latest at its deadline. It is offered to a leader
 * again only if it certainly had no effect, and otherwise ends with an unknown outcome. A client
 * that was told "not done" of an acquire that then commits would hold a lock without knowing it.
 */
@NullMarked
package io.holdfast.service.admission;

import org.jspecify.annotations.NullMarked;
