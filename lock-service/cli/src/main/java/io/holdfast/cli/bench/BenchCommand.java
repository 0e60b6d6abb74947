package io.holdfast.cli.bench;

import io.holdfast.cli.common.Connection;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.common.Signals;
import io.holdfast.cli.text.Durations;
import io.holdfast.cli.text.InUnits;
import io.holdfast.client.ClientListener;
import io.holdfast.locks.command.Limit;
import io.holdfast.server.storage.DurableFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code holdfast bench}: load, and what it costs. */
@Command(
    name = "bench",
    description = "Benchmark a cluster with acquire/release pairs and verify every grant.",
    footer = {
      "",
      "Each client acquires and releases a lock in a loop. With --rate, pairs"
          + " follow a fixed schedule and latency is measured from the scheduled"
          + " time, which avoids coordinated omission. Ctrl-C stops early and prints"
          + " the results. Every grant is verified: no lock may have two holders, and"
          + " tokens must increase.",
      "",
      "Exit codes: 0 no error and no violation, 1 otherwise, 2 usage.",
      "",
      "Examples:",
      "  holdfast bench --clients 64 --seconds 20            each client its own lock",
      "  holdfast bench --clients 16 --locks 1               all contend for one lock",
      "  holdfast bench --rate 2000 --html bench.html        latency at a given load, with a plot"
    })
public final class BenchCommand implements Callable<Integer> {
  private static final int CONNECTIONS_DEFAULT_MAX = 8;
  private static final int RATE_MAX = 1_000_000;

  @Spec private CommandSpec spec;
  @Mixin private Connection connection;

  @Option(
      names = {"-c", "--clients"},
      paramLabel = "N",
      defaultValue = "16",
      description = "Number of concurrent clients (default: ${DEFAULT-VALUE}).")
  private int clients;

  @Option(
      names = "--connections",
      paramLabel = "N",
      description = "Connections the clients share (default: one each, at most 8).")
  private @Nullable Integer connections;

  @Option(
      names = "--locks",
      paramLabel = "N",
      description = "Locks the clients share (default: one each).")
  private @Nullable Integer locks;

