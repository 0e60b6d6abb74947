package io.holdfast.raft.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.core.RaftCore;
import io.holdfast.raft.core.Ready;
import io.holdfast.raft.core.ReplicationLimits;
import io.holdfast.raft.core.Role;
import io.holdfast.raft.core.TestSettings;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.membership.MembershipChange;
import io.holdfast.raft.message.MatchResult;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Message.AppendEntriesReply;
import io.holdfast.raft.message.Message.Heartbeat;
import io.holdfast.raft.message.Message.HeartbeatReply;
import io.holdfast.raft.message.Sender;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.raft.spi.Transport;
import io.holdfast.raft.tracker.PeerTracker;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SnapshotSenderTest {
  private static final PeerId SELF = new PeerId(1);
  private static final PeerId OTHER = new PeerId(2);
  private static final Configuration ALONE =
      Configuration.ofVoters(List.of(new Member(SELF, "a:1", "a:2")));
  private static final SnapshotDescriptor SNAPSHOT =
      new SnapshotDescriptor.Draft(new EntryId(1, 10), ALONE, EntryId.NONE).complete(3, 1);

  private final List<Message> sent = new ArrayList<>();
  private final LogStorage.Recovered empty =
      new LogStorage.Recovered(HardState.INITIAL, EntryId.NONE, List.of(), Optional.empty());
  private final RaftCore core =
      new RaftCore(
          TestSettings.core(SELF, ALONE, Timing.DEFAULT, ReplicationLimits.DEFAULT, 0, false),
          empty,
          new Random(1),
          0);
  private final SnapshotSender sender =
      new SnapshotSender(
          core,
          new IdleStorage(empty),
          new Recording(),
          new SnapshotPolicy(1, 1 << 20, 0, 1 << 10, 1),
          Timing.DEFAULT);

  private void lead() {
    for (long now = 0;
        core.role() != Role.LEADER || core.commitIndex() < core.lastEntry().index();
        now += 10_000_000) {
      core.observeTime(now);
      core.tick();
      Ready ready = core.takeReady();
      if (ready.batch() != null) {
        core.durable(ready.batch().number());
      }
    }
  }

  @Test
  void aLeaderThatStepsDownSendsNothingUnderTheNextTerm() {
    lead();
    sender.begin(new Ready.SnapshotNeed(OTHER, SNAPSHOT));
    core.step(Sender.of(OTHER), new Heartbeat(core.currentTerm() + 1, 0, 1));

    sender.read(SNAPSHOT.id(), 0, new byte[3]);
    sender.begin(new Ready.SnapshotNeed(OTHER, SNAPSHOT));
    sender.read(SNAPSHOT.id(), 0, new byte[3]);

    assertThat(sent).isEmpty();
  }

  @Test
  void aLeaderSendsWhatStorageReads() {
    lead();
    sender.begin(new Ready.SnapshotNeed(OTHER, SNAPSHOT));
    sender.read(SNAPSHOT.id(), 0, new byte[3]);
    assertThat(sent).hasSize(1);
  }

  @Test
  void anEmptySnapshotIsSentWithoutARead() {
    lead();
    SnapshotDescriptor nothing =
        new SnapshotDescriptor.Draft(SNAPSHOT.last(), ALONE, EntryId.NONE).complete(0, 0);
    sender.begin(new Ready.SnapshotNeed(OTHER, nothing));
    assertThat(sent).singleElement().isInstanceOf(Message.InstallSnapshot.class);
  }

  @Test
  void aSnapshotThatIsGoneIsReplacedAndOfferedOnlyAfterTheNextHeartbeat() {
    lead();
    core.applied(core.commitIndex());
    core.proposeMembership(
        new MembershipChange(
            List.of(new MembershipChange.AddLearner(new Member(OTHER, "b:1", "b:2")))));
    EntryId probed = new EntryId(core.currentTerm(), core.lastEntry().index() - 1);
    SnapshotDescriptor stored =
        new SnapshotDescriptor.Draft(probed, ALONE, EntryId.NONE).complete(3, 1);
    core.snapshotTaken(stored, 0);
    core.takeReady();
    MatchResult nothing = new MatchResult.IndexNotMatched(0);
    core.step(Sender.of(OTHER), new AppendEntriesReply(core.currentTerm(), probed, nothing, 0));
    sender.begin(core.takeReady().snapshotsToSend().get(0));

    sender.read(stored.id(), 0, null);

    assertThat(core.trackers()).singleElement().matches(PeerTracker::needsNewerSnapshot);
    assertThat(core.takeReady().snapshotsToSend()).isEmpty();
    core.step(Sender.of(OTHER), new HeartbeatReply(core.currentTerm(), 0));
    assertThat(core.takeReady().snapshotsToSend()).hasSize(1);
  }

  private final class Recording implements Transport {
    @Override
    public void start(Listener listener) {}

    @Override
    public void connect(Collection<Member> peers) {}

    @Override
    public void send(Sender from, List<PeerId> receivers, Message message) {
      sent.add(message);
    }

    @Override
    public void drop(PeerId peer) {}

    @Override
    public void close() {}
  }
}
