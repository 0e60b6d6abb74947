package io.holdfast.chaos.descriptor;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.holdfast.chaos.clients.DriverProcess;
import io.holdfast.chaos.clients.ExistingCluster;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.cluster.PeerStatus;
import io.holdfast.chaos.cluster.StateDigest;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.Dialect;
import io.holdfast.chaos.driver.Expiry;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.hosts.HostTestbed;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.system.SystemUnderTest;
import io.holdfast.chaos.workload.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A lock service that a JSON file describes; docs/other-systems.md has the format. Thread-safe. */
public final class SystemFile implements SystemUnderTest {
  static final int PEERS_MAX = 9;
  private static final int FAILOVER_SECONDS_MAX = 3_600;

  private static final List<String> FIELDS =
      List.of(
          "name",
          "system",
          "version",
          "image",
          "files",
          "peers",
          "command",
          "environment",
          "settings",
          "port",
          "ready",
          "leader",
          "elections",
          "failsOverAfter",
          "mayExit",
          "driver",
          "freesAfter",
          "promises");

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private final Path file;
  private final Path directory;
  private final Field root;

  /** The system that supplies the driver, the workloads and the probes, if the file names one. */
  private final Optional<SystemUnderTest> installed;

  /** Empty unless the file says how to run the peers in containers. */
  private final Optional<ContainerFields> containers;

  private final HostFields hosts;
  private final String name;
  private final ServiceVersion version;
  private final int port;
  private final Map<String, String> defaults = new LinkedHashMap<>();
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
    JsonNode content;
    try {
      content = JSON.readTree(Files.readAllBytes(file));
    } catch (JsonProcessingException e) {
      JsonLocation at = Optional.ofNullable(e.getLocation()).orElse(JsonLocation.NA);
      throw new IllegalArgumentException(
          "invalid JSON at line %d, column %d: %s"
              .formatted(at.getLineNr(), at.getColumnNr(), e.getOriginalMessage()),
          e);
    }
    return new SystemFile(file, new Field("", content));
  }

  private SystemFile(Path file, Field root) {
    this.file = file;
    this.directory = file.toAbsolutePath().resolveSibling(".").normalize();
    this.root = root;
    root.allow(Stream.concat(FIELDS.stream(), HostFields.NAMES.stream()).toArray(String[]::new));
    root.refuseBeside("hosts", "image", "files", "peers", "command", "environment");
    root.refuseBeside(
        "system", "name", "image", "leader", "elections", "driver", "promises", "freesAfter");
    installed = installed(root.get("system"));
    boolean hasImage =
        root.get("image").isGiven()
            || HostFields.NAMES.stream().noneMatch(it -> root.get(it).isGiven());
    if (hasImage && installed.isPresent()) {
      throw root.get("hosts").wrong("is missing; 'system' needs it, or 'faults'");
    }
    name = installed.map(SystemUnderTest::name).orElseGet(() -> name(root.get("name")));
    version = new ServiceVersion(root.get("version"), directory);
    port = port(hasImage);
    root.get("settings").members().forEach((key, value) -> defaults.put(key, value.text()));
    containers =
        hasImage
            ? Optional.of(new ContainerFields(root, directory, name, port, defaults))
            : Optional.empty();
    hosts = new HostFields(root, directory, port);
    ready = new ReadyProbe(file, new Probe(root.get("ready"), directory));
    leader = leader(root.get("leader"), directory);
    elections = root.get("elections").flag(true);
    failsOverAfter = failoverTime(root.get("failsOverAfter"));
    mayExit = ExitField.read(root, installed);
    driver = installed.isPresent() ? "" : root.get("driver").shellCommand();
    promises = installed.isPresent() ? PromiseFields.NONE : PromiseFields.read(root);
    if (isForExistingMachines()) {
      hosts.check(defaults);
    }
  }

  private static Optional<SystemUnderTest> installed(Field field) {
    if (!field.isGiven()) {
      return Optional.empty();
    }
    List<SystemUnderTest> all = SystemUnderTest.installed();
    List<String> names = all.stream().map(SystemUnderTest::name).toList();
    if (!names.contains(field.text())) {
      throw field.expected("one of the installed systems " + names);
    }
    return Optional.of(all.get(names.indexOf(field.text())));
  }

  /** 0 if only {@code --endpoints} names the ports. */
  private int port(boolean hasImage) {
    Field field = root.get("port");
    if (!field.isGiven() && installed.isPresent()) {
      return installed.get().clientPort();
    }
    return field.isGiven() || hasImage || root.get("hosts").isGiven() ? field.port() : 0;
  }

  private boolean isForExistingMachines() {
    return containers.isEmpty() || root.get("faults").isGiven();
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
      throw root.get("hosts").wrong("cannot be combined with --endpoints");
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
    for (String field : List.of("ready", "leader", "version")) {
      if (root.get(field).get("run").isGiven()) {
        Probe probe = new Probe(root.get(field), directory);
        commands.put(
            field,
            IntStream.rangeClosed(1, field.equals("version") ? 1 : endpoints.size())
                .mapToObj(peer -> probe.command(peer, endpoints.get(peer - 1), port).orElseThrow())
                .distinct()
                .toList());
      }
    }
    return commands;
  }

  @Override
  public List<Testbed> testbeds() {
    return existingMachines(List.of(), Map.of()).stream().toList();
  }

  private static String name(Field field) {
    String name = field.text("[a-z0-9]+([.-][a-z0-9]+)*", "a lower-case name such as my-lock");
    if (SystemUnderTest.installed().stream().anyMatch(other -> other.name().equals(name))) {
      throw field.expected("a name that no installed system has, or the field 'system' instead");
    }
    return name;
  }

  private static Optional<Duration> failoverTime(Field field) {
    if (!field.isGiven()) {
      return Optional.empty();
    }
    if (!field.value().isObject()) {
      throw field.expected("an object such as {\"seconds\": 60}");
    }
    field.allow("seconds");
    return Optional.of(Duration.ofSeconds(field.get("seconds").number(1, FAILOVER_SECONDS_MAX)));
  }

  private static Optional<Probe> leader(Field field, Path directory) {
    if (!field.isGiven()) {
      return Optional.empty();
    }
    Probe probe = new Probe(field, directory);
    if (Collections.disjoint(field.members().keySet(), List.of("expect", "http", "run"))) {
      throw field.get("expect").expected("a regular expression that only a leader's response has");
    }
    return Optional.of(probe);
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
    if (installed.isPresent() && !root.get("ready").isGiven()) {
      return installed.get().isReady(peer, endpoint);
    }
    return ready.passes(peer, endpoint, port);
  }

  /** The kernel accepts connections for a paused server, and a sidecar may answer for it. */
  @Override
  public boolean readyNeedsResponse() {
    Field probe = root.get("ready");
    return Stream.of("http", "send", "expect").anyMatch(it -> probe.get(it).isGiven())
        && !probe.get("run").isGiven()
        && !probe.get("port").isGiven();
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
    return List.of(new Fact("Descriptor", root.value().toString()));
  }
}