  @Option(
      names = {"-s", "--seconds"},
      converter = InUnits.WholeSeconds.class,
      paramLabel = "SECONDS",
      defaultValue = "10",
      description = "Duration of the measurement (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--warm-up",
      paramLabel = "DURATION",
      defaultValue = "3s",
      description = "Warm-up time before the measurement (default: ${DEFAULT-VALUE}).")
  private Duration warmUp;

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      defaultValue = "10s",
      description = "TTL of the clients' sessions (default: ${DEFAULT-VALUE}).")
  private Duration ttl;

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      defaultValue = "bench/",
      description = "Prefix of the lock names (default: ${DEFAULT-VALUE}).")
  private String prefix;

  @Option(
      names = "--rate",
      paramLabel = "PAIRS",
      description = "Target pairs per second across all clients (default: unlimited).")
  private @Nullable Integer rate;

  @Option(
      names = "--payload",
      paramLabel = "BYTES",
      defaultValue = "0",
      description = "Publish a value of this length on each hold (default: none).")
  private int payload;

  @Option(names = "--json", description = "Print the result as one JSON object.")
  private boolean json;

  @Option(names = "--csv", paramLabel = "FILE", description = "Write per-second results as CSV.")
  private @Nullable Path csv;

  @Option(
      names = "--hdr",
      paramLabel = "FILE",
      description = "Write the latency distribution in HdrHistogram's percentile format.")
  private @Nullable Path hdr;

  @Option(names = "--html", paramLabel = "FILE", description = "Write plots as one HTML page.")
  private @Nullable Path html;

  @Option(names = "--quiet", description = "Do not print per-second progress.")
  private boolean quiet;

  @Override
  public Integer call() throws InterruptedException, IOException {
    Load.Plan plan = plan();
    PrintWriter err = spec.commandLine().getErr();
    if (!quiet) {
      err.printf(
          "%d clients on %d connections, %d locks, %d s after %d ms of warm-up%n",
          clients, plan.connections(), plan.locks(), seconds, warmUp.toMillis());
    }
    Costs costs = new Costs(ClusterCosts.of(connection.admin()), quiet ? null : err);
    ClientListener listener = warningOfOverload(err);
    Load load =
        new Load(
            plan,
            () -> connection.client(ttl).ownerName("holdfast bench").listener(listener).build());
    Signals.on("INT", load::finish); // What was measured until then is still worth printing.
    Load.Outcome outcome = load.run(costs);
    write(new BenchReport(plan, outcome, costs.perPair(outcome.pairs())));
    return outcome.errors() + outcome.violations() == 0 ? ExitCodes.OK : ExitCodes.REFUSED;
  }

  /** Acquires wait at an overloaded peer, so no error would name the cause. */
  private static ClientListener warningOfOverload(PrintWriter err) {
    AtomicBoolean hasWarned = new AtomicBoolean();
    return new ClientListener() {
      @Override
      public void standbyRetries(String lock, String why) {
        if (!hasWarned.getAndSet(true)) {
          err.println("holdfast: warning: " + why);
        }
      }
    };
  }

  private Load.Plan plan() {
    int connectionCount =
        connections == null ? Math.min(clients, CONNECTIONS_DEFAULT_MAX) : connections;
    int lockCount = locks == null ? clients : locks;
    requirePositive("--clients", clients);
    requirePositive("--seconds", seconds);
    if (warmUp.equals(Durations.FOREVER)) {
      throw usage("--warm-up cannot be 'forever'; give a time, such as 3s");
    }
    requirePositive("--connections", connectionCount);
    requirePositive("--locks", lockCount);
    if (rate != null && (rate < 1 || rate > RATE_MAX)) {
      throw usage("--rate must be from 1 to " + RATE_MAX + "; it is " + rate);
    }
    long payloadMax = Limit.VALUE_BYTES.defaultValue();
    if (payload < 0 || payload > payloadMax) {
      throw usage("--payload must be from 0 to " + payloadMax + "; it is " + payload);
    }
    return new Load.Plan(
        clients,
        connectionCount,
        lockCount,
        prefix,
        warmUp,
        Duration.ofSeconds(seconds),
        rate == null ? OptionalDouble.empty() : OptionalDouble.of(rate),
        payload);
  }

  private void write(BenchReport report) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    out.print(json ? report.json() + "\n" : report.text());
    out.flush();
    if (csv != null) {
      DurableFile.writeOutput(csv, report.csv());
    }
    if (hdr != null) {
      ByteArrayOutputStream text = new ByteArrayOutputStream();
      try (PrintStream lines = new PrintStream(text, false, StandardCharsets.UTF_8)) {
        report.outcome().latencyMicros().outputPercentileDistribution(lines, 1e3);
      }
      DurableFile.writeOutput(hdr, text.toString(StandardCharsets.UTF_8));
    }
    if (html != null) {
      DurableFile.writeOutput(html, new BenchPlot(report, origin()).html());
    }
  }

  private BenchPlot.Origin origin() {
    return new BenchPlot.Origin(
        "holdfast bench " + String.join(" ", spec.commandLine().getParseResult().originalArgs()),
        Instant.now().truncatedTo(ChronoUnit.SECONDS).toString(),
        String.join(" ", spec.root().version()),
        Runtime.getRuntime().availableProcessors()
            + " processors, "
            + System.getProperty("os.name")
            + " "
            + System.getProperty("os.version")
            + ", Java "
            + System.getProperty("java.version"));
  }

  /** Reads the peers' costs when counting begins and ends, and prints each second's rate. */
  private static final class Costs implements Load.Progress {
    private final ClusterCosts cluster;
    private final @Nullable PrintWriter err;
    private Optional<ClusterCosts.Spent> before;
    private Optional<ClusterCosts.Spent> after = Optional.empty();

    Costs(ClusterCosts cluster, @Nullable PrintWriter err) throws InterruptedException {
      this.cluster = cluster;
      this.err = err;
      // A peer sets its metrics up for the first reader. That must not fall into the counted time.
      this.before = cluster.spent();
    }

    @Override
    public void second(double pairsPerSecond) {
      if (err != null) {
        err.printf("%8.0f pairs/s%n", pairsPerSecond);
      }
    }

    @Override
    public void countingBegins() throws InterruptedException {
      before = cluster.spent();
    }

    @Override
    public void countingEnds() throws InterruptedException {
      after = cluster.spent();
    }

    Optional<ClusterCosts.PerPair> perPair(long pairs) {
      return cluster.perPair(before, after, pairs);
    }
  }

  private ParameterException usage(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  private void requirePositive(String option, int value) {
    if (value < 1) {
      throw usage(option + " must be 1 or more; it is " + value);
    }
  }
}
