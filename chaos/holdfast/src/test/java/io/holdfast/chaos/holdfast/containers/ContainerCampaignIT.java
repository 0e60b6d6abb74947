package io.holdfast.chaos.holdfast.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.chaos.holdfast.Holdfast;
import io.holdfast.chaos.holdfast.workload.HoldfastWorkloads;
import io.holdfast.chaos.nemesis.Shape;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.plan.RunSettings;
import io.holdfast.chaos.plan.Schedule;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.run.Conductor;
import io.holdfast.chaos.run.Progress;
import io.holdfast.chaos.workload.WorkloadContext.Load;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A short campaign against three peers in real containers. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class ContainerCampaignIT {
  private static final long SEED = 20_260_101;
  private static final Duration TIME_LIMIT = Duration.ofSeconds(90);
  private static final List<String> FAULTS =
      List.of("kill", "partition", "pause", "powercut", "clock", "loss");

  @Test
  void everyWorkloadThatMustHoldDoesUnderCrashesCutsPausesAndPowerCuts() throws Exception {
    DockerLogging.quieten();
    Holdfast holdfast = new Holdfast();
    Testbed testbed = new HoldfastContainerTestbed(holdfast);
    assumeTrue(testbed.unavailableWhy().isEmpty(), "Docker (docker/start-docker.sh)");
    Path folder =
        ChaosImages.checkout()
            .resolve("chaos/target/container-campaign")
            .resolve(Long.toString(ProcessHandle.current().pid()));
    RunSettings settings =
        new RunSettings(
            holdfast,
            holdfast.driver(),
            testbed.name(),
            3,
            HoldfastWorkloads.ALL.thatMustHold(holdfast.driver().capabilities()),
            FAULTS,
            TIME_LIMIT,
            RunSettings.EVERY,
            new Load(3, 20, Load.DEFAULT.sessionTtl(), Load.DEFAULT.requestTimeout()),
            SEED,
            folder,
            "./holdfast chaos run --on containers --workload all --faults "
                + String.join(",", FAULTS)
                + " --time-limit 90s --shapes spaced --rate 20 --clients 3 --seed "
                + SEED,
            List.of(),
            holdfast.name(),
            Map.of());

    // The nights have the other shapes, whose many recoveries would make this run much longer.
    Schedule spaced = new Schedule.Drawn(1, Set.of(Shape.SPACED), Optional.empty());
    RunRecord record =
        new Conductor(testbed, settings, spaced, Progress.to(System.out::println)).run();

    assertThat(record.conclusion()).as("%s", record).isEqualTo("valid");
    assertThat(record.faults())
        .allSatisfy(fault -> assertThat(fault.verified()).isNotNull())
        .extracting(RunRecord.Fault::nemesis)
        .as("the kinds that were injected; not tested: %s", record.notTested())
        .containsAll(FAULTS);
  }
}
