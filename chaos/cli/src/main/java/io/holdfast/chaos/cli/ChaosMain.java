package io.holdfast.chaos.cli;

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
  private ChaosMain() {}

  /**
   * Runs one command and ends the process with its exit code.
   *
   * @param args the command and its options
   */
  public static void main(String[] args) {
    // An unexpected throwable is no verdict, and picocli's or the JVM's 1 would mean "invalid".
    int code = RunExit.UNKNOWN;
    try {
      code =
          new CommandLine(new ChaosMain())
              .setParameterExceptionHandler((mistake, given) -> explain(mistake))
              .setExitCodeExceptionMapper(
                  e ->
                      e instanceof CommandLine.ParameterException ? RunExit.USAGE : RunExit.UNKNOWN)
              .execute(args);
    } catch (Error e) {
      System.err.println("holdfast: unexpected error, no verdict");
      e.printStackTrace(System.err);
    } finally {
      System.exit(code);
    }
  }

  /** Prints the mistake without the long usage text, which would push it off the screen. */
  private static int explain(CommandLine.ParameterException mistake) {
    CommandLine command = mistake.getCommandLine();
    command.getErr().println(mistake.getMessage());
    CommandLine.UnmatchedArgumentException.printSuggestions(mistake, command.getErr());
    command.getErr().println("See '" + command.getCommandSpec().qualifiedName() + " --help'.");
    return RunExit.USAGE;
  }
}
