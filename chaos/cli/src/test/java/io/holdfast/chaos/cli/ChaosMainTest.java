package io.holdfast.chaos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ChaosMainTest {
  @Test
  void mistakeIsShortAndHasNoControlCharacters() {
    StringWriter err = new StringWriter();
    CommandLine command = new CommandLine(new ChaosMain()).setErr(new PrintWriter(err));
    String hostile = "a" + Character.toString(0x202E) + Character.toString(0x1B);

    assertThat(ChaosMain.run(command, "chaos", "list", hostile)).isEqualTo(2);
    assertThat(err.toString().lines())
        .containsExactly(
            "'a\\u202e\\u001b' is unknown; expected runs, workloads or faults",
            "See 'holdfast chaos list --help'.");
  }

  @Test
  void mistakeInADescriptorPointsToItsPage(@TempDir Path folder) throws Exception {
    StringWriter err = new StringWriter();
    CommandLine command = new CommandLine(new ChaosMain()).setErr(new PrintWriter(err));
    Path file = Files.writeString(folder.resolve("toy.json"), "{}");

    assertThat(ChaosMain.run(command, "chaos", "run", "--system", file.toString())).isEqualTo(2);
    assertThat(err.toString().lines()).last().isEqualTo("See docs/other-systems.md.");
  }
}
