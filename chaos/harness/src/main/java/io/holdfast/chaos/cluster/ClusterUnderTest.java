package io.holdfast.chaos.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A cluster that faults can hurt. Its places are numbered from 1 and keep their addresses, even if
 * a new peer replaces the old one. Each peer is changed by one thread at a time, and any thread may
 * ask for its state; {@link #close} must clean up whatever state it finds.
 */
public interface ClusterUnderTest extends AutoCloseable {
  /** Where the peers run: {@code processes}, {@code containers}, {@code hosts}. */
  String kind();

  /** Numbers of all peers, ascending. */
  List<Integer> peers();

  /** {@code host:port} at which a client on this machine reaches the peer; never changes. */
  String clientAddress(int peer);

  /** Where clients reach all peers. */
  default List<String> clientAddresses() {
    return peers().stream().map(this::clientAddress).toList();
  }

  /** Starts every peer, and waits until each serves. */
  void startAll(Duration patience) throws IOException, InterruptedException;

  /** Starts a peer that does not run, without waiting for it. */
  void start(int peer) throws IOException, InterruptedException;

  /** Ends a peer at once, as a crash of its process does (SIGKILL), and waits until it is gone. */
  void kill(int peer) throws IOException, InterruptedException;

  /** Pauses a peer's process (SIGSTOP or the freezer). */
  void pause(int peer) throws IOException, InterruptedException;

  /** Lets a paused peer go on. */
  void resume(int peer) throws IOException, InterruptedException;

  /** Asks a peer to stop as an operator does (SIGTERM) and waits until it has. */
  void stop(int peer) throws IOException, InterruptedException;

  /** The state of a peer's process, as the operating system reports it. */
  Condition condition(int peer);

  /** The state of a peer's process. */
  enum Condition {
    /** Runs. */
    RUNNING,
    /** Stopped by a signal or frozen. */
    PAUSED,
    /** Does not run. */
    DOWN
  }

  /**
   * From now on, reports each server process that ends without a {@link #kill} or {@link #stop},
   * also if a supervisor replaces it. Called once, when the peers are ready.
   *
   * @param listener called from any thread
   * @return why this cluster cannot; then a run notices only a peer that is down between faults
   */
  default Optional<String> followExits(Consumer<Exit> listener) throws InterruptedException {
    return Optional.of("the testbed does not follow its processes");
  }

  /**
   * Returns when every exit until now has been reported, for a cluster that polls its processes.
   */
  default void lookForExits() throws InterruptedException {
    peers().forEach(this::condition);
  }

  /** Which exits {@link #followExits} could not see so far, as a phrase for the report. */
  default Optional<String> unseenExits() {
    return Optional.empty();
  }

  /**
   * A server process that the harness did not end. Times are those of {@link System#nanoTime}.
   *
   * @param aliveNanos when it was last seen to run
   * @param goneNanos when it was seen to be gone
   * @param how for example "exited with code 134"
   * @param log the end of its log; empty if there is none
   * @param mayHaveDaemonized whether it may only have left its work to a successor. The report
   *     counts such ends, but they are no violations
   */
  record Exit(
      int peer,
      long aliveNanos,
      long goneNanos,
      String how,
      String log,
      boolean mayHaveDaemonized) {
    private static final int LOG_LINES_MAX = 15;
    private static final int LOG_CHARS_MAX = 3_000;

    /** A server that has certainly ended. */
    public Exit(int peer, long aliveNanos, long goneNanos, String how, String log) {
      this(peer, aliveNanos, goneNanos, how, log, false);
    }

    /** Keeps only the end of the log. */
    public Exit {
      String end = log.substring(Math.max(0, log.length() - LOG_CHARS_MAX));
      List<String> lines = end.strip().lines().toList();
      log =
          String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES_MAX), lines.size()));
    }
  }

  /** Cuts links between peers, or says why this cluster cannot. */
  Links links();

  /** Whether the peers are seen not to talk to each other. False where that is not known. */
  default boolean hasIndependentPeers() throws IOException, InterruptedException {
    Map<Links.Link, Long> packets = links().packets();
    return !packets.isEmpty() && packets.values().stream().allMatch(count -> count == 0);
  }

  /** What a peer says about itself now; empty if it does not answer soon. */
  default Optional<PeerStatus> status(int peer) {
    return Optional.empty();
  }

  /** The peer's metrics page; empty if it does not answer soon. */
  default Optional<String> metrics(int peer) {
    return Optional.empty();
  }

  /** Whether the peer serves clients. Returns within about a second; for any thread. */
  boolean isReady(int peer);

  /** Whether the peers report digests, so that their states can be compared. */
  default boolean hasDigests() {
    return false;
  }

  /** The digest of the peer's state; empty if it does not answer soon. */
  default Optional<StateDigest> digest(int peer) {
    return Optional.empty();
  }

  /** The peer that says it leads in the highest term; empty if none does. */
  default Optional<Integer> leader() {
    PeerStatus best = null;
    for (int peer : peers()) {
      PeerStatus status = condition(peer) == Condition.RUNNING ? status(peer).orElse(null) : null;
      if (status != null && status.leads() && (best == null || status.term() > best.term())) {
        best = status;
      }
    }
    return Optional.ofNullable(best).map(PeerStatus::peer);
  }

  /** Copies the peers' logs and configuration into a folder, one folder for each. */
  void collect(Path folder) throws IOException, InterruptedException;

  /** Facts for the report, as name and value: versions, image, JVM options. */
  List<Fact> facts();

  /** One fact for the report. */
  record Fact(String name, String value) {}

  /** Heals everything, ends every peer and removes its files; the collected logs stay. */
  @Override
  void close();
}
