package io.holdfast.bench.compare;

import io.holdfast.cli.cluster.Folders;
import io.holdfast.cli.cluster.ProcessCpu;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code holdfast compare}: the same work on Holdfast and its peers, in turns. */
@Command(
    name = "holdfast compare",
    mixinStandardHelpOptions = true,
    description = "Measure Holdfast and other lock services with the same load, in turns.",
    footer = {
      "",
      "Outside the part 'zones', every system runs three members (PostgreSQL one or two) and one"
          + " client process on this machine, with the same"
          + " JVM and heap limit. Each round loads one system at a time while the others idle. A client is"
          + " a thread that acquires and releases a lock in a loop. Overlapping grants fail the"
          + " run. The parts 'cold-arrivals', 'arrivals' and 'restart' instead make acquires due at"
          + " a fixed rate, and measure each from its due time.",
      "",
      "Exit codes: 0 done, 1 a system failed or granted a lock twice, 2 usage,"
          + " 3 slower than the baseline, or a target of 'ageing' or 'links' is missed.",
      "",
      "Examples:",
      "  holdfast compare --systems holdfast,zookeeper --rounds 3",
      "  holdfast compare --systems holdfast,postgres-leases,postgres-advisory",
      "  holdfast compare --columns 64x64 --seconds 5 --failovers 5",
      "  holdfast compare --systems holdfast,etcd --parts arrivals,failover,restart",
      "  holdfast compare --systems holdfast --baseline ../last-release --rounds 9",
      "  holdfast compare --parts zones --peers 3,5 --delays 1,10",
      "  holdfast compare --parts burst --systems holdfast,etcd --burst-hosts 500",
      "  holdfast compare --parts links --systems holdfast,etcd --link-kilobits 1000",
      "  holdfast compare --full --out results"
    })
public final class CompareCommand implements Callable<Integer> {
  private static final int EXIT_SLOWER = 3;

  @Spec private CommandSpec spec;
  @Mixin private final SystemOptions systems = new SystemOptions();
  @Mixin private final PlanOptions measures = new PlanOptions();
  @Mixin private final FileOptions files = new FileOptions();

  @Option(
      names = "--record",
      paramLabel = "DIR",
      description = {
        "Measure nothing, but write a short history of each lock service to this folder,",
        "for 'holdfast check'."
      })
  private @Nullable Path record;

  /** Runs the command. */
  public static void main(String[] arguments) {
    System.setProperty("holdfast.systems", String.join(", ", Contender.ids()));
    System.setProperty("holdfast.parts", Part.ids());
    CommandLine commandLine = new CommandLine(new CompareCommand());
    commandLine.setExecutionExceptionHandler(
        (failure, command, parsed) -> {
          command.getErr().println("holdfast: " + failure.getMessage());
          return 1;
        });
    System.exit(commandLine.execute(arguments));
  }

  @Override
  public Integer call() throws IOException {
    if (!ProcessCpu.isKnown()) {
      throw new IOException("CPU time is read from /proc, which this system does not have");
    }
    Plan plan = plan();
    if (plan.parts().contains(Part.LINKS) && !System.getProperty("user.name").equals("root")) {
      throw check().refusal("the part links needs root for its network namespaces");
    }
    Results results = new Results();
    List<Contender> contenders = systems.available(results, check());
    Programs programs = systems.programs();
    Path directory = Files.createTempDirectory(files.dataRoot(), "holdfast-compare-");
    if (record != null) {
      return record(contenders, programs, directory, Files.createDirectories(record));
    }
    PrintWriter err = spec.commandLine().getErr();
    Turns turns = new Turns(plan.timing(), programs, directory, results, err);
    Thread cleaning = new Thread(() -> clean(turns, directory));
    Runtime.getRuntime().addShutdownHook(cleaning);
    Machine machine = Machine.examine(directory);
    err.println(machine);
    results.failures().forEach((system, why) -> err.println(system + ": " + why));
    Report report = new Report(results, machine, commandText(), contenders, plan);
    Schedule schedule = new Schedule(plan, contenders, turns, results);
    for (Part part : plan.parts()) {
      schedule.run(part);
      files.save(report);
    }
    spec.commandLine().getOut().print(report.text());
    spec.commandLine().getOut().flush();
    if (!turns.isClean()) {
      return 1;
    }
    return report.losses().isEmpty() && report.misses().isEmpty() ? 0 : EXIT_SLOWER;
  }

  Plan plan() {
    return measures.plan(systems, check());
  }

  private OptionCheck check() {
    return new OptionCheck(spec.commandLine());
  }

  /** One system after the other, so that none disturbs another. */
  private int record(List<Contender> contenders, Programs programs, Path directory, Path target)
      throws IOException {
    PrintWriter lines = spec.commandLine().getOut();
    try {
      for (Contender contender : contenders) {

        Path file = target.resolve(contender.id() + ".jsonl");
        Path data = directory.resolve(contender.id());
        try (WorkerProcess worker = WorkerProcess.start(contender, programs, data)) {
          worker.awaitReady();
          worker.record("orders/42", file);
          lines.println(worker.version() + ": " + file);
          lines.flush();
        }
      }
    } finally {
      Folders.delete(directory);
    }
    return 0;
  }

  /** Runs at the end of this process, however it ends. */
  private void clean(Turns turns, Path directory) {
    turns.close();
    try {
      files.keepLogs(directory);
    } catch (IOException e) {
      System.err.println("the logs could not be copied: " + e);
    }
    try {
      Folders.delete(directory);
    } catch (IOException e) {
      System.err.println(directory + " could not be deleted: " + e);
    }
  }

  /** Absolute paths are cut to their last name, because reports are published. */
  private String commandText() {
    List<String> words = new ArrayList<>(List.of("holdfast compare"));
    for (String word : spec.commandLine().getParseResult().originalArgs()) {
      words.add(word.replaceFirst("^(--[a-z]+=)?/(.*/)?(?=[^/])", "$1"));
    }
    return String.join(" ", words);
  }
}
