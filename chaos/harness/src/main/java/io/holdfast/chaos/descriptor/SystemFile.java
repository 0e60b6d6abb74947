package io.holdfast.chaos.descriptor;

import io.holdfast.chaos.clients.DriverProcess;
import io.holdfast.chaos.clients.ExistingCluster;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.cluster.PeerStatus;
import io.holdfast.chaos.cluster.StateDigest;
import io.holdfast.chaos.descriptor.Descriptor.Failover;
import io.holdfast.chaos.descriptor.Descriptor.Query;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.Dialect;
import io.holdfast.chaos.driver.Expiry;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.hosts.HostTestbed;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.system.SystemUnderTest;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.checker.input.format.Encoded;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A lock service that a JSON file describes; docs/other-systems.md has the format. Thread-safe. */
public final class SystemFile implements SystemUnderTest {
  static final int PEERS_MAX = 9;
  private static final int FAILOVER_SECONDS_MAX = 3_600;

  private final Path file;
  private final Path directory;
  private final DescriptorJson json;
  private final Descriptor root;

  /** The system that supplies the driver, the workloads and the probes, if the file names one. */
  private final Optional<SystemUnderTest> installed;

  /** Empty unless the file says how to run the peers in containers. */
  private final Optional<ContainerFields> containers;

  private final HostFields hosts;
  private final String name;
  private final ServiceVersion version;
  private final int port;
  private final Map<String, String> defaults;
  private final ReadyProbe ready;
  private final Optional<Probe> leader;
  private final boolean elections;
  private final Optional<Duration> failsOverAfter;
  private final Predicate<List<String>> mayExit;
  private final String driver;
  private final PromiseFields promises;

  /**
   * Reads and checks a descriptor.
   *
   * @throws IllegalArgumentException if its content is wrong; the message names the field
   */
  public static SystemFile read(Path file) throws IOException {
    return new SystemFile(file, DescriptorJson.parse(Encoded.read(file)));
  }

  private SystemFile(Path file, DescriptorJson json) {
    this.file = file;
    this.directory = file.toAbsolutePath().resolveSibling(".").normalize();
    this.json = json;
    this.root = json.fields();
    json.refuseBeside("hosts", "image", "files", "peers", "command", "environment");
    json.refuseBeside(
        "system", "name", "image", "leader", "elections", "driver", "promises", "freesAfter");
    installed = Optional.ofNullable(root.system()).map(SystemFile::installed);
    boolean hasImage = root.image() != null || HostFields.NAMES.stream().noneMatch(json::has);
    if (hasImage && installed.isPresent()) {
      throw Fields.wrong("hosts", "is missing; 'system' needs it, or 'faults'");
    }
    name = installed.map(SystemUnderTest::name).orElseGet(() -> name(root.name()));
    version = new ServiceVersion(root.version(), directory);
    port = port(hasImage);
    defaults = root.settings();
    containers =
        hasImage ? Optional.of(new ContainerFields(root, directory, name, port)) : Optional.empty();
    hosts = new HostFields(json, directory, port);
    Query readiness = Objects.requireNonNullElse(root.ready(), Query.CONNECT);
    ready = new ReadyProbe(file, new Probe("ready", readiness, directory));
    leader = Optional.ofNullable(root.leader()).map(it -> leader(it, directory));
    elections = Objects.requireNonNullElse(root.elections(), true);
    failsOverAfter = Optional.ofNullable(root.failsOverAfter()).map(SystemFile::failoverTime);
    mayExit = ExitField.read(root, installed);
    driver = installed.isPresent() ? "" : Fields.shellCommand("driver", root.driver());
    promises = installed.isPresent() ? PromiseFields.NONE : PromiseFields.read(root);
    if (isForExistingMachines()) {
      hosts.check(defaults);
    }
  }

  private static SystemUnderTest installed(String system) {
    List<SystemUnderTest> all = SystemUnderTest.installed();
    List<String> names = all.stream().map(SystemUnderTest::name).toList();
    if (!names.contains(system)) {
      throw Fields.expected("system", system, "one of the installed systems " + names);
    }
    return all.get(names.indexOf(system));
  }

