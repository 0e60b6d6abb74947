package io.holdfast.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.SnapshotId;
import io.holdfast.raft.message.Message.Heartbeat;
import io.holdfast.raft.message.Message.PreVoteRequest;
import io.holdfast.raft.message.Sender;
import io.holdfast.raft.spi.LogStorage.Predecessor;
import io.holdfast.raft.spi.LogStorage.Recovered;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** How clusters begin: from empty stores, without a silent founder, from a restored backup. */
class FoundingTest {
  private static final long MILLI = 1_000_000;
  private static final Configuration FOUNDERS =
      Configuration.ofVoters(List.of(member(1), member(2), member(3)));
  private static final Recovered EMPTY =
      new Recovered(HardState.INITIAL, EntryId.NONE, List.of(), Optional.empty());

  private final Map<PeerId, RaftCore> cores = new TreeMap<>();
  private long nowMillis;

  private static Member member(int id) {
    return new Member(new PeerId(id), "p" + id + ":1", "p" + id + ":2");
  }

  private RaftCore add(int id, Recovered store, boolean withoutSilentOnes) {
    return add(id, store, FOUNDERS, withoutSilentOnes);
  }

  private RaftCore add(int id, Recovered store, Configuration listed, boolean withoutSilentOnes) {
    RaftCore core =
        new RaftCore(
            TestSettings.core(
                new PeerId(id),
                listed,
                Timing.DEFAULT,
                ReplicationLimits.DEFAULT,
                0,
                withoutSilentOnes),
            store,
            new Random(id),
            nowMillis * MILLI);
    cores.put(new PeerId(id), core);
    return core;
  }

  /** Messages arrive at once, disks write at once. */
  private void run(long millis) {
    for (long end = nowMillis + millis; nowMillis < end; nowMillis += 5) {
      for (RaftCore core : cores.values()) {
        core.observeTime(nowMillis * MILLI);
        core.tick();
        Ready ready = core.takeReady();
        if (ready.batch() != null) {
          core.durable(ready.batch().number());
        }
        for (Outbound outbound : ready.messages()) {
          for (PeerId to : outbound.receivers()) {
            RaftCore receiver = cores.get(to);
            if (receiver != null && !receiver.isForeign(core.sender())) {
              receiver.step(core.sender(), outbound.message());
            }
          }
        }
      }
    }
  }

  @Test
  void aHealedPeerNeitherBootstrapsNorLetsOthersDoSo() {
    Recovered healed =
        new Recovered(
            HardState.INITIAL,
            EntryId.NONE,
            List.of(),
            Optional.empty(),
            Optional.of(new Predecessor.SetAside()));
    for (int id = 1; id <= 3; id++) {
      cores.clear();
      for (int other = 1; other <= 3; other++) {
        add(other, other == id ? healed : EMPTY, other == 1);
      }
      run(5_000);
      assertThat(cores.values()).noneMatch(RaftCore::belongsToCluster);
      assertThat(cores.get(new PeerId(id)).waitsFor()).get().asString().contains("already exists");
    }
  }

  @Test
  void emptyPeersFoundOneClusterThatNamesTheirStores() {
    RaftCore one = add(1, EMPTY, false);
    add(2, EMPTY, false);
    run(3_000);
    assertThat(one.lastEntry()).as("peer 3 may hold data").isEqualTo(EntryId.NONE);
    assertThat(one.waitsFor()).get().asString().contains("peer-3");

    cores.clear();
    add(1, EMPTY, false);
    add(2, EMPTY, false);
    add(3, EMPTY, false);
    run(3_000);
    Configuration founded = cores.get(new PeerId(1)).configuration();
    assertThat(founded.founding()).isPositive();
    assertThat(cores.values())
        .allMatch(core -> core.configuration().equals(founded))
        .allMatch(core -> founded.names(core.self(), core.sender().store()));
  }

  @Test
  void anEmptyPeerForgetsASilentLeaderButFoundsNoSecondCluster() {
    RaftCore core = add(1, EMPTY, Configuration.ofVoters(List.of(member(1))), false);
    core.step(new Sender(new PeerId(2), 1, 99, 7), new Heartbeat(4, 0, 0));
    run(100);
    assertThat(core.leader()).contains(new PeerId(2));
    assertThat(core.nextDeadlineNanos()).isLessThan(Timing.DEFAULT.electionTimeoutMaxNanos());

    run(10_000);
    assertThat(core.leader()).isEmpty();
    assertThat(core.lastEntry()).isEqualTo(EntryId.NONE);
    assertThat(core.waitsFor()).get().asString().contains("the cluster already exists");
  }

