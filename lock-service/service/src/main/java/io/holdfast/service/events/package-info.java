/**
 * What this peer tells its clients: their answers, the ends of their waits and sessions, and the
 * changes that they watch. It also reports forced releases and lost leases to the audit trail.
 * Start with {@link io.holdfast.service.events.ClientEvents}. {@code WatchWindow} keeps the recent
 * changes, from which a watcher resumes.
 *
 * <p>What happened to a lock or a session is taken from the entries that this peer has applied, so
 * a follower tells it as well as the leader. Where the peer has missed events, as after a snapshot,
 * it looks its waits and sessions up in the state, and tells a watcher to read the locks again. A
 * silent gap would leave a client waiting for a lock that it already holds.
 */
@NullMarked
package io.holdfast.service.events;

import org.jspecify.annotations.NullMarked;
