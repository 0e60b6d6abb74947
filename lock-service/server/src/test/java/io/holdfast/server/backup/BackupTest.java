package io.holdfast.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Feature;
import io.holdfast.api.Limits;
import io.holdfast.api.RequestId;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.PeriodClaim;
import io.holdfast.locks.command.Request;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.spi.StateMachine;
import io.holdfast.server.storage.MapDbLogStorage;
import io.holdfast.server.storage.StorageInspection;
import io.holdfast.server.storage.StorageSettings;
import io.holdfast.service.backup.BackupException;
import io.holdfast.service.backup.BackupFormat;
import io.holdfast.service.backup.BackupHeader;
import io.holdfast.service.backup.BackupReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BackupTest {
  private static final EntryId LAST = new EntryId(3, 40);
  private static final Configuration MEMBERS =
      Configuration.ofVoters(
          List.of(
              new Member(new PeerId(1), "a:1", "a:2"), new Member(new PeerId(2), "b:1", "b:2")));

  @TempDir private Path folder;
  private final LockStateMachine machine = new LockStateMachine();
  private Path file;

  @BeforeEach
  void writeABackup() throws IOException {
    open(10, "a");
    open(11, "b");
    acquire(20, 10, "held");
    acquire(21, 10, "free");
    acquire(22, 11, "held");
    machine.apply(
        new EntryId(3, 23),
        new Command.Release(
            new Request(10, RequestId.of(100), 0),
            LockName.of("free"),
            "o",
            new io.holdfast.api.FencingToken(1),
            0,
            null,
            null,
            false,
            false));
    file = folder.resolve("backup");
    Files.write(file, backupOf(machine));
  }

  @Test
  void aBackupReadsAsWhatWasWritten() throws Exception {
    BackupReader.Backup read = BackupFile.read(file);

    assertThat(read.header()).isEqualTo(new BackupHeader("old", LAST, MEMBERS));
    assertThat(read.machine().stateDigest()).isEqualTo(machine.stateDigest());
  }

  @Test
  void everyDamageAndEveryCutIsNoticed() throws Exception {
    byte[] whole = Files.readAllBytes(file);
    Random random = new Random(1);
    for (int i = 0; i < whole.length; i++) {
      byte[] damaged = whole.clone();
      damaged[i] ^= (byte) (1 << random.nextInt(8));
      assertRefused(damaged);
    }
    for (int length = 0; length < whole.length; length++) {
      assertRefused(java.util.Arrays.copyOf(whole, length));
    }
    assertRefused(java.util.Arrays.copyOf(whole, whole.length + 1));
  }

  private void assertRefused(byte[] bytes) throws IOException {
    Path other = folder.resolve("other");
    Files.write(other, bytes);
    assertThatThrownBy(() -> BackupFile.read(other)).isInstanceOf(BackupException.class);
  }

  @Test
  void anotherVersionIsRefusedByItsNumber() throws Exception {
    byte[] bytes = Files.readAllBytes(file);
    bytes[19] = 9;
    Files.write(file, bytes);

    assertThatThrownBy(() -> BackupFile.read(file))
        .isInstanceOf(BackupException.class)
        .hasMessageContaining("format version 9");
  }

  @Test
  void whatIsRestoredGoesOnAboveTheBackupAndFoundsAClusterNext() throws Exception {
    BackupRestore.Outcome outcome =
        BackupRestore.restore(file, target("one", 1), MEMBERS, Instant.EPOCH);

    assertThat(outcome.last().term()).isEqualTo(3);
    assertThat(outcome.last().index()).isGreaterThan(40 + BackupRestore.RAISE);
    assertThat(outcome.sessionsEnded()).isEqualTo(2);
    assertThat(outcome.tokenFloor()).isGreaterThanOrEqualTo(BackupRestore.RAISE + 1);
    StorageInspection stored = MapDbLogStorage.inspect(target("one", 1));
    assertThat(stored.snapshots().get(0).configuration())
        .isEqualTo(MEMBERS.withFounding(Configuration.RESTORED));
    assertThat(stored.hardState().currentTerm()).isEqualTo(3);
    assertThat(stored.hardState().store()).isPositive();
  }

  @Test
  void theSameBackupRestoredASecondLaterRepeatsNeitherTokensNorIndexes() throws Exception {
    Instant monday = Instant.parse("2026-12-14T08:00:00Z");
    BackupRestore.Outcome first = BackupRestore.restore(file, target("one", 1), MEMBERS, monday);
    BackupRestore.Outcome second =
        BackupRestore.restore(file, target("two", 1), MEMBERS, monday.plusSeconds(1));

    long grantsBetween = 1_000_000;
    assertThat(second.tokenFloor()).isGreaterThan(first.tokenFloor() + grantsBetween);
    assertThat(second.last().index()).isGreaterThan(first.last().index() + grantsBetween);
    assertThat(second.tokenFloor()).as("a JSON number keeps it").isLessThan(1L << 53);
  }

  @Test
  void theRootOfANewFileSystemCountsAsEmpty() throws Exception {
    Files.createDirectories(folder.resolve("mount/lost+found"));

    BackupRestore.Outcome outcome =
        BackupRestore.restore(file, target("mount", 1), MEMBERS, Instant.now());

    assertThat(MapDbLogStorage.inspect(target("mount", 1)).head()).isEqualTo(outcome.last());
  }

  @Test
  void aRestoreOverwritesNothingAndNeedsANewClusterAndAMember() throws Exception {
    Path taken = Files.createDirectory(folder.resolve("taken"));
    Files.writeString(taken.resolve("something"), "of another program");

    assertRestoreRefused(
        new StorageSettings(taken, "new", new PeerId(1)), "is not empty (something)");
    assertThat(Files.list(taken)).hasSize(1);
    assertRestoreRefused(
        new StorageSettings(folder.resolve("x"), "old", new PeerId(1)), "a different cluster id");
    assertRestoreRefused(target("y", 3), "not among the members");
    assertThat(folder.resolve("x")).doesNotExist();
    assertThat(folder.resolve("y")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({"4, 0", "3, 625"})
  void ofThousandsOfSessionsAndWaitersOnlyKeptLocksOfEarlierLevelsRemain(int level, int kept)
      throws Exception {
    long index = 100;
    machine.apply(new EntryId(3, index++), new Command.Activate(level));
    for (int i = 0; i < 2_500; i++) {
      long session = index++;
      open(session, "session-" + i);
      String lock = "lock-" + (10_000 - i); // later sessions free earlier names
      acquire(index++, session, lock);
      acquire(index++, session, "held");
      if (i % 4 == 0) {
        machine.apply(
            new EntryId(3, index++),
            new Command.Release(
                new Request(session, RequestId.of(index), 0),
                LockName.of(lock),
                "o",
                new io.holdfast.api.FencingToken(1),
                60_000,
                null,
                null,
                false,
                false));
      }
    }
    assertThat(machine.timers().timedHolds()).hasSize(625);
    Files.write(file, backupOf(machine));
    BackupReader.Backup backup = BackupFile.read(file);

    BackupRestore.rehearse(backup, Instant.now());

    assertThat(backup.machine().locks().list("", "", 10_000).locks())
        .hasSize(2_502)
        .filteredOn(lock -> lock.holderCount() > 0)
        .hasSize(kept);
    assertThat(backup.machine().level()).isEqualTo(Limits.FEATURE_LEVEL_MIN);
    assertThat(BackupRestore.restore(file, target("one", 1), MEMBERS, Instant.now()))
        .extracting(BackupRestore.Outcome::sessionsEnded, BackupRestore.Outcome::locksKept)
        .containsExactly(2_502, kept);
  }

  @Test
  void aRestoreGrantsNoPeriodToAStandbyHoweverManySessionsLieBetweenItAndTheHolder()
      throws Exception {
    long index = 100;
    machine.apply(new EntryId(3, index++), new Command.Activate(Feature.PERIODS.level()));
    for (int i = 0; i < 2_500; i++) {
      long session = index++;
      open(session, "session-" + i);
      machine.apply(
          new EntryId(3, index++),
          new Command.Acquire(
              new Request(session, RequestId.of(1), 0),
              LockName.of("job-" + i % 1_250),
              "o",
              AcquireMode.exclusive(),
              Command.WAIT_FOR_EVER,
              0,
              null,
              false,
              List.of(),
              new PeriodClaim(10, 12, "", 0)));
    }
    Files.write(file, backupOf(machine));
    BackupReader.Backup backup = BackupFile.read(file);

    BackupRestore.rehearse(backup, Instant.now());

    assertThat(backup.machine().jobs().list("", "", 10_000))
        .hasSize(1_250)
        .allSatisfy(job -> assertThat(job.record().lastAttempt().attempt()).isEqualTo(1));
  }

  @Test
  void aRehearsalRefusesAnIntactFileThatCannotBeRestored() throws Exception {
    for (int i = 0; i < 1 << 14; i++) {
      machine.apply(
          new EntryId(3, 30), new Command.RaiseTokenFloor(Command.RaiseTokenFloor.BY_MAX - 1));
    }
    Files.write(file, backupOf(machine));
    BackupReader.Backup backup = BackupFile.read(file);

    assertThatThrownBy(() -> BackupRestore.rehearse(backup, Instant.now()))
        .isInstanceOf(BackupException.class)
        .hasMessageContaining("token floor");
  }

  @Test
  void theWaitCoversSessionsThatWereOpenedAfterTheBackup() throws Exception {
    assertThat(BackupFile.read(file).longestTtlMillis()).isEqualTo(10_000);
    assertThat(leaseMillisMaxUnder(60_000)).isEqualTo(60_000);
    assertThat(leaseMillisMaxUnder(5_000)).as("older sessions keep their TTL").isEqualTo(10_000);
  }

  private long leaseMillisMaxUnder(long ceilingMillis) throws Exception {
    machine.apply(
        new EntryId(3, 30),
        new Command.Configure(
            List.of(new Command.Setting(Limit.TTL_CEILING_MILLIS, ceilingMillis))));
    Files.write(file, backupOf(machine));
    return BackupRestore.prepare(BackupFile.read(file), Instant.now()).outcome().leaseMillisMax();
  }

  @Tag("slow") // It needs root.
  @ParameterizedTest
  @ValueSource(strings = {"home", "home/missing/data"})
  void whatRootRestoresBelongsToTheOwnerOfTheDirectory(String directory) throws Exception {
    assumeTrue(Files.getAttribute(folder, "unix:uid").equals(0), "root (sudo)");
    Path home = Files.createDirectory(folder.resolve("home"));
    Files.setAttribute(home, "unix:uid", 10_001);
    Files.setAttribute(home, "unix:gid", 10_002);

    BackupRestore.restore(file, target(directory, 1), MEMBERS, Instant.now());

    try (Stream<Path> paths = Files.walk(home)) {
      assertThat(paths.toList())
          .hasSizeGreaterThan(2)
          .allSatisfy(
              path ->
                  assertThat(Files.readAttributes(path, "unix:uid,gid"))
                      .isEqualTo(Map.of("uid", 10_001, "gid", 10_002)));
    }
  }

  private void assertRestoreRefused(StorageSettings target, String message) {
    assertThatThrownBy(() -> BackupRestore.restore(file, target, MEMBERS, Instant.now()))
        .isInstanceOf(BackupException.class)
        .hasMessageContaining(message);
  }

  private StorageSettings target(String name, int peer) {
    return new StorageSettings(folder.resolve(name), "new", new PeerId(peer));
  }

  private void open(long index, String nonce) {
    machine.apply(new EntryId(3, index), new Command.OpenSession(nonce, 10_000, "", "", ""));
  }

  private void acquire(long index, long session, String lock) {
    CommandResult result =
        machine.apply(
            new EntryId(3, index),
            new Command.Acquire(
                new Request(session, RequestId.of(index), 0),
                LockName.of(lock),
                "o",
                AcquireMode.exclusive(),
                -1));
    assertThat(result).isInstanceOfAny(CommandResult.Granted.class, CommandResult.Queued.class);
  }

  private static byte[] backupOf(LockStateMachine machine) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    BackupFormat.Writer writer = new BackupFormat.Writer();
    bytes.writeBytes(writer.begin(new BackupHeader("old", LAST, MEMBERS)));
    try (StateMachine.SnapshotView view = machine.beginSnapshot()) {
      byte @Nullable [] piece = view.nextChunk(1024);
      while (piece != null) {
        bytes.writeBytes(writer.piece(piece));
        piece = view.nextChunk(1024);
      }
    }
    bytes.writeBytes(writer.end());
    return bytes.toByteArray();
  }
}
