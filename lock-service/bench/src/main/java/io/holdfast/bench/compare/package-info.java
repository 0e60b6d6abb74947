/**
 * The comparison program: the same work on Holdfast and on its peers, in turns, in one table.
 *
 * <p>Outside the measured time, each lock is held for 1 ms, so that overlapping grants show. Points
 * of the part {@code clients} that {@code throughput} has not measured get one round, as does the
 * part {@code peers}.
 *
 * <p>In the part {@code failover}, the systems take turns, and each restarts its failed member
 * after a trial, so most new leaders have run for only a few seconds. Reconnecting is left to each
 * library. The part {@code restart} stops the followers first, and each member as soon as the
 * previous one serves; only the client libraries retry.
 *
 * <p>The part {@code zones} warms each system without a delay. Its fixed rates get more clients as
 * the delay grows, so that no acquire waits for a free one. The proxy's reads and writes count as
 * the system's time, but its waits for a processor count as delay, so a system that loads the
 * machine raises its own floor a little.
 */
@NullMarked
package io.holdfast.bench.compare;

import org.jspecify.annotations.NullMarked;
