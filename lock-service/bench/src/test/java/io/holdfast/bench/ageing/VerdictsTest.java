package io.holdfast.bench.ageing;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.bench.scale.PeerLogs;
import io.holdfast.bench.worker.Figure;
import java.io.IOException;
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
  void eachMissedTargetIsNamed() throws IOException {
    assertThat(misses(0, 100, 100)).isEmpty();
    assertThat(misses(1, 100, 100)).containsExactly("elections");
    assertThat(misses(0, 101, 100)).containsExactly("longest GC pause, ms");
    assertThat(misses(0, 100, 101)).containsExactly("longest loop iteration, ms");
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

  private static List<String> misses(int elections, int pause, int turn) throws IOException {
    String log = "Pause Young 9M->8M(20M) " + pause + ".000ms\niteration took " + turn + " ms";
    return WatchedCluster.figures(1, elections, log, 1).stream()
        .filter(Figure::missesTarget)
        .map(Figure::measure)
        .toList();
  }
}
