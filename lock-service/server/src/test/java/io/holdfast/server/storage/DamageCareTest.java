package io.holdfast.server.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.reflect.Reflection;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.spi.LogStorage.Batch;
import io.holdfast.raft.spi.LogStorage.Fetch;
import io.holdfast.raft.spi.LogStorage.Predecessor;
import io.holdfast.raft.spi.LogStorage.Recovered;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.server.storage.testing.SimulatedDisk;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Setting a damaged store aside, and finding and replacing damaged files of a running one. */
@Timeout(120)
class DamageCareTest {
  private static final long CLUSTER = 42;
  private static final int FIRST_RECORD_SECTOR = 2048;
  private static final EntryId LAST = new EntryId(1, 30);
  private static final String FIRST = "seg-00000001.db";
  private static final List<Batch> NEW_STORE =
      List.of(new Batch(1, new HardState(0, null, 99), null, 0, List.of()));

  @TempDir private Path unusedDirectory;

  private static StorageCore storage(DiskFiles disk) {
    return new StorageCore(disk, Workload.IDENTITY, Workload.SMALL);
  }

  /** Writes three segments, and a snapshot of their first entries. */
  private static StorageCore fill(DiskFiles disk) throws IOException {
    StorageCore core = storage(disk);
    core.recover();
    core.commit(List.of(new Batch(1, new HardState(1, null, 7), null, 0, List.of())));
    for (long index = 1; index <= LAST.index(); index++) {
      EntryId id = new EntryId(1, index);
      Entry entry =
          index == 20
              ? Entry.configuration(id, Workload.CONFIGURATION.withFounding(CLUSTER))
              : Entry.command(id, new byte[600]);
      core.commit(List.of(new Batch(index + 1, null, null, 0, List.of(entry))));
    }
    snapshot(core, new EntryId(1, 3));
    core.syncLogEnd();
    return core;
  }

  private static void snapshot(StorageCore core, EntryId last) throws IOException {
    SnapshotFileWriter writer =
        core.writeSnapshot(
            new SnapshotDescriptor.Draft(last, Workload.CONFIGURATION, EntryId.NONE));
    writer.write(new byte[5_000]);
    writer.finish(null);
  }

  private static SimulatedDisk damage(SimulatedDisk disk) throws IOException {
    fill(disk).closeLog();
    disk.replaceSector(FIRST, FIRST_RECORD_SECTOR, new byte[0]);
    return disk;
  }

  private static void heal(SimulatedDisk disk) {
    StorageCore core = storage(disk);
    assertThat(recoverOrQuarantine(core).predecessor())
        .contains(new Predecessor.InPlace(new TreeSet<>(List.of(CLUSTER))));
    core.commit(NEW_STORE);
    core.closeLog();
  }

  private MapDbLogStorage threaded(DiskFiles disk, boolean heals) {
    StorageSettings.Care care = new StorageSettings.Care(heals, 0);
    return MapDbLogStorage.over(
        disk,
        failure -> false,
        new StorageSettings(unusedDirectory, Workload.IDENTITY, Workload.SMALL, care));
  }

  /** So many reads that include a byte of a file fail. */
  static void failReads(SimulatedDisk disk, String file, long at, int times) {
    AtomicInteger left = new AtomicInteger(times);
    disk.observeReads(
        (name, offset, length) -> {
          if (name.equals(file)
              && offset <= at
              && at < offset + length
              && left.getAndDecrement() > 0) {
            throw new DiskFiles.UnreadableException(new IOException("Input/output error"));
          }
        });
  }

  private static Recovered recoverOrQuarantine(StorageCore core) {
    return core.recover(true, ReadRetries.WITHOUT_PAUSES);
  }

  private static Scrub scrub(StorageCore core, DiskFiles disk) {
    return core.scrub(disk, ReadRetries.WITHOUT_PAUSES);
  }

