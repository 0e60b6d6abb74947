package io.holdfast.cli;

import io.holdfast.cli.admin.EndSessionsCommand;
import io.holdfast.cli.admin.ForceReleaseCommand;
import io.holdfast.cli.admin.ForgetCommand;
import io.holdfast.cli.admin.HistoryCommand;
import io.holdfast.cli.admin.InitCommand;
import io.holdfast.cli.admin.JobsCommand;
import io.holdfast.cli.admin.ListCommands;
import io.holdfast.cli.admin.MemberCommand;
import io.holdfast.cli.admin.RepairJobCommand;
import io.holdfast.cli.admin.ResetJobCommand;
import io.holdfast.cli.admin.ResizeCommand;
import io.holdfast.cli.admin.RetireJobsCommand;
import io.holdfast.cli.admin.SnapshotCommand;
import io.holdfast.cli.admin.StatusCommand;
import io.holdfast.cli.admin.TopCommand;
import io.holdfast.cli.admin.WatchCommand;
import io.holdfast.cli.bench.BenchCommand;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.common.StopSignals;
import io.holdfast.cli.http.Problem;
import io.holdfast.cli.job.LockCommand;
import io.holdfast.cli.job.OnceCommand;
import io.holdfast.cli.lease.AcquireCommand;
import io.holdfast.cli.lease.ReleaseCommand;
import io.holdfast.cli.lease.RenewCommand;
import io.holdfast.cli.lease.WithdrawCommand;
import io.holdfast.cli.peer.DemoCommand;
import io.holdfast.cli.peer.DevCommand;
import io.holdfast.cli.peer.PodCommand;
import io.holdfast.cli.peer.ServerCommand;
import io.holdfast.cli.text.Durations;
import io.holdfast.cli.text.MaskingWriter;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.server.Version;
import io.holdfast.server.config.ConfigException;
import io.holdfast.server.config.LogFormat;
import io.holdfast.server.config.LogLevel;
import io.holdfast.server.log.Logging;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.ParseResult;

/** The {@code holdfast} command. */
@Command(
    name = "holdfast",
    description = "A distributed lock and lease service with fencing tokens.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      DemoCommand.class,
      DevCommand.class,
      ServerCommand.class,
      InitCommand.class,
      PodCommand.class,
      LockCommand.class,
      OnceCommand.class,
      AcquireCommand.class,
      ReleaseCommand.class,
      RenewCommand.class,
      WithdrawCommand.class,
      StatusCommand.class,
      TopCommand.class,
      ListCommands.Locks.class,
      ListCommands.Sessions.class,
      HistoryCommand.class,
      JobsCommand.class,
      WatchCommand.class,
      ForceReleaseCommand.class,
      EndSessionsCommand.class,
      ForgetCommand.class,
      RepairJobCommand.class,
      ResetJobCommand.class,
      RetireJobsCommand.class,
      ResizeCommand.class,
      MemberCommand.class,
      SnapshotCommand.class,
      BenchCommand.class,
      AutoComplete.GenerateCompletion.class,
      CommandLine.HelpCommand.class
    },
    footer = {
      "",
      "Other commands, each with its own --help: 'check' checks recorded"
          + " histories for linearizability; 'simulate' and 'chaos' run"
          + " fault-injection tests. In a source checkout, 'compare' and 'jmh' run"
          + " benchmarks, and 'mutate' runs mutation tests.",
      "'prepare' makes the class archives that shorten every start.",
      "Exit codes: 0 done, 1 refused, 2 usage, 3 outcome unknown, 4 service unavailable."
    })
public final class Main {
  private static final String OUR_PACKAGE = "io.holdfast.";
  private static final List<String> PEER_COMMANDS = List.of("server", "pod");

  /** They use storage code, whose warnings Logback would by default print among their output. */
  private static final Set<String> STORAGE_COMMANDS = Set.of("snapshot", "bench");

  /** A script must not go on to its next step if a signal has kept these from their work. */
  private static final Set<String> LOCKING_COMMANDS = Set.of("lock", "once", "acquire");

  private static final String UNREADABLE = Character.toString(0xFFFD);

  private Main() {}

  public static void main(String[] arguments) {
    Locale.setDefault(Locale.ROOT); // else some languages' digits, which scripts cannot read
    if (arguments.length > 0 && PEER_COMMANDS.contains(arguments[0])) {
      PeerJvm.configure();
    } else {
      // The default needs a helper program of the JDK, which refuses this JVM after an update of
      // Java. A peer keeps it, because after a fork each page of its large heap faults once.
      System.getProperties().putIfAbsent("jdk.lang.Process.launchMechanism", "FORK");
    }
    if (arguments.length > 0 && LOCKING_COMMANDS.contains(arguments[0])) {
      StopSignals.install();
    }
    if (arguments.length > 0 && STORAGE_COMMANDS.contains(arguments[0])) {
      Logging.configure(LogFormat.TEXT, LogLevel.INFO, arguments[0]);
    }
    boolean withParent = arguments.length == 4 && arguments[3].equals("--stop-with-parent");
    boolean asService =
        (arguments.length == 3 || withParent)
            && arguments[0].equals("server")
            && arguments[1].equals("--config")
            && !arguments[2].startsWith("-");
    System.exit(asService ? runPeer(Path.of(arguments[2]), withParent) : run(arguments));
  }

