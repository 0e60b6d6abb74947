/**
 * Who held a lock, when, and why each hold ended. Start with {@link
 * io.holdfast.server.history.HoldHistory}, which owns the two threads.
 *
 * <p>Each peer derives its own history from the log's events. The event loop never waits for it,
 * and no failure in it stops the peer. Whatever it loses, its answers report as missing.
 */
@NullMarked
package io.holdfast.server.history;

import org.jspecify.annotations.NullMarked;
