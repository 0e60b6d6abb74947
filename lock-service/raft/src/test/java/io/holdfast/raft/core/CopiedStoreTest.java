package io.holdfast.raft.core;

import static io.holdfast.raft.core.CoreBench.id;
import static io.holdfast.raft.core.CoreBench.storeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.membership.ConfigurationHistory.Placed;
import io.holdfast.raft.membership.MembershipChange;
import io.holdfast.raft.message.Message.AppendEntries;
import io.holdfast.raft.message.Message.Heartbeat;
import io.holdfast.raft.spi.LogStorage;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Core 1 is the process that other peers ignore as a copy. */
class CopiedStoreTest {
  private final CoreBench bench = CoreBench.ofFresh(3);
  private final RaftCore copy = bench.core(1);

  @ParameterizedTest
  @CsvSource({
    "2, 2, false",
    "3, 2, false",
    "3, 2 7 8, false",
    "3, 2 3, true",
    "4, 2 3, false",
    "4, 2 3 4, true",
    "5, 2 3, false",
    "5, 2 4 5, true"
  })
  void onlyAMajorityOfAllVotersEndsAnIdentity(int voters, String ignoring, boolean givenUp) {
    RaftCore core = CoreBench.ofFresh(voters).core(1);
    core.ignoredAsCopyBy(peers(ignoring, core.configurationAt(Long.MAX_VALUE)));
    assertThat(core.sender().store() != storeOf(1)).isEqualTo(givenUp);
  }

  @ParameterizedTest
  @CsvSource({"2 3, false", "3 4 5, false", "2 3 4, true"})
  void aJointConfigurationNeedsBothMajorities(String ignoring, boolean givenUp) {
    CoreBench five = CoreBench.ofFresh(5);
    Configuration all = five.core(1).configuration();
    Configuration three =
        MembershipChange.restage(id(4)).and(MembershipChange.restage(id(5))).applyTo(all);
    Entry joint = Entry.configuration(new EntryId(1, 1), all.jointWith(three));
    RaftCore core = five.add(1, new HardState(1, null, storeOf(1)), List.of(joint));

    core.ignoredAsCopyBy(peers(ignoring, core.configurationAt(Long.MAX_VALUE)));
    assertThat(core.sender().store() != storeOf(1)).isEqualTo(givenUp);
  }

  @ParameterizedTest
  @CsvSource({"5, 3, 3, true", "5, 3, 1, false", "3, 5, 3, true"})
  void aMajorityCountsInTheOwnOrANewerConfiguration(
      int own, int theirs, long theirIndex, boolean givenUp) {
    CoreBench cores = CoreBench.ofFresh(own);
    List<Entry> log =
        List.of(
            Entry.noOp(new EntryId(1, 1)),
            Entry.configuration(new EntryId(1, 2), cores.core(1).configuration()));
    RaftCore core = cores.add(1, new HardState(1, null, storeOf(1)), log);
    Configuration other = CoreBench.ofFresh(theirs).core(1).configuration();

    core.ignoredAsCopyBy(peers("2 3", new Placed(new EntryId(1, theirIndex), other)));
    assertThat(Member.isCopy(core.sender().store())).isEqualTo(givenUp);
  }

  @Test
  void theIdentityIsUnusedAtOnceAndReportedAsGivenUpWhenThatIsDurable() {
    bench.elect(1);
    ignore();
    assertThat(copy.role()).isEqualTo(Role.FOLLOWER);
    assertThat(copy.sender().store()).isNotEqualTo(storeOf(1));
    assertThat(copy.hasGivenUpStore()).isFalse();

    bench.durable(1);
    assertThat(copy.hasGivenUpStore()).isTrue();
    assertThat(written()).isEqualTo(new HardState(1, id(1), copy.sender().store()));
  }

  @Test
  void aRestartedCopyNeitherElectsNorIsElectedNorPassesForEmpty() {
    bench.elect(3);
    ignore();
    RaftCore restarted = bench.add(1, written(), List.of(copy.entry(1)));
    bench.remove(3);

    for (int candidate : List.of(2, 1)) {
      bench.elect(candidate);
      assertThat(bench.core(candidate).role()).isNotEqualTo(Role.LEADER);
    }
    assertThat(restarted.belongsToCluster()).isTrue();
  }

  @Test
  void aMemberThatMovesToItsCopyVotesWithTheNewStore() {
    bench.elect(3);
    ignore();
    for (int heartbeat = 0; heartbeat < 10; heartbeat++) {
      bench.tick(3, 50);
      bench.settle();
    }
    Configuration members = bench.core(3).configuration();
    assertThat(members.voters()).contains(id(1));
    assertThat(members.member(id(1)).store())
        .isEqualTo(copy.sender().store())
        .isPositive()
        .isNotEqualTo(storeOf(1));
  }

  @Test
  void aCopyIsNotPromotedWhereTheMajorityWouldNeedIt() {
    CoreBench two = CoreBench.ofFresh(2);
    two.elect(1);
    RaftCore leader = two.core(1);
    leader.proposeMembership(MembershipChange.demote(id(2)));
    two.collect(1);
    two.settle();
    two.add(2, new HardState(1, null, Member.UNKNOWN_STORE - 7), List.of());
    for (int heartbeat = 0; heartbeat < 10; heartbeat++) {
      two.tick(1, 50);
      two.settle();
    }

    assertThat(leader.proposeMembership(MembershipChange.promote(id(2))))
        .isInstanceOfSatisfying(
            Proposed.Refused.class, it -> assertThat(it.reason()).startsWith("no majority"));
  }

  @Test
  void aCopyStaysOneWhileALeaderSendsToItWithoutAdmittingIt() {
    bench.elect(3);
    ignore();
    bench.durable(1);
    bench.step(3, 1, new Heartbeat(1, 9, 1));
    bench.step(3, 1, new AppendEntries(1, copy.lastEntry(), List.of(), 1, 1));
    bench.durable(1);
    assertThat(copy.sender().store()).matches(Member::isCopy);
  }

  private void ignore() {
    copy.ignoredAsCopyBy(peers("2 3", copy.configurationAt(Long.MAX_VALUE)));
    bench.collect(1);
  }

  private HardState written() {
    LogStorage.Batch last = bench.batches().get(bench.batches().size() - 1);
    return Objects.requireNonNull(last.hardState());
  }

  private static NavigableMap<PeerId, Placed> peers(String ids, Placed theirs) {
    NavigableMap<PeerId, Placed> peers = new TreeMap<>();
    Arrays.stream(ids.split(" ")).forEach(it -> peers.put(id(Integer.parseInt(it)), theirs));
    return peers;
  }
}
