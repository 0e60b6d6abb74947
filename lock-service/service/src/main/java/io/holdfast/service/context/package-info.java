/**
 * What all parts of the service know about their peer: the node, the state machine, who leads, and
 * the time. Start with {@link io.holdfast.service.context.PeerContext}. A part that needs only the
 * time takes the {@link io.holdfast.service.context.PeerClock}.
 *
 * <p>The monotonic time is set once, when a turn begins, and no part reads it elsewhere. So all
 * deadlines of a turn are judged by the same instant, and a simulation controls every one of them.
 * The process may be paused within a turn, so this time can be older than a message that the turn
 * handles: a timer that must not end early starts with the next turn.
 */
@NullMarked
package io.holdfast.service.context;

import org.jspecify.annotations.NullMarked;
