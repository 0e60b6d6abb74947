package io.holdfast.chaos.judge;

import static io.holdfast.chaos.judge.WrittenRun.around;
import static io.holdfast.chaos.judge.WrittenRun.exposed;
import static io.holdfast.chaos.judge.WrittenRun.fault;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.report.RunRecord.Detection;
import io.holdfast.chaos.report.RunRecord.Exposure;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.report.RunRecord.LeaderChange;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ExtensionsTest {
  private static final Fault PAUSE = around("pause", "1", 5, 9);

  private List<LeaderChange> leaders = List.of(new LeaderChange(0, 1, 1));

  private Optional<Long> after(Fault fault, Detection detection) {
    return Extensions.lastsMillis(fault.nemesis(), List.of(fault), leaders, detection, true);
  }

  @Test
  void pauseIsRepeatedIfAShortOneCanOutlastTheStatedTime() {
    assertThat(after(PAUSE, new Detection(false, 2_000L))).isEmpty();
    assertThat(after(PAUSE, new Detection(false, 4_000L))).contains(7_000L);
    assertThat(after(PAUSE, new Detection(false, 60_000L))).isEmpty();
    assertThat(after(PAUSE, new Detection(true, 4_000L))).isEmpty();
  }

  @Test
  void withoutAStatedTimeItIsRepeatedOnlyIfAFailoverCouldBeSeenAndWasNot() {
    Detection unstated = new Detection(false, null);
    assertThat(after(PAUSE, unstated)).contains(Extensions.LASTS_MILLIS_MAX);
    leaders = List.of(new LeaderChange(0, 1, 1), new LeaderChange(6_000, 2, 2));
    assertThat(after(PAUSE, unstated)).isEmpty();
    leaders = List.of();
    assertThat(after(PAUSE, unstated)).isEmpty();
  }

  @Test
  void faultWithoutAHoldIsRepeatedButNotOneThatHadNothingToHit() {
    Detection any = new Detection(false, null);
    assertThat(after(fault("kill", 5, 9), any)).isPresent();
    assertThat(after(around("kill", "1", 5, 9), any)).isEmpty();
    assertThat(after(exposed("powercut", 5, 9, new Exposure("1", null, "no writes")), any))
        .isEmpty();
  }
}