  /**
   * As {@link #run} does, without the library for command lines, which takes a fifth of a second.
   */
  private static int runPeer(Path configuration, boolean stopWithParent) {
    try {
      return ServerCommand.run(configuration, List.of(), stopWithParent);
    } catch (Exception failure) {
      return Failures.tell(failure, new PrintWriter(System.err, true, StandardCharsets.UTF_8));
    }
  }

  /** Runs a command by itself: to describe all of them takes longer than most of them run. */
  static int run(String... arguments) {
    // Else the library looks for Groovy in every jar, which takes a seventh of a short command.
    System.setProperty("picocli.disable.closures", "true");
    // Else it loads these types to convert to them, which no option needs.
    System.setProperty("picocli.converters.excludes", "java.(sql|time).*");
    if (arguments.length > 0) {
      for (Class<?> command : Main.class.getAnnotation(Command.class).subcommands()) {
        String name = command.getAnnotation(Command.class).name();
        // The commands of the library itself, such as 'help', speak about all others.
        if (name.equals(arguments[0]) && command.getName().startsWith(OUR_PACKAGE)) {
          CommandLine alone = prepared(new CommandLine(command));
          alone.getCommandSpec().mixinStandardHelpOptions(true);
          return alone
              .setCommandName("holdfast " + name)
              .execute(Arrays.copyOfRange(arguments, 1, arguments.length));
        }
      }
    }
    return commandLine().execute(arguments);
  }

  public static CommandLine commandLine() {
    CommandLine commandLine = prepared(new CommandLine(new Main()));
    for (CommandLine sub : commandLine.getSubcommands().values()) {
      sub.getCommandSpec().mixinStandardHelpOptions(true);
    }
    return commandLine;
  }

  private static CommandLine prepared(CommandLine commandLine) {
    giveVersion(commandLine);
    return commandLine
        .setExpandAtFiles(false) // '@name' may be a lock, or an argument for a job.
        .setExecutionStrategy(Main::runIfReadable)
        .registerConverter(Duration.class, new Durations())
        .setExecutionExceptionHandler(new Failures())
        .setParameterExceptionHandler(new Mistakes())
        .setUsageHelpAutoWidth(true);
  }

  /** Java replaces bytes that it cannot read. That would be another lock, or another file. */
  private static int runIfReadable(ParseResult parsed) {
    for (String argument : parsed.originalArgs()) {
      if (argument.contains(UNREADABLE)) {
        throw new CommandLine.ParameterException(
            parsed.commandSpec().commandLine(),
            "'"
                + argument
                + "' is not valid text in this locale; encode it as UTF-8 and set LC_ALL to"
                + " a UTF-8 locale from 'locale -a'");
      }
    }
    Integer helped = CommandLine.executeHelpRequest(parsed);
    if (helped != null) {
      if (parsed.asCommandLineList().stream().anyMatch(CommandLine::isVersionHelpRequested)) {
        // Scripts compare the whole of standard output with a version.
        parsed.commandSpec().commandLine().getErr().println(Version.details());
      }
      return helped;
    }
    maskOutput(parsed.asCommandLineList());
    return new CommandLine.RunLast().execute(parsed);
  }

  /** {@code top} masks its own text, because it clears the screen with control characters. */
  private static void maskOutput(List<CommandLine> path) {
    CommandLine command = path.get(path.size() - 1);
    command.setErr(MaskingWriter.around(command.getErr()));
    if (!(command.getCommand() instanceof TopCommand)) {
      command.setOut(MaskingWriter.around(command.getOut()));
    }
  }

  private static void giveVersion(CommandLine command) {
    command.getCommandSpec().versionProvider(new ProgramVersion());
    command.getSubcommands().values().forEach(Main::giveVersion);
  }

  /** Reads the version only when it is asked for. */
  static final class ProgramVersion implements CommandLine.IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {"holdfast " + Version.current()};
    }
  }

  /** Turns an exception into one sentence and an exit code. */
  private static final class Failures implements IExecutionExceptionHandler {
    @Override
    public int handleExecutionException(
        Exception failure, CommandLine commandLine, ParseResult parsed) {
      return tell(failure, commandLine.getErr());
    }

    private static int tell(Exception failure, PrintWriter err) {
      if (failure instanceof ConfigException) {
        Logging.printLast(() -> err.println(failure.getMessage()));
        return ExitCodes.USAGE;
      }
      Logging.printLast(() -> err.println("holdfast: " + failure.getMessage()));
      if (failure instanceof Problem problem) {
        return switch (problem.kind()) {
          case REFUSED -> ExitCodes.REFUSED;
          case OUTCOME_UNKNOWN -> ExitCodes.OUTCOME_UNKNOWN;
          case UNAVAILABLE -> ExitCodes.UNAVAILABLE;
        };
      }
      if (failure instanceof StorageException refused && refused.damage().isPresent()) {
        return ExitCodes.DATA_DAMAGED;
      }
      return ExitCodes.ofClient(failure);
    }
  }
}
