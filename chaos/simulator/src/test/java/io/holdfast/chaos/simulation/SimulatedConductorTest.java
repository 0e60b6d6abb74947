package io.holdfast.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.holdfast.Holdfast;
import io.holdfast.chaos.holdfast.workload.HoldfastWorkloads;
import io.holdfast.chaos.plan.RunSettings;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.run.Progress;
import io.holdfast.chaos.sim.SimOutcome;
import io.holdfast.chaos.sim.SimRun;
import io.holdfast.chaos.sim.SimulatedWorkloads;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.chaos.sim.plan.SimOptions;
import io.holdfast.chaos.workload.Problems;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.WorkloadContext.Load;
import java.io.IOException;
import java.io.Writer;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SimulatedConductorTest {
  @TempDir private Path parent;

  private RunRecord run(String name) throws IOException {
    return run(name, "fenced-lock", List.of("kill", "pause", "partition"));
  }

  private RunRecord run(String name, String workload, List<String> faults) throws IOException {
    List<Workload> workloads = List.of(HoldfastWorkloads.ALL.named(workload).orElseThrow());
    RunSettings settings =
        new RunSettings(
            new Holdfast(),
            new Holdfast().driver(),
            SimulatedConductor.ON,
            3,
            workloads,
            faults,
            Duration.ofSeconds(10),
            RunSettings.EVERY,
            Load.DEFAULT,
            5,
            parent.resolve(name),
            "./holdfast chaos run --on simulation",
            List.of(),
            new Holdfast().name(),
            Map.of());
    return new SimulatedConductor(settings, new Silent()).run();
  }

  @Test
  void theWorkloadsOfAnAttackRunInVirtualTimeAndAreJudged() throws IOException {
    RunRecord first = run("first");
    assertThat(first.problems()).isEmpty();
    assertThat(first.conclusion()).isEqualTo("valid");
    RunRecord second = run("second");
    assertThat(second.conclusion()).isEqualTo("valid");
    assertThat(Files.readString(parent.resolve("second/history.jsonl")))
        .isEqualTo(Files.readString(parent.resolve("first/history.jsonl")))
        .contains("\"acquire\"");
  }

  @Test
  void recordHasTheFaultsTheLeadersAndThePeerThatAnsweredEachGrant() throws IOException {
    RunRecord record = run("run");
    SimOutcome unobserved =
        SimRun.run(
            5,
            SimOptions.DRAWN
                .withPeers(3)
                .withFaultMillis(10_000L)
                .withFaults(Set.of(Fault.KILL, Fault.PAUSE, Fault.PARTITION)),
            new SimulatedWorkloads(
                List.of(HoldfastWorkloads.ALL.named("fenced-lock").orElseThrow()),
                Load.DEFAULT,
                new Problems(),
                Writer.nullWriter()));

    assertThat(record.fact("trace hash")).contains(unobserved.hashText());
    assertThat(record.faults()).isNotEmpty().hasSize(unobserved.schedule().size() - 1);
    assertThat(record.outcome().leaderChanges()).hasSizeGreaterThan(1);
    assertThat(parent.resolve("run/report.html")).content().contains("rect class=\"lane-leader");
    assertThat(Files.readAllLines(parent.resolve("run/history.jsonl")))
        .filteredOn(line -> line.contains("\"ok\",\"f\":\"acquire\""))
        .isNotEmpty()
        .allMatch(line -> line.matches(".*\"peer\":[123],.*"));
  }

  @Test
  void explanationChartAndHistoryUseOneClock() throws IOException {
    RunRecord record = run("run", "unguarded-counter", List.of());

    RunRecord.Violation violation = record.judged().get(0).violations().get(0);
    RunRecord.Call accused = violation.operations().get(violation.operations().size() - 1);
    long nanos = Math.round(accused.invokedMillis() * 1e6);
    assertThat(parent.resolve("run/history.jsonl")).content().contains("\"time\":" + nanos + ",");
    assertThat(violation.summary()).contains(BigDecimal.valueOf(nanos / 1_000, 6) + " s to ");
    assertThat(parent.resolve("run/report.html"))
        .content()
        .contains("href=\"#violation-1\"", "invalid as expected", "exit code 1");
  }

  private static final class Silent implements Progress {
    @Override
    public void say(String line) {
      // The test ignores the progress.
    }

    @Override
    public void tick(String state) {
      // The test ignores the progress.
    }
  }
}
