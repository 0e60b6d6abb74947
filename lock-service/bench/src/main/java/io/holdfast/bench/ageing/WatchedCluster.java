package io.holdfast.bench.ageing;

import static io.holdfast.bench.worker.LockSystem.MEMBERS;

import io.holdfast.bench.holdfast.Holdfast;
import io.holdfast.bench.scale.PeerLogs;
import io.holdfast.bench.scale.PeerUsage;
import io.holdfast.bench.worker.LockLoad;
import io.holdfast.bench.worker.Measured;
import io.holdfast.bench.worker.Setup;
import io.holdfast.cli.cluster.ChildProcess;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Three peers with the launcher's defaults, whose throughput, elections and pauses are recorded.
 */
final class WatchedCluster implements AutoCloseable {
  private static final int CLIENTS = 64;

  private final Holdfast system;
  private final int[] ignoredLines = new int[MEMBERS];
  private long firstTerm;
  private Measured pairs = Measured.nothing();

  WatchedCluster(Path directory) throws IOException, InterruptedException {
    system =
        Holdfast.start(
            directory,
            Setup.DEFAULT.withSettings("log.level = debug").withJvmOptions("-Xlog:gc"),
            Optional.empty());
  }

  HoldfastClient newClient() {
    return system.clientBuilder().build();
  }

  /** Lets clients acquire and release a lock each. Their first second is not measured. */
  void load(int seconds) throws Exception {
    try (LockLoad load = new LockLoad(system, CLIENTS, CLIENTS, "orders/pairs-", false)) {
      pairs = pairs.plus(load.measure(1, seconds, 0));
    }
    if (pairs.errors() > 0 || pairs.overlaps() > 0) {
      throw new IllegalStateException(
          pairs.overlaps()
              + " grants overlapped, and "
              + pairs.errors()
              + " calls failed: "
              + pairs.firstError());
    }
  }

  /** Discards what was recorded so far. */
  void endWarmUp() throws IOException, InterruptedException {
    pairs = Measured.nothing();
    firstTerm = system.term();
    for (int member = 0; member < MEMBERS; member++) {
      ignoredLines[member] = logLines(member).size();
    }
  }

  long locks() throws InterruptedException {
    return system.metric(0, "holdfast_peer_locks");
  }

  double backgroundCores() {
    return pairs.otherCores();
  }

  Outcome outcome() throws IOException, InterruptedException {
    StringBuilder logs = new StringBuilder();
    long resident = 0;
    for (int member = 0; member < MEMBERS; member++) {
      logLines(member).stream()
          .skip(ignoredLines[member])
          .forEach(line -> logs.append(line).append('\n'));
      resident = Math.max(resident, new PeerUsage(system.process(member)).peakResidentBytes());
    }
    double pause = PeerLogs.longestPauseMillis(logs.toString());
    if (pause == 0) {
      throw new IllegalStateException("the peers logged no garbage collection");
    }
    return new Outcome(
        locks(),
        pairs.perSecond(),
        system.term() - firstTerm,
        pause,
        PeerLogs.longestTurnMillis(logs.toString()),
        resident);
  }

  private List<String> logLines(int member) throws IOException {
    return ChildProcess.logLines(system.process(member).plan().logFile());
  }

  @Override
  public void close() {
    system.close();
  }
}
