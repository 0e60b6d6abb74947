package io.holdfast.bench.ageing;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.bench.scale.PeerLogs;
import java.util.List;
import org.junit.jupiter.api.Test;

class VerdictsTest {
  @Test
  void aLeakOfOneInEachRoundIsGrowth() {
    List<Long> samples = List.of(40L, 55L, 42L, 43L, 44L, 45L, 46L);
    assertThat(Resource.THREADS.grows(samples)).isTrue();
    assertThat(Resource.DESCRIPTORS.grows(samples)).isTrue();
  }

  @Test
  void peaksAreNoGrowth() {
    assertThat(Resource.THREADS.grows(List.of(40L, 41L, 40L, 50L, 60L, 41L, 70L))).isFalse();
  }

  @Test
  void eachMissedTargetIsNamed() {
    assertThat(misses(900, 0, 100, 100)).isEmpty();
    assertThat(misses(899, 0, 100, 100)).singleElement().asString().contains("throughput");
    assertThat(misses(900, 1, 100, 100)).containsExactly("an election");
    assertThat(misses(900, 0, 101, 100)).containsExactly("a pause above 100 ms");
    assertThat(misses(900, 0, 100, 101)).containsExactly("a pause above 100 ms");
  }

  @Test
  void concurrentWorkAndMeasurementsAreNoPauses() {
    String log =
        """
        [2.2s][info][gc] GC(20) Pause Young (Mixed) (G1 Evacuation Pause) 167M->139M(371M) 47,847ms
        [3.1s][info][gc] GC(21) Pause Remark 170M->150M(371M) 9.100ms
        [3.9s][info][gc] GC(21) Concurrent Mark Cycle 900.100ms
        [5.0s][info][gc] GC(22) Pause Full (Heap Inspection Initiated GC) 170M->120M(371M) 700.000ms
        DEBUG peer-1 Peer - an event loop iteration took 51 ms
        """;
    assertThat(PeerLogs.longestPauseMillis(log)).isEqualTo(47.847);
    assertThat(PeerLogs.longestTurnMillis(log)).isEqualTo(51);
  }

  private static List<String> misses(int rate, int elections, int pause, int turn) {
    return new Outcome(1, rate, elections, pause, turn, 1)
        .missesBeside(new Outcome(1, 1_000, 0, 1, 0, 1));
  }
}
