package io.holdfast.server.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.spi.LogStorage.Batch;
import io.holdfast.raft.spi.LogStorage.Recovered;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.server.storage.Workload.State;
import io.holdfast.server.storage.testing.SimulatedDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One flipped bit anywhere: refused by name, or of no consequence; never a wrong answer. */
@Tag("slow")
class DamagedBitsTest {
  private static final int FLIPS_PER_FILE = Integer.getInteger("holdfast.storage.flips", 250);

  /** A short sweep tries one in so many of the bits and torn commits that the full one tries. */
  private static final int ONE_IN = Integer.getInteger("holdfast.storage.oneIn", 1);

  private final Map<EntryId, byte[]> snapshotBytes = new HashMap<>();
  private List<State> allowed = List.of();
  private EntryId newestSnapshot = EntryId.NONE;
  private int refused;
  private int harmless;

  @Test
  void aFlippedBitInCleanlyClosedFilesIsRefusedOrHarmless() throws IOException {
    flipEverywhere(written(true));
  }

  @Test
  void aFlippedBitAfterACrashIsRefusedOrHarmless() throws IOException {
    flipEverywhere(written(false));
  }

  /** At the end of a sector a damaged length looks most like a record that a crash cut off. */
  @Test
  void aDamagedLengthOfTheLastRecordIsRefusedWhereverItEnds() {
    String segment = FileNames.segment(1);
    for (int bytes = 0; bytes < SimulatedDisk.SECTOR_BYTES; bytes += Frame.UNIT_BYTES) {
      SimulatedDisk disk = new SimulatedDisk();
      StorageCore core = new StorageCore(disk, Workload.IDENTITY, Workload.SMALL);
      core.recover();
      // Too large for copies, which would restore the record.
      core.commit(List.of(entry(1, RecordCopies.RECORD_BYTES_MAX)));
      byte[] before = disk.bytes(segment);
      core.commit(List.of(entry(2, RecordCopies.RECORD_BYTES_MAX + bytes)));
      int start =
          Arrays.mismatch(before, disk.bytes(segment)) / Frame.UNIT_BYTES * Frame.UNIT_BYTES;
      long end = 8L * (start + Frame.HEADER_BYTES);
      for (long bit = end - Integer.SIZE; bit < end; bit++) {
        disk.flipBit(segment, bit);
        assertThatThrownBy(new StorageCore(disk, Workload.IDENTITY, Workload.SMALL)::inspect)
            .as("%s bytes, bit %s", bytes, bit)
            .isInstanceOf(StorageException.class)
            .hasMessageContaining("was written completely but fails its checksum");
        disk.flipBit(segment, bit);
      }
    }
  }

  /** The commit that was under way when the power went must not hide damage to those before. */
  @Test
  void aFlippedBitBeforeATornCommitIsRefusedOrHarmless() throws IOException {
    String segment = FileNames.segment(1);
    for (int seed = 0; seed < 60; seed += ONE_IN) {
      Random random = new Random(seed);
      SimulatedDisk disk = new SimulatedDisk();
      StorageCore core = new StorageCore(disk, Workload.IDENTITY, Workload.LARGE);
      core.recover();
      Workload workload = new Workload(random, State.EMPTY);
      for (int i = 0; i < 9; i++) {
        core.commit(List.of(workload.next()));
      }
      byte[] acknowledged = disk.bytes(segment);
      State before = workload.state();
      SimulatedDisk[] cut = {disk};
      disk.observe(operation -> cut[0] = disk.afterPowerCut(random));
      core.commit(List.of(workload.next()));
      for (long bit : bitsToFlip(acknowledged, random).subList(0, 60)) {
        cut[0].flipBit(segment, bit);
        try {
          StorageCore found = new StorageCore(cut[0], Workload.IDENTITY, Workload.LARGE);
          assertThat(List.of(before, workload.state()))
              .as("seed %s, bit %s", seed, bit)
              .contains(PowerCutTest.stateOf(found.inspect()));
          harmless++;
        } catch (StorageException e) {
          refused++;
        }
        cut[0].flipBit(segment, bit);
      }
    }
    assertThat(refused).isGreaterThan(500 / ONE_IN);
    assertThat(harmless).isGreaterThan(100 / ONE_IN);
  }

