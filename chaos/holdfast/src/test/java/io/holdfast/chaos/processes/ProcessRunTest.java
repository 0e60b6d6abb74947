package io.holdfast.chaos.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.holdfast.Holdfast;
import io.holdfast.chaos.holdfast.workload.HoldfastWorkloads;
import io.holdfast.chaos.nemesis.Shape;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.plan.FaultPlan;
import io.holdfast.chaos.plan.FaultPlan.Planned;
import io.holdfast.chaos.plan.RunSettings;
import io.holdfast.chaos.plan.Schedule;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.run.Conductor;
import io.holdfast.chaos.run.Progress;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.WorkloadContext.Load;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real processes, real signals, real time. */
@Tag("slow")
class ProcessRunTest {
  /** The last release of an earlier feature level, which must refuse upgraded data. */
  private static final String FORMER_RELEASE = "224ef326";

  private static final Progress SILENT =
      new Progress() {
        @Override
        public void say(String line) {
          // Tests say nothing.
        }

        @Override
        public void tick(String state) {
          // Nor do they tick.
        }
      };

  @TempDir Path root;

  @Test
  @Tag("nightly")
  void locksHoldUnderKillPauseAndPartitionOfSeveralShapes() throws Exception {
    // A drawn plan has a dozen faults, and the wait for each recovery would triple the time.
    FaultPlan plan =
        new FaultPlan(
            List.of(
                new Planned("pause", 1_000, 2_500, 1, 0, Shape.SPACED, false, false),
                new Planned("kill", 4_000, 2_500, 2, 0, Shape.SPACED, false, false),
                new Planned("partition", 7_000, 1_000, 3, 0, Shape.NEW_LEADER, false, false),
                new Planned("pause", 8_010, 100, 4, 0, Shape.NEW_LEADER, true, false),
                new Planned("kill", 9_000, 10, 5, 0, Shape.ALL_PEERS, false, false),
                new Planned("partition", 10_000, 4_000, 6, 0, null, false, true)));

    RunRecord record =
        run(
            new ProcessTestbed(),
            List.of("fenced-lock", "guarded-set"),
            plan.nemeses(),
            14,
            new Schedule.Replayed(plan));

    assertThat(record.reasons()).isEmpty();
    assertThat(record.conclusion()).isEqualTo("valid");
    assertThat(record.faults()).hasSize(6).allMatch(it -> it.verified() != null);
    assertThat(record.faults().get(5).shape()).isEqualTo("scenes");
    assertThat(record.promises())
        .filteredOn(it -> it.promise().equals("reads") && it.fault().equals("partition"))
        .singleElement()
        .matches(it -> "judged/fault-scenes.html".equals(it.evidence()));
    assertThat(record.faults().get(3).shape()).isIn("new-leader", "other-peer");
    assertThat(record.faults().get(4).description()).isEqualTo("killed peers 1, 2, 3 (all)");
    assertThat(record.fact(RunRecord.EXITS)).contains("none seen that the harness did not cause");
    assertThat(record.failovers().subList(0, 2))
        .allMatch(it -> it.leases() > 0 && it.tries() > 0)
        .map(RunRecord.Failover::fault)
        .containsExactly("pause", "kill");
    assertThat(record.outcome().digest()).contains("are equal");
    assertThat(Files.readString(root.resolve("run/report.html")))
        .contains("Verification", "the kernel shows");
    assertThat(root.resolve("run/peers/peer-3/peer.log")).isNotEmptyFile();
  }

  @Test
  @Tag("nightly")
  void locksHoldWhileMembersComeAndGo() throws Exception {
    RunRecord record = run(List.of("fenced-lock"), List.of("member-replace", "member-remove"), 20);

    assertThat(record.reasons()).isEmpty();
    assertThat(record.conclusion()).isEqualTo("valid");
    assertThat(record.faults()).allSatisfy(fault -> assertThat(fault.verified()).isNotNull());
    assertThat(record.outcome().digest()).contains("all 3 peers are equal");
    assertThat(record.judged().get(1).rule()).isEqualTo("one leader a term");
  }

  @Test
  void setWithoutTheCheckOfTheTokenIsCaught() throws Exception {
    RunRecord record = run(List.of("unguarded-set"), List.of(), 12);

    assertThat(record.conclusion()).isEqualTo("invalid");
    assertThat(record.judged().get(0).sentences()).asString().contains("lost update");
    assertThat(record.judged().get(1).conclusion()).as("the lock itself").isEqualTo("valid");
  }

  @Test
  @Tag("nightly")
  void locksHoldWhileTheFormerProgramIsReplaced() throws Exception {
    Path former = root.resolve("former-program.jar");
    Process pack =
        new ProcessBuilder("../../.ci/former-program", FORMER_RELEASE, former.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(pack.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(pack.waitFor()).as(output).isZero();
    Testbed testbed = new ProcessTestbed().upgradingFrom(former);
    RunRecord record =
        run(testbed, List.of("fenced-lock"), List.of("upgrade"), 12, Schedule.DEFAULT);

    assertThat(record.reasons()).isEmpty();
    assertThat(record.conclusion()).isEqualTo("valid");
    assertThat(record.faults())
        .singleElement()
        .extracting(Fault::verified)
        .asString()
        .contains("refuses");
    assertThat(record.outcome().digest()).contains("are equal");
  }

  private RunRecord run(List<String> workloads, List<String> faults, int seconds) throws Exception {
    return run(new ProcessTestbed(), workloads, faults, seconds, Schedule.DEFAULT);
  }

  private RunRecord run(
      Testbed testbed, List<String> workloads, List<String> faults, int seconds, Schedule schedule)
      throws Exception {
    Stream<Workload> chosen =
        workloads.stream().map(name -> HoldfastWorkloads.ALL.named(name).orElseThrow());
    RunSettings settings =
        new RunSettings(
            new Holdfast(),
            new Holdfast().driver(),
            testbed.name(),
            3,
            chosen.toList(),
            faults,
            Duration.ofSeconds(seconds),
            RunSettings.EVERY,
            new Load(4, 40, Duration.ofSeconds(2), Duration.ofSeconds(4)),
            4711,
            root.resolve("run"),
            "none",
            List.of(),
            new Holdfast().name(),
            Map.of());
    return new Conductor(testbed, settings, schedule, SILENT).run();
  }
}
