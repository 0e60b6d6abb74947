package io.holdfast.chaos.sim.cluster;

import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.sim.DiskImage;
import io.holdfast.raft.sim.SimWorld;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.server.storage.StorageLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Gives some records of a disk the sizes that a busy server writes, so that they are split into
 * pieces and cross MapDB's pages. A filler is an entry that the same record appends and truncates,
 * so it leaves the log as it is.
 */
final class FillerRecords {
  private static final int ONE_OF_DISKS = 3;
  private static final int ONE_OF_COMMITS = 16;

  /** Fillers have 2 KiB to 256 KiB, evenly spread over the powers of two. */
  private static final int BYTES_MIN = 2 << 10;

  private static final int DOUBLINGS = 7;

  /** Bounds the time that copies of the disk take. */
  private static final long TOTAL_BYTES_MAX = 3 << 20;

  /** A disk that fills a production segment has fillers of this many times the size, more often. */
  private static final int FILLING_FACTOR = 8;

  private static final long FILLING_BYTES = StorageLimits.DEFAULT.segmentBytes() * 5 / 4;

  private final SimWorld world;
  private final RandomGenerator random;
  private final int factor;
  private long bytesLeft;

  FillerRecords(SimWorld world, RandomGenerator random, boolean fillsSegment) {
    this.world = world;
    this.random = random;
    this.factor = fillsSegment ? FILLING_FACTOR : 1;
    long usualBytes = random.nextInt(ONE_OF_DISKS) == 0 ? TOTAL_BYTES_MAX : 0;
    this.bytesLeft = fillsSegment ? FILLING_BYTES : usualBytes;
  }

  /** The batches of a commit, sometimes behind a filler. */
  List<LogStorage.Batch> pad(List<LogStorage.Batch> group, DiskImage before) {
    if (bytesLeft <= 0 || group.isEmpty() || random.nextInt(ONE_OF_COMMITS / factor) != 0) {
      return group;
    }
    int least = (BYTES_MIN * factor) << random.nextInt(DOUBLINGS);
    byte[] payload = new byte[least + random.nextInt(least)];
    bytesLeft -= payload.length;
    world.coverage().mark("disk: large record");
    EntryId id = new EntryId(Math.max(1, before.last().term()), before.lastIndex() + 1);
    List<LogStorage.Batch> padded = new ArrayList<>();
    padded.add(new LogStorage.Batch(0, null, null, 0, List.of(Entry.command(id, payload))));
    padded.add(new LogStorage.Batch(0, null, null, id.index(), List.of()));
    padded.addAll(group);
    return padded;
  }
}
