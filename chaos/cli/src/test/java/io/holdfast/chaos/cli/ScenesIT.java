package io.holdfast.chaos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Planted bugs that show only at a change of leader or right after a restart, on real peers. */
@Tag("slow")
@Tag("nightly")
class ScenesIT {
  @TempDir private Path runs;

  @ParameterizedTest
  @CsvSource({
    "M10, partition, --scenes=20s, /newest-",
    "M11, partition, --scenes=20s, fault-scenes is invalid",
    "L02, partition, --scenes=20s, /kept: renewal after the end of the hold",
    "M17, kill, --peer-set=snapshot.log-entries=100, states differ at log index"
  })
  void bugIsFound(String bug, String fault, String option, String finding) {
    StringWriter said = new StringWriter();
    PrintWriter writer = new PrintWriter(said, true);

    int exit =
        new CommandLine(new RunCommand())
            .setOut(writer)
            .setErr(writer)
            .execute(
                "--bug=" + bug,
                "--faults=" + fault,
                "--shapes=spaced",
                "--time-limit=40s",
                "--seed=1",
                "--out=" + runs,
                option);

    assertThat(said.toString()).contains(finding);
    assertThat(exit).isEqualTo(RunExit.INVALID);
  }
}
