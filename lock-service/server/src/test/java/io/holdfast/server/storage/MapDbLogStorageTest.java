package io.holdfast.server.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.SnapshotId;
import io.holdfast.raft.spi.LogStorage.Batch;
import io.holdfast.raft.spi.LogStorage.Fetch;
import io.holdfast.raft.spi.LogStorage.SnapshotWriter;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.server.storage.testing.SimulatedDisk;
import io.holdfast.server.storage.testing.SimulatedDisk.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class MapDbLogStorageTest {
  private static final SnapshotDescriptor.Draft DRAFT =
      new SnapshotDescriptor.Draft(new EntryId(1, 5), Workload.CONFIGURATION, EntryId.NONE);

  @TempDir Path directory;

  private final RecordingListener listener = new RecordingListener();
  private final SimulatedDisk disk = new SimulatedDisk();

  private StorageSettings settings() {
    return new StorageSettings(directory, Workload.IDENTITY, Workload.SMALL);
  }

  private MapDbLogStorage started() {
    MapDbLogStorage storage = MapDbLogStorage.open(settings());
    storage.recover();
    storage.start(listener);
    return storage;
  }

  private MapDbLogStorage startedOverSimulatedDisk() {
    MapDbLogStorage storage = MapDbLogStorage.over(disk, failure -> false, settings());
    storage.recover();
    storage.start(listener);
    return storage;
  }

  private static Batch append(long index) {
    return new Batch(
        index, null, null, 0, List.of(Entry.command(new EntryId(1, index), new byte[] {7})));
  }

  @Test
  void aDeletedFileCountsAsDamageUntilItIsBack(@TempDir Path elsewhere) throws IOException {
    try (MapDbLogStorage storage = started()) {
      storage.startScrubbing(() -> {});
      storage.persist(append(1));
      listener.awaitAcknowledged(1);
      storage.checkFiles();
      assertThat(storage.health().isDamaged()).isFalse();

      Path segment = directory.resolve(FileNames.segment(1));
      Path moved = Files.move(segment, elsewhere.resolve("segment"));
      storage.checkFiles();
      assertThat(storage.health().isDamaged()).isTrue();
      assertThat(storage.health().failedByDamage()).isNotDone();

      Files.move(moved, segment);
      storage.checkFiles();
      assertThat(storage.health().isDamaged()).isFalse();
    }
  }

  @Test
  void batchesThatArriveDuringACommitShareTheNextOne() {
    CountDownLatch reached = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    AtomicInteger forces = new AtomicInteger();
    try (MapDbLogStorage storage = startedOverSimulatedDisk()) {
      storage.persist(append(1));
      listener.awaitAcknowledged(1);
      disk.observe(
          operation -> {
            if (operation == Operation.FORCE && forces.incrementAndGet() == 1) {
              reached.countDown();
              awaitOrFail(released);
            }
          });
      storage.persist(append(2));
      awaitOrFail(reached);
      for (long index = 3; index <= 100; index++) {
        storage.persist(append(index));
      }
      released.countDown();
      listener.awaitAcknowledged(100);
      assertThat(listener.acknowledged).containsExactly(1L, 2L, 100L);
      assertThat(forces).hasValue(2);
      assertThat(storage.commits()).isEqualTo(3);
    }
  }

  @Test
  void theLogEndIsSyncedBetweenCommitsThatFollowWithoutAPause() {
    CountDownLatch reached = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    List<Long> commitsAtForces = new ArrayList<>();
    try (MapDbLogStorage storage = startedOverSimulatedDisk()) {
      storage.persist(append(1));
      listener.awaitAcknowledged(1);
      disk.observe(
          operation -> {
            if (operation == Operation.FORCE) {
              commitsAtForces.add(storage.commits());
              reached.countDown();
              awaitOrFail(released);
            }
          });
      storage.persist(append(2));
      awaitOrFail(reached);
      storage.syncLogEnd();
      storage.persist(append(3));
      released.countDown();
      listener.awaitAcknowledged(3);
      assertThat(commitsAtForces).containsExactly(1L, 2L, 2L);
    }
  }

  private static void awaitOrFail(CountDownLatch latch) {
    try {
      if (!latch.await(60, TimeUnit.SECONDS)) {
        throw new AssertionError("no progress within 60 s");
      }
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** The first commit takes two fsyncs. The third is large, so it also forces the log's end. */
  @ParameterizedTest
  @ValueSource(ints = {4, 5})
  void nothingIsAcknowledgedAfterAFailedForce(int failing) {
    AtomicInteger forces = new AtomicInteger();
    try (MapDbLogStorage storage = startedOverSimulatedDisk()) {
      disk.observe(
          operation -> {
            if (operation == Operation.FORCE && forces.incrementAndGet() == failing) {
              throw new IOException("Input/output error");
            }
          });
      for (long index = 1; index <= 50 && listener.failures.isEmpty(); index++) {
        byte[] payload = new byte[index == 3 ? RecordCopies.RECORD_BYTES_MAX : 1];
        Entry entry = Entry.command(new EntryId(1, index), payload);
        storage.persist(new Batch(index, null, null, 0, List.of(entry)));
        listener.awaitAcknowledged(index);
      }
      assertThat(listener.lastAcknowledged()).isEqualTo(2);
      storage.persist(append(4));
      storage.fetch(new Fetch(1, 1, 2, 1));
    }
    assertThat(forces).hasValue(failing);
    assertThat(listener.acknowledged).containsExactly(1L, 2L);
    assertThat(listener.fetched).isEmpty();
    assertThat(listener.failures)
        .singleElement(org.assertj.core.api.InstanceOfAssertFactories.type(StorageException.class))
        .satisfies(
            failure ->
                assertThat(failure.getMessage())
                    .contains("disk/seg-00000001.db", "record 4", "Input/output error")
                    .contains("Next step: check that the disk has space"));
  }

  @Test
  void aSnapshotWhoseNameCannotBeForcedEndsTheStorage() {
    try (MapDbLogStorage storage = startedOverSimulatedDisk()) {
      failEach(Operation.FORCE_DIRECTORY);
      storage.writeSnapshot(DRAFT).finish(null);
    }
    assertThat(listener.rejected).isEmpty();
    assertThat(listener.failures).singleElement().asString().contains("renaming the new snapshot");
  }

  private void failEach(Operation failing) {
    disk.observe(
        operation -> {
          if (operation == failing) {
            throw new IOException("No space left");
          }
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"CREATE", "WRITE", "FORCE"})
  void aSnapshotThatCannotBeWrittenIsGivenUpAndTheLogGoesOn(Operation failing) {
    try (MapDbLogStorage storage = startedOverSimulatedDisk()) {
      storage.persist(append(1));
      listener.awaitAcknowledged(1);
      failEach(failing);
      SnapshotWriter writer = storage.writeSnapshot(DRAFT);
      writer.write(new byte[10]);
      writer.finish(null);
      listener.await("refusal", () -> !listener.rejected.isEmpty() || !listener.failures.isEmpty());
      assertThat(disk.list()).noneMatch(FileNames::isTemporary);
      disk.observe(operation -> {});
      storage.persist(append(2));
      listener.awaitAcknowledged(2);
      SnapshotWriter again = storage.writeSnapshot(DRAFT);
      again.write(new byte[10]);
      again.finish(null);
      listener.await("snapshot", () -> !listener.saved.isEmpty());
    }
    assertThat(listener.acknowledged).containsExactly(1L, 2L);
    assertThat(listener.rejected).singleElement().asString().endsWith("No space left");
    assertThat(listener.failures).isEmpty();
  }

  @Test
  void closingFinishesWhatWasHandedOver() {
    try (MapDbLogStorage storage = started()) {
      for (long index = 1; index <= 500; index++) {
        storage.persist(append(index));
      }
      storage.fetch(new Fetch(9, 1, 2, 1));
    }
    assertThat(listener.lastAcknowledged()).isEqualTo(500);
    assertThat(listener.fetched).hasSize(1);
    try (MapDbLogStorage again = MapDbLogStorage.open(settings())) {
      assertThat(again.recover().entries()).hasSize(500);
    }
  }

  @Test
  void snapshotsAreSavedReadRejectedAndGivenUp() {
    byte[] bytes = new byte[150_000];
    new Random(6).nextBytes(bytes);
    try (MapDbLogStorage storage = started()) {
      SnapshotWriter writer = storage.writeSnapshot(DRAFT);
      writer.write(bytes);
      writer.finish(null);
      listener.await("snapshot", () -> listener.saved.size() == 1);
      assertThat(writer.backlogBytes()).isZero();
      SnapshotId id = listener.saved.get(0).id();
      assertThat(id.sizeBytes()).isEqualTo(bytes.length);
      storage.readSnapshot(id, 0, 1 << 20);
      storage.readSnapshot(new SnapshotId(new EntryId(1, 4), 1, 1), 0, 10);
      listener.await("two reads", () -> listener.read.size() == 2);
      assertThat(Objects.requireNonNull(listener.read.get(0))).isEqualTo(bytes);
      assertThat(listener.read.get(1)).isNull();
      SnapshotWriter wrong = storage.writeSnapshot(DRAFT);
      wrong.write(new byte[3]);
      wrong.finish(id);
      listener.await("rejection", () -> listener.rejected.size() == 1);
      SnapshotWriter givenUp = storage.writeSnapshot(DRAFT);
      givenUp.write(bytes);
      givenUp.abort();
      storage.writeSnapshot(DRAFT).write(bytes);
    }
    assertThat(listener.failures).isEmpty();
    assertThat(names()).contains("snap-5-1.db").noneMatch(name -> name.contains(".tmp"));
  }

  private List<String> names() {
    String[] names = directory.toFile().list();
    return List.of(Objects.requireNonNull(names));
  }

  @Test
  void aStoppedPeersDirectoryCanBeInspected() {
    try (MapDbLogStorage storage = started()) {
      storage.persist(append(1));
      storage.persist(append(2));
    }
    StorageInspection found = MapDbLogStorage.inspect(settings());
    assertThat(found.head()).isEqualTo(EntryId.NONE);
    assertThat(found.last()).isEqualTo(new EntryId(1, 2));
    assertThat(found.snapshots()).isEmpty();
    assertThat(found.files()).containsExactly("LOCK", "log-end.db", "seg-00000001.db");
  }

  @Test
  void aDirectoryInUseIsRefused() {
    try (MapDbLogStorage first = started()) {
      assertThat(first.commits()).isZero();
      assertThatThrownBy(() -> MapDbLogStorage.open(settings()))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("is in use")
          .hasMessageContaining("Stop the other process");
    }
    MapDbLogStorage.open(settings()).close();
  }

  @Test
  void anotherPeersDirectoryIsRefusedAndLeftAsItIs() {
    try (MapDbLogStorage storage = started()) {
      storage.persist(append(1));
    }
    List<String> before = names();
    try (MapDbLogStorage other =
        MapDbLogStorage.open(new StorageSettings(directory, "test-cluster", new PeerId(9)))) {
      assertThatThrownBy(other::recover)
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("belongs to cluster \"test-cluster\", peer-3");
    }
    assertThat(names()).containsExactlyInAnyOrderElementsOf(before);
  }

  @Test
  void aPathThatIsNoDirectoryIsRefusedByName() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "x");
    StorageSettings wrong = new StorageSettings(file, "test-cluster", new PeerId(9));
    assertThatThrownBy(() -> MapDbLogStorage.open(wrong))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining(file.toString())
        .hasMessageContaining("Next step");
  }
}
