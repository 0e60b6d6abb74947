package io.holdfast.chaos.system;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.cluster.PeerStatus;
import io.holdfast.chaos.cluster.StateDigest;
import io.holdfast.chaos.driver.Dialect;
import io.holdfast.chaos.driver.Expiry;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.workload.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A lock service that the harness runs in containers. The harness supplies process, network, disk
 * and power faults; the optional methods add faults aimed at the leader, a comparison of the
 * replicas, and the system's own faults and workloads.
 *
 * <p>Implementations must be thread-safe. {@code holdfast chaos run --system} finds them through
 * {@link ServiceLoader}.
 */
public interface SystemUnderTest {
  /** The name in {@code --system} and in reports; lower case, no spaces. */
  String name();

  /** The image of a peer: local, or in a registry. May build it; called once for each run. */
  String image() throws IOException, InterruptedException;

  /** The port on which a peer serves clients. */
  int clientPort();

  /** The command of a peer's container, run at every start. Data belongs under {@code /data}. */
  List<String> command(Peer peer);

  /** Whether the peer at {@code host:port} serves clients. Returns within about a second. */
  boolean isReady(String endpoint);

  /** Opens clients. */
  LockDriver.Factory driver();

  /** As {@link #isReady(String)}, for a system that needs the peer's number to tell. */
  default boolean isReady(int peer, String endpoint) {
    return isReady(endpoint);
  }

  /** Whether {@link #isReady} needs a response from the server, and so fails while it is paused. */
  default boolean readyNeedsResponse() {
    return false;
  }

  /**
   * The service's version, by which reports and trends identify a run. Empty means the commit of
   * this class. Called once for each run.
   *
   * @param endpoint of peer 1, after it became ready
   */
  default Optional<String> version(String endpoint) {
    return Optional.empty();
  }

  /**
   * Whether its promises hold while a peer's wall clock jumps. Otherwise it gets clock faults only
   * if a run names them.
   */
  default boolean withstandsClockFaults() {
    return false;
  }

  /**
   * Its promise that a healthy client loses no lease while only one peer has failed. Without one, a
   * run only counts such losses. Called once for each run, when the peers are ready.
   */
  default Optional<FailoverPromise> failoverPromise(ClusterUnderTest cluster) {
    return Optional.empty();
  }

  /** How late it frees the lock of a client that has stopped renewing. Deadlines derive from it. */
  default Expiry expiry() {
    return Expiry.PROMPT;
  }

  /** False if no peer ever takes over from its leader, so that no fault can aim at an election. */
  default boolean electsLeaders() {
    return true;
  }

  /**
   * How long its peers take to give up a silent one. Some partitions and pauses then last longer.
   * Without it, they test a replicated service only if the run observes a failover.
   */
  default Optional<Duration> failsOverAfter() {
    return Optional.empty();
  }

  /**
   * How long the peers of this cluster take to give up a silent one, if ordinary faults outlast
   * that. It decides which partitions and pauses test the service, as {@link #failsOverAfter} does,
   * but adds no fault to a run. Called once for each run.
   *
   * @param settings those of {@code --peer-set}
   */
  default Optional<Duration> failureTimeout(
      ClusterUnderTest cluster, Map<String, String> settings) {
    return Optional.empty();
  }

  /** False if {@link #status} is always empty. */
  default boolean reportsRoles() {
    return true;
  }

  /** Local files or folders to copy into each container, by their path in the container. */
  default Map<String, Path> files() {
    return Map.of();
  }

  /** Variables of a peer's container. */
  default Map<String, String> environment(Peer peer) {
    return Map.of();
  }

  /** The number of its peers, if a run cannot choose it. */
  default OptionalInt peers() {
    return OptionalInt.empty();
  }

  /**
   * Checks the keys and values of {@code --peer-set} before anything starts.
   *
   * @throws IllegalArgumentException if one is wrong
   */
  default void checkSettings(Map<String, String> settings) {}