  /** 0 if only {@code --endpoints} names the ports. */
  private int port(boolean hasImage) {
    if (root.port() == null && installed.isPresent()) {
      return installed.get().clientPort();
    }
    return root.port() != null || hasImage || root.hosts() != null
        ? Fields.port("port", root.port())
        : 0;
  }

  private boolean isForExistingMachines() {
    return containers.isEmpty() || json.has("faults");
  }

  /**
   * The existing machines of a run; empty if it uses containers, or endpoints without faults of the
   * descriptor's own.
   *
   * @param endpoints of a running service, if the descriptor lists no hosts
   * @param settings replace those of the descriptor
   * @throws IllegalArgumentException if these do not suit a field; the message names it
   */
  public Optional<Testbed> existingMachines(List<String> endpoints, Map<String, String> settings) {
    if (endpoints.isEmpty() ? containers.isPresent() : !isForExistingMachines()) {
      return Optional.empty();
    }
    if (!endpoints.isEmpty() && hosts.count() > 0) {
      throw Fields.wrong("hosts", "cannot be combined with --endpoints");
    }
    Map<String, String> values = new LinkedHashMap<>(defaults);
    values.putAll(settings);
    String on = endpoints.isEmpty() ? HostTestbed.ON : ExistingCluster.ON;
    return Optional.of(new HostTestbed(on, this, hosts.inventory(endpoints, values)));
  }

  /**
   * The commands that a run executes on this machine for the driver and the probes, by field.
   *
   * @param endpoints of the peers
   */
  public Map<String, List<String>> localCommands(List<String> endpoints) {
    Map<String, List<String>> commands = new LinkedHashMap<>();
    commands.put(
        "driver", List.of(installed.isPresent() ? String.join(" ", driverCommand()) : driver));
    Map<String, Probe> probes = new LinkedHashMap<>(Map.of("ready", ready.probe()));
    leader.ifPresent(it -> probes.put("leader", it));
    version.probe().ifPresent(it -> probes.put("version", it));
    probes.forEach(
        (field, probe) -> {
          List<String> runs =
              IntStream.rangeClosed(1, field.equals("version") ? 1 : endpoints.size())
                  .mapToObj(peer -> probe.command(peer, endpoints.get(peer - 1), port))
                  .flatMap(Optional::stream)
                  .distinct()
                  .toList();
          if (!runs.isEmpty()) {
            commands.put(field, runs);
          }
        });
    return commands;
  }

  @Override
  public List<Testbed> testbeds() {
    return existingMachines(List.of(), Map.of()).stream().toList();
  }

  private static String name(@Nullable String given) {
    String name =
        Fields.text(
            "name", given, "[a-z0-9]+([.-][a-z0-9]+)*", "a lower-case name such as my-lock");
    if (SystemUnderTest.installed().stream().anyMatch(other -> other.name().equals(name))) {
      throw Fields.expected(
          "name", name, "a name that no installed system has, or the field 'system' instead");
    }
    return name;
  }

  private static Duration failoverTime(Failover after) {
    return Duration.ofSeconds(
        Fields.number("failsOverAfter.seconds", after.seconds(), 1, FAILOVER_SECONDS_MAX));
  }

