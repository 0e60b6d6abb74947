package io.holdfast.server.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.spi.LogStorage.Batch;
import io.holdfast.raft.spi.LogStorage.Fetch;
import io.holdfast.server.storage.DiskFiles.DiskFile;
import io.holdfast.server.storage.Workload.State;
import io.holdfast.server.storage.testing.SimulatedDisk;
import io.holdfast.server.storage.testing.SimulatedDisk.Operation;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SpareFilesTest {
  private static final int RECORDS = 40;
  private static final int STEP_BYTES = 128 << 10;
  private static final StorageLimits LIMITS =
      new StorageLimits(1 << 20, RECORDS, STEP_BYTES, 1 << 20);

  private final SimulatedDisk disk = new SimulatedDisk();
  private StorageCore core = new StorageCore(disk, Workload.IDENTITY, LIMITS);
  private State acknowledged = State.EMPTY;
  private State underWay = State.EMPTY;

  @BeforeEach
  void start() {
    core.recover();
  }

  @Test
  void theNextSegmentIsMadeStepByStep() {
    core.commit(List.of(new Batch(0, new HardState(1, null, 77), null, 0, List.of())));
    for (int i = 0; i < 2 * RECORDS; i++) {
      long before = disk.totalBytes();
      int forces = disk.count(Operation.FORCE);
      append(1, 100);
      assertThat(disk.totalBytes() - before).isLessThanOrEqualTo(STEP_BYTES);
      if (disk.totalBytes() > before) {
        assertThat(disk.count(Operation.FORCE) - forces).as("commit and step").isEqualTo(1 + 1);
      }
    }
    assertThat(FileNames.segments(disk.list())).hasSize(3);
  }

  @Test
  void twoOldSegmentsAreUsedAgainAndTheOthersDeleted() throws IOException {
    append(4 * RECORDS, 100);
    dropAll();
    assertThat(spares()).containsExactly("seg-00000001.tmp", "seg-00000002.tmp");
    int created = disk.count(Operation.CREATE);

    append(2 * RECORDS, 100);

    assertThat(disk.count(Operation.CREATE)).isEqualTo(created);
    assertThat(FileNames.segments(disk.list())).containsExactly(5L, 6L, 7L);
  }

  @Test
  void theFileOfAHugeBatchIsNotKept() throws IOException {
    append(1, 6 << 20);
    append(1, 100);
    dropAll();

    assertThat(disk.totalBytes()).isLessThan(6 << 20);
  }

  @Test
  void noPowerCutLeavesZerosUnderTheNameOfASegment() throws IOException {
    append(RECORDS, 5_000);
    cutPowerAtEveryOperation();
    dropAll();
    append(RECORDS, 100);

    assertThat(FileNames.segments(disk.list())).containsExactly(2L, 3L);
  }

  @Test
  void aSpareThatIsNeededEarlyBringsNoOldRecordsBack() throws IOException {
    append(RECORDS, 25_000);
    dropAll();
    append(1, 400_000);
    cutPowerAtEveryOperation();
    append(1, 700_000);

    assertThat(FileNames.segments(disk.list())).containsExactly(2L, 3L);
  }

  private void cutPowerAtEveryOperation() {
    Random random = new Random(1);
    disk.observe(
        operation -> assertThat(stateOf(disk.afterPowerCut(random))).isIn(acknowledged, underWay));
  }

  @Test
  void sparesMayBeDeletedAtAnyStep() throws IOException {
    for (int i = 0; i < 3 * RECORDS; i++) {
      append(1, 100);
      if (i % RECORDS == 0) {
        dropAll();
      }
      for (String spare : spares()) {
        disk.delete(spare);
      }
    }
    append(RECORDS, 100);

    assertThat(stateOf(disk.afterPowerCut(new Random(1)))).isEqualTo(acknowledged);
  }

  @Test
  void aReaderWhoseFileIsClearedUnderItFindsTheEntriesGone() {
    boolean[] reading = {false};
    Object overtaken =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {DiskFiles.class},
            (proxy, method, arguments) -> {
              Object result = method.invoke(disk, arguments);
              if (reading[0] && result instanceof DiskFile) {
                reading[0] = false;
                dropAll();
                append(RECORDS * 3 / 4, 100);
              }
              return result;
            });
    core = new StorageCore((DiskFiles) overtaken, Workload.IDENTITY, LIMITS);
    core.recover();
    append(2 * RECORDS, 100);
    reading[0] = true;

    assertThat(core.fetch(new Fetch(1, 1, 5, 1 << 20))).isEmpty();
  }

  private void append(int records, int bytes) {
    for (int i = 0; i < records; i++) {
      EntryId next = new EntryId(1, acknowledged.last().index() + 1);
      commit(new Batch(1, null, null, 0, List.of(Entry.command(next, new byte[bytes]))));
    }
  }

  private void dropAll() throws IOException {
    new Workload(new Random(1), State.EMPTY).saveSnapshot(core, acknowledged.last());
    commit(new Batch(1, null, acknowledged.last(), 0, List.of()));
  }

  private void commit(Batch batch) {
    underWay = acknowledged.after(batch);
    core.commit(List.of(batch));
    acknowledged = underWay;
    core.tidy();
  }

  private List<String> spares() {
    return disk.list().stream().filter(FileNames::isTemporary).toList();
  }

  private static State stateOf(SimulatedDisk image) {
    return PowerCutTest.stateOf(new StorageCore(image, Workload.IDENTITY, LIMITS).inspect());
  }
}
