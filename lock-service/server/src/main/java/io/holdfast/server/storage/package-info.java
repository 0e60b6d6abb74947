/**
 * The durable log, hard state and snapshots of one peer, kept in append-only MapDB files.
 *
 * <p>A record is {@code crc32c (4) | file number (8) | record id (8) | watermark (8) | body length
 * (4) | body | padding to 16}, big-endian.
 *
 * <p>The file number (for a snapshot, its last index) and the record id identify the record, so
 * leftovers in a reused file are recognisable. The watermark is the file's last record that was
 * durable when this one was written.
 *
 * <p>All bytes after the checksum are scrambled with a SplitMix64 sequence derived from the file
 * number and record id, so a written 512-byte sector never reads as zeros. Only a record with a
 * zero sector can therefore be a torn write.
 *
 * <p>The body of a log record is one group commit: a list of tagged operations.
 *
 * <ul>
 *   <li>segment start (alone in record 1 of each segment): format version (from 3, slots may be
 *       missing), peer id, cluster id, number of valid records in the previous segment, hard state,
 *       head, last index.
 *   <li>hard state: term, vote and, from format 2, the store identity.
 *   <li>head: term and index: the log starts after this entry.
 *   <li>truncate from: index.
 *   <li>append: entries: term, index, type, payload.
 * </ul>
 *
 * <p>A clean shutdown writes a record without operations. A snapshot consists of a header
 * (identity, last entry, configuration), chunks of 60,000 bytes, and a manifest (chunk count, byte
 * count, CRC32C of all bytes). A snapshot without a readable manifest is ignored.
 *
 * <p>A new segment starts at the size limit and after every restart, so a file that a crash left is
 * never appended to. A segment is retired once a durable record has moved the head past its last
 * entry, and the head advances only behind a durable snapshot. After reading, a start rewrites the
 * newest segment with any restored records, fsyncs it, advances {@code log-end.db}, and deletes
 * temporary files and segments below the head. Corruption in unused space is ignored, except where
 * it could be the trace of a lost record.
 *
 * <p>To run the recovery tests on every sector instead of a sample, pass {@code
 * -Dtest=DamagedSectorsTest,PowerCutTest,DamagedBitsTest,KilledProcessTest,RecordCopiesTest} to
 * {@code mvn verify}, with these properties below {@code holdfast.storage}: {@code sectorStride=1},
 * {@code tornCommits=300}, {@code crashImages=20000}, {@code flips=3000} and {@code kills=100}.
 */
@NullMarked
package io.holdfast.server.storage;

import org.jspecify.annotations.NullMarked;
