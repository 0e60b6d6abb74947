package io.holdfast.server.storage;

import static io.holdfast.server.storage.PagedVolume.MAPDB_PAGE_BYTES;
import static io.holdfast.server.storage.PagedVolume.PAGE_BYTES;
import static io.holdfast.server.storage.testing.SimulatedDisk.SECTOR_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.spi.LogStorage.Batch;
import io.holdfast.raft.spi.LogStorage.Fetch;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.server.log.LoggedLines;
import io.holdfast.server.storage.Workload.State;
import io.holdfast.server.storage.testing.SimulatedDisk;
import io.holdfast.server.storage.testing.SimulatedDisk.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What protects the records that were acknowledged after one fsync. */
class RecordCopiesTest {
  private static final int TORN_COMMITS = Integer.getInteger("holdfast.storage.tornCommits", 40);
  private static final String SEGMENT = FileNames.segment(1);
  private static final int SECTORS_PER_PAGE = PAGE_BYTES / SECTOR_BYTES;

  private final Random random = new Random(48);
  private final SimulatedDisk disk = new SimulatedDisk();
  private final StorageCore core = storage(disk);
  private State state = State.EMPTY;

  /** Discards the position that was written without an fsync, as a power cut may. */
  static SimulatedDisk withDurableLogEnd(SimulatedDisk image) {
    image.replaceSector(FileNames.LOG_END, 0, image.sector(FileNames.LOG_END, SECTORS_PER_PAGE));
    return image;
  }

  @BeforeEach
  void start() {
    core.recover();
    append(10);
  }

  @Test
  void nearlyEveryCommitOfVaryingSizeTakesOneFsync() {
    int forces = disk.count(Operation.FORCE);
    for (int i = 0; i < 2_000; i++) {
      commit(random.nextInt(3_000));
    }
    assertThat(disk.count(Operation.FORCE) - forces).isBetween(2_000, 2_040);
    assertThat(stateIn(afterPowerCut())).isEqualTo(state);
  }

  @Test
  void aPayloadThatImitatesTheNextRecordIsNoCopy() {
    byte[] imitation = Frame.seal(Frame.allocate(1).put((byte) 1), 1, 10, 9);
    byte[] mask = Frame.seal(Frame.allocate(1_000).put(new byte[1_000]), 1, 9, 8);
    ByteBuffer carrier = Frame.allocate(1_000).put(new byte[1_000]);
    for (int i = 0; i < imitation.length; i++) {
      carrier.put(SECTOR_BYTES + i, (byte) (imitation[i] ^ mask[SECTOR_BYTES + i]));
    }
    byte[] written = new byte[4 * SECTOR_BYTES];
    ByteBuffer.wrap(written).put(SECTOR_BYTES, Frame.seal(carrier, 1, 9, 8));
    assertThat(written).containsSequence(imitation);

    assertThat(RecordCopies.find(written, 0, 1, 10)).isNull();

    ByteBuffer.wrap(written).put(3 * SECTOR_BYTES, imitation);
    assertThat(RecordCopies.find(written, 0, 1, 10)).isEqualTo(imitation);
  }

  @Test
  void aLostPageOfTheNewestRecordIsRefusedOrRestored() {
    for (int i = 0; i < 60; i++) {
      int first = append(random.nextInt(400)) / SECTORS_PER_PAGE * SECTORS_PER_PAGE;
      SimulatedDisk image = afterPowerCut();
      zero(image, first, first + SECTORS_PER_PAGE);
      requireRefusedOrIn(image, List.of(state));
    }
  }

  @Test
  void aTornCommitHidesNoDamageToTheRecordBeforeIt() {
    for (int i = 0; i < TORN_COMMITS; i++) {
      int sector = append(600 + random.nextInt(900)) + 1;
      State acknowledged = state;
      List<SimulatedDisk> images = cutsInCommit(random.nextInt(i % 4 == 0 ? 20_000 : 1_500));
      for (SimulatedDisk image : images) {
        assertThat(stateIn(image)).isIn(acknowledged, state);
        zero(image, sector, sector + 1);
        requireRefusedOrIn(image, List.of(acknowledged, state));
      }
    }
  }

  @Test
  void aTornCommitInTheNextPageOfMapDbHidesNoDamage() throws IOException {
    int sector = append(1_000) + 1;
    append(1_000);
    append(1_000);
    SimulatedDisk image = afterPowerCut();
    // All that reached the disk of a large record: one sector, and neither its slot nor its header.
    byte[] page = new byte[MAPDB_PAGE_BYTES];
    Arrays.fill(page, PAGE_BYTES, PAGE_BYTES + SECTOR_BYTES, (byte) 1);
    image.open(SEGMENT).write(2L * MAPDB_PAGE_BYTES, page, 0, page.length);
    assertThat(stateIn(image)).isEqualTo(state);

    zero(image, sector, sector + 1);

    assertThatThrownBy(() -> stateIn(image)).hasMessageContaining("later records follow it");
  }

