package io.holdfast.chaos.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.cli.cluster.Ports;
import io.holdfast.cli.cluster.RunningJava;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Judges the harness by a service that has one defect at a time, or none. */
@Tag("slow")
class DefectsIT {
  private static final Path SERVICE = Path.of("../defects").toAbsolutePath().normalize();
  private static final String SYSTEM = "--system=" + SERVICE.resolve("defects.json");
  private static final String CORRECT = "none";
  private static final List<String> SHORT = List.of("--time-limit=40s");
  private static final List<String> SHORTER = List.of("--time-limit=20s");
  private static final int RUNS_AT_ONCE = Integer.getInteger("holdfast.defects.runs", 4);

  @TempDir private Path work;

  @BeforeEach
  void needsPython() throws Exception {
    assumeTrue(OtherSystemsIT.succeeds("python3 --version"), "Python 3.10+ (apt install python3)");
  }

  @Test
  void everyDefectOfTheServerIsExpected() throws Exception {
    Process help = new ProcessBuilder("python3", SERVICE + "/server.py", "--help").start();
    String choices = help.inputReader().lines().collect(Collectors.joining()).split("[{}]", 3)[1];

    assertThat(choices.split(","))
        .filteredOn(it -> !it.equals(CORRECT))
        .containsExactlyInAnyOrderElementsOf(
            Arrays.stream(Defect.values()).map(Defect::setting).toList());
  }

  @Test
  void formerHolderThatReleasesOrRenewsIsCaughtWithoutAFault() throws Exception {
    List<RunRecord> runs =
        inParallel(
            List.of(
                () -> withoutFaults(CORRECT),
                () -> withoutFaults(Defect.FORMER_HOLDER_RELEASES.setting()),
                () -> withoutFaults(Defect.REVIVES_ON_RENEWAL.setting())));

    assertThat(runs)
        .extracting(RunRecord::conclusion)
        .as("%s", runs.stream().map(RunRecord::reasons).toList())
        .containsExactly("valid", "invalid", "invalid");
    assertThat(Defect.FORMER_HOLDER_RELEASES.shownBy(runs.get(1))).isPresent();
    assertThat(Defect.REVIVES_ON_RENEWAL.shownBy(runs.get(2))).isPresent();
  }

  /** One server on this machine, which needs no image. */
  private RunRecord withoutFaults(String defect) throws IOException, InterruptedException {
    Path folder = Files.createDirectory(work.resolve(defect));
    int port = Ports.reserve();
    Process server =
        new ProcessBuilder(
                "python3",
                SERVICE + "/server.py",
                "--port=" + port,
                "--data=" + folder,
                "--defect=" + defect)
            .redirectErrorStream(true)
            .start();
    try {
      assertThat(server.inputReader().readLine()).startsWith("ready");
      String output =
          execute(
              new RunCommand(),
              SYSTEM,
              "--endpoints=127.0.0.1:" + port,
              "--workload=former-holders",
              "--client-processes=1",
              "--time-limit=8s",
              "--out=" + folder);
      return onlyRun(folder, output);
    } finally {
      server.destroyForcibly().waitFor();
    }
  }

  @Test
  @Tag("nightly")
  void defaultNightFindsEveryDefectThatNeedsAFault() throws Exception {
    assertFound(Defect::needsFault);
  }

  @Test
  @Tag("nightly")
  void defaultNightFindsEveryOtherDefect() throws Exception {
    assertFound(defect -> !defect.needsFault());
  }

  @Test
  @Tag("nightly")
  void defaultNightPassesTheCorrectServer() throws Exception {
    List<String> groups = groups();
    Path out = reports();
    List<Callable<Row>> nights = new ArrayList<>();
    for (String group : groups) {
      nights.add(() -> control(group, out).printed());
    }
    assertExpected(nights, out);
  }

  /**
   * Runs the descriptor's default night with shorter runs, several at once. A defect's night begins
   * with the group that is most likely to find it, and ends at its first invalid run. If the short
   * runs all miss it, as when no fault hits the primary, that group runs again at its full length.
   */
  private static void assertFound(Predicate<Defect> chosen) throws Exception {
    List<String> groups = groups();
    Path out = reports();
    List<Callable<Row>> nights =
        Arrays.stream(Defect.values())
            .filter(chosen)
            .<Callable<Row>>map(defect -> () -> untilInvalid(defect, groups, out).printed())
            .toList();
    System.out.printf(
        "Groups %s; runs with %s, or %s if the defect needs no fault; %d at once; a defect's night ends at its first invalid run.%n",
        groups, SHORT, SHORTER, RUNS_AT_ONCE);
    assertExpected(nights, out);
  }

