package io.holdfast.bench.links;

import io.holdfast.cli.cluster.ClusterSecrets;
import io.holdfast.cli.cluster.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Started by {@code lock-service/bench/links}. This module's README has the method. */
@Command(
    name = "links",
    showDefaultValues = true,
    description =
        "Lets a follower catch up over slow links, from the log and from a snapshot. Exits with 3 if one of Holdfast stays behind, or receives more than 1.3 times the data. The time is only reported.")
public final class LinkBench implements Callable<Integer> {
  private static final double RATIO_MAX = 1.3;

  /** For a member to notice a cut or to finish a snapshot, and for copies in flight to arrive. */
  private static final long SETTLE_MILLIS = 2_000;

  private final Path checkout = Path.of(System.getProperty("holdfast.checkout", "."));

  @Parameters(
      paramLabel = "DIRECTORY",
      showDefaultValue = CommandLine.Help.Visibility.NEVER,
      description = "A new directory for the members' data and logs.")
  private Path directory = Path.of("");

  @Option(names = "--launcher", description = "The launcher of the build to measure.")
  private Path launcher = checkout.resolve("holdfast");

  @Option(names = "--etcd", description = "Measure the etcd on the path instead.")
  private boolean etcd;

  @Option(
      names = "--secured",
      description =
          "Give Holdfast TLS on both ports and principals, as holdfast-cluster generates them.")
  private boolean secured;

  @Option(names = "--kilobits", split = ",", description = "The rates, per second.")
  private List<Integer> rates = List.of(1_000, 10_000, 100_000);

  @Option(names = "--delays", split = ",", description = "The delays each way, in milliseconds.")
  private List<Integer> delays = List.of(1, 50, 200);

  private Optional<ClusterSecrets> secrets = Optional.empty();
  private boolean missed;

  /** One catch-up, beside a plain copy of its data over the same link. */
  private record CatchUp(
      boolean ended, double seconds, long bytes, long dataBytes, double copySeconds) {
    String cell(int electionMillis) {
      double goal = RATIO_MAX * copySeconds + 2 * (2 * electionMillis) / 1e3;
      return String.format(
          Locale.ROOT,
          "%.1f MB | %.2f | %s%.1f / %.1f / %.1f",
          dataBytes / 1e6,
          (double) bytes / dataBytes,
          ended ? "" : "over ",
          seconds,
          copySeconds,
          goal);
    }
  }

  private LinkBench() {}

  public static void main(String[] arguments) {
    CommandLine line = new CommandLine(new LinkBench());
    line.getCommandSpec()
        .addOption(CommandLine.Model.OptionSpec.builder("--help").usageHelp(true).build());
    System.exit(line.execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (ProcessHandle.current().pid() != 1) {
      return refuse("start this with lock-service/bench/links, which isolates its network");
    }
    if (Files.exists(directory)) {
      return refuse(directory + " exists; name a new directory");
    }
    if (rates.stream().anyMatch(it -> it < 1) || delays.stream().anyMatch(it -> it < 0)) {
      return refuse("--kilobits must be at least 1, and --delays at least 0");
    }
    if (secured && etcd) {
      return refuse("--secured cannot be combined with --etcd");
    }
    Link link = new Link(checkout);
    if (secured) {
      List<String> hosts =
          IntStream.rangeClosed(1, LinkedCluster.FAR).mapToObj(LinkedCluster::clientHost).toList();
      secrets = Optional.of(ClusterSecrets.generate(directory, hosts));
      System.out.println("Secured: TLS on both ports, and principals.\n");
    }
    System.out.println(
        "| kbit/s | ms | Log | Bytes / data | Seconds / copy / goal | Snapshot | Bytes / data | Seconds / copy / goal |");
    System.out.println("|--:".repeat(8) + "|");
    try {
      for (int rate : rates) {
        for (int delay : delays) {
          measure(link, rate, delay);
        }
      }
    } finally {
      Folders.delete(directory.resolve("secrets"));
    }
    return missed && !etcd ? 3 : 0;
  }

  private void measure(Link link, int kilobits, int delayMillis)
      throws IOException, InterruptedException {
    int electionMillis =
        delayMillis > 100 ? 6 * delayMillis : etcd ? 1_000 : 300; // As operations.md advises.
    // Four seconds of the link, and 16 MB at most.
    int entries =
        (int) Math.max(1, Math.min(500L * kilobits, 16_000_000) / LinkedCluster.ENTRY_BYTES);
    try (LinkedCluster cluster =
        etcd ? new LinkedEtcd() : new LinkedHoldfast(launcher, entries, secrets)) {
      cluster.start(
          directory.toAbsolutePath().resolve(kilobits + "-" + delayMillis), electionMillis);
      Thread.sleep(SETTLE_MILLIS);
      link.shape(kilobits, delayMillis);
      link.cut();
      for (int entry = 0; entry < entries; entry++) {
        cluster.writeEntry();
      }
      CatchUp log = catchUp(link, cluster, (long) entries * LinkedCluster.ENTRY_BYTES, false);
      link.cut();
      CatchUp snapshot = catchUp(link, cluster, cluster.outrunLog(), true);
      link.unshape();
      System.out.printf(
          Locale.ROOT,
          "| %,d | %d | %s | %s |%n",
          kilobits,
          delayMillis,
          log.cell(electionMillis),
          snapshot.cell(electionMillis));
    }
  }

  private CatchUp catchUp(Link link, LinkedCluster cluster, long dataBytes, boolean bySnapshot)
      throws IOException, InterruptedException {
    double copySeconds = link.copySeconds(dataBytes);
    Thread.sleep(Math.max(0, SETTLE_MILLIS - (long) (1_000 * copySeconds)));
    long goal = cluster.appliedIndex(1);
    long before = link.deliveredBytes();
    link.restore();
    long begun = System.nanoTime();
    boolean ended = false;
    double seconds = 0;
    while (!ended && seconds < 20 + 2 * copySeconds) {
      Thread.sleep(50);
      ended = cluster.appliedIndex(LinkedCluster.FAR) >= goal;
      seconds = (System.nanoTime() - begun) / 1e9;
    }
    Thread.sleep(SETTLE_MILLIS);
    long bytes = link.deliveredBytes() - before;
    if (ended && cluster.hasReceivedSnapshot() != bySnapshot) {
      throw new IllegalStateException(
          "the follower did not catch up from " + (bySnapshot ? "a snapshot" : "the log"));
    }
    missed |= !ended || bytes > RATIO_MAX * dataBytes;
    return new CatchUp(ended, seconds, bytes, dataBytes, copySeconds);
  }

  private static int refuse(String problem) {
    System.err.println(problem);
    return 2;
  }
}
