package io.holdfast.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import java.util.List;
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
}
