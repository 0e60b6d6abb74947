package io.holdfast.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Exposure;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.report.ShapeCounts;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a report says about shapes. */
class ShapeCountsTest extends WrittenRun {
  @Test
  void faultsOfMillisecondsCountOrAreLeftOutAndTheReportNamesTheShapes() throws IOException {
    grants(0, 1_000);
    hold("1", 4, 120);
    answer("1", 10);
    Exposure held = new Exposure("1", null, null);

    RunRecord run =
        judged(
            new Fault(
                "kill", 1, 5_000, 5_001, "", "seen", null, 0, 0, null, held, null, "first-of-pair"),
            new Fault(
                "kill", 2, 5_002, 5_002, "", "seen", null, 0, 0, null, held, null, "same-peer"),
            new Fault(
                "partition",
                3,
                6_000,
                6_001,
                "",
                null,
                null,
                0,
                0,
                null,
                new Exposure("1", null, "not seen"),
                null,
                "brief"));

    assertThat(run.conclusion()).isEqualTo("valid");
    assertThat(root.resolve("report.html"))
        .content()
        .contains("shapes met: 1 same-peer; not met: spaced, brief, long, new-leader, all-peers");
  }

  @ParameterizedTest
  @CsvSource({"5100, '1 brief;'", "9000, '1 brief (1 took more than 2 s);'"})
  void reportSaysIfABriefFaultTookLong(long stopMillis, String line) throws IOException {
    grants(0, 1_000);
    hold("1", 4, 120);
    answer("1", 10);
    Exposure held = new Exposure("1", null, null);

    judged(
        new Fault("kill", 1, 5_000, stopMillis, "", "seen", null, 0, 0, null, held, null, "brief"));

    assertThat(root.resolve("report.html")).content().contains("shapes met: " + line);
  }

  @Test
  void shapeThatWasNotSelectedIsNotMissed() throws IOException {
    facts = List.of(facts.get(0), new Fact("Selected shapes", "brief, long"));
    grants(0, 1_000);
    hold("1", 4, 120);
    answer("1", 10);
    Exposure held = new Exposure("1", null, null);

    RunRecord run =
        judged(
            new Fault("kill", 1, 5_000, 5_100, "", "seen", null, 0, 0, null, held, null, "brief"));

    assertThat(ShapeCounts.line(run)).contains("shapes met: 1 brief; not met: long");
  }
}
