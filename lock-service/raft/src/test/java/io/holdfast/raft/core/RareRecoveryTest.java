package io.holdfast.raft.core;

import static io.holdfast.raft.core.CoreBench.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.Member;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.message.Message.AppendEntries;
import io.holdfast.raft.message.Message.FoundingRequest;
import io.holdfast.raft.spi.LogStorage;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The core's recoveries from what the simulator's faults do not cause. */
class RareRecoveryTest {
  private final CoreBench bench = CoreBench.ofFresh(3);

  private static Configuration members(int first, int last) {
    return Configuration.ofVoters(
        IntStream.rangeClosed(first, last)
            .mapToObj(it -> new Member(id(it), "p" + it + ":1", "p" + it + ":2"))
            .toList());
  }

  private static SnapshotDescriptor snapshot(EntryId last) {
    return new SnapshotDescriptor.Draft(last, members(1, 3), EntryId.NONE).complete(1, 1);
  }

  @Test
  void aDegradedPeerDoesNotCampaign() {
    bench.core(1).degrade("broken");
    bench.tick(1, 10_000);
    assertThat(bench.core(1).role()).isEqualTo(Role.FOLLOWER);
  }

  @Test
  void aDegradedPeerDoesNotCountItsLastWriteAsDurable() {
    List<Entry> entries = List.of(Entry.noOp(new EntryId(1, 1)));
    bench.step(2, 1, new AppendEntries(1, EntryId.NONE, entries, 0, 0));
    bench.core(1).degrade("broken");
    bench.durable(1);
    assertThat(bench.core(1).durableIndex()).isZero();
    assertThat(bench.underWay()).isEmpty();
  }

  @Test
  void aDegradedPeerInstallsNoSnapshot() {
    bench.core(1).degrade("broken");
    assertThat(bench.core(1).snapshotReceived(snapshot(new EntryId(1, 10)))).isFalse();
    assertThat(bench.core(1).commitIndex()).isZero();
  }

  @Test
  void aSnapshotThatBecameDurableBeforeItsTermRaisesTheTerm() {
    EntryId last = new EntryId(3, 10);
    RaftCore core =
        new RaftCore(
            TestSettings.core(
                id(1), members(1, 3), Timing.DEFAULT, ReplicationLimits.DEFAULT, 0, false),
            new LogStorage.Recovered(
                new HardState(1, id(2), 7), last, List.of(), Optional.of(snapshot(last))),
            new Random(1),
            0);
    assertThat(core.currentTerm()).isEqualTo(3);
    assertThat(core.votedFor()).isEmpty();
  }

  @Test
  void aBootstrapRequestThatDoesNotNameItsSenderIsIgnored() {
    bench.step(9, 1, new FoundingRequest(1, members(1, 3), true));
    bench.durable(1);
    assertThat(bench.underWay()).isEmpty();
  }

  @Test
  void onlyTheNewestStrangersAreDialled() {
    bench.step(2, 1, FoundingRequest.introducing(members(11, 17)));
    bench.step(2, 1, FoundingRequest.introducing(members(18, 20)));
    assertThat(bench.core(1).contacts())
        .extracting(it -> it.id().value())
        .filteredOn(it -> it > 3)
        .containsExactlyInAnyOrder(13, 14, 15, 16, 17, 18, 19, 20);
  }
}