  @Test
  void aPeerThatIsToldOfNoOtherFoundsNothingWhileItHearsACluster() {
    Configuration alone = Configuration.ofVoters(List.of(member(1)));
    RaftCore core =
        new RaftCore(
            TestSettings.core(
                new PeerId(1), alone, Timing.DEFAULT, ReplicationLimits.DEFAULT, 0, false),
            EMPTY,
            new Random(1),
            0);
    Sender candidate = new Sender(new PeerId(2), 1, 99, 7);
    long now = 0;
    for (; now < 10_000; now += 5) {
      core.observeTime(now * MILLI);
      if (now % 600 == 0) {
        core.step(candidate, new PreVoteRequest(4, 5, new EntryId(4, 10)));
      }
      core.tick();
    }
    assertThat(core.lastEntry()).isEqualTo(EntryId.NONE);
    assertThat(core.waitsFor()).get().asString().contains("the cluster already exists");

    for (; now < 13_000; now += 5) {
      core.observeTime(now * MILLI);
      core.tick();
    }
    assertThat(core.hasFoundedAlone()).as("no peer is left").isTrue();
  }

  /** The members of a cluster that misses the peer may take that long to send to it. */
  @Test
  void aPeerThatIsToldOfNoOtherListensForSixHeartbeatsAlthoughItsTimeoutIsShorter() {
    Configuration alone = Configuration.ofVoters(List.of(member(1)));
    Timing slowHeartbeats = new Timing(150, 300, 1_000, 2_000, 30, 0);
    RaftCore core =
        new RaftCore(
            TestSettings.core(
                new PeerId(1), alone, slowHeartbeats, ReplicationLimits.DEFAULT, 0, false),
            EMPTY,
            new Random(1),
            0);
    cores.put(new PeerId(1), core);

    run(6 * 150);
    assertThat(core.lastEntry()).isEqualTo(EntryId.NONE);
    run(3_000);
    assertThat(core.hasFoundedAlone()).isTrue();
  }

  @Test
  void anOperatorMayGiveUpAMinority() {
    add(1, EMPTY, false);
    RaftCore told = add(2, EMPTY, true);
    run(5_000);
    assertThat(told.configuration().founding()).isPositive();
    assertThat(told.configuration().member(new PeerId(3)).store()).isEqualTo(Member.UNKNOWN_STORE);
    assertThat(told.leader()).isPresent();
    assertThat(told.commonFeatureLevel()).as("the absent founder does not count").isEqualTo(1);
  }

  private static Recovered restoredBackup() {
    EntryId last = new EntryId(3, 1L << 32);
    SnapshotDescriptor backup =
        new SnapshotDescriptor(
            new SnapshotId(last, 10, 7), FOUNDERS.withFounding(Configuration.RESTORED), last);
    return new Recovered(new HardState(3, null, 77), last, List.of(), Optional.of(backup));
  }

  private RaftCore addJoining(int id, Recovered store) {
    List<Member> others =
        FOUNDERS.members().values().stream().filter(it -> it.id().value() != id).toList();
    return add(id, store, Configuration.ofVoters(others), false);
  }

  @Test
  void peersThatAreConfiguredToJoinStartFromARestoredBackup() {
    addJoining(1, EMPTY);
    RaftCore restored = addJoining(2, restoredBackup());
    addJoining(3, EMPTY);
    run(3_000);
    assertThat(restored.role()).isEqualTo(Role.LEADER);
    assertThat(cores.values())
        .allMatch(core -> restored.configuration().names(core.self(), core.sender().store()));
  }

  @Test
  void aPeerThatIsConfiguredToJoinPreventsAnEmptyClusterAndTheSettingIsNamed() {
    RaftCore first = add(1, EMPTY, false);
    add(2, EMPTY, false);
    RaftCore joining = addJoining(3, EMPTY);
    run(3_000);
    assertThat(first.lastEntry()).isEqualTo(EntryId.NONE);
    assertThat(first.waitsFor()).get().asString().contains("peer-3", "cluster.join");
    assertThat(joining.waitsFor()).get().asString().contains("member add", "holdfast init");
  }

