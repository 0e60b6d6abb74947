/**
 * Commands and results as bytes. Start with {@link io.holdfast.locks.codec.CommandCodec}, which
 * also says which feature level a command needs. Results are encoded because snapshots keep them as
 * the answers to retries, and a {@link io.holdfast.locks.codec.Fingerprint} tells a retry from
 * another request with the same id.
 *
 * <p>These bytes are stored, so their meaning never changes: a new field gets a new version, and
 * every older one stays readable. Otherwise an upgraded peer would replay its own log into another
 * state. Bytes of a newer version throw {@link io.holdfast.locks.codec.UnknownVersionException} and
 * are never skipped, because the peers that understand them do apply them.
 */
@NullMarked
package io.holdfast.locks.codec;

import org.jspecify.annotations.NullMarked;
