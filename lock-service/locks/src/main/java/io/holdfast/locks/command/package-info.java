/**
 * The language of the log: what a leader can propose, and what an apply answers. Start with {@link
 * io.holdfast.locks.command.Command}. Applying one gives a {@link
 * io.holdfast.locks.command.CommandResult} for its caller, and a {@link
 * io.holdfast.locks.command.LockEvent} for each change that others may wait for. The other classes
 * are their values, such as names and the replicated {@linkplain io.holdfast.locks.command.Limit
 * limits}.
 *
 * <p>Everything here is immutable, and a command checks its fields when it is constructed. So a bad
 * request fails before the leader proposes it. Once in the log, it would be applied again by every
 * peer, at every restart.
 *
 * <p>A new command also needs its bytes in {@code codec}, its rule in the machine, and a new
 * feature level: a peer that cannot read an entry stops.
 */
@NullMarked
package io.holdfast.locks.command;

import org.jspecify.annotations.NullMarked;
