/**
 * The work of a leader: it proposes commands, confirms reads and keep-alives with a quorum, changes
 * the members, and ends sessions, holds and waits whose time is over. Start with {@link
 * io.holdfast.service.leader.LeaderRequests}. {@link io.holdfast.service.leader.Timers} runs on
 * followers too, so that a new leader can continue the timers of the old one.
 *
 * <p>A clock here only proposes, and the log decides. Each clock errs on the late side: no session
 * expires earlier than its TTL after its last acknowledged keep-alive was sent, and a new leader
 * grants every session a whole TTL. An early expiry would give a lock to a second client while the
 * first still trusts its lease.
 */
@NullMarked
package io.holdfast.service.leader;

import org.jspecify.annotations.NullMarked;
