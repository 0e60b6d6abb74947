package io.holdfast.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.ListedAddresses;
import java.util.Arrays;
import java.util.List;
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
