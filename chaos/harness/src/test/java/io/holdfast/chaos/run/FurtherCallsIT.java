package io.holdfast.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.clients.ClientProcesses;
import io.holdfast.chaos.clients.ExistingCluster;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.descriptor.SystemFile;
import io.holdfast.chaos.driver.Dialect;
import io.holdfast.chaos.plan.RunSettings;
import io.holdfast.chaos.plan.Schedule;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.workload.WorkloadContext.Load;
import io.holdfast.chaos.workload.Workloads;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole runs with each kit, on a library with one planted bug for each further kind of call. */
@Tag("nightly")
class FurtherCallsIT {
  private static final String SCRIPTS = "src/test/resources/io/holdfast/chaos/clients/";
  private static final Map<String, String> DRIVERS =
      Map.of(
          "java",
          "'%s/bin/java' -XX:TieredStopAtLevel=1 -cp \"$DRIVER_KIT:target/test-classes\" %s"
              .formatted(System.getProperty("java.home"), QueueDriver.class.getName()),
          "python",
          "python3 -B " + SCRIPTS + "queue_driver.py",
          "node",
          "node " + SCRIPTS + "queue-driver.js");

  @TempDir private Path root;

  @ParameterizedTest
  @CsvSource({
    "java, wait, , wait.*(double grant|grant before expiry)",
    "python, wait, , wait.*(double grant|grant before expiry)",
    "node, wait, , wait.*(double grant|grant before expiry)",
    "java, cancel, , 'cancel.*before that, process \\d+ cancelled its acquire'",
    "python, cancel, , cancel",
    "node, cancel, , cancel",
    "java, manyLocks, , many.59",
    "python, manyLocks, , many.59",
    "node, manyLocks, , many.59",
    "java, forgets, , many.59.*busy while free",
    "java, resend, client-partition, broken-connection",
    "java, lateTtl, client-kill, death"
  })
  void plantedBugIsFound(String kit, String bug, String fault, String lock) throws Exception {
    RunRecord run = run(kit, bug, fault == null ? List.of() : List.of(fault));

    assertThat(run.conclusion()).isEqualTo("invalid");
    assertThat(String.join("\n", run.reasons())).containsPattern("races/" + lock);
  }

  @ParameterizedTest
  @ValueSource(strings = {"java", "python", "node"})
  void correctLibraryIsValidUnderEveryKindOfCall(String kit) throws Exception {
    RunRecord run = run(kit, "none", List.of());

    assertThat(run.reasons()).isEmpty();
    assertThat(run.conclusion()).isEqualTo("valid");
    assertThat(run.notTested()).map(Fact::name).noneMatch(it -> it.startsWith("scene"));
    assertThat(history())
        .contains(
            "cancelled its acquire before the call",
            "cancelled its acquire in its first request",
            "cancelled its acquire while it waited",
            "was left to time out while it waited",
            "was one thread with");
  }

  @Test
  void lostResponsesAndDeathsAreUnknownAndNoViolation() throws Exception {
    RunRecord run = run("java", "none", List.of("client-partition", "client-kill"));

    assertThat(run.reasons()).containsExactly("no fault counts: none was injected");
    for (String error : List.of("connection-broken", "client-killed")) {
      assertThat(history().lines().filter(it -> it.contains('"' + error + '"')))
          .allMatch(it -> it.contains("\"type\":\"info\""))
          .anyMatch(it -> it.contains("\"f\":\"acquire\""))
          .anyMatch(it -> it.contains("\"f\":\"release\""));
    }
  }

  @Test
  void driverThatOptsOutGetsNoFurtherCallWithoutClientFaults() throws Exception {
    RunRecord run = run("java", "resend", List.of());

    assertThat(run.conclusion()).isEqualTo("valid");
    assertThat(history()).doesNotContain("\"aborted\"", "\"many-holds\"");
    assertThat(run.notTested())
        .filteredOn(it -> it.value().contains("does not opt in"))
        .map(Fact::name)
        .containsExactly("scene timed-out waits", "scene cancelled calls", "scene many locks");
  }

  private String history() throws Exception {
    return Files.readString(new RunFolder(root.resolve("run")).history());
  }

  /** The testbed has no nemesis, so a fault only selects the endings of stalls. */
  private RunRecord run(String kit, String bug, List<String> faults) throws Exception {
    String script = "cd '%s' && exec %s %s";
    Files.writeString(
        root.resolve("driver.sh"),
        script.formatted(Path.of("").toAbsolutePath(), DRIVERS.get(kit), bug));
    String descriptor =
        """
        {"name": "queue", "image": "unused", "peers": 1, "command": [], "port": 7000,
         "driver": "exec sh driver.sh", "promises": ["leases"]}
        """;
    SystemFile system = SystemFile.read(Files.writeString(root.resolve("queue.json"), descriptor));
    var access = new ClientProcesses.Access(Dialect.OPAQUE, Map.of(), "");
    try (QueueServer server = new QueueServer();
        ClientProcesses clients = ClientProcesses.start(system, 1, access)) {
      RunSettings settings =
          new RunSettings(
              system,
              clients,
              ExistingCluster.ON,
              1,
              Workloads.with(List.of()).select(List.of("races"), clients.capabilities()),
              faults,
              Duration.ofSeconds(12),
              RunSettings.EVERY,
              Load.DEFAULT,
              1,
              root.resolve("run"),
              "test",
              List.of(),
              system.name(),
              Map.of());
      var testbed = new ExistingCluster(system, List.of(server.address()), true);
      return new Conductor(testbed, settings, Schedule.DEFAULT, Progress.to(line -> {})).run();
    }
  }
}