  private static Batch entry(long index, int bytes) {
    Entry entry = Entry.command(new EntryId(1, index), new byte[bytes]);
    return new Batch(index, null, null, 0, List.of(entry));
  }

  private SimulatedDisk written(boolean closed) throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    StorageCore core = new StorageCore(disk, Workload.IDENTITY, Workload.SMALL);
    core.recover();
    Workload workload = new Workload(new Random(5), State.EMPTY);
    for (int i = 0; i < 60; i++) {
      core.commit(List.of(workload.next()));
      if (i == 20 || i == 30) {
        List<Entry> entries = workload.state().entries();
        EntryId last = entries.get(entries.size() - 2).id();
        newestSnapshot = workload.saveSnapshot(core, last).last();
      }
    }
    EntryId head = workload.state().entries().get(2).id();
    Batch move = workload.moveHead(head);
    core.commit(List.of(move));
    for (int i = 0; i < 7; i++) {
      core.commit(List.of(workload.next()));
    }
    allowed = List.of(workload.state());
    if (closed) {
      core.closeLog();
    }
    SimulatedDisk clean = disk.afterPowerCut(new Random(0));
    StorageCore reader = new StorageCore(clean, Workload.IDENTITY, Workload.SMALL);
    reader.recover();
    for (SnapshotDescriptor snapshot : reader.snapshots()) {
      snapshotBytes.put(snapshot.last(), contentOf(reader, snapshot));
    }
    assertThat(snapshotBytes).hasSize(2);
    return clean;
  }

  private void flipEverywhere(SimulatedDisk disk) {
    Random random = new Random(77);
    for (String name : disk.list()) {
      byte[] bytes = disk.bytes(name);
      List<Long> bits = bitsToFlip(bytes, random);
      for (int i = 0; i < bits.size(); i += ONE_IN) {
        long bit = bits.get(i);
        disk.flipBit(name, bit);
        check(disk, name + " bit " + bit);
        disk.flipBit(name, bit);
      }
    }
    assertThat(refused).isGreaterThan(500 / ONE_IN);
    assertThat(harmless).isGreaterThan(100 / ONE_IN);
  }

  /** Half of them where something is written, half anywhere. */
  private static List<Long> bitsToFlip(byte[] bytes, Random random) {
    List<Integer> used = new ArrayList<>();
    for (int i = 0; i < bytes.length; i++) {
      // Most of MapDB's header is one repeated word: a few of them will do.
      if (bytes[i] != 0 && (i < 200 || i > 32_800)) {
        used.add(i);
      }
    }
    List<Long> bits = new ArrayList<>();
    for (int i = 0; i < FLIPS_PER_FILE; i++) {
      long at =
          i % 2 == 0
              ? used.get(i < 40 ? used.size() - 1 - i : random.nextInt(used.size()))
              : random.nextInt(bytes.length);
      bits.add(at * 8 + random.nextInt(8));
    }
    return bits;
  }

  private void check(SimulatedDisk disk, String what) {
    StorageCore core = new StorageCore(disk, Workload.IDENTITY, Workload.SMALL);
    Recovered found;
    try {
      found = core.inspect();
    } catch (StorageException e) {
      assertThat(e.getMessage()).as(what).contains("disk/", "Next step: ");
      refused++;
      return;
    }
    harmless++;
    assertThat(allowed).as(what).contains(PowerCutTest.stateOf(found));
    SnapshotDescriptor snapshot = found.snapshot().orElseThrow();
    assertThat(snapshot.last().index())
        .as(what)
        .isGreaterThanOrEqualTo(found.head().index())
        .isLessThanOrEqualTo(newestSnapshot.index());
    assertThat(contentOf(core, snapshot))
        .as(what)
        .isEqualTo(Objects.requireNonNull(snapshotBytes.get(snapshot.last())));
    core.closeReaders();
  }

  private static byte[] contentOf(StorageCore core, SnapshotDescriptor snapshot) {
    int size = (int) snapshot.id().sizeBytes();
    return Objects.requireNonNull(core.readSnapshot(snapshot.id(), 0, Math.max(1, size)));
  }
}
