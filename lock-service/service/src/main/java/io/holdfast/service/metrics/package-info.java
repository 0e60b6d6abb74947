/**
 * What an operator sees of a peer. {@link io.holdfast.service.metrics.PeerMetrics} holds the
 * counters, gauges and timers, to which every part adds. Start with {@link
 * io.holdfast.service.metrics.PeerObserver} for those that are derived from the node, the
 * replicated state and the events of the log.
 *
 * <p>Only the event loop writes, and other threads read values that it has published, never the
 * state itself. So a scrape neither waits for the loop nor reads a state that is changing. Passes
 * over all jobs or all sessions run in slices, because a long turn would delay keep-alives and
 * heartbeats.
 */
@NullMarked
package io.holdfast.service.metrics;

import org.jspecify.annotations.NullMarked;
