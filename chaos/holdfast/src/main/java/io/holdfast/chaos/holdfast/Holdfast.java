package io.holdfast.chaos.holdfast;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.PeerStatus;
import io.holdfast.chaos.cluster.StateDigest;
import io.holdfast.chaos.driver.Dialect;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.holdfast.cluster.HoldfastCluster;
import io.holdfast.chaos.holdfast.cluster.PeerProbe;
import io.holdfast.chaos.holdfast.containers.ChaosImages;
import io.holdfast.chaos.holdfast.containers.ContainerSettings;
import io.holdfast.chaos.holdfast.containers.HoldfastContainerTestbed;
import io.holdfast.chaos.holdfast.workload.HoldfastWorkloads;
import io.holdfast.chaos.holdfast.workload.JavaLocks;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.processes.ProcessTestbed;
import io.holdfast.chaos.system.SystemUnderTest;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.server.config.ConfigKey;
import io.holdfast.server.config.ConfigKeys;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Holdfast as a system under test. */
public final class Holdfast implements SystemUnderTest {
  private static final Pattern LEADS = Pattern.compile("^(\\S+) .* - this peer leads term (\\d+)$");

  private static final Duration LEAST_TTL = Duration.ofSeconds(5);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  private static final Set<String> PEER_FAILURES =
      Set.of(
          "kill",
          "poweroff",
          "powercut",
          "rolling-restart",
          "pause",
          "partition",
          "oneway",
          "disk-hang");

  private static final List<ConfigKey<Integer>> DEFAULTS_OF_THE_PROMISE =
      List.of(
          ConfigKeys.RAFT_ELECTION_TIMEOUT_MIN_MILLIS,
          ConfigKeys.RAFT_ELECTION_TIMEOUT_MAX_MILLIS,
          ConfigKeys.RAFT_HEARTBEAT_MILLIS);

  /** For {@link java.util.ServiceLoader}. */
  public Holdfast() {}

  @Override
  public String name() {
    return "holdfast";
  }

  @Override
  public String image() throws IOException, InterruptedException {
    return ChaosImages.peer();
  }

  @Override
  public int clientPort() {
    return ContainerSettings.CLIENT_PORT;
  }

  @Override
  public List<String> command(Peer peer) {
    List<Integer> members = IntStream.rangeClosed(1, peer.hosts().size()).boxed().toList();
    return ContainerSettings.command(peer, ContainerSettings.CLUSTER_ID, members);
  }

  @Override
  public boolean isReady(String endpoint) {
    return PeerProbe.isReady(endpoint);
  }

  @Override
  public LockDriver.Factory driver() {
    return JavaLocks.FACTORY;
  }

  @Override
  public Optional<PeerStatus> status(int peer, String endpoint) {
    return PeerProbe.status(peer, endpoint);
  }

  @Override
  public boolean survivesFullDisk() {
    return true;
  }

  @Override
  public boolean takesNightlySetting(String key) {
    return ConfigKeys.ALL.stream().anyMatch(it -> it.name().equals(key));
  }

  @Override
  public boolean withstandsClockFaults() {
    return true;
  }

  @Override
  public Optional<Duration> failureTimeout(ClusterUnderTest cluster, Map<String, String> settings) {
    ConfigKey<Integer> key = ConfigKeys.RAFT_ELECTION_TIMEOUT_MAX_MILLIS;
    return cluster instanceof HoldfastCluster own
        ? own.configured(key.name())
            .or(key::defaultText)
            .map(Long::parseLong)
            .map(Duration::ofMillis)
        : Optional.empty();
  }

  /** As in docs/guarantees.md, "When one peer fails". */
  @Override
  public Optional<FailoverPromise> failoverPromise(ClusterUnderTest cluster) {
    Optional<String> voidWhy =
        cluster instanceof HoldfastCluster own
            ? failoverVoidWhy(own)
            : Optional.of("the settings of the peers are not known");
    return Optional.of(new FailoverPromise(LEAST_TTL, REQUEST_TIMEOUT, PEER_FAILURES, voidWhy));
  }

  /** Goes by the values in effect, whether they were set or not. */
  private static Optional<String> failoverVoidWhy(HoldfastCluster cluster) {
    for (ConfigKey<Integer> key : DEFAULTS_OF_THE_PROMISE) {
      long shipped = Long.parseLong(key.defaultText().orElseThrow());
      long value = cluster.configured(key.name()).map(Long::parseLong).orElse(shipped);
      if (value != shipped) {
        return Optional.of("%s is %s, and not its default of %s".formatted(key, value, shipped));
      }
    }
    String ceiling = ConfigKeys.SESSION_TTL_MAX_MILLIS.name();
    return cluster
        .configured(ceiling)
        .filter(value -> Long.parseLong(value) < LEAST_TTL.toMillis())
        .map(value -> "%s is %s, below the promise's least TTL".formatted(ceiling, value));
  }

  @Override
  public boolean hasAtomicStatus() {
    return true;
  }

  @Override
  public Optional<Pattern> leaderLogLine() {
    return Optional.of(LEADS);
  }

  @Override
  public boolean hasDigests() {
    return true;
  }

  @Override
  public Optional<StateDigest> digest(String endpoint) {
    return PeerProbe.digest(endpoint);
  }

  @Override
  public Optional<String> metrics(String endpoint) {
    return PeerProbe.metrics(endpoint);
  }

  @Override
  public List<Workload> workloads() {
    return HoldfastWorkloads.ALL.all();
  }

  @Override
  public List<Testbed> testbeds() {
    return List.of(new ProcessTestbed(), new HoldfastContainerTestbed(this));
  }

  @Override
  public List<String> driverCommand() {
    return JavaDriver.command();
  }

  @Override
  public Dialect dialect() {
    return new StreamDialect();
  }
}
