package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cli.ChaosMain;
import io.holdfast.checker.cli.CheckCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.util.DefaultLocale;
import picocli.CommandLine;

/**
 * The command reference is the commands' own help. Only this module sees all three programs; the
 * package gives access to {@link Main#commandLine}.
 */
class CommandReferenceTest {
  private static final Path PAGE = Path.of("generated/cli.md");

  private static final String INTRODUCTION =
      """
      # Command line

      The commands and their options, as `./holdfast COMMAND --help` prints them. A checkout also has
      [`compare` and `jmh`](../../lock-service/bench/README.md), and [`mutate`](../internals/simulator.md).

      A length of time is one or more whole numbers with units: `500ms`, `90s`, `1h30m`, `1d`, `2w`. Case and spaces do not matter, and
      units may be spelled out, as in `15min` or `'2 days'`. `0`, `hourly`, `daily` and `weekly` are lengths too. An option with a unit of
      its own, such as `--seconds`, also takes a plain number. A [period](../periods.md) cannot be `1M`, which might mean a month.

      [`check`](#check), [`chaos`](#chaos) and [`simulate`](#simulate) have their own exit codes. The others use these:

      | Exit code | Means |
      |---|---|
      | 0 | done |
      | 1 | a definite no: refused, busy, not the holder |
      | 2 | the command line or the configuration is wrong; nothing was sent |
      | 3 | the outcome is unknown: it may have taken effect |
      | 4 | no peer could be reached, or there is no leader; nothing took effect |
      | 65 | the peer's stored data is damaged |
      | 75 | `lock`: the command was skipped; `--skip-exit-code` chooses another code |
      | 76 | `lock`: the lease was lost while the command ran |
      | 126, 127 | `lock`: the command could not be started |
      """;

  private final StringBuilder page = new StringBuilder(INTRODUCTION);

  @Test
  @Timeout(120)
  @DefaultLocale("en") // picocli sorts options by the locale's upper case.
  void thePageIsCurrent() throws IOException, InterruptedException {
    appendSubcommands("##", Main.commandLine());
    append("## check", helpOfTheChecker());
    appendSubcommands("##", new CommandLine(ChaosMain.class));

    if (Boolean.getBoolean("holdfast.docs.write")) {
      Files.writeString(PAGE, page);
    }
    assertThat(Files.readString(PAGE))
        .as("docs/generated/cli.md is out of date; rewrite it with -Dholdfast.docs.write=true")
        .isEqualTo(page.toString());
  }

  private void appendSubcommands(String heading, CommandLine parent) {
    parent
        .getSubcommands()
        .forEach(
            (name, command) -> {
              if (!name.equals("help")) {
                String title = heading + " " + name;
                command.setUsageHelpWidth(100);
                append(title, command.getUsageMessage(CommandLine.Help.Ansi.OFF));
                appendSubcommands("#" + title, command);
              }
            });
  }

  private void append(String title, String help) {
    page.append("\n%s\n\n```\n%s```\n".formatted(title, help.replaceAll("(?m) +$", "")));
  }

  /** Its only public entry point exits the JVM. */
  private static String helpOfTheChecker() throws IOException, InterruptedException {
    Process checker =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Duser.language=en",
                "-cp",
                System.getProperty("java.class.path"),
                CheckCommand.class.getName(),
                "--help")
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String help = new String(checker.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(checker.waitFor()).isZero();
    return help;
  }
}
