/**
 * A request on its way through a peer, and its translation. Start with {@link
 * io.holdfast.service.call.Call}, which the parts pass to each other and give back through a {@link
 * io.holdfast.service.call.CallSink}. {@link io.holdfast.service.call.Commands} turns a request
 * into a command of the log, {@link io.holdfast.service.call.Replies} turns the result into a
 * reply, and {@link io.holdfast.service.call.Queries} answers a read. A {@link
 * io.holdfast.service.call.ClientChannel} is the way back to the client.
 *
 * <p>Nothing here proposes a command or sends a message to another peer. A query reads the local
 * state as it is, so its caller must first know that this state is new enough. Otherwise a deposed
 * leader would name a holder that has lost its lock.
 */
@NullMarked
package io.holdfast.service.call;

import org.jspecify.annotations.NullMarked;
