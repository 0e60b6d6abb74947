package io.holdfast.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.nemesis.Shape;
import io.holdfast.chaos.plan.Draft;
import io.holdfast.chaos.plan.FaultPlan;
import io.holdfast.chaos.plan.FaultPlan.Planned;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RunLengthTest {
  private static final long MINUTE = 60_000;

  private static RunLength of(List<Planned> faults, Long... roundsMillis) {
    Draft draft = new Draft(new FaultPlan(faults), List.of(roundsMillis));
    return RunLength.of(draft, MINUTE, MINUTE, 0, 5 * MINUTE);
  }

  @Test
  void onlyOneRoundOfFaultsCanOutlastTheTimeLimit() {
    List<Planned> six =
        LongStream.range(0, 6)
            .mapToObj(it -> new Planned("kill", it * 10_000, 5_000, 1, 0))
            .toList();

    assertThat(of(List.of()).minutes()).isEqualTo(7);
    assertThat(of(six, 20_000L, 40_000L).minutes()).isEqualTo(9);
    assertThat(of(six).minutes()).isEqualTo(13);
    assertThat(of(six).millis()).isEqualTo(13 * MINUTE);
  }

  @Test
  void aFaultThatOutlastsTheFailureDetectionAddsTheWaitForItsPeers() {
    Planned outlasting = new Planned("pause", 0, MINUTE, 1, 0, Shape.LONG, false, false, true);

    assertThat(of(List.of(outlasting)).minutes()).isEqualTo(19);
  }
}
