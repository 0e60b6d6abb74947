package io.holdfast.chaos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("slow")
class RunCommandTest {
  @TempDir private Path runs;

  /** What is said of arguments that are wrong. */
  private String refused(String... args) {
    StringWriter err = new StringWriter();
    CommandLine command = new CommandLine(new RunCommand()).setErr(new PrintWriter(err));
    String[] all = new String[args.length + 2];
    System.arraycopy(args, 0, all, 0, args.length);
    all[args.length] = "--out";
    all[args.length + 1] = runs.toString();
    assertThat(command.execute(all)).isEqualTo(RunExit.USAGE);
    assertThat(runs).isEmptyDirectory();
    return err.toString();
  }

  @Test
  void faultThatNeedsAnotherPlaceNamesThePlace() {
    assertThat(refused("--faults", "kill,powercut"))
        .contains("--faults powercut is not available on processes; use --on containers");
  }

  @Test
  void placeThatTheSystemLacksNamesTheAlternatives() {
    assertThat(
            refused(
                "--system", "../../docs/examples/redis-lock/redis-lock.json", "--on", "processes"))
        .contains(
            "--on processes is not available",
            "use --on with containers, or replace it by --endpoints");
  }

  @Test
  void faultThatNobodyKnowsIsAnsweredWithThoseThereAre() {
    assertThat(refused("--faults", "meteor"))
        .contains("--faults meteor is not available on processes", "member-replace", "oneway");
  }

  @Test
  void securedIsRefusedWhereItWouldNotHold() {
    assertThat(refused("--secured", "--on", "simulation")).contains("--secured needs real peers");
    assertThat(refused("--secured", "--faults", "client-kill"))
        .contains("--secured cannot be combined with client processes");
    assertThat(refused("--secured", "--system", "../../docs/examples/redis-lock/redis-lock.json"))
        .contains("has no secured configuration");
  }

  @Test
  void timeWithoutAUnitIsRefused() {
    assertThat(refused("--every", "10")).contains("--every", "'10' is not a duration");
  }

  @Test
  void workloadThatNobodyKnowsIsAnsweredWithThoseThereAre() {
    assertThat(refused("--workload", "gardening")).contains("gardening", "availability");
  }

  @Test
  void workloadOverHttpIsRefusedInASimulation() {
    assertThat(refused("--on", "simulation", "--workload", "fenced-lock-http"))
        .contains("fenced-lock-http needs HTTP, which a simulation does not have");
  }

  @Test
  void everyWorkloadButThoseOverHttpRunsInASimulation() {
    StringWriter out = new StringWriter();
    CommandLine command =
        new CommandLine(new RunCommand())
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(new StringWriter()));
    int code =
        command.execute(
            "--on",
            "simulation",
            "--workload",
            "all",
            "--time-limit",
            "8s",
            "--seed",
            "3",
            "--rate",
            "20",
            "--out",
            runs.toString());

    assertThat(out.toString()).contains("fenced-lock", "semaphore").doesNotContain("-http");
    assertThat(code).as("%s", out).isIn(RunExit.VALID, RunExit.UNKNOWN);
  }

  @Test
  void unknownSystemIsAnsweredWithTheInstalledOnes() {
    assertThat(refused("--system", "chubby"))
        .contains("--system chubby is unknown; installed: holdfast");
  }

  @Test
  void badScheduleOptionsAreRefused() {
    assertThat(refused("--overlap", "0")).contains("--overlap must be from 1 to 8; it is 0");
    assertThat(refused("--on", "simulation", "--overlap", "2")).contains("need real peers");
    assertThat(refused("--schedule", "missing.json")).contains("--schedule missing.json:");
    assertThat(refused("--schedule", "a.json", "--overlap", "2")).contains("remove --overlap");
    assertThat(refused("--shapes", "brief,round"))
        .contains("--shapes must be all or some of spaced, brief", "'round'");
    assertThat(refused("--schedule", "a.json", "--shapes", "all")).contains("remove --shapes");
    assertThat(refused("--on", "simulation", "--shapes", "all")).contains("needs real peers");
    assertThat(refused("--scenes", "12")).contains("--scenes: '12' is not a duration");
    assertThat(refused("--schedule", "a.json", "--scenes", "5s")).contains("no --schedule");
  }
}
