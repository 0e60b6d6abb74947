package io.holdfast.server.storage;

import static io.holdfast.server.storage.testing.SimulatedDisk.SECTOR_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.spi.LogStorage.Batch;
import io.holdfast.raft.spi.LogStorage.Recovered;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.server.storage.Workload.State;
import io.holdfast.server.storage.testing.SimulatedDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Each sector zeroed, stale, flipped and unreadable, each file cut at each sector and deleted: the
 * store is refused, or all that was acknowledged is there.
 */
@Tag("slow")
class DamagedSectorsTest {
  /** Of a full segment of production size, every so many sectors are damaged. */
  private static final int STRIDE = Integer.getInteger("holdfast.storage.sectorStride", 1_999);

  /** A short sweep damages one in so many of the sectors that the full one damages. */
  private static final int ONE_IN = Integer.getInteger("holdfast.storage.oneIn", 1);

  private static final StorageLimits TINY = new StorageLimits(64 << 10, 6, 64 << 10, 1 << 20);
  private static final String FIRST = FileNames.segment(1);

  private final Random random = new Random(11);
  private SimulatedDisk disk = new SimulatedDisk();
  private StorageLimits limits = StorageLimits.DEFAULT;
  private StorageCore core = storage(disk);
  private State acknowledged = State.EMPTY;

  /** What a commit in flight would add. */
  private State inFlight = State.EMPTY;

  private int candidates;
  private int refused;
  private int harmless;
  private int stale;

  @Test
  void inSmallSegmentsThatWereSpares() throws IOException {
    start(TINY);
    for (int round = 1; round <= 17; round++) {
      append(200);
      if (round % 4 == 0) {
        compactTo(round - 1, 700);
      }
    }
    vote();
    append(10);
    String newest = newestSegment();
    assertThat(wasSpare(newest)).isTrue();

    damageEverything(disk.afterKill());
    damageEverything(afterPowerCut());
    core.closeLog();
    damageEverything(disk.afterKill());

    requireCounts(500, 500, 100);
  }

  @Test
  void inASegmentWithTheLimitsOfAServer() throws IOException {
    start(StorageLimits.DEFAULT);
    for (int i = 0; i < 200; i++) {
      append(random.nextInt(100));
    }
    compactTo(20, 61_000);
    append(70_000);
    vote();
    append(10);

    damageEverything(afterPowerCut());

    requireCounts(1_000, 100, 200);
  }

  @Test
  void inAFullSegmentOfAServerThatWasASpare() throws IOException {
    start(StorageLimits.DEFAULT);
    while (!disk.list().contains(FileNames.segment(3))) {
      append(60_000);
      if (disk.list().containsAll(List.of(FIRST, FileNames.segment(2)))) {
        compactTo(acknowledged.last().index(), 100);
      }
    }
    compactTo(acknowledged.last().index(), 100);
    for (int i = 0; i < 900; i++) {
      append(16_000);
    }
    int last = sectorOfAnAppend();
    String newest = newestSegment();
    assertThat(newest).isEqualTo(FileNames.segment(3));
    assertThat(wasSpare(newest)).isTrue();
    SimulatedDisk image = afterPowerCut();

    damageSectors(image, newest, sector -> sector % STRIDE == 0 || Math.abs(sector - last) < 3);

    requireCounts(60, 1, 15);
  }

  /** The commit in flight may be torn, and damage to what came before must still be seen. */
  @Test
  void afterAPowerCutAtEachStepOfACommit() throws IOException {
    start(TINY);
    for (int i = 0; i < 3; i++) {
      append(400);
    }
    List<SimulatedDisk> images = new ArrayList<>();
    disk.observe(
        operation -> {
          for (int cut = 0; cut < 3; cut++) {
            images.add(afterPowerCut());
          }
        });
    State before = acknowledged;
    append(1_500);
    acknowledged = before;

    for (SimulatedDisk image : images) {
      assertThat(stateIn(image)).isIn(acknowledged, inFlight);
      damageEverything(image);
    }

    requireCounts(300, 300, 50);
  }

  /** Raft acknowledges what a start finds, although its writer never did. */
  @Test
  void aRecordThatAStartKeptIsProtectedToo() throws IOException {
    start(TINY);
    append(10);
    List<SimulatedDisk> images = new ArrayList<>();
    disk.observe(operation -> images.add(disk.afterKill()));
    append(1_500);
    SimulatedDisk written = images.get(1);
    assertThat(PowerCutTest.stateOf(storage(written).recover())).isEqualTo(acknowledged);

    damageEverything(written.afterPowerCut(random));

    requireCounts(10, 10, 1);
  }

