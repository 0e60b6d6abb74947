package io.holdfast.chaos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Every command of these descriptors only leaves a file, to show that it ran. */
class ExistingMachinesTest {
  private static final String HOSTS =
      """
      {"name": "toy", "hosts": ["127.0.0.1", "127.0.0.2"], "shell": "touch shell-{{peer}}",
       "find": "touch found", "start": "touch {{file}}", "stop": "touch stopped",
       "settings": {"file": "started"}, "port": 1, "peerPorts": [2], "ready": {"run": "touch ready-{{host}}"},
       "driver": "touch driver", "promises": [],
       "faults": {"own": {"on": "local", "begin": "touch begun", "verify": "true", "end": "true"}}}""";

  private static final String ENDPOINTS =
      """
      {"system": "holdfast",
       "faults": {"own": {"begin": "touch begun-{{port}}", "verify": "true", "end": "true"}}}""";

  private final StringWriter said = new StringWriter();

  @TempDir private Path work;

  private int run(String descriptor, String options) throws IOException {
    Path file = Files.writeString(work.resolve("toy.json"), descriptor);
    List<String> all =
        new ArrayList<>(List.of("--system=" + file, "--out=" + work.resolve("runs")));
    all.addAll(List.of(options.split(" ", -1)));
    PrintWriter writer = new PrintWriter(said, true);
    int exit =
        new CommandLine(new RunCommand())
            .setOut(writer)
            .setErr(writer)
            .execute(all.toArray(String[]::new));
    assertThat(work.toFile().list()).as("what ran").containsExactly("toy.json");
    return exit;
  }

  @Test
  void dryRunPrintsTheCommandsOfTheNamedFaultsAndExecutesNone() throws IOException {
    assertThat(run(HOSTS, "--dry-run --faults=kill,own --peer-set=file=a;b")).isZero();

    assertThat(said.toString())
        .contains("$ touch driver", "$ touch ready-127.0.0.2", "$ touch shell-2", "kill -s KILL")
        .contains("touch begun", "'touch '\\''a;b'\\'''")
        .doesNotContain("iptables", "kill -s STOP");
  }

  @Test
  void runWithoutFaultsMustSaySo() throws IOException {
    assertThat(run(HOSTS, "--seed=1")).isEqualTo(RunExit.USAGE);
    assertThat(run(HOSTS, "--dry-run --faults=none")).isZero();

    assertThat(said.toString())
        .contains("no default faults; pass --faults")
        .doesNotContain("kill -s", "iptables", "touch begun");
  }

  @Test
  void ownFaultsNeedNoHosts() throws IOException {
    assertThat(run(ENDPOINTS, "--dry-run --faults=own --endpoints=127.0.0.1:1,127.0.0.1:2"))
        .isZero();

    assertThat(said.toString()).contains("touch begun-1", "touch begun-2");
  }

  @Test
  void everyRunOfANightIsAcceptedAndHasOnlyNamedFaults() throws IOException {
    assertNightMakesOnly(HOSTS, List.of("pause", "own"));
    assertNightMakesOnly(ENDPOINTS, List.of("own"), "--endpoints=127.0.0.1:1");
  }

  private void assertNightMakesOnly(String descriptor, List<String> faults, String... options)
      throws IOException {
    Path file = Files.writeString(work.resolve("toy.json"), descriptor);
    StringWriter listed = new StringWriter();
    CommandLine night =
        new CommandLine(new NightlyCommand())
            .setOut(new PrintWriter(listed))
            .setErr(new PrintWriter(said));
    List<String> arguments = new ArrayList<>(List.of("--list", "--system=" + file, "--"));
    arguments.addAll(List.of(options));
    assertThat(night.execute(arguments.toArray(String[]::new))).isEqualTo(RunExit.USAGE);
    arguments.add("--faults=" + String.join(",", faults));
    assertThat(night.execute(arguments.toArray(String[]::new))).as("%s", said).isZero();

    Set<String> made = new HashSet<>();
    for (String line : listed.toString().lines().filter(it -> it.contains("--system")).toList()) {
      made.addAll(List.of(line.replaceAll(".* --faults (\\S+).*", "$1").split(",", -1)));
      String run = line.replaceAll("^\\S+ +| --system \\S+", "") + " --dry-run";
      assertThat(run(descriptor, run)).as("%s", said).isZero();
    }
    assertThat(made).containsExactlyInAnyOrderElementsOf(faults);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | --faults=all                          | all is refused on existing machines
          true  | --faults=kill,all                     | all is refused on existing machines
          true  | --faults=powercut                     | powercut is not available on hosts
          true  | --endpoints=127.0.0.1:1               | cannot be combined with --endpoints
          true  | --on=containers                       | use --on with hosts
          false | --faults=own                          | add --endpoints
          false | --faults=all --endpoints=127.0.0.1:1  | all is refused on existing machines
          false | --faults=kill --endpoints=127.0.0.1:1 | kill needs the fields 'hosts' and 'shell'
          """)
  void wrongOptionsAreRefusedBeforeAnyCommand(boolean hasHosts, String options, String message)
      throws IOException {
    assertThat(run(hasHosts ? HOSTS : ENDPOINTS, options)).isEqualTo(RunExit.USAGE);
    assertThat(said.toString()).contains(message);
  }
}
