package io.holdfast.chaos.sim.cluster;

import io.holdfast.raft.sim.SimWorld;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.server.storage.DiskFiles;
import io.holdfast.server.storage.ReadRetries;
import io.holdfast.server.storage.StorageCore;
import io.holdfast.server.storage.testing.SimulatedDisk;
import java.io.IOException;
import java.util.random.RandomGenerator;

/** Makes the segments unreadable in the middle of some starts, for less time than a start waits. */
final class PassingReadErrors {
  private static final int STARTS_PER_ERROR = 8;

  /** About as many as a start needs for one small segment. */
  private static final int READS_BEFORE_MAX = 80;

  private static final int OUTAGE_MILLIS_MAX = 7_000;

  private final SimWorld world;
  private final RandomGenerator random;
  private int readsBefore;
  private long outageMillis;

  PassingReadErrors(SimWorld world, RandomGenerator random) {
    this.world = world;
    this.random = random;
  }

  LogStorage.Recovered recover(StorageCore storage, SimulatedDisk volume, boolean heals) {
    readsBefore = random.nextInt(READS_BEFORE_MAX);
    outageMillis = random.nextInt(STARTS_PER_ERROR) == 0 ? random.nextInt(OUTAGE_MILLIS_MAX) : 0;
    volume.observeReads((name, offset, length) -> read(name));
    try {
      return storage.recover(heals, new ReadRetries(this::waitFor));
    } finally {
      volume.observeReads((name, offset, length) -> {});
    }
  }

  private void read(String name) throws IOException {
    if (outageMillis > 0 && name.startsWith("seg-") && --readsBefore < 0) {
      throw new DiskFiles.UnreadableException(new IOException("Input/output error"));
    }
  }

  private boolean waitFor(long millis) {
    world.coverage().mark("disk: read error at a start");
    outageMillis -= millis;
    return true;
  }
}