  private static Probe leader(Query query, Path directory) {
    if (!query.judgesResponse()) {
      throw Fields.expected(
          "leader.expect", null, "a regular expression that only a leader's response has");
    }
    return new Probe("leader", query, directory);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String image() throws IOException, InterruptedException {
    return containers
        .orElseThrow(() -> new IOException(file + " describes existing machines, and no 'image'"))
        .image();
  }

  @Override
  public Map<String, Path> files() {
    return containers.map(ContainerFields::files).orElse(Map.of());
  }

  @Override
  public OptionalInt peers() {
    int peers = containers.map(ContainerFields::peers).orElseGet(hosts::count);
    return peers == 0 ? OptionalInt.empty() : OptionalInt.of(peers);
  }

  @Override
  public int clientPort() {
    return port;
  }

  @Override
  public boolean needsOtherPorts() {
    return ready.probe().needsOwnAddress(port)
        || version.needsOwnAddress(port)
        || leader.filter(probe -> probe.needsOwnAddress(port)).isPresent();
  }

  @Override
  public void checkSettings(Map<String, String> settings) {
    for (String key : settings.keySet()) {
      if (!defaults.containsKey(key)) {
        throw new IllegalArgumentException(
            "%s is not in the field 'settings' of %s, which has %s"
                .formatted(key, file, defaults.keySet()));
      }
    }
  }

  @Override
  public List<String> command(Peer peer) {
    return containers.map(it -> it.command(peer)).orElse(List.of());
  }

  @Override
  public Map<String, String> environment(Peer peer) {
    return containers.map(it -> it.environment(peer)).orElse(Map.of());
  }

  @Override
  public Optional<String> version(String endpoint) {
    return Optional.of(version.at(endpoint, port));
  }

  @Override
  public boolean mayExit(List<String> faults) {
    return mayExit.test(faults) || installed.filter(it -> it.mayExit(faults)).isPresent();
  }

  @Override
  public boolean electsLeaders() {
    return elections;
  }

  @Override
  public Optional<Duration> failsOverAfter() {
    return failsOverAfter.or(() -> installed.flatMap(SystemUnderTest::failsOverAfter));
  }

  @Override
  public boolean withstandsClockFaults() {
    return promises.clocks();
  }

  @Override
  public Expiry expiry() {
    return installed.map(SystemUnderTest::expiry).orElse(promises.expiry());
  }

  @Override
  public boolean reportsRoles() {
    return installed.map(SystemUnderTest::reportsRoles).orElse(leader.isPresent());
  }

  /** Takes the endpoint for that of peer 1. */
  @Override
  public boolean isReady(String endpoint) {
    return isReady(1, endpoint);
  }

  @Override
  public boolean isReady(int peer, String endpoint) {
    if (installed.isPresent() && root.ready() == null) {
      return installed.get().isReady(peer, endpoint);
    }
    return ready.passes(peer, endpoint, port);
  }

  /** The kernel accepts connections for a paused server, and a sidecar may answer for it. */
  @Override
  public boolean readyNeedsResponse() {
    Query probe = root.ready();
    return probe != null
        && (probe.http() != null || probe.send() != null || probe.expect() != null)
        && probe.run() == null
        && probe.port() == null;
  }

  @Override
  public Optional<PeerStatus> status(int peer, String endpoint) {
    if (installed.isPresent()) {
      return installed.get().status(peer, endpoint);
    }
    return leader
        .map(probe -> probe.ask(peer, endpoint, port))
        .filter(Probe.Result::responded)
        .map(it -> new PeerStatus(peer, it.passed() ? "leader" : "follower", 0, null, 0, 0, null));
  }

  @Override
  public boolean hasAtomicStatus() {
    return installed.filter(SystemUnderTest::hasAtomicStatus).isPresent();
  }

  @Override
  public boolean hasDigests() {
    return installed.filter(SystemUnderTest::hasDigests).isPresent();
  }

  @Override
  public Optional<StateDigest> digest(String endpoint) {
    return installed.flatMap(system -> system.digest(endpoint));
  }

  @Override
  public Optional<String> metrics(String endpoint) {
    return installed.flatMap(system -> system.metrics(endpoint));
  }

  @Override
  public List<Workload> workloads() {
    return installed.map(SystemUnderTest::workloads).orElse(List.of());
  }

  @Override
  public Dialect dialect() {
    return installed.map(SystemUnderTest::dialect).orElse(Dialect.OPAQUE);
  }

  @Override
  public boolean needsClientProcesses() {
    return installed.isEmpty();
  }

  @Override
  public List<String> driverCommand() {
    return installed
        .map(SystemUnderTest::driverCommand)
        .orElseGet(() -> DriverProcess.shell(driver, directory));
  }

  @Override
  public LockDriver.Factory driver() {
    return installed
        .map(SystemUnderTest::driver)
        .orElseGet(() -> new Promises(promises.capabilities()));
  }

  private record Promises(Set<Capability> capabilities) implements LockDriver.Factory {
    @Override
    public LockDriver open(List<String> endpoints, ClientOptions options, Executor loop) {
      throw new IllegalStateException("the clients of a descriptor run only as processes");
    }
  }

  /** The whole content, because the file may change after the run. */
  @Override
  public List<Fact> facts() {
    return List.of(new Fact("Descriptor", json.content().toString()));
  }
}
