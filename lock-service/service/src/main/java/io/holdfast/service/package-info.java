/**
 * What turns a client's request into a command and the command's result into a reply, on one peer.
 * Start with {@link io.holdfast.service.PeerService}, which connects the parts below, routes each
 * request, and fixes the order of the work in a turn.
 *
 * <p>The service takes time, randomness and the node as arguments, and has no thread, socket or
 * file. So tests and simulations run the same code as a peer does, and a seed that failed once
 * fails again in the same way.
 *
 * <p>Each package uses only those that come later in this list:
 *
 * <ul>
 *   <li>{@link io.holdfast.service.admission} decides whether and when a request is taken, and
 *       keeps it until it is answered.
 *   <li>{@link io.holdfast.service.leader} serves it, {@link io.holdfast.service.forward} carries
 *       it to the leader, {@link io.holdfast.service.events} tells clients of answers and events,
 *       and {@link io.holdfast.service.backup} copies the state. These four do not use each other.
 *   <li>{@link io.holdfast.service.call} has the request itself, and its translation to and from
 *       the log.
 *   <li>{@link io.holdfast.service.context} has the node, the state and the time of the turn.
 *   <li>{@link io.holdfast.service.metrics} has what an operator sees.
 *   <li>{@link io.holdfast.service.settings} has what the peer is given from outside.
 * </ul>
 */
@NullMarked
package io.holdfast.service;

import org.jspecify.annotations.NullMarked;
