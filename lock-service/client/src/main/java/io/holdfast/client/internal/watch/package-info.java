/**
 * Watches. Start with {@link io.holdfast.client.internal.watch.WatchCore}, which resumes one on
 * each new connection. {@link io.holdfast.client.internal.watch.WatchPulse} checks the connection
 * while no session's keep-alives do.
 *
 * <p>A watch resumes after the last event that it has seen, or reports that it has missed some. A
 * silent gap would leave its listener believing in a holder that has gone.
 */
@NullMarked
package io.holdfast.client.internal.watch;

import org.jspecify.annotations.NullMarked;
