package io.holdfast.chaos.cli;

import io.holdfast.chaos.clients.ClientFault;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.report.IndexPage;
import io.holdfast.chaos.report.ResultsPage;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunStatus;
import io.holdfast.chaos.simulation.SimulatedConductor;
import io.holdfast.chaos.system.SystemUnderTest;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.Workloads;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast chaos list}: lists runs, workloads and faults. */
@Command(
    name = "list",
    description = "List stored runs, or the available workloads or faults.",
    mixinStandardHelpOptions = true,
    footer = {"", "Exit codes: 0 listed, 2 usage."})
final class ListCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "WHAT",
      defaultValue = "runs",
      description = "runs, workloads or faults. Default: ${DEFAULT-VALUE}")
  private String what;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      defaultValue = "chaos-runs",
      description = "Directory of the runs. Default: ${DEFAULT-VALUE}")
  private Path out;

  @Option(
      names = "--system",
      paramLabel = "NAME|FILE",
      defaultValue = "holdfast",
      description = "The system whose workloads or faults are listed. Default: ${DEFAULT-VALUE}")
  private String systemName;

  @Option(names = "--markdown", description = "Print the runs as a Markdown page.")
  private boolean markdown;

  @Option(
      names = "--index",
      paramLabel = "FILE",
      description = "Write an HTML index. Its links work if FILE is in the directory of the runs.")
  private @Nullable Path index;

  @Override
  public Integer call() throws IOException {
    PrintWriter print = spec.commandLine().getOut();
    switch (what) {
      case "runs" -> runs(print);
      case "workloads" -> workloads(print);
      case "faults" -> faults(print);
      default ->
          throw new CommandLine.ParameterException(
              spec.commandLine(), "'" + what + "' is unknown; expected runs, workloads or faults");
    }
    print.flush();
    return RunExit.VALID;
  }

  private void runs(PrintWriter print) throws IOException {
    List<IndexPage.Entry> entries = IndexPage.entries(out);
    if (index != null) {
      Files.writeString(index, IndexPage.of(out, "", List.of()), StandardCharsets.UTF_8);
    }
    if (markdown) {
      print.print(ResultsPage.of(entries));
      return;
    }
    if (entries.isEmpty()) {
      print.println("no runs in " + out + "; start one with: holdfast chaos run");
    }
    for (IndexPage.Entry entry : entries) {
      RunRecord record = entry.record();
      RunStatus status = RunStatus.of(record);
      print.printf(
          "%-8s %s  %d operations, %s faults  %s%s%n",
          record.conclusion(),
          record.startedAt(),
          record.outcome().operations(),
          record.recordsFaults() ? record.faults().size() : "unrecorded",
          entry.folder().path(),
          status.explanation().isEmpty() ? "" : "  (" + status.label() + ")");
    }
  }

  private void workloads(PrintWriter print) {
    SystemUnderTest system = Testbeds.system(spec.commandLine(), systemName);
    for (Workload workload : Workloads.with(system.workloads()).all()) {
      if (!system.driver().capabilities().containsAll(workload.needs())) {
        continue;
      }
      String expected = workload.mustHold() ? "" : " (expected to be invalid)";
      print.printf(
          "%-18s %s%s%n",
          workload.name(), workload.description(system.driver().capabilities()), expected);
    }
  }

  private void faults(PrintWriter print) {
    SystemUnderTest system = Testbeds.system(spec.commandLine(), systemName);
    for (Testbed testbed : Testbeds.of(system)) {
      String why =
          testbed
              .unavailableWhy()
              .map(it -> " (unavailable on this machine: " + it + ")")
              .orElse("");
      print.println("--on " + testbed.name() + why);
      for (Nemesis nemesis : testbed.nemeses()) {
        String named = nemesis.onlyByNameWhy().isPresent() ? " (not part of 'all')" : "";
        print.printf("  %-16s %s%s%n", nemesis.name(), nemesis.description(), named);
      }
    }
    print.println("--client-processes, --driver");
    for (ClientFault fault : ClientFault.all()) {
      print.printf("  %-16s %s%n", fault.faultName(), fault.description());
    }
    if (SimulatedConductor.simulates(system)) {
      print.println("--on " + SimulatedConductor.ON);
      print.println("  " + String.join(", ", SimulatedConductor.faults()));
    }
  }
}
