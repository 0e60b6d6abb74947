/**
 * Carries messages between peers over a JGroups channel whose stack is its transport alone.
 *
 * <p>It handles failures as follows:
 *
 * <ul>
 *   <li>A peer is stopped (SIGSTOP) or does not read: Messages to it are dropped at the limit;
 *       traffic between the other peers is unaffected. When it resumes, its backlog has been
 *       discarded.
 *   <li>A peer is killed ({@code kill -9}): Its kernel closes the connections, and {@code
 *       disconnected} is reported without a timeout.
 *   <li>It restarts on the same port: The next message reconnects, and the new epoch replaces older
 *       connections. Under TLS this can take seconds, because a cold JVM performs two handshakes.
 *   <li>Two processes have one identity: Both are reported, and the one that is not at the stored
 *       address is ignored and notified; see {@code PeerProcesses} and {@code CopyNotices}.
 *   <li>A peer is partitioned: Without replies, Raft calls {@code dropIfSilent}. Each later message
 *       starts a new connect, which times out. {@code LinkTiming} has the deadlines.
 *   <li>A link is slow: While part of a packet arrives, the receiver tells Raft, which does not
 *       count that time as silence.
 *   <li>The partition heals: The next connect succeeds immediately, because no old connection is
 *       waiting in the kernel's backoff.
 *   <li>Garbage, truncated frames, silent connections: Rejected and counted.
 * </ul>
 *
 * <p>{@code disconnected} may be wrong or missing; safety does not depend on it.
 *
 * <p>{@code drop(peer)} discards the frames accepted so far as {@code stale}, but lets a handshake
 * finish.
 *
 * <p>An AppendEntries carries at most 16,384 entries of 4 MiB each, and a snapshot chunk 1 MiB; a
 * larger message is counted as {@code unencodable}. At most 16,384 frames are in flight to one
 * receiver ({@code backlog}). A peer is dialed once per 20 ms, and an address that led to another
 * peer once per second ({@code unreachable}). A sender's epoch changes with every process start. A
 * reported address never replaces a connection that gets responses.
 */
@NullMarked
package io.holdfast.server.transport;

import org.jspecify.annotations.NullMarked;