  private static List<String> groups() throws Exception {
    assumeTrue(OtherSystemsIT.succeeds("docker info"), "Docker (docker/start-docker.sh)");
    List<String> groups =
        execute(new NightlyCommand(), SYSTEM, "--list")
            .lines()
            .filter(line -> !line.startsWith("not tested"))
            .map(line -> line.split(" ", 2)[0])
            .toList();
    assertThat(groups).contains("crash", "network", "disk", "machine", "clients");
    return groups;
  }

  private static Path reports() throws IOException {
    return Files.createTempDirectory(Files.createDirectories(Path.of("target")), "defects-");
  }

  private static void assertExpected(List<Callable<Row>> nights, Path out) throws Exception {
    System.out.println(
        "| Defect | Verdict | Runs | Last group | Evidence |\n|---|---|---|---|---|");
    List<Row> rows = inParallel(nights);

    assertThat(rows)
        .as("reports in %s", out)
        .isNotEmpty()
        .filteredOn(row -> !row.isExpected())
        .isEmpty();
  }

  private record Row(
      String defect, String verdict, int runs, String group, String evidence, boolean isExpected) {
    Row printed() {
      System.out.printf("| `%s` | %s | %d | %s | %s |%n", defect, verdict, runs, group, evidence);
      return this;
    }
  }

  private static Row untilInvalid(Defect defect, List<String> groups, Path out) throws Exception {
    List<String> order = new ArrayList<>(groups);
    order.sort(Comparator.comparing(group -> !group.equals(defect.firstGroup())));
    order.add(defect.firstGroup());
    int runs = 0;
    for (String group : order) {
      List<String> length =
          ++runs > groups.size() ? List.of() : defect.needsFault() ? SHORT : SHORTER;
      RunRecord run = night(defect.setting(), group, length, out);
      if (run.conclusion().equals("invalid")) {
        Optional<Finding> shown = defect.shownBy(run);
        String evidence = shown.map(Finding::check).orElse("another reason: " + run.reasons());
        return new Row(defect.setting(), "invalid", runs, group, evidence, shown.isPresent());
      }
    }
    return new Row(defect.setting(), "not found", runs, order.get(runs - 1), "", false);
  }

  private static Row control(String group, Path out) throws Exception {
    RunRecord run = night(CORRECT, group, SHORT, out);
    boolean isValid = run.conclusion().equals("valid");
    String evidence =
        isValid
            ? "%d faults, %d operations".formatted(run.faults().size(), run.outcome().operations())
            : run.reasons().toString();
    return new Row(CORRECT, run.conclusion(), 1, group, evidence, isValid);
  }

  /** In a process of its own, because a night's runs write to its standard output. */
  private static RunRecord night(String defect, String group, List<String> length, Path out)
      throws Exception {
    Path folder =
        Files.createDirectories(
            out.resolve(defect + "-" + group + (length.isEmpty() ? "-full" : "")));
    Path log = folder.resolve("night.log");
    List<String> command =
        new ArrayList<>(List.of(RunningJava.program(), "-XX:TieredStopAtLevel=1"));
    command.addAll(
        List.of("-cp", System.getProperty("java.class.path"), ChaosMain.class.getName()));
    command.addAll(List.of("chaos", "nightly", SYSTEM, "--group=" + group, "--out=" + folder));
    command.addAll(List.of("--", "--peer-set=defect=" + defect));
    command.addAll(length);
    Process night =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      night.waitFor();
    } finally {
      night.destroy();
    }
    return onlyRun(folder, Files.readString(log));
  }

  private static RunRecord onlyRun(Path folder, String output) throws IOException {
    List<RunFolder> runs = RunFolder.below(folder);
    assertThat(runs).as("%s", output).hasSize(1);
    return runs.get(0).read();
  }

  private static String execute(Object command, String... arguments) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);
    new CommandLine(command).setOut(writer).setErr(writer).execute(arguments);
    return output.toString();
  }

  private static <T> List<T> inParallel(List<Callable<T>> tasks) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(RUNS_AT_ONCE);
    try {
      List<T> results = new ArrayList<>();
      for (Future<T> result : threads.invokeAll(tasks)) {
        results.add(result.get());
      }
      return results;
    } finally {
      threads.shutdownNow();
    }
  }
}
