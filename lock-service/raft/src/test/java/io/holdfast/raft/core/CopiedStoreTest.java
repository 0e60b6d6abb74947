package io.holdfast.raft.core;

import static io.holdfast.raft.core.CoreBench.id;
import static io.holdfast.raft.core.CoreBench.storeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.membership.MembershipChange;
import io.holdfast.raft.spi.LogStorage;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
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
    core.ignoredAsCopyBy(peers(ignoring));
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

    core.ignoredAsCopyBy(peers(ignoring));
    assertThat(core.sender().store() != storeOf(1)).isEqualTo(givenUp);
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
    for (int heartbeat = 0; heartbeat < 5; heartbeat++) {
      bench.tick(3, 50);
      bench.settle();
    }
    Configuration members = bench.core(3).configuration();
    assertThat(members.voters()).contains(id(1));
    assertThat(members.member(id(1)).store())
        .isEqualTo(copy.sender().store())
        .isNotEqualTo(storeOf(1));
  }

  private void ignore() {
    copy.ignoredAsCopyBy(peers("2 3"));
    bench.collect(1);
  }

  private HardState written() {
    LogStorage.Batch last = bench.batches().get(bench.batches().size() - 1);
    return Objects.requireNonNull(last.hardState());
  }

  private static List<PeerId> peers(String ids) {
    return Arrays.stream(ids.split(" ")).map(it -> id(Integer.parseInt(it))).toList();
  }
}
