package io.holdfast.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.locks.command.CommandResult;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.ListedAddresses;
import io.holdfast.raft.core.Role;
import io.holdfast.raft.driver.NodeListener;
import io.holdfast.raft.membership.MembershipChange;
import io.holdfast.server.log.LoggedLines;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LoggedEventsTest {
  /** Peers 1, 2 and 4, after peer 3 was removed. */
  private static final Configuration MEMBERS = withRetired(members(1, 2, 4), peers(3));

  @Test
  void aRemovedPeerIsToBeTakenOffTheList() {
    assertThat(LoggedEvents.nextStep(peers(1, 2, 3), MEMBERS))
        .startsWith("remove [peer-3] from the list");
  }

  @Test
  void aPeerThatWasNeverAMemberIsToBeAdded() {
    assertThat(LoggedEvents.nextStep(peers(1, 2, 4, 5), MEMBERS))
        .startsWith("add [peer-5] with 'holdfast member add'");
  }

  @Test
  void aShortListIsToNameAllMembers() {
    assertThat(LoggedEvents.nextStep(peers(1, 2), MEMBERS)).isEqualTo("list all members there");
  }

  @Test
  void differingAddressesAreNamedWithTheirRemedy() {
    List<Member> same = List.copyOf(MEMBERS.members().values());
    List<Member> moved = List.of(same.get(0), same.get(1).withAddresses("q:1", "q:2"));
    assertThat(LoggedEvents.adviceOn(new ListedAddresses(same, false), MEMBERS)).isEmpty();
    assertThat(LoggedEvents.adviceOn(new ListedAddresses(moved, false), MEMBERS).orElseThrow())
        .startsWith(
            "peer-2 is configured at q:1 (clients q:2) but stored at p2:7800 (clients p2:7070).")
        .contains("member move", "cluster.override-addresses = true");
    assertThat(LoggedEvents.adviceOn(new ListedAddresses(same, true), MEMBERS).orElseThrow())
        .contains("remove cluster.override-addresses");
  }

  @Test
  void onlyALastingLossOfTheLeaderIsAWarning() {
    LoggedEvents events =
        new LoggedEvents(
            new PeerId(1), peers(1, 2, 4), new ListedAddresses(List.of(), false), new Deaf());
    List<String> lines =
        LoggedLines.during(
            "io.holdfast.raft",
            () -> {
              for (int term = 1; term <= 2; term++) {
                events.roleChanged(Role.FOLLOWER, term, Optional.of(new PeerId(2)));
                events.turn(term * 1_000_000_000L);
                events.roleChanged(Role.FOLLOWER, term, Optional.empty());
                events.turn(term * 1_000_000_000L + 400_000_000L);
              }
              events.turn(3_000_000_000L);
              events.turn(4_000_000_000L);
            });
    assertThat(lines)
        .filteredOn(line -> line.contains("no leader"))
        .singleElement()
        .asString()
        .contains("term 2");
  }

  @Test
  void aVoterThatReturnsWithoutItsStoreIsNamedOnce() {
    LoggedEvents events =
        new LoggedEvents(
            new PeerId(1), peers(1, 2, 3), new ListedAddresses(List.of(), false), new Deaf());
    Configuration before = members(1, 2, 3);
    Configuration joint = before.jointWith(MembershipChange.restage(new PeerId(3)).applyTo(before));
    events.compareMembers(before);

    List<String> lines =
        LoggedLines.during(
            "io.holdfast.raft",
            () -> List.of(joint, joint.leaveJoint(), before).forEach(events::membersChanged));

    assertThat(lines).singleElement().asString().contains("peer-3 has returned without its store");
  }

  private static final class Deaf implements NodeListener<CommandResult> {
    @Override
    public void applied(EntryId id, CommandResult result) {}

    @Override
    public void roleChanged(Role role, long term, Optional<PeerId> leader) {}

    @Override
    public void leaderReady(long term, long nowNanos) {}

    @Override
    public void applicationMessage(PeerId from, byte[] payload) {}

    @Override
    public void restored(EntryId snapshotLast) {}

    @Override
    public void degraded(String reason) {}
  }

  private static Set<PeerId> peers(int... ids) {
    return Arrays.stream(ids).mapToObj(PeerId::new).collect(Collectors.toCollection(TreeSet::new));
  }

  private static Configuration members(int... ids) {
    return Configuration.ofVoters(
        IntStream.of(ids)
            .mapToObj(id -> new Member(new PeerId(id), "p" + id + ":7800", "p" + id + ":7070"))
            .toList());
  }

  private static Configuration withRetired(Configuration of, Set<PeerId> retired) {
    return new Configuration(
        of.members(),
        of.voters(),
        of.outgoingVoters(),
        of.learners(),
        of.staged(),
        new TreeSet<>(retired),
        of.founding());
  }
}