  private static boolean isDamage(Throwable refused) {
    return ((StorageException) refused).damage().isPresent();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void aStartOutlastsAReadErrorAtAnyOfItsReads(boolean heals) throws IOException {
    SimulatedDisk stopped = new SimulatedDisk();
    fill(stopped).closeLog();
    AtomicInteger left = new AtomicInteger();
    for (int read = heals ? 1 : 0; left.get() <= 0; read += 2) {
      SimulatedDisk disk = stopped.afterKill();
      left.set(read + 1);
      disk.observeReads(
          (name, offset, length) -> {
            if (left.decrementAndGet() == 0) {
              throw new DiskFiles.UnreadableException(new IOException("Input/output error"));
            }
          });

      assertThat(storage(disk).recover(heals, ReadRetries.WITHOUT_PAUSES).entries()).hasSize(30);
    }
  }

  @Test
  void aLastingReadErrorIsReportedAfterEightSecondsAsAFailureThatARestartMayFix()
      throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    fill(disk).closeLog();
    failReads(disk, FIRST, 0, Integer.MAX_VALUE);
    List<Long> pauses = new ArrayList<>();

    assertThatThrownBy(() -> storage(disk).recover(false, new ReadRetries(pauses::add)))
        .hasMessageContainingAll(FIRST, "restart this peer")
        .matches(refused -> !isDamage(refused));
    assertThat(pauses).containsExactly(250L, 500L, 1_000L, 2_000L, 4_000L);
  }

  @Test
  void aQuarantineEndsWithARestartOnceItsReadErrorHasPassed() throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    fill(disk).closeLog();
    failReads(disk, "seg-00000003.db", 800 << 10, Integer.MAX_VALUE);
    StorageCore core = storage(disk);
    assertThat(recoverOrQuarantine(core).predecessor())
        .contains(new Predecessor.InPlace(new TreeSet<>(List.of(CLUSTER))));