  @Test
  void aDamagedCopyOfTheLogsEndHidesNoDamageToTheLastRecord() {
    start(TINY);
    append(10);
    append(RecordCopies.RECORD_BYTES_MAX);
    int[] written = disk.writtenSectors(FIRST);
    disk.replaceSector(FIRST, written[written.length - 1], new byte[0]);
    assertThat(disk.writtenSectors(FileNames.LOG_END)).hasSize(2);

    for (int copy : disk.writtenSectors(FileNames.LOG_END)) {
      for (byte[] content : wrongContents(disk, FileNames.LOG_END, copy)) {
        SimulatedDisk image = disk.afterKill();
        image.replaceSector(FileNames.LOG_END, copy, content);
        assertThatThrownBy(() -> stateIn(image))
            .hasMessageContaining(FIRST + ": record 4 is unreadable, of 4 records");
      }
    }
  }

  /** As the releases wrote it. Only its last sector can pass for a torn write. */
  @Test
  void aStoreWithoutALogEndIsRefusedWhenRecordsFollowTheDamage() throws IOException {
    start(StorageLimits.DEFAULT);
    vote();
    for (int i = 0; i < 100; i++) {
      append(30);
    }
    int last = sectorOfAnAppend();
    disk.delete(FileNames.LOG_END);
    for (int sector : disk.writtenSectors(FIRST)) {
      if (sector > last + 1) {
        disk.replaceSector(FIRST, sector, new byte[0]); // They wrote no copies.
      }
    }

    damageSectors(disk, FIRST, sector -> sector < last - 1);

    requireCounts(100, 10, 20);
    storage(disk).recover();
    assertThat(disk.list()).contains(FileNames.LOG_END);
  }

  /** A release leaves the file as it is, and writes further segments. */
  @Test
  void aLogEndThatAnOlderVersionLeftBehindIsNoDamage() throws IOException {
    start(TINY);
    append(10);
    byte[] behind = disk.bytes(FileNames.LOG_END);
    for (int i = 0; i < 20; i++) {
      append(10);
    }
    compactTo(18, 10);
    disk.open(FileNames.LOG_END).write(0, behind, 0, behind.length);

    assertThat(disk.list()).doesNotContain(FIRST);
    assertThat(stateIn(disk)).isEqualTo(acknowledged);
  }

  private SimulatedDisk afterPowerCut() {
    return RecordCopiesTest.withDurableLogEnd(disk.afterPowerCut(random));
  }

  /** Commits a small record, and returns the sector in which it begins. */
  private int sectorOfAnAppend() {
    byte[] before = disk.bytes(newestSegment());
    append(0);
    byte[] after = disk.bytes(newestSegment());
    return Arrays.mismatch(before, after) / SECTOR_BYTES;
  }

  private StorageCore storage(SimulatedDisk on) {
    return new StorageCore(on, Workload.IDENTITY, limits);
  }

  private State stateIn(SimulatedDisk image) {
    return PowerCutTest.stateOf(storage(image).inspect());
  }

  /** Its first record lies where zeros replaced that of an older segment. */
  private boolean wasSpare(String segment) {
    return disk.earlierContents(segment, (1 << 20) / SECTOR_BYTES).stream()
        .anyMatch(content -> Arrays.equals(content, new byte[SECTOR_BYTES]));
  }

  private String newestSegment() {
    return FileNames.segment(FileNames.segments(disk.list()).last());
  }

  private void start(StorageLimits chosen) {
    limits = chosen;
    disk = new SimulatedDisk();
    core = storage(disk);
    core.recover();
    vote();
  }

  private void commit(Batch batch) {
    inFlight = acknowledged.after(batch);
    core.commit(List.of(batch));
    acknowledged = inFlight;
    core.tidy();
  }

  private void vote() {
    long term = acknowledged.hardState().currentTerm() + 1;
    commit(new Batch(0, new HardState(term, new PeerId(1), 77), null, 0, List.of()));
  }

  private void append(int bytes) {
    EntryId id = new EntryId(1, acknowledged.last().index() + 1);
    commit(new Batch(0, null, null, 0, List.of(Entry.command(id, new byte[1 + bytes]))));
  }

