package io.holdfast.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.driver.CallKind;
import io.holdfast.chaos.history.UnplayedScene;
import io.holdfast.chaos.report.Night;
import io.holdfast.chaos.report.RunRecord;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NightScenesTest extends WrittenRun {
  @Test
  void onlyARunWithItsFaultsMakesUpForAnUnplayedResumedLeader() throws IOException {
    grants(0, 30_000);
    RunRecord killed = judged(fault("kill", 5, 9));
    RunRecord played = judged(fault("pause", 5, 9), fault("partition", 12, 15));
    new UnplayedScene(UnplayedScene.RESUMED_LEADER, "a test").record(recorder);
    RunRecord unplayed = judged(fault("pause", 5, 9), fault("partition", 12, 15));

    assertThat(skipped(unplayed, killed)).contains("scene resumed leader");
    assertThat(skipped(unplayed, played)).doesNotContain("scene resumed leader");
  }

  @Test
  void aKindOfCallThatNoRunPlaysHidesNoOtherScene() throws IOException {
    grants(0, 30_000);
    UnplayedScene.ofDriverWith(Set.of()).forEach(it -> it.record(recorder));
    RunRecord played = judged(fault("kill", 5, 9));
    new UnplayedScene("stalled acquire", "a test").record(recorder);
    new UnplayedScene(CallKind.DEATH.scene(), "a test").record(recorder);
    RunRecord unplayed = judged(fault("kill", 5, 9));

    assertThat(skipped(unplayed, played))
        .contains("scene cancelled calls", "scene dying clients")
        .doesNotContain("scene stalled acquire");
  }

  @Test
  void onlyASceneThatTheDriverHasSwitchedOnIsNeededForAVerdict() throws IOException {
    grants(0, 30_000);
    new UnplayedScene("stalled acquire", "a test").record(recorder);
    new UnplayedScene(CallKind.MANY_LOCKS.scene(), "a test", true).record(recorder);

    assertThat(judged(fault("kill", 5, 9)).reasons())
        .filteredOn(it -> it.contains("scene"))
        .containsExactly("the scene 'many locks' was not played: a test");
  }

  private static List<String> skipped(RunRecord... runs) {
    var attempts = Stream.of(runs).map(it -> Night.Attempt.of("group", 1, 1, it, "")).toList();
    return Night.of("toy", attempts, List.of(), null).skipped().stream().map(Fact::name).toList();
  }
}
