package io.holdfast.chaos.judge;

import io.holdfast.chaos.report.RunFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the {@code HealthyClients} of a run saw. It has a file of its own, so that the history and
 * its figures are those of the workloads. All times are on the run's clock.
 *
 * @param terms null if the system promises nothing
 * @param stalls the times in which the harness itself did not run
 */
public record HealthyLog(
    @Nullable Terms terms,
    List<PeerFault> faults,
    List<Lease> leases,
    List<Try> tries,
    List<Span> stalls) {
  static final String FILE = "healthy-clients.json";

  /**
   * The system's promise, as it stood when the run was made.
   *
   * @param voidWhy why it does not apply to this run, or null
   */
  public record Terms(long leastTtlMillis, List<String> faults, @Nullable String voidWhy) {}

  /**
   * A fault of a single peer.
   *
   * @param peer 0 if it hit one after the other
   * @param allReady whether every peer was ready when it began
   */
  public record PeerFault(String nemesis, long startMillis, int peer, boolean allReady) {}

  /**
   * @param held from the grant to the loss, or to the end of the run
   * @param renewed whether its client ever extended it; null in runs of earlier versions
   */
  public record Lease(
      String lock, long ttlMillis, Span held, boolean lost, @Nullable Boolean renewed) {
    /** In an earlier run, only a lease that outlasted its TTL shows a renewal. */
    boolean wasRenewed() {
      return renewed == null ? held.millis() > ttlMillis + ttlMillis / 10 : renewed;
    }

    /** For a lost lease: the time in which no renewal was acknowledged. */
    public Span unrenewed() {
      return new Span(Math.max(held.fromMillis(), held.toMillis() - ttlMillis), held.toMillis());
    }
  }

  /**
   * A try for a free lock.
   *
   * @param error null if it was granted
   */
  public record Try(Span time, @Nullable String error) {}

  public void write(RunFolder folder) throws IOException {
    RunFolder.writeJson(folder.path().resolve(FILE), this);
  }

  /** Empty if the run had no such clients. */
  static Optional<HealthyLog> read(RunFolder folder) throws IOException {
    Path file = folder.path().resolve(FILE);
    return Files.exists(file)
        ? Optional.of(RunFolder.readJson(file, HealthyLog.class))
        : Optional.empty();
  }
}
