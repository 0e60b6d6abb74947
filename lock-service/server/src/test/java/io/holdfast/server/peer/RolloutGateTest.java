package io.holdfast.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.server.transport.Reach;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RolloutGateTest {
  private static final PeerId SELF = new PeerId(1);
  private static final PeerId LEADER = new PeerId(2);
  private static final PeerId THIRD = new PeerId(3);
  private static final long LATER_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final Configuration VOTERS =
      Configuration.ofVoters(
          Stream.of(SELF, LEADER, THIRD).map(id -> new Member(id, id + ":1", id + ":2")).toList());

  private final Map<PeerId, Reach> reached =
      new HashMap<>(Map.of(LEADER, Reach.MUTUAL, THIRD, Reach.MUTUAL));
  private final RolloutGate gate =
      new RolloutGate(SELF, (peer, since) -> reached.getOrDefault(peer, Reach.NONE));

  @ParameterizedTest
  @CsvSource({
    "MUTUAL,  MUTUAL,  true",
    "MUTUAL,  NONE,    true",
    "MUTUAL,  PARTIAL, false",
    "PARTIAL, MUTUAL,  false",
    "NONE,    NONE,    false",
    "NONE,    MUTUAL,  false"
  })
  void itWaitsForTheLeaderAndForVotersThatRun(Reach leader, Reach third, boolean opens) {
    reached.putAll(Map.of(LEADER, leader, THIRD, third));
    assertThat(isOpen(0, 0)).isEqualTo(opens);
    assertThat(isOpen(LATER_NANOS, 0)).isEqualTo(opens);
  }

  @Test
  void itStaysOpenWhenAnotherPeerRestarts() {
    assertThat(isOpen(0, 0)).isTrue();
    reached.put(THIRD, Reach.PARTIAL);
    assertThat(isOpen(LATER_NANOS, 0)).isTrue();
  }

  @Test
  void itWaitsUntilANewStoreCountsInQuorums() {
    assertThat(isOpen(0, 9)).isFalse();
    assertThat(gate.obstacle().orElseThrow()).contains("does not count in quorums");
  }

  @Test
  void itIsClosedUntilThePeerIsReady() {
    gate.look(0, Optional.empty());
    assertThat(gate.obstacle()).isPresent();
  }

  private boolean isOpen(long nowNanos, long store) {
    if (gate.isDue(nowNanos)) {
      gate.look(nowNanos, Optional.of(new RolloutGate.View(VOTERS, LEADER, store)));
    }
    return gate.obstacle().isEmpty();
  }
}
