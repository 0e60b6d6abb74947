package io.holdfast.chaos.cli;

import io.holdfast.chaos.clients.DriverProcess;
import io.holdfast.chaos.conformance.Conformance;
import io.holdfast.chaos.conformance.Conformance.Effort;
import io.holdfast.chaos.conformance.Conformance.Report;
import io.holdfast.chaos.conformance.Conformance.Result;
import io.holdfast.chaos.conformance.Conformance.Verdict;
import io.holdfast.chaos.holdfast.JavaDriver;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code holdfast chaos conformance}: checks clients against the rules for every client. */
@Command(
    name = "conformance",
    description = "Check a client against the rules of docs/writing-a-client.md, on real peers.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    footer = {
      "",
      "Exit codes: 0 passed, 1 failed, 2 usage, 3 the suite or a driver could not start.",
      "",
      "Example, with the driver of the Python client in a checkout:",
      "  holdfast chaos conformance \\",
      "    --driver 'python3 lock-service/clients/python/tools/driver.py'"
    })
final class ConformanceCommand implements Callable<Integer> {
  /** The suite remembers every call of a scenario. */
  private static final int REPEAT_MAX = 100;

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli sets it.
  private CommandSpec spec;

  @Option(
      names = "--driver",
      paramLabel = "COMMAND",
      description =
          "A shell command that starts a driver; may be repeated. Default: the Java client.")
  private List<String> drivers = List.of();

  @Option(
      names = "--scenario",
      paramLabel = "NAME",
      split = ",",
      description = "Run only these scenarios. Default: all.")
  private List<String> scenarios = Conformance.scenarios();

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "The first seed of the scenario 'random'. Default: ${DEFAULT-VALUE}.")
  private long seed = Effort.QUICK.firstSeed();

  @Option(
      names = "--repeat",
      paramLabel = "N",
      description = "Run N times as many seeds and rounds of wear. Default: ${DEFAULT-VALUE}.")
  private int repeat = Effort.QUICK.repeat();

  @Option(
      names = "--strict",
      description = "Fail if a driver lacks a feature of its version of the protocol.")
  private boolean strict;

  @Option(
      names = "--log",
      paramLabel = "FILE",
      description = "Keep what the drivers write to standard error.")
  private @Nullable Path log;

  @Override
  public Integer call() throws InterruptedException {
    for (String name : scenarios) {
      if (!Conformance.scenarios().contains(name)) {
        throw new ParameterException(
            spec.commandLine(),
            "--scenario %s is unknown; expected some of %s"
                .formatted(name, String.join(", ", Conformance.scenarios())));
      }
    }
    if (repeat < 1 || repeat > REPEAT_MAX) {
      throw new ParameterException(
          spec.commandLine(),
          "--repeat must be from 1 to %s; it is %s".formatted(REPEAT_MAX, repeat));
    }
    List<List<String>> commands =
        drivers.isEmpty()
            ? List.of(JavaDriver.command())
            : drivers.stream().map(DriverProcess::shell).toList();
    try (Conformance suite = Conformance.start()) {
      boolean passed = true;
      for (List<String> command : commands) {
        passed &= print(suite.check(command, scenarios, new Effort(seed, repeat)));
      }
      if (log != null) {
        suite.saveLog(log);
      }
      return passed ? RunExit.VALID : RunExit.INVALID;
    } catch (IOException e) {
      spec.commandLine().getErr().println("holdfast chaos conformance: " + e.getMessage());
      return RunExit.UNKNOWN;
    }
  }

  /** Returns whether the driver passed. */
  private boolean print(Report report) {
    PrintWriter out = spec.commandLine().getOut();
    for (Result result : report.results()) {
      String verdict = result.verdict().name().toLowerCase(Locale.ROOT);
      out.println("%-8s %-23s %s".formatted(verdict, result.scenario(), result.detail()).strip());
    }
    int failed = report.with(Verdict.FAILED).size();
    int skipped = report.with(Verdict.SKIPPED).size();
    out.printf(
        "%s: %s passed, %s failed, %s skipped%n",
        report.driver(), report.with(Verdict.PASSED).size(), failed, skipped);
    out.flush();
    return failed == 0 && !(strict && report.lacksFeature());
  }
}
