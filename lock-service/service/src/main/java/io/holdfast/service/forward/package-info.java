/**
 * The messages that peers send each other beside Raft's. Start with {@link
 * io.holdfast.service.forward.Forwarder}, which carries requests to the leader and answers back.
 * Two small users share its frames: {@link io.holdfast.service.forward.PeerBuilds} tells the
 * members which binary this peer runs, and {@link io.holdfast.service.forward.HealingProbe} asks
 * the leader for a read before a peer in quarantine sets its damaged store aside.
 *
 * <p>A frame may be lost or doubled. So a peer takes a forwarded request only as the leader of the
 * term that its frame names, and only once. Otherwise a late copy could take effect after its
 * sender was told that it was not taken.
 */
@NullMarked
package io.holdfast.service.forward;

import org.jspecify.annotations.NullMarked;