  /**
   * Whether clients or probes also use other ports than {@link #clientPort}. Those are not
   * published, so a run is refused unless this machine reaches the containers' own addresses.
   */
  default boolean needsOtherPorts() {
    return false;
  }

  /**
   * Whether a peer must outlast a full disk without a restart. Otherwise one that has exited is
   * started again when the space is freed.
   */
  default boolean survivesFullDisk() {
    return false;
  }

  /**
   * Whether its server may end by itself, as one does that exits when it has lost its quorum. The
   * harness then restarts it unless a supervisor does. Otherwise such an exit is a violation.
   *
   * @param faults the names of those that were active at the time, or had just ended
   */
  default boolean mayExit(List<String> faults) {
    return false;
  }

  /** Whether a night may give its peers this key of {@code --peer-set}, which a group suggests. */
  default boolean takesNightlySetting(String key) {
    return false;
  }

  /**
   * Whether its clients exist only in processes of {@link #driverCommand}. Then {@link #driver}
   * only names the capabilities.
   */
  default boolean needsClientProcesses() {
    return false;
  }

  /** The peer's role; empty if the system has no roles or the peer does not answer promptly. */
  default Optional<PeerStatus> status(int peer, String endpoint) {
    return Optional.empty();
  }

  /**
   * Whether {@link #status} reads role and term at the same instant. Only then do two peers that
   * report leading the same term count as a violation.
   */
  default boolean hasAtomicStatus() {
    return false;
  }

  /** Matches the log line of a peer that becomes leader: group 1 is the time, group 2 the term. */
  default Optional<Pattern> leaderLogLine() {
    return Optional.empty();
  }

  /** Whether {@link #digest} is implemented. If so, the replicas must be equal after a run. */
  default boolean hasDigests() {
    return false;
  }

  /** The digest of the peer's state; empty if it does not answer promptly. */
  default Optional<StateDigest> digest(String endpoint) {
    return Optional.empty();
  }

  /** The peer's metrics page, which is saved with the run. */
  default Optional<String> metrics(String endpoint) {
    return Optional.empty();
  }

  /** Faults of its own, such as changes of members. */
  default List<Nemesis> nemeses() {
    return List.of();
  }

  /** Workloads of its own. One with the name of a common workload replaces that. */
  default List<Workload> workloads() {
    return List.of();
  }

  /**
   * The places where its peers can run, the default first. Empty means containers, as the other
   * methods describe them.
   */
  default List<Testbed> testbeds() {
    return List.of();
  }

  /**
   * The command of a program that speaks the driver protocol, for clients that run as processes.
   * Empty means that the harness serves {@link #driver} itself, without credentials.
   */
  default List<String> driverCommand() {
    return List.of();
  }

  /** How to read the peers' answers, if they name addresses that clients then connect to. */
  default Dialect dialect() {
    return Dialect.OPAQUE;
  }

  /** Versions and settings for the report. */
  default List<Fact> facts() {
    return List.of();
  }

  /**
   * One peer of a cluster.
   *
   * @param number from 1
   * @param hosts the IP addresses of all peers, in the order of their numbers
   * @param settings the keys and values of {@code --peer-set}
   */
  record Peer(int number, List<String> hosts, Map<String, String> settings) {
    /** The IP address of this peer. */
    public String host() {
      return hosts.get(number - 1);
    }
  }

  /**
   * The conditions under which a healthy client loses no lease while one of at least three peers
   * has failed.
   *
   * @param leastTtl shorter leases may be lost
   * @param requestTimeout of the clients
   * @param faults the names of those that it covers, when they hit a single peer
   * @param voidWhy why it does not apply to this cluster, such as a setting; empty if it does
   */
  record FailoverPromise(
      Duration leastTtl, Duration requestTimeout, Set<String> faults, Optional<String> voidWhy) {}

  /** The systems on the class path. */
  static List<SystemUnderTest> installed() {
    return ServiceLoader.load(SystemUnderTest.class).stream()
        .map(ServiceLoader.Provider::get)
        .toList();
  }
}
