package io.holdfast.chaos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.clients.SystemDriver;
import io.holdfast.chaos.holdfast.Holdfast;
import io.holdfast.chaos.processes.ProcessCluster;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** {@code chaos run} with clients in driver processes. */
@Tag("slow")
class ClientProcessesIT {
  private final StringWriter said = new StringWriter();

  private int run(Path runs, String... args) {
    List<String> all = new ArrayList<>(List.of(args));
    all.addAll(List.of("--out", runs.toString()));
    PrintWriter writer = new PrintWriter(said, true);
    return new CommandLine(new RunCommand())
        .setOut(writer)
        .setErr(writer)
        .execute(all.toArray(String[]::new));
  }

  @Test
  void driverOnAnExistingClusterIsKilledPausedAndPartitioned(@TempDir Path work)
      throws IOException, InterruptedException {
    Path runs = work.resolve("runs");
    String driver =
        SystemDriver.command(new Holdfast()).stream()
            .map(word -> "'" + word + "'")
            .collect(Collectors.joining(" "));
    try (ProcessCluster cluster =
        ProcessCluster.plan(1, work.resolve("cluster"), List.of(), Optional.empty())) {
      cluster.startAll(Duration.ofMinutes(3));

      int exit =
          run(
              runs,
              "--endpoints=" + cluster.clientAddress(1),
              "--driver=" + driver,
              "--client-processes=2",
              "--faults=client-kill,client-pause,client-partition",
              "--time-limit=6s",
              "--ttl=2s",
              "--rate=10",
              "--seed=1");

      assertThat(exit).as(said.toString()).isEqualTo(RunExit.VALID);
    }
    try (Stream<Path> folders = Files.list(runs)) {
      Path folder = folders.filter(Files::isDirectory).findFirst().orElseThrow();
      RunRecord record = new RunFolder(folder).read();
      assertThat(record.faults()).hasSize(3).allMatch(fault -> fault.verified() != null);
      assertThat(record.command()).contains("--endpoints", "--driver '").doesNotContain("--on");
      assertThat(folder.resolve("clients/client-2.log")).exists();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --driver=echo no such module >&2; exit 7 | --seed=1       | no such module
          --driver=exit 7                          | --seed=1       | exited with code 7
          --driver=echo Welcome; cat               | --seed=1       | expected response: Welcome
          --driver=cat                             | --on=simulation | need real peers
          --client-processes=0                     | --seed=1       | must be from 1 to 64
          --endpoints=127.0.0.1                    | --seed=1       | is not HOST:PORT
          --endpoints=127.0.0.1:7070               | --peers=5      | which starts no peers
          --tls-ca=ca.pem                          | --seed=1       | need --endpoints
          """)
  void wrongOptionsAreRefusedWithTheCause(
      String one, String other, String cause, @TempDir Path runs) {
    assertThat(run(runs, one, other)).isEqualTo(RunExit.USAGE);
    assertThat(said.toString()).contains(cause);
  }

  @Test
  void workloadsThatTheDriverCannotServeAreRefused(@TempDir Path runs) {
    String driver = "--driver=read hello; echo '{\"id\":1,\"ok\":true,\"features\":[]}'; cat";

    assertThat(run(runs, driver, "--workload=semaphore")).isEqualTo(RunExit.USAGE);
    assertThat(run(runs, driver, "--workload=watch")).isEqualTo(RunExit.USAGE);
    assertThat(said.toString())
        .contains("the driver lacks: [SEMAPHORES]", "watch has clients of its own");
  }
}
