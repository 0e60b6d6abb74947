package io.holdfast.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ConfigurationHistoryTest {
  /** A peer that restarts from a snapshot has no other from which to introduce itself. */
  @Test
  void aMemberIsKnownFromTheOldestConfiguration() {
    Member member = new Member(new PeerId(1), "a:1", "a:2");
    ConfigurationHistory history =
        new ConfigurationHistory(new EntryId(2, 40), Configuration.ofVoters(List.of(member)));

    assertThat(history.lastKnown(member.id())).contains(member);
  }

  /** A peer of an earlier version rejects a format that it does not know. */
  @Test
  void aConfigurationIsEncodedInTheOldestFormatThatExpressesIt() {
    Configuration plain = Configuration.ofVoters(List.of(new Member(new PeerId(1), "a:1", "a:2")));
    Configuration withRetired =
        new Configuration(
            plain.members(),
            plain.voters(),
            plain.outgoingVoters(),
            plain.learners(),
            plain.staged(),
            new TreeSet<>(List.of(new PeerId(2))),
            0);

    assertThat(List.of(plain, withRetired, plain.withFounding(7)))
        .allSatisfy(it -> assertThat(Configuration.decode(it.encode())).isEqualTo(it))
        .extracting(it -> (int) it.encode()[0])
        .containsExactly(1, 2, 3);
  }
}
