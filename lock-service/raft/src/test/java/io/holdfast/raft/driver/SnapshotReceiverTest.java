package io.holdfast.raft.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.core.RaftCore;
import io.holdfast.raft.core.Ready;
import io.holdfast.raft.core.ReplicationLimits;
import io.holdfast.raft.core.TestSettings;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.message.Message.InstallSnapshot;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.raft.spi.StorageException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A snapshot on its way from the leader's chunks into the state machine. */
class SnapshotReceiverTest {
  private static final PeerId SELF = new PeerId(1);
  private static final PeerId LEADER = new PeerId(2);
  private static final Configuration VOTERS =
      Configuration.ofVoters(
          List.of(new Member(SELF, "a:1", "a:2"), new Member(LEADER, "b:1", "b:2")));

  private final LogStorage.Recovered empty =
      new LogStorage.Recovered(new HardState(1, null), EntryId.NONE, List.of(), Optional.empty());
  private final IdleStorage storage = new IdleStorage(empty);
  private final RaftCore core =
      new RaftCore(
          TestSettings.core(SELF, VOTERS, Timing.DEFAULT, ReplicationLimits.DEFAULT, 0, false),
          empty,
          new Random(1),
          0);
  private final SnapshotReceiver receiver = new SnapshotReceiver(core, storage);

  private static SnapshotDescriptor snapshot(long index) {
    return new SnapshotDescriptor.Draft(new EntryId(1, index), VOTERS, EntryId.NONE).complete(3, 1);
  }

  private void receiveWhole(SnapshotDescriptor snapshot) {
    receiver.onChunk(
        new Ready.ReceivedChunk(LEADER, new InstallSnapshot(1, snapshot, 0, new byte[3], 1)));
  }

  @Test
  void aNewerSnapshotWaitsUntilTheCompleteOneIsDurable() {
    receiveWhole(snapshot(10));
    receiveWhole(snapshot(20));
    assertThat(storage.drafts()).hasSize(1);

    receiver.saved(snapshot(10));
    receiveWhole(snapshot(20));
    assertThat(storage.drafts()).hasSize(2);
  }

  @Test
  void aStoredSnapshotThatEndsEarlyIsNotRestored() {
    receiver.saved(snapshot(10));
    LogStorage.Batch replacement = core.takeReady().batch();
    assertThat(replacement).isNotNull();
    core.durable(replacement.number());
    SnapshotRestorer restorer = new SnapshotRestorer(core, storage, new IdleMachine(3), 2);
    restorer.pump();
    assertThat(restorer.read(snapshot(10).id(), 0, new byte[2])).isEmpty();

    assertThatThrownBy(() -> restorer.read(snapshot(10).id(), 2, new byte[0]))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("ends at byte 2");
  }
}