  @Test
  void aRepairSurvivesAPowerCutAtEachStepAndIsReadLikeAnyRecord() {
    int sector = append(2_000) + 1;
    SimulatedDisk image = afterPowerCut();
    zero(image, sector, sector + 2);
    List<SimulatedDisk> cuts = new ArrayList<>();
    image.observe(operation -> cuts.add(image.afterPowerCut(random)));
    StorageCore repaired = storage(image);

    assertThat(LoggedLines.during(SegmentedLog.class.getName(), repaired::recover))
        .singleElement()
        .asString()
        .contains(SEGMENT, "restoring record 3 from its copy");

    assertThat(image.bytes(SEGMENT)).isEqualTo(disk.bytes(SEGMENT));
    assertThat(repaired.fetch(new Fetch(1, 1, 3, 1 << 20))).isEqualTo(state.entries());
    assertThat(cuts).hasSizeGreaterThan(3).map(this::stateIn).containsOnly(state);
  }

  @Test
  void theLossOfARecordWithItsCopyIsRefusedAfterAKillAndAfterAShutdown() {
    append(1_000);
    int sector = append(1_000) + 1;
    SimulatedDisk killed = disk.afterKill();
    core.closeLog();

    for (SimulatedDisk image : List.of(killed, afterPowerCut())) {
      zero(image, sector, (int) (image.size(SEGMENT) / SECTOR_BYTES));
      assertThatThrownBy(() -> stateIn(image)).hasMessageContaining("record 4 is unreadable");
    }
  }

  @Test
  void theLossOfARecordWithItsCopyIsRefusedAfterAPowerCutOnceTheEndIsSynced() {
    int sector = append(1_000) + 1;
    int forces = disk.count(Operation.FORCE);
    core.syncLogEnd();
    core.syncLogEnd();
    assertThat(disk.count(Operation.FORCE)).isEqualTo(forces + 1);

    SimulatedDisk image = afterPowerCut();
    zero(image, sector, (int) (image.size(SEGMENT) / SECTOR_BYTES));
    assertThatThrownBy(() -> stateIn(image)).hasMessageContaining("record 3 is unreadable");
  }

  @Test
  void theLossOfAVoteWithItsCopyIsAlwaysRefused() throws IOException {
    byte[] before = disk.bytes(SEGMENT);
    core.commit(List.of(new Batch(0, new HardState(2, new PeerId(1), 77), null, 0, List.of())));

    SimulatedDisk image = afterPowerCut();
    image.open(SEGMENT).write(0, before, 0, before.length);
    assertThatThrownBy(() -> stateIn(image)).hasMessageContaining("Stored data is damaged");
  }

  @Test
  void theLossOfTheNewestSegmentIsRefusedAfterItsFirstCommit() throws IOException {
    SimulatedDisk restarted = disk.afterKill();
    StorageCore again = storage(restarted);
    again.recover();
    again.commit(List.of(next(10)));
    SimulatedDisk image = withDurableLogEnd(restarted.afterPowerCut(random));
    image.delete(FileNames.segment(2));

    assertThatThrownBy(() -> stateIn(image)).hasMessageContaining("the file is missing");
  }

  private static StorageCore storage(SimulatedDisk on) {
    return new StorageCore(on, Workload.IDENTITY, StorageLimits.DEFAULT);
  }

  private State stateIn(SimulatedDisk image) {
    return PowerCutTest.stateOf(storage(image).inspect());
  }

  private SimulatedDisk afterPowerCut() {
    return withDurableLogEnd(disk.afterPowerCut(random));
  }

  private Batch next(int bytes) {
    Entry entry = Entry.command(new EntryId(1, state.last().index() + 1), new byte[bytes]);
    return new Batch(0, null, null, 0, List.of(entry));
  }

  private void commit(int bytes) {
    Batch batch = next(bytes);
    core.commit(List.of(batch));
    state = state.after(batch);
  }

  /** Commits a record, and returns the sector in which it begins. */
  private int append(int bytes) {
    int[] before = disk.writtenSectors(SEGMENT);
    SimulatedDisk earlier = disk.afterKill();
    commit(bytes);
    int from = Math.max(MAPDB_PAGE_BYTES / SECTOR_BYTES, before[before.length - 1] - 256);
    return IntStream.range(from, (int) (disk.size(SEGMENT) / SECTOR_BYTES))
        .filter(at -> !Arrays.equals(earlier.sector(SEGMENT, at), disk.sector(SEGMENT, at)))
        .findFirst()
        .orElseThrow();
  }

  private List<SimulatedDisk> cutsInCommit(int bytes) {
    List<SimulatedDisk> images = new ArrayList<>();
    disk.observe(
        operation -> {
          while (operation == Operation.FORCE && images.size() < 8) {
            images.add(afterPowerCut());
          }
        });
    append(bytes);
    disk.observe(operation -> {});
    return images;
  }

  private static void zero(SimulatedDisk image, int fromSector, int toSector) {
    for (int sector = fromSector; sector < toSector; sector++) {
      image.replaceSector(SEGMENT, sector, new byte[0]);
    }
  }

  private void requireRefusedOrIn(SimulatedDisk image, List<State> allowed) {
    try {
      assertThat(stateIn(image).last()).isIn(allowed.stream().map(State::last).toList());
    } catch (StorageException refused) {
      assertThat(refused).hasMessageContaining("Stored data is damaged");
    }
  }
}