    core.rereadInQuarantine();
    assertThat(core.health().restartDue()).isNotDone();
    disk.observeReads(
        (name, offset, length) -> {
          throw new IOException("the volume is still away");
        });
    core.rereadInQuarantine();
    assertThat(core.health().restartDue()).isNotDone();
    failReads(disk, FIRST, 0, 0);
    core.rereadInQuarantine();
    assertThat(core.health().restartDue()).isDone();
  }

  @Test
  void neitherWrongBytesNorAHealingAskForARestart() throws IOException {
    StorageCore corrupt = storage(damage(new SimulatedDisk()));
    recoverOrQuarantine(corrupt);
    corrupt.rereadInQuarantine();
    assertThat(corrupt.health().restartDue()).isNotDone();

    SimulatedDisk disk = new SimulatedDisk();
    fill(disk).closeLog();
    failReads(disk, FIRST, 0, Integer.MAX_VALUE);
    StorageCore healed = storage(disk);
    recoverOrQuarantine(healed);
    failReads(disk, FIRST, 0, 0);
    healed.commit(NEW_STORE);
    healed.rereadInQuarantine();
    assertThat(healed.health().restartDue()).isNotDone();
  }

  @Test
  void aHealingDuringARereadAsksForNoRestart() throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    fill(disk).closeLog();
    failReads(disk, FIRST, 0, Integer.MAX_VALUE);
    StorageCore core = storage(disk);
    recoverOrQuarantine(core);
    AtomicBoolean begun = new AtomicBoolean();
    disk.observeReads(
        (name, offset, length) -> {
          if (name.startsWith("snap-") && begun.compareAndSet(false, true)) { // the last file read
            core.commit(NEW_STORE);
          }
        });

    core.rereadInQuarantine();

    assertThat(core.health().healings()).isOne();
    assertThat(core.health().restartDue()).isNotDone();
  }

  @Test
  void theScrubberRereadsInQuarantineAlsoIfScrubbingIsOff() throws Exception {
    StorageHealth health = new StorageHealth();
    health.quarantined();
    Semaphore rereads = new Semaphore(0);
    try (Scrubber scrubber =
        new Scrubber(
            unusedDirectory,
            storage(new SimulatedDisk())::scrub,
            new Scrubber.Timing(Long.MAX_VALUE, Long.MAX_VALUE, 1),
            health,
            new Scrubber.Actions(() -> {}, rereads::release))) {
      scrubber.start();
      assertThat(rereads.tryAcquire(2, 60, TimeUnit.SECONDS)).isTrue();
    }
  }

  @Test
  void aReadErrorThatStopsTheLogAsksForARestartAlsoWithoutHealing() throws Exception {
    SimulatedDisk disk = new SimulatedDisk();
    fill(disk).closeLog();
    try (MapDbLogStorage storage = threaded(disk, false)) {
      storage.recover();
      storage.start(new RecordingListener());
      failReads(disk, "seg-00000004.tmp", 1 << 20, 1);
      storage.persist(NEW_STORE.get(0));

      assertThat(storage.health().restartDue().toCompletableFuture().get())
          .contains("seg-00000004.db");
    }
  }

  @Test
  void aScrubOutlastsAPassingReadError() throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    StorageCore core = fill(disk);
    failReads(disk, FIRST, 0, 5);

    assertThat(scrub(core, disk).pass()).isEmpty();
  }

  @Test
  void theFirstPassDoesNotWaitForTheInterval() throws Exception {
    long day = TimeUnit.DAYS.toMillis(1);
    assertThat(Scrubber.Timing.every(day).firstMillis()).isEqualTo(60_000);
    assertThat(Scrubber.Timing.every(20_000).firstMillis()).isEqualTo(2_000);
    assertThat(Scrubber.Timing.every(0).firstMillis()).isEqualTo(Long.MAX_VALUE);
    SimulatedDisk disk = new SimulatedDisk();
    StorageCore core = fill(disk);
    disk.flipBit("seg-00000003.db", 8L * (800 << 10));
    Semaphore repairs = new Semaphore(0);
    try (Scrubber scrubber =
        new Scrubber(
            unusedDirectory,
            (view, retries) -> scrub(core, disk),
            new Scrubber.Timing(1, day, day),
            core.health(),
            new Scrubber.Actions(repairs::release, () -> {}))) {
      scrubber.start();
      assertThat(repairs.tryAcquire(60, TimeUnit.SECONDS)).isTrue();
    }
  }

  /** A store without an identity is written in the format of the first release. */
  @ParameterizedTest
  @ValueSource(longs = {0, 7})
  @Tag("slow")
  void aRescueWarnsOfAnUnreadableSectorOnlyIfItCanHideNoRecord(long store) throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    StorageCore core = new StorageCore(disk, Workload.IDENTITY, Workload.LARGE);
    core.recover();
    core.commit(List.of(new Batch(1, new HardState(1, null, store), null, 0, List.of())));
    core.beginSegment();
    for (long index = 1; index <= 10; index++) {
      byte[] payload = new byte[20_000];
      Arrays.fill(payload, (byte) 1);
      Entry entry = Entry.command(new EntryId(1, index), payload);
      core.commit(List.of(new Batch(index + 1, null, null, 0, List.of(entry))));
    }
    core.abandonLog();
    disk.delete(FileNames.LOG_END); // so that only the segment shows where the log ends
    String newest = FileNames.segment(FileNames.segments(disk.list()).last());
    long size;
    try (DiskFiles.DiskFile file = disk.open(newest)) {
      size = file.size();
    }
    ReadRetries once = new ReadRetries(millis -> false);

    int rescued = 0;
    for (long at = 0; at < size; at += PagedVolume.SLICE_BYTES) {
      failReads(disk, newest, at, Integer.MAX_VALUE);
      List<String> warnings = new ArrayList<>();
      try {
        assertThat(storage(disk).rescue(once, warnings::add).entries()).hasSize(10);
        assertThat(warnings).singleElement().asString().contains(newest, "a start would reject");
        rescued++;
      } catch (StorageException refused) {
        assertThat(refused).matches(StoreFile::isReadError);
        assertThat(warnings).isEmpty();
      }
    }
    assertThat(rescued > 0).as("records without slots may lie anywhere").isEqualTo(store == 0);
  }

  /** A link to itself stands in for an inode that the disk cannot read. */
  @ParameterizedTest
  @ValueSource(strings = {"seg-00000001.db", "log-end.db"})
  void aFileWhoseAttributesCannotBeReadIsHealedAfterTheRetries(String name, @TempDir Path directory)
      throws IOException {
    Files.createSymbolicLink(directory.resolve("other"), Path.of("other"));
    assertThat(new LocalDiskFiles(directory).list()).isEmpty();
    Files.createSymbolicLink(directory.resolve(name), Path.of(name));

    assertThatThrownBy(storage(new LocalDiskFiles(directory))::recover)
        .hasMessageContainingAll(name, "restart this peer");
    assertThat(new LocalDiskFiles(directory).list()).containsExactly(name);
    assertThat(MapDbLogStorage.heapWarning(new LocalDiskFiles(directory), 1 << 30)).isEmpty();

    List<Long> pauses = new ArrayList<>();
    StorageCore core = storage(new LocalDiskFiles(directory));
    assertThat(core.recover(true, new ReadRetries(pauses::add)).predecessor())
        .containsInstanceOf(Predecessor.InPlace.class);
    assertThat(pauses).hasSize(5);
    core.commit(NEW_STORE);
    core.closeLog();
    assertThat(storage(new LocalDiskFiles(directory)).inspect().predecessor())
        .containsInstanceOf(Predecessor.SetAside.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"seg-00000001.db", "log-end.db", "damaged-1.moving"})
  @Tag("slow")
  void aFileWhoseAttributesCannotBeReadCountsAsData(String name, @TempDir Path directory)
      throws IOException {
    Files.createSymbolicLink(directory.resolve(name), Path.of(name));

    Thread.currentThread().interrupt(); // ends the retries
    try {
      assertThat(Stores.holdsData(directory)).isTrue();
    } finally {
      boolean unused = Thread.interrupted();
    }
  }

  @Test
  void aDirectoryWhoseAttributesCannotBeReadCountsAsData(@TempDir Path parent) throws IOException {
    Path unreadable = Files.createSymbolicLink(parent.resolve("data"), Path.of("data"));
    Path file = Files.createFile(parent.resolve("file"));

    assertThat(unreadable).matches(Stores::holdsData);
    assertThat(List.of(parent.resolve("missing"), file, file.resolve("below")))
        .noneMatch(Stores::holdsData);
  }

  @Test
  void anUnneededFileWhoseAttributesCannotBeReadStopsNothing(@TempDir Path parent)
      throws IOException {
    Path unreadable = Files.createSymbolicLink(parent.resolve("data"), Path.of("data"));
    Files.createDirectories(parent.resolve(FIRST).resolve("content"));

    assertThatCode(() -> new LocalDiskFiles(unreadable).delete(FIRST)).doesNotThrowAnyException();
    assertThatIOException().isThrownBy(() -> new LocalDiskFiles(parent).delete(FIRST));
  }

  /** Left beside a new store, such a file could later pass for a part of it. */
  @ParameterizedTest
  @ValueSource(strings = {"log-end.db", "seg-00000003.db", "snap-3-1.db"})
  void noStoreBeginsBesideAFileThatCannotBeSetAside(String file) throws Exception {
    SimulatedDisk disk = damage(new SimulatedDisk());
    InvocationHandler immovable =
        (proxy, method, arguments) -> {
          if (method.getName().equals("rename") && arguments[0].equals(file)) {
            throw new IOException(file + ": Input/output error");
          }
          return method.invoke(disk, arguments);
        };
    DiskFiles failing = Reflection.newProxy(DiskFiles.class, immovable);
    try (MapDbLogStorage storage = threaded(failing, true)) {
      storage.recover();
      storage.start(new RecordingListener());
      storage.persist(NEW_STORE.get(0));

      assertThat(storage.health().restartDue().toCompletableFuture().get()).contains(file);
    }

    assertThatThrownBy(() -> recoverOrQuarantine(storage(failing)))
        .hasMessageContaining(file)
        .matches(refused -> !isDamage(refused));
    Recovered afterRepair = recoverOrQuarantine(storage(disk));
    assertThat(afterRepair.predecessor()).containsInstanceOf(Predecessor.SetAside.class);
    assertThat(afterRepair.hardState()).isEqualTo(HardState.INITIAL);
    assertThat(disk.list()).contains("damaged-1-" + file);
  }

  @ParameterizedTest
  @CsvSource({"snap-3-1.db, 0", "log-end.db, 0", "log-end.db, 4096"})
  void aReadErrorInWhatIsNotNeededIsLeftToTheScrub(String file, long at) throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    fill(disk).closeLog();
    failReads(disk, file, at, Integer.MAX_VALUE);

    StorageCore core = storage(disk);
    assertThat(core.recover().entries()).hasSize(30);
    assertThat(scrub(core, disk).pass()).singleElement().asString().contains(file);
  }

  @Test
  void aReadErrorInTheNeededSnapshotIsTheReasonForTheRefusal() throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    StorageCore core = fill(disk);
    snapshot(core, LAST);
    core.commit(List.of(new Batch(99, null, new EntryId(1, 3), 0, List.of())));
    disk.truncate(FileNames.snapshot(LAST), 0);
    failReads(disk, "snap-3-1.db", 0, Integer.MAX_VALUE);

    assertThatThrownBy(storage(disk)::recover).matches(StoreFile::isReadError);
  }

  @ParameterizedTest
  @CsvSource({"seg-00000001.db, false", "snap-3-1.db, false", "snap-3-1.db, true"})
  void damageThatAReaderFindsStartsOneRepairAndIsNoFailure(String file, boolean missing)
      throws Exception {
    SimulatedDisk disk = new SimulatedDisk();
    fill(disk).closeLog();
    RecordingListener listener = new RecordingListener();
    Semaphore compactions = new Semaphore(0);
    try (MapDbLogStorage storage = threaded(disk, false)) {
      SnapshotDescriptor snapshot = storage.recover().snapshot().orElseThrow();
      storage.start(listener);
      storage.startScrubbing(compactions::release);
      if (missing) {
        disk.delete(file);
      } else {
        disk.replaceSector(file, FIRST_RECORD_SECTOR + 2, new byte[0]);
      }
      for (int attempt = 1; attempt <= 2; attempt++) {
        if (file.equals(FIRST)) {
          storage.fetch(new Fetch(attempt, 1, 10, 1 << 20));
        } else {
          storage.readSnapshot(snapshot.id(), 0, 5_000);
        }
        int answers = attempt;
        listener.await("answer", () -> listener.fetched.size() + listener.read.size() == answers);
        if (attempt == 1) {
          compactions.acquire();
        }
      }
      assertThat(storage.health().failedByDamage()).isNotDone();
      storage.stopScrubbing();
      assertThat(storage.health().failedByDamage()).isDone();
    }
    assertThat(compactions.availablePermits()).isZero();
    assertThat(listener.failures).isEmpty();
    assertThat(listener.fetched).allMatch(List::isEmpty);
    assertThat(listener.read).allMatch(bytes -> bytes == null);
  }

  @Test
  void aPassThatFailsIsRetriedBeforeTheNextInterval() throws Exception {
    SimulatedDisk disk = new SimulatedDisk();
    StorageCore core = fill(disk);
    AtomicBoolean failed = new AtomicBoolean();
    disk.observeReads(
        (name, offset, length) -> {
          if (!failed.getAndSet(true)) {
            throw new IOException("no damage");
          }
        });
    Scrubber.Timing timing = new Scrubber.Timing(Long.MAX_VALUE, Long.MAX_VALUE, 1);
    try (Scrubber scrubber =
        new Scrubber(
            unusedDirectory,
            (view, retries) -> scrub(core, disk),
            timing,
            core.health(),
            new Scrubber.Actions(() -> {}, () -> {}))) {
      scrubber.start();
      scrubber.report("damage");
      while (core.health().repairs() == 0) {
        Thread.sleep(10);
      }
    }
    assertThat(failed).isTrue();
    assertThat(core.health().isDamaged()).isFalse();
  }

  @Test
  void aFileThatCannotBeCheckedDoesNotHideDamageInAnother() throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    StorageCore core = fill(disk);
    disk.replaceSector(FIRST, FIRST_RECORD_SECTOR, new byte[0]);
    disk.observeReads(
        (name, offset, length) -> {
          if (name.equals(FileNames.LOG_END)) {
            throw new IOException("no damage");
          }
        });

    assertThat(scrub(core, disk).pass()).singleElement().asString().contains(FIRST);
  }

  @Test
  void aSnapshotWithANewerConfigurationIsNeitherSkippedNorHealed() throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    fill(disk).closeLog();
    ByteBuffer header =
        new SnapshotStore(disk, Workload.IDENTITY)
            .header(new SnapshotDescriptor.Draft(LAST, Workload.CONFIGURATION, EntryId.NONE));
    header.put(header.position() - Workload.CONFIGURATION.encode().length, (byte) 200);
    String name = FileNames.snapshot(LAST);
    StoreFile.Growth growth = new StoreFile.Growth(0, new SliceMemory(4));
    try (StoreFile file = StoreFile.create(disk, name, name, LAST.index(), growth)) {
      file.put(header);
      file.commit();
    }

    for (int markerBytes : new int[] {8_192, 0}) { // also beside real damage
      disk.truncate(FileNames.LOG_END, markerBytes);
      assertThatThrownBy(() -> recoverOrQuarantine(storage(disk)))
          .hasMessageContainingAll(name, "version 200 is newer")
          .matches(refused -> !isDamage(refused));
    }
  }

  @Test
  void aCrashAtAnyStepLeavesTheDamagedStoreWholeInOnePlace() throws IOException {
    SimulatedDisk disk = damage(new SimulatedDisk());
    heal(disk);
    damage(disk);
    SimulatedDisk before = disk.afterKill();
    List<String> files = before.list().stream().filter(FileNames::isOfStore).toList();
    List<SimulatedDisk> crashes = new ArrayList<>();
    Random random = new Random(1);
    disk.observe(
        operation -> {
          crashes.add(disk.afterKill());
          for (int i = 0; i < 3 && operation != SimulatedDisk.Operation.WRITE; i++) {
            crashes.add(disk.afterPowerCut(random));
          }
        });
    heal(disk);

    int inPlace = 0;
    for (SimulatedDisk left : crashes) {
      Recovered found = recoverOrQuarantine(storage(left));
      assertThat(found.entries()).isEmpty();
      boolean isSetAside = found.predecessor().orElseThrow() instanceof Predecessor.SetAside;
      inPlace += isSetAside ? 0 : 1;
      String prefix = isSetAside ? "damaged-2-" : "";
      for (String name : files) {
        assertThat(left.writtenSectors(prefix + name)).isEqualTo(before.writtenSectors(name));
      }
      assertThat(left.list().stream().filter(name -> name.startsWith("damaged-")))
          .isNotEmpty()
          .allMatch(name -> name.startsWith(isSetAside ? "damaged-2-" : "damaged-1-"));
    }
    assertThat(inPlace).isBetween(1, crashes.size() / 2);
  }

  @Test
  void theThirdDamageIsFinalUntilTheOperatorDeletesTheCopy() throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    heal(damage(disk));
    heal(damage(disk));
    damage(disk);

    assertThatThrownBy(() -> recoverOrQuarantine(storage(disk)))
        .hasMessageContainingAll(FIRST, "disk is probably failing")
        .matches(DamageCareTest::isDamage);
    for (String name : disk.list().subSet("damaged-", "damaged.")) {
      disk.delete(name);
    }
    heal(disk);
  }

  @Test
  void aReadErrorAfterTwoHealingsStillAllowsARestart() throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    heal(damage(disk));
    heal(damage(disk));
    fill(disk).closeLog();
    failReads(
        disk, FileNames.segment(FileNames.segments(disk.list()).last()), 0, Integer.MAX_VALUE);

    assertThatThrownBy(() -> recoverOrQuarantine(storage(disk)))
        .hasMessageContaining("disk is probably failing")
        .matches(refused -> !isDamage(refused));
  }

  @Test
  void theDirectoryOfAnotherPeerIsNotHealed() throws IOException {
    SimulatedDisk disk = damage(new SimulatedDisk());
    disk.truncate(FileNames.LOG_END, 0);
    StorageIdentity other = new StorageIdentity("test-cluster", new PeerId(1));

    assertThatThrownBy(() -> recoverOrQuarantine(new StorageCore(disk, other, Workload.SMALL)))
        .hasMessageContaining("belongs to");
  }

  /** A directory can be opened for reading, and every read of it fails. */
  @Test
  void aFileThatTheDiskCannotReadIsDamaged(@TempDir Path directory) throws IOException {
    Files.createDirectory(directory.resolve(FileNames.LOG_END));
    LogEnd end = new LogEnd(new UncachedDisk(directory, () -> {}));

    assertThatThrownBy(() -> end.read(new TreeSet<>(List.of(FileNames.LOG_END))))
        .matches(DamageCareTest::isDamage);
  }

  @ParameterizedTest
  @CsvSource({
    "seg-00000001.db, 2050",
    "seg-00000002.db, 2048",
    "seg-00000002.db, -1",
    "seg-00000003.db, 2049",
    "snap-3-1.db, 2050",
    "snap-3-1.db, -1",
    "log-end.db, 0"
  })
  void aScrubFindsDamageAndASnapshotReplacesIt(String file, int sector) throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    StorageCore core = fill(disk);
    Scrub scrub = scrub(core, disk);
    assertThat(scrub.pass()).isEmpty();
    if (sector < 0) {
      disk.delete(file);
    } else if (sector == 0) {
      disk.truncate(file, 0);
    } else {
      disk.replaceSector(file, sector, new byte[0]);
    }
    assertThat(scrub.pass()).singleElement().asString().contains(file);

    core.beginSegment();
    snapshot(core, LAST);
    core.commit(List.of(new Batch(99, null, LAST, 0, List.of())));
    core.tidy();

    assertThat(disk.list()).as("spares").noneMatch(FileNames::isTemporary);
    assertThat(scrub.pass()).isEmpty();
    assertThat(scrub.pass()).isEmpty();
    assertThat(storage(disk.afterKill()).recover().head()).isEqualTo(LAST);
  }

  @Test
  void anUnreadableFirstBlockDoesNotTurnDirectIoOff(@TempDir Path directory) throws IOException {
    Files.write(directory.resolve(FileNames.LOG_END), new byte[8_192]);
    Files.write(directory.resolve(FIRST), new byte[8_192]);
    AtomicBoolean failed = new AtomicBoolean();
    UncachedDisk.Pace failsOnce =
        () -> {
          if (!failed.getAndSet(true)) {
            throw new IOException("Input/output error");
          }
        };

    assertThat(new UncachedDisk(directory, failsOnce).hasDirectIo(FIRST))
        .isEqualTo(new UncachedDisk(directory, () -> {}).hasDirectIo(FIRST));
  }

  @Test
  void anUncachedReadReturnsTheBytesAtAnyOffset(@TempDir Path directory) throws IOException {
    byte[] bytes = new byte[10_000];
    new Random(1).nextBytes(bytes);
    Files.write(directory.resolve("file"), bytes);
    try (DiskFiles.DiskFile file = new UncachedDisk(directory, () -> {}).open("file")) {
      for (int offset : new int[] {0, 1, 4_096, 9_000, 10_000}) {
        byte[] read = new byte[5_000];
        int length = file.read(offset, read, 0, read.length);
        assertThat(Arrays.copyOf(read, length))
            .isEqualTo(Arrays.copyOfRange(bytes, offset, Math.min(offset + 5_000, bytes.length)));
      }
    }
  }
}
