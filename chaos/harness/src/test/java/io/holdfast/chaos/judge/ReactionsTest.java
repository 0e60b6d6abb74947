package io.holdfast.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.report.PromiseTable;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Detection;
import io.holdfast.chaos.report.RunRecord.LeaderChange;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A partition from 5 s to 9 s, and a pause from 12 s to 21 s. */
class ReactionsTest extends WrittenRun {
  @BeforeEach
  void holdAcrossBoth() {
    grants(0, 1_000);
    hold("1", 4, 120);
    answer("1", 10);
    hold("2", 11, 120);
    answer("2", 22);
    detection = new Detection(false, null);
  }

  private RunRecord run() throws IOException {
    return judged(around("partition", "1", 5, 9), around("pause", "2", 12, 21));
  }

  private static List<String> heldUnder(RunRecord run) {
    return run.promises().stream()
        .filter(it -> it.promise().equals("exclusion") && it.result().equals("held"))
        .map(it -> it.fault() + " " + it.longestFaultMillis())
        .toList();
  }

  @Test
  void requiredFaultThatMayHaveGoneUnnoticedMakesTheRunUnknown() throws IOException {
    requiredFaults = List.of("partition", "pause");
    detection = new Detection(false, 3_900L);
    assertThat(run().conclusion()).isEqualTo("unknown");
    assertThat(run().reasons())
        .singleElement()
        .asString()
        .startsWith("the fault partition tested nothing");

    detection = new Detection(false, 1_000L);
    assertThat(run().conclusion()).isEqualTo("valid");
  }

  @Test
  void withoutATimeOrAFailoverAStoredRunStaysValidButTestsNeither() throws IOException {
    RunRecord run = run();
    assertThat(run.conclusion()).isEqualTo("valid");
    assertThat(heldUnder(run)).isEmpty();
    assertThat(cell(run, "exclusion", "pause")).contains("failsOverAfter");
    assertThat(run.notTested())
        .map(it -> it.name())
        .containsExactly("fault partition", "fault pause");
    assertThat(PromiseTable.lines(run)).contains("longest faults: partition 4.0 s, pause 9.0 s");
  }

  @Test
  void onlyAFaultThatClearlyOutlastsTheStatedTimeTests() throws IOException {
    detection = new Detection(false, 3_900L);
    assertThat(heldUnder(run())).containsExactly("pause 9000");
    assertThat(root.resolve("report.html"))
        .content()
        .containsOnlyOnce("up to 9.0 s")
        .containsOnlyOnce("up to 4.0 s")
        .contains("1 of 2", "<b>no</b>: it was not a quarter longer");
  }

  @Test
  void aSlowInjectionDoesNotLengthenTheFault() throws IOException {
    var pause = exposed("pause", 12, 21, new RunRecord.Exposure("2", null, null, 2_600L));
    detection = new Detection(false, 3_900L);
    assertThat(heldUnder(judged(pause))).isEmpty();
    detection = new Detection(false, 2_000L);
    assertThat(heldUnder(judged(pause))).containsExactly("pause 2600");
  }

  @Test
  void observedFailoverStandsInForTheTime() throws IOException {
    leaders = List.of(new LeaderChange(0, 1, 1), new LeaderChange(20_000, 2, 2));
    assertThat(heldUnder(run())).containsExactly("pause 9000");
    leaders = List.of(new LeaderChange(0, 1, 1), new LeaderChange(13_000, 2, 2));
    assertThat(heldUnder(run())).containsExactly("partition 4000", "pause 9000");
  }

  @Test
  void firstLeaderAndItsReelectionAreNoFailover() throws IOException {
    leaders = List.of(new LeaderChange(6_000, 1, 1), new LeaderChange(13_000, 1, 2));
    assertThat(heldUnder(run())).isEmpty();
  }

  @Test
  void failoverAfterAKillSaysNothingOfTheTimeout() throws IOException {
    leaders = List.of(new LeaderChange(0, 1, 1), new LeaderChange(14_000, 2, 2));
    assertThat(heldUnder(judged(around("pause", "2", 12, 21), around("kill", "2", 13, 15))))
        .containsExactly("kill 2000");
  }

  @Test
  void independentPeersAndStoredRunsNeedNoTime() throws IOException {
    detection = new Detection(true, null);
    assertThat(heldUnder(run())).hasSize(2);
    detection = null;
    assertThat(heldUnder(run())).hasSize(2);
  }
}
