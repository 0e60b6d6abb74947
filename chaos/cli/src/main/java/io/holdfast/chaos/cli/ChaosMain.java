package io.holdfast.chaos.cli;

import io.holdfast.cli.text.MaskingWriter;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Entry point of the commands that attack a cluster; the launcher picks this jar for them. */
@Command(
    name = "holdfast",
    description = "Injects faults into a cluster and checks its clients' history.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {ChaosCommand.class, SimulateCommand.class})
public final class ChaosMain {
  ChaosMain() {}

  /**
   * Runs one command and ends the process with its exit code.
   *
   * @param args the command and its options
   */
  public static void main(String[] args) {
    // An unexpected throwable is no verdict, and picocli's or the JVM's 1 would mean "invalid".
    int code = RunExit.UNKNOWN;
    try {
      code = run(new CommandLine(new ChaosMain()), args);
    } catch (Error e) {
      System.err.println("holdfast: unexpected error, no verdict");
      e.printStackTrace(System.err);
    } finally {
      System.exit(code);
    }
  }

  static int run(CommandLine command, String... args) {
    return command
        .setOut(MaskingWriter.around(command.getOut()))
        .setErr(MaskingWriter.aroundProgress(command.getErr()))
        .setParameterExceptionHandler((mistake, given) -> explain(mistake))
        .setExitCodeExceptionMapper(RunExit::of)
        .execute(args);
  }

  /** Prints the mistake without the long usage text, which would push it off the screen. */
  private static int explain(CommandLine.ParameterException mistake) {
    CommandLine command = mistake.getCommandLine();
    command.getErr().println(mistake.getMessage());
    CommandLine.UnmatchedArgumentException.printSuggestions(mistake, command.getErr());
    String help = "'" + command.getCommandSpec().qualifiedName() + " --help'";
    command
        .getErr()
        .println(
            "See "
                + (mistake instanceof Testbeds.BadDescriptor ? "docs/other-systems.md" : help)
                + ".");
    return RunExit.USAGE;
  }
}
