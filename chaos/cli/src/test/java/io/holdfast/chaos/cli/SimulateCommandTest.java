package io.holdfast.chaos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("slow")
class SimulateCommandTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int simulate(String... args) {
    return new CommandLine(new SimulateCommand())
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .execute(args);
  }

  @Test
  void aCleanRangeOfSeedsEndsWithZeroAndItsFigures() {
    assertThat(simulate("--seeds", "1..2", "--twice")).isZero();
    assertThat(out.toString())
        .hasLineCount(1)
        .contains("2 seeds in", "simulated seconds per second", "0 violations")
        .containsPattern(" [1-9]\\d* committed entries, [1-9]\\d* leases;");
  }

  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void anInterruptedCommandPrintsItsSummary() throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of("-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(ChaosMain.class.getName(), "simulate", "--minutes", "2", "--jobs", "1"));
    command.addAll(List.of("--faults", "none", "--fault-millis", "100", "--trace"));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      assertThat(lines.readLine()).as("the trace of the first seed").isNotNull();
      process.toHandle().destroy(); // SIGTERM ends a JVM in the same way as Ctrl-C.

      assertThat(lines.lines().filter(line -> line.contains(" seeds in "))).hasSize(1);
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  void countersArePrintedOnRequest() {
    assertThat(simulate("--seeds", "1", "--counters", "--fault-millis", "1000")).isZero();
    assertThat(out.toString())
        .containsSubsequence("rare paths:", "exemptions from checks:", "1 seeds in");
  }

  @Test
  void severalThreadsPrintWhatOneThreadPrints() {
    String shortRuns = "--seeds 3..6 --fault-millis 3000 --trace --json --jobs ";
    assertThat(simulate((shortRuns + 1).split(" "))).isZero();
    String alone = out.toString().replaceFirst("\"realSeconds\":[^,]*", "");
    out.getBuffer().setLength(0);

    assertThat(simulate((shortRuns + 3).split(" "))).isZero();
    assertThat(out.toString().replaceFirst("\"realSeconds\":[^,]*", "").equals(alone)).isTrue();
    assertThat(alone).contains("\"runs\":4", "leads term");
  }

  @Test
  void programsGetOneObject() {
    assertThat(simulate("--seeds", "3", "--json", "--fault-millis", "1000")).isZero();
    assertThat(out.toString()).contains("\"violations\":0", "\"exemptions\":{").startsWith("{");
    assertThat(out.toString()).contains("\"operations\":", "\"entries\":", "\"leases\":");
  }

  @Test
  void theLogOfADamagedStoreStaysOutOfTheOutput() {
    PrintStream standard = System.out;
    ByteArrayOutputStream logged = new ByteArrayOutputStream();
    System.setOut(new PrintStream(logged, true, StandardCharsets.UTF_8));
    try {
      assertThat(simulate("--seeds", "1..2", "--json", "--faults", "damaged-file,bit-flip"))
          .isZero();
    } finally {
      System.setOut(standard);
    }
    assertThat(logged.toString(StandardCharsets.UTF_8)).isEmpty();
  }

  @Test
  void whatIsNoSeedIsAnErrorOfUse() {
    assertThat(simulate("--seeds", "5..1")).isEqualTo(RunExit.USAGE);
    assertThat(simulate("--seeds", "all")).isEqualTo(RunExit.USAGE);
    assertThat(simulate("--bugs", "M04", "--starts", "0")).isEqualTo(RunExit.USAGE);
    assertThat(simulate("--jobs", "0")).isEqualTo(RunExit.USAGE);
    assertThat(simulate("--faults", "meteor")).isEqualTo(RunExit.USAGE);
    assertThat(err.toString()).contains("meteor", "client-crash", "an ascending range");
  }

  @Test
  @Tag("nightly")
  void aPlantedBugMeetsEveryAttackAndTheReportNamesTheOneThatFoundIt(@TempDir Path reports) {
    String[] args = {
      "--bug", "M04", "--seeds", "1..3", "--keep-going", "--no-minimise", "--reports", "" + reports
    };

    assertThat(simulate(args)).isZero();
    assertThat(out.toString())
        .contains("found by attack: simulation")
        .contains("found by attack: applications", "--attacks applications --bug M04");
  }

  @Test
  void theAttackFailoverRefusesOptionsOutsideItsPromise() {
    assertThat(simulate("--attacks", "failover", "--peers", "1")).isEqualTo(RunExit.USAGE);
    assertThat(simulate("--attacks", "failover", "--faults", "loss")).isEqualTo(RunExit.USAGE);
    assertThat(err.toString()).contains("needs 3 or 5 peers", "has only the faults kill,sigterm");
  }

  @Test
  void anUnknownAttackIsAnErrorOfUse() {
    assertThat(simulate("--attacks", "siege")).isEqualTo(RunExit.USAGE);
    assertThat(err.toString()).contains("siege", "simulation,applications");
  }

  @Test
  void aTraceTellsWhatHappened() {
    assertThat(simulate("--seeds", "4", "--trace", "--faults", "kill", "--fault-millis", "3000"))
        .isZero();
    assertThat(out.toString()).contains("kill at").contains("leads term");
  }
}
