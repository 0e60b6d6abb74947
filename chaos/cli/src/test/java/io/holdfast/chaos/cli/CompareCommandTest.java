package io.holdfast.chaos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cli.Comparison.Cell;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class CompareCommandTest {
  @TempDir private Path runs;
  private final StringWriter output = new StringWriter();

  private int compare(String... args) {
    PrintWriter print = new PrintWriter(output);
    return new CommandLine(new CompareCommand())
        .setOut(print)
        .setErr(print)
        .execute(Stream.concat(Stream.of(args), Stream.of("--out=" + runs)).toArray(String[]::new));
  }

  /** Stores a run with the default settings of the command. */
  private RunRecord stored(String system, String conclusion, String... reasons) throws IOException {
    RunFolder folder = new RunFolder(Files.createDirectories(runs.resolve(system + "/kill/run")));
    List<Fact> facts =
        List.of(
            new Fact("Machine", "small"),
            new Fact(RunRecord.TIME_ZERO, "noon"),
            new Fact("Server", system + " 1.0"));
    RunFolder.writeJson(
        folder.record(),
        Map.of(
            "command",
            "holdfast chaos run --time-limit 60s --every 10s --seed 1",
            "conclusion",
            conclusion,
            "judged",
            List.of(),
            "reasons",
            reasons,
            "settings",
            Map.of(
                "seed",
                1,
                "timeLimitMillis",
                60_000,
                "peers",
                3,
                "clients",
                5,
                "rate",
                50,
                "sessionTtlMillis",
                3000,
                "facts",
                facts),
            "outcome",
            Map.of("longestGapMillis", 1340, "operations", 1992)));
    return folder.read();
  }

  @Test
  void tableHasVerdictsFiguresReasonsAndVersions() throws IOException {
    stored("holdfast", "valid");
    stored("redis-async", "invalid", "Token 2 was granted twice.");
    Path page = runs.resolve("table.md");

    assertThat(
            compare(
                "--systems=holdfast,redis-async",
                "--faults=kill",
                "--resume",
                "--markdown=" + page))
        .isEqualTo(RunExit.VALID);

    assertThat(page).hasContent(output.toString());
    assertThat(output.toString())
        .contains(
            """
            | Fault | holdfast            | redis-async               |
            |-------|---------------------|---------------------------|
            | kill  | valid, 1.3 s, 1,992 | **invalid**, 1.3 s, 1,992 |

            ## Runs that are not valid

            - **redis-async, kill**: Token 2 was granted twice.

            ## Versions and settings

            - Load: 3 peers, 5 clients, at most 50 operations per second, TTL 3000 ms
            - Machine: small
            - **holdfast**
              - Server: holdfast 1.0
            - **redis-async**
              - Server: redis-async 1.0
            """);
  }

  @Test
  void unknownRunMakesTheComparisonUnknown() throws IOException {
    stored("etcd", "unknown", "The fault did nothing.");

    assertThat(compare("--systems=etcd", "--faults=kill", "--resume")).isEqualTo(RunExit.UNKNOWN);
    assertThat(output.toString()).contains("**unknown**", "The fault did nothing.");
  }

  @Test
  void failedRunKeepsItsCell() throws IOException {
    Comparison comparison =
        new Comparison(
            "compare",
            List.of(
                new Cell("etcd", "kill", null),
                new Cell("redis", "kill", stored("redis", "valid"))));

    assertThat(comparison.isConclusive()).isFalse();
    assertThat(comparison.markdown()).contains("| kill  | no verdict | valid, 1.3 s, 1,992 |");
  }

  @Test
  void badArgumentsAreRefusedBeforeAnyRun() {
    assertThat(compare("--systems=holdfast,consul")).isEqualTo(RunExit.USAGE);
    assertThat(compare("--time-limit=30")).isEqualTo(RunExit.USAGE);
    assertThat(compare("--markdown=" + runs.resolve("no/table.md"))).isEqualTo(RunExit.USAGE);

    assertThat(output.toString())
        .contains(
            "--systems consul is unknown", "'30' is not a duration", "directory does not exist");
    assertThat(runs).isEmptyDirectory();
  }
}