  private void compactTo(long index, int snapshotBytes) throws IOException {
    EntryId head = new EntryId(1, index);
    SnapshotFileWriter writer =
        core.writeSnapshot(
            new SnapshotDescriptor.Draft(head, Workload.CONFIGURATION, EntryId.NONE));
    writer.write(new byte[snapshotBytes]);
    writer.finish(null);
    commit(new Batch(0, null, head, 0, List.of()));
  }

  private void damageEverything(SimulatedDisk image) throws IOException {
    for (String name : image.list()) {
      if (!FileNames.isTemporary(name)) {
        damageSectors(image, name, sector -> true);
        SimulatedDisk without = image.afterKill();
        without.delete(name);
        check(without, name + " is missing");
      }
    }
  }

  /** Sectors that never held anything but zeros are all alike: a few of them will do. */
  private void damageSectors(SimulatedDisk image, String name, IntPredicate chosen) {
    int[] written = image.writtenSectors(name);
    for (int sector = 0; (long) sector * SECTOR_BYTES < image.size(name); sector++) {
      boolean matters =
          Arrays.binarySearch(written, sector) >= 0
              || Arrays.binarySearch(written, sector - 1) >= 0
              || sector % 1024 == 0
              || !image.earlierContents(name, sector).isEmpty();
      if (matters && chosen.test(sector) && candidates++ % ONE_IN == 0) {
        damageSector(image, name, sector);
      }
    }
  }

  private void damageSector(SimulatedDisk image, String name, int sector) {
    byte[] sound = image.sector(name, sector);
    for (byte[] content : wrongContents(image, name, sector)) {
      image.replaceSector(name, sector, content);
      check(image, name + ", sector " + sector);
    }
    image.replaceSector(name, sector, sound);
    if (sector % (PagedVolume.PAGE_BYTES / SECTOR_BYTES) == 0) { // no read is finer than a page
      checkUnreadable(image.afterKill(), name, sector);
    }
    SimulatedDisk cut = image.afterKill();
    for (int within : List.of(1 + random.nextInt(SECTOR_BYTES - 1), 0)) {
      cut.truncate(name, (long) sector * SECTOR_BYTES + within);
      check(cut, name + " cut at " + cut.size(name));
    }
  }

  private List<byte[]> wrongContents(SimulatedDisk image, String name, int sector) {
    byte[] sound = image.sector(name, sector);
    List<byte[]> contents = image.earlierContents(name, sector);
    contents.removeIf(content -> Arrays.equals(content, sound));
    stale += contents.size();
    byte[] flipped = sound.clone();
    flipped[random.nextInt(SECTOR_BYTES)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
    contents.add(flipped);
    contents.add(new byte[SECTOR_BYTES]);
    return contents;
  }

  private void check(SimulatedDisk image, String what) {
    Recovered found;
    try {
      found = storage(image).inspect();
    } catch (StorageException e) {
      assertThat(e.getMessage()).as(what).contains("disk/", "Stored data is damaged");
      refused++;
      return;
    }
    harmless++;
    requireWhole(found, what);
  }

  private void checkUnreadable(SimulatedDisk image, String name, int sector) {
    String what = name + ", unreadable sector " + sector;
    DamageCareTest.failReads(image, name, (long) sector * SECTOR_BYTES, Integer.MAX_VALUE);
    try {
      requireWhole(storage(image).inspect(), what);
    } catch (StorageException e) {
      assertThat(e.damage().orElse("")).as(what).contains(name, "Input/output error");
    }
  }

  private void requireWhole(Recovered found, String what) {
    State state = PowerCutTest.stateOf(found);
    assertThat(state.equals(acknowledged) || state.equals(inFlight))
        .as("%s: found %s up to %s", what, state.hardState(), state.last())
        .isTrue();
    assertThat(found.snapshot().map(snapshot -> snapshot.last().index()).orElse(0L))
        .as(what)
        .isGreaterThanOrEqualTo(found.head().index());
  }

  private void requireCounts(int refusedMin, int harmlessMin, int staleMin) {
    assertThat(refused).as("refused").isGreaterThanOrEqualTo(refusedMin / ONE_IN);
    assertThat(harmless).as("harmless").isGreaterThanOrEqualTo(harmlessMin / ONE_IN);
    assertThat(stale).as("stale sectors").isGreaterThanOrEqualTo(staleMin / ONE_IN);
  }
}