  @Test
  void duringARestoreAJoiningPeerIsNotBlamedForItsListOrNamedAsTheBackup() {
    RaftCore empty = add(1, EMPTY, false);
    addJoining(3, EMPTY);
    run(3_000);
    assertThat(empty.waitsFor())
        .get()
        .asString()
        .startsWith("[peer-3] have either 'cluster.join = true'")
        .contains("start the peer with the restored backup");

    addJoining(3, EMPTY); // A peer that has just started listens before it accepts a backup.
    RaftCore restored = add(2, restoredBackup(), false);
    run(20);
    assertThat(restored.waitsFor()).get().asString().contains("[peer-3]", "need no change");

    cores.remove(new PeerId(3));
    run(3_000);
    assertThat(empty.waitsFor())
        .contains("it is waiting for [peer-2] to bootstrap the cluster from a backup");
  }

  @Test
  void aBackupThatIsRestoredIntoARunningClusterWaitsAndDisturbsNoLeader() {
    RaftCore leader = add(1, EMPTY, false);
    add(2, EMPTY, false);
    add(3, EMPTY, false);
    run(3_000);
    long term = leader.currentTerm();
    RaftCore restored = add(3, restoredBackup(), false);
    run(5_000);
    assertThat(leader.role()).isEqualTo(Role.LEADER);
    assertThat(leader.currentTerm()).isEqualTo(term);
    assertThat(restored.leader()).isEmpty();
    assertThat(restored.waitsFor()).get().asString().contains("empty data directory");
  }

  /** The log of a cluster that began without an identity, with these configurations on top. */
  private static Recovered upgraded(long term, long... identities) {
    List<Entry> log = new ArrayList<>(List.of(Entry.noOp(new EntryId(1, 1))));
    for (long identity : identities) {
      log.add(
          Entry.configuration(new EntryId(term, log.size() + 1), FOUNDERS.withFounding(identity)));
    }
    return new Recovered(new HardState(term, null), EntryId.NONE, log, Optional.empty());
  }

  @Test
  void anIdentityThatWasNeverCommittedGivesWayToTheCommittedOne() {
    RaftCore two = add(2, upgraded(3, 22), false);
    add(3, upgraded(3, 22), false);
    run(3_000);
    RaftCore deposed = add(1, upgraded(2, 11), false);
    run(3_000);
    assertThat(deposed.sender().founding()).isEqualTo(22);
    assertThat(deposed.commitIndex()).isEqualTo(two.commitIndex());
  }

  @Test
  void anAddedIdentityKeepsOtherClustersOutAfterARestart() {
    RaftCore one = add(1, upgraded(1), false);
    add(2, upgraded(1), false);
    add(3, upgraded(1), false);
    run(3_000);
    List<Entry> log =
        LongStream.rangeClosed(1, one.lastEntry().index()).mapToObj(one::entry).toList();
    HardState hardState = new HardState(one.currentTerm(), null);
    RaftCore restarted =
        add(1, new Recovered(hardState, EntryId.NONE, log, Optional.empty()), false);
    assertThat(restarted.commitIndex()).isZero();
    assertThat(restarted.isForeign(new Sender(new PeerId(2), 1, 99, 7))).isTrue();
  }

  @Test
  void aRestoredBackupFoundsWhateverItsNumber() {
    EntryId last = new EntryId(3, 1_000);
    SnapshotDescriptor backup =
        new SnapshotDescriptor(
            new SnapshotId(last, 10, 7), FOUNDERS.withFounding(Configuration.RESTORED), last);
    add(1, EMPTY, false);
    RaftCore restored =
        add(
            2,
            new Recovered(new HardState(3, null, 77), last, List.of(), Optional.of(backup)),
            false);
    add(3, EMPTY, false);
    run(3_000);
    assertThat(restored.role()).isEqualTo(Role.LEADER);
    assertThat(restored.configuration().founding()).isPositive();
    assertThat(restored.configuration().names(restored.self(), 77)).isTrue();
    assertThat(restored.lastEntry().index()).isGreaterThan(last.index());

    RaftCore follower = cores.get(new PeerId(1));
    follower.snapshotReceived(backup);
    assertThat(follower.waitsFor()).as("the backup comes from its leader").isEmpty();
  }

  @Test
  void aPeerThatLostItsStoreIsToldOfMembersThatCameLater() {
    EntryId last = new EntryId(3, 1_000);
    Configuration grown =
        Configuration.ofVoters(List.of(member(1), member(2), member(3), member(4))).withFounding(9);
    SnapshotDescriptor state = new SnapshotDescriptor(new SnapshotId(last, 10, 7), grown, last);
    RaftCore lost = add(1, EMPTY, false);
    add(2, new Recovered(new HardState(3, null, 77), last, List.of(), Optional.of(state)), false);
    run(3_000);
    assertThat(lost.contacts()).extracting(Member::id).contains(new PeerId(4));
  }
}
