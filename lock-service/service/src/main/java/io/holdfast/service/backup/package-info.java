/**
 * Backups of the replicated state. {@link io.holdfast.service.backup.Backups} writes one on a
 * running peer, piece by piece between turns, and {@link io.holdfast.service.backup.BackupReader}
 * reads it to inspect or restore it.
 *
 * <p>A backup begins with a read through the leader, and waits until this peer has applied as much.
 * Otherwise a backup from a follower that lags would lack grants that were acknowledged before it
 * was asked for.
 */
@NullMarked
package io.holdfast.service.backup;

import org.jspecify.annotations.NullMarked;
