package io.holdfast.raft.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.core.RaftCore;
import io.holdfast.raft.core.ReplicationLimits;
import io.holdfast.raft.core.TestSettings;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.message.Message.AppendEntries;
import io.holdfast.raft.message.Sender;
import io.holdfast.raft.spi.LogStorage;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotTakerTest {
  private static final PeerId SELF = new PeerId(1);
  private static final PeerId LEADER = new PeerId(2);
  private static final Configuration VOTERS =
      Configuration.ofVoters(
          List.of(new Member(SELF, "a:1", "a:2"), new Member(LEADER, "b:1", "b:2")));

  /** The leader's log ends here, and is committed up to here. */
  private static AppendEntries append(long last) {
    return new AppendEntries(1, new EntryId(1, last), List.of(), last, 0);
  }

  private static Entry entry(long index) {
    return Entry.command(new EntryId(1, index), new byte[] {1});
  }

  @Test
  void noSnapshotIsBegunWhileTheStateLagsBehindALogThatASnapshotReplaced() {
    LogStorage.Recovered recovered =
        new LogStorage.Recovered(
            new HardState(1, null), EntryId.NONE, List.of(entry(1), entry(2)), Optional.empty());
    IdleStorage storage = new IdleStorage(recovered);
    RaftCore core = core(recovered, 0);
    SnapshotTaker taker =
        new SnapshotTaker(
            core, storage, new IdleMachine(16), new SnapshotPolicy(1, 1 << 20, 0, 1 << 10, 1));
    core.step(Sender.of(LEADER), append(2));
    core.applied(1);
    taker.applied(entry(1));
    pumpToItsEnd(taker);
    core.applied(2);
    taker.applied(entry(2));
    core.snapshotReceived(
        new SnapshotDescriptor.Draft(new EntryId(1, 10), VOTERS, EntryId.NONE).complete(1, 1));

    assertThat(taker.saved(storage.drafts().get(0).complete(1, 1))).isTrue();
    taker.pump();
    assertThat(storage.drafts()).hasSize(1);
  }

  @Test
  void aSnapshotThatStorageCouldNotKeepIsTakenAgainLater() {
    LogStorage.Recovered recovered =
        new LogStorage.Recovered(
            new HardState(1, null), EntryId.NONE, List.of(entry(1), entry(2)), Optional.empty());
    IdleStorage storage = new IdleStorage(recovered);
    RaftCore core = core(recovered, 0);
    SnapshotTaker taker =
        new SnapshotTaker(
            core, storage, new IdleMachine(16), new SnapshotPolicy(1, 1 << 20, 0, 1 << 10, 1));
    core.step(Sender.of(LEADER), append(2));
    core.applied(1);
    taker.applied(entry(1));
    taker.pump();
    taker.rejected(storage.drafts().get(0));
    taker.pump();
    assertThat(storage.drafts()).hasSize(1);
    core.applied(2);
    taker.applied(entry(2));
    taker.pump();
    assertThat(storage.drafts()).hasSize(2);
  }

  @ParameterizedTest(name = "snapshots after {0} entries or {1} bytes: the log starts after {2}")
  @CsvSource({"3, 1000, 1", "1000, 3, 6"})
  void ofLargeEntriesOnlyThoseSinceTheLastSnapshotStay(long entries, long bytes, long head) {
    List<Entry> log = LongStream.rangeClosed(1, 9).mapToObj(SnapshotTakerTest::entry).toList();
    LogStorage.Recovered recovered =
        new LogStorage.Recovered(new HardState(1, null), EntryId.NONE, log, Optional.empty());
    IdleStorage storage = new IdleStorage(recovered);
    RaftCore core = core(recovered, 8);
    SnapshotTaker taker =
        new SnapshotTaker(
            core, storage, new IdleMachine(16), new SnapshotPolicy(entries, bytes, 8, 1 << 10, 1));
    core.step(Sender.of(LEADER), append(9));

    for (int snapshot = 0; snapshot < 3; snapshot++) {
      core.applied(3L * snapshot + 3);
      log.subList(3 * snapshot, 3 * snapshot + 3).forEach(taker::applied);
      pumpToItsEnd(taker);
      assertThat(taker.saved(storage.drafts().get(snapshot).complete(1, 1))).isTrue();
    }

    assertThat(core.termAt(head)).isEqualTo(1);
    assertThat(core.termAt(head - 1)).isNegative();
  }

  @ParameterizedTest(name = "the log is committed up to {0}")
  @ValueSource(longs = {3, 9})
  void aSnapshotThatTheLogMadeUnnecessaryReplacesTheOneToRestore(long committed) {
    List<Entry> log = LongStream.rangeClosed(1, 9).mapToObj(SnapshotTakerTest::entry).toList();
    RaftCore core =
        core(
            new LogStorage.Recovered(
                new HardState(1, null, 7), EntryId.NONE, log, Optional.of(snapshot(2))),
            0);
    core.step(Sender.of(LEADER), append(committed));
    assertThat(core.restorable()).contains(snapshot(2));

    core.snapshotReceived(snapshot(7));
    core.snapshotReceived(snapshot(5));

    assertThat(core.restorable()).contains(snapshot(7));
    assertThat(core.commitIndex()).isEqualTo(Math.max(7, committed));
    core.snapshotRestored(snapshot(7));
    assertThat(core.appliedIndex()).isEqualTo(7);
    assertThat(core.lastEntry().index()).isEqualTo(9);
  }

  @Test
  void theNewestSnapshotIsTheOneToSendAndAnOlderOneStillCompacts() {
    List<Entry> log = LongStream.rangeClosed(1, 9).mapToObj(SnapshotTakerTest::entry).toList();
    RaftCore core =
        core(
            new LogStorage.Recovered(new HardState(1, null), EntryId.NONE, log, Optional.empty()),
            0);
    core.step(Sender.of(LEADER), append(9));
    core.applied(4);

    core.snapshotReceived(snapshot(7));
    core.snapshotTaken(snapshot(4), 0);

    assertThat(core.snapshot()).contains(snapshot(7));
    assertThat(core.restorable()).isEmpty();
    assertThat(core.firstEntryPosition().index()).isEqualTo(4);
  }

  private static SnapshotDescriptor snapshot(long index) {
    return new SnapshotDescriptor.Draft(new EntryId(1, index), VOTERS, EntryId.NONE).complete(1, 1);
  }

  private static RaftCore core(LogStorage.Recovered recovered, long retainedEntries) {
    return new RaftCore(
        TestSettings.core(
            SELF, VOTERS, Timing.DEFAULT, ReplicationLimits.DEFAULT, retainedEntries, false),
        recovered,
        new Random(1),
        0);
  }

  private static void pumpToItsEnd(SnapshotTaker taker) {
    taker.pump();
    while (taker.isUnderWay()) {
      taker.pump();
    }
  }

  @Test
  void aTurnTakesOnePieceOfTheStateHoweverFastTheDiskIs() {
    LogStorage.Recovered recovered =
        new LogStorage.Recovered(
            new HardState(1, null), EntryId.NONE, List.of(entry(1)), Optional.empty());
    IdleStorage storage = new IdleStorage(recovered);
    RaftCore core = core(recovered, 0);
    int chunkBytes = 1 << 10;
    SnapshotTaker taker =
        new SnapshotTaker(
            core,
            storage,
            new IdleMachine(3 * chunkBytes + 16),
            new SnapshotPolicy(1, 1 << 20, 0, chunkBytes, 1));
    core.step(Sender.of(LEADER), append(1));
    core.applied(1);
    taker.applied(entry(1));
    taker.pump();

    assertThat(storage.writtenBytes()).isEqualTo(chunkBytes);
    assertThat(taker.isUnderWay()).isTrue();
    pumpToItsEnd(taker);
    assertThat(storage.writtenBytes()).isGreaterThan(3 * chunkBytes);
  }
}
