/**
 * What a peer's service is given from outside: its times and bounds, the wall clock, and the hooks
 * for permissions, the audit trail and traces. Start with {@link
 * io.holdfast.service.settings.PeerServiceSettings}. {@link io.holdfast.service.settings.Batch}
 * lists the work that is done in parts, with the size of each.
 *
 * <p>Settings belong to one peer, and the state machine never reads them. A limit of the replicated
 * state takes effect only when a leader has put it into the log. Otherwise two peers with different
 * configurations would apply the same command differently.
 */
@NullMarked
package io.holdfast.service.settings;

import org.jspecify.annotations.NullMarked;
