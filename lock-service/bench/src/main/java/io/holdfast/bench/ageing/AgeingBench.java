package io.holdfast.bench.ageing;

import io.holdfast.client.HoldfastClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Compares an aged cluster with a new one. This module's README has the method. */
@Command(
    name = "AgeingBench",
    showDefaultValues = true,
    description =
        "Compares three peers whose state is full of free locks with three new, warm ones. Exits with 3 if the aged ones miss a target.")
public final class AgeingBench implements Callable<Integer> {
  private static final int SLICE_SECONDS = 4;
  private static final int BATCHES_PER_ROUND = 20;

  /** Far more names than a follower lags behind. */
  private static final int EVICTED_MIN = 50_000;

  @Parameters(
      paramLabel = "DIRECTORY",
      showDefaultValue = CommandLine.Help.Visibility.NEVER,
      description = "A new directory for the peers' data and logs.")
  private Path directory = Path.of("");

  @Option(names = "--launcher", description = "The launcher of the build to measure.")
  private Path launcher = Path.of("./holdfast");

  @Option(names = "--warm-up-seconds", description = "The load on each cluster before the rounds.")
  private int warmUpSeconds = 25;

  @Option(
      names = "--rounds",
      description = "Each brings 100,000 new names, and loads both clusters.")
  private int rounds = 8;

  private AgeingBench() {}

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new AgeingBench()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    if (Files.exists(directory)) {
      return refuse(directory + " exists; name a new directory");
    }
    if (!Files.isExecutable(launcher)) {
      return refuse(launcher + " is not executable; run this in a checkout, or set --launcher");
    }
    if (rounds < 1 || warmUpSeconds < 0) {
      return refuse("--rounds must be at least 1, and --warm-up-seconds at least 0");
    }
    System.setProperty("holdfast.launcher", launcher.toAbsolutePath().toString());
    try (WatchedCluster fresh = new WatchedCluster(directory.toAbsolutePath().resolve("new"));
        WatchedCluster aged = new WatchedCluster(directory.toAbsolutePath().resolve("aged"));
        HoldfastClient client = aged.newClient()) {
      Batches batches = new Batches(client);
      measure(fresh, aged, batches);
      System.out.printf(
          Locale.ROOT,
          "%,d names; Java %s; background cores: %.2f (new), %.2f (aged)%n%n",
          batches.names(),
          Runtime.version(),
          fresh.backgroundCores(),
          aged.backgroundCores());
      return report(fresh.outcome(), aged.outcome());
    }
  }

  private void measure(WatchedCluster fresh, WatchedCluster aged, Batches batches)
      throws Exception {
    System.err.println("filling the state until it evicts");
    try (HoldfastClient client = fresh.newClient()) {
      while (batches.names() - aged.locks() < EVICTED_MIN) {
        batches.run();
        new Batches(client).run(); // Always the same names: as much work for the JIT, but no age.
      }
    }
    System.err.println("warming up");
    aged.load(warmUpSeconds);
    fresh.load(warmUpSeconds);
    aged.endWarmUp();
    fresh.endWarmUp();
    for (int round = 1; round <= rounds; round++) {
      System.err.println("round " + round + " of " + rounds);
      for (int batch = 0; batch < BATCHES_PER_ROUND; batch++) {
        batches.run();
      }
      aged.load(
          SLICE_SECONDS); // First, so that the batches' aftermath cannot slow the new cluster.
      fresh.load(SLICE_SECONDS);
    }
  }

  private static int report(Outcome fresh, Outcome aged) {
    System.out.println(String.join("\n", Outcome.HEADER, fresh.row("new"), aged.row("aged")));
    System.out.printf(Locale.ROOT, "%naged / new: %.2f%n", aged.ratioTo(fresh));
    List<String> misses = aged.missesBeside(fresh);
    misses.forEach(miss -> System.out.println("the aged cluster had " + miss));
    return misses.isEmpty() ? 0 : 3;
  }

  private static int refuse(String problem) {
    System.err.println(problem);
    return 2;
  }
}
