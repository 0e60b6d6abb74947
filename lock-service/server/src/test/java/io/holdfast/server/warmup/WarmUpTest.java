package io.holdfast.server.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A peer only logs a failed warm-up, so a change that breaks it must fail here. */
final class WarmUpTest {
  @Test
  void bothSurvivorsOfEveryFailoverGrantEveryAcquire() {
    assertThat(WarmUp.run()).isEqualTo(WarmUp.FAILOVERS * 2 * WarmUp.PAIRS);
  }

  @Test
  void anotherPeerLeadsAfterACrash() {
    MemoryCluster cluster = new MemoryCluster();
    int crashed = cluster.leader();

    cluster.crashLeader();
    cluster.runUntil(() -> cluster.leader() >= 0);
    cluster.heal();

    assertThat(cluster.leader()).isNotNegative().isNotEqualTo(crashed);
  }
}
