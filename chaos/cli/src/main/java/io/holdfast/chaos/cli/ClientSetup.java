package io.holdfast.chaos.cli;

import io.holdfast.chaos.clients.ClientFault;
import io.holdfast.chaos.clients.ClientProcesses;
import io.holdfast.chaos.clients.DriverProcess;
import io.holdfast.chaos.clients.ExistingCluster;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.holdfast.workload.ForcedReleaseWorkload;
import io.holdfast.chaos.hosts.HostTestbed;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.system.SystemUnderTest;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.Workloads;
import io.holdfast.checker.input.format.Encoded;
import io.holdfast.pages.ShellQuotes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of {@code chaos run} that say where clients run and which cluster they use. */
final class ClientSetup implements AutoCloseable {
  private static final int PROCESSES_MAX = 64;
  private static final int PORT_MAX = 65_535;
  private static final Pattern ENDPOINT = Pattern.compile("(?:[\\w.-]+|\\[[\\w:.%]+]):(\\d{1,5})");

  /** Options about peers that the harness starts. */
  private static final List<String> OF_OWN_PEERS =
      List.of("--on", "--peers", "--peer-set", "--bug", "--upgrade-from");

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // picocli sets it.
  private CommandSpec spec;

  @Option(
      names = "--client-processes",
      paramLabel = "N",
      description =
          "Spread the clients over N processes. Default: 3 with --driver, --endpoints, a descriptor or a client"
              + " fault; otherwise the clients run in the harness.")
  private @Nullable Integer count;

  @Option(
      names = "--driver",
      paramLabel = "COMMAND",
      description = "Test the client that this shell command starts; see docs/driver-protocol.md.")
  private @Nullable String driver;

  @Option(
      names = "--endpoints",
      paramLabel = "HOST:PORT[,...]",
      split = ",",
      hideParamSyntax = true,
      description =
          "Use this running cluster instead of starting one. Its peers get only a descriptor's own faults.")
  private List<String> endpoints = List.of();

  @Option(
      names = "--tls-ca",
      paramLabel = "FILE",
      description = "With --endpoints or hosts: connect by TLS and trust this CA (PEM).")
  private @Nullable Path caFile;

  @Option(
      names = "--auth-token-file",
      paramLabel = "FILE",
      description = "With --endpoints or hosts: a file with the bearer token.")
  private @Nullable Path tokenFile;

  private @Nullable ClientProcesses processes;
  private @Nullable Path runFolder;
  private Optional<ExistingMachines> machines = Optional.empty();

  /**
   * Decides whether the run is on existing machines that get faults. Call it before {@link #start}.
   */
  void findMachines(SystemUnderTest system, List<String> settings, List<String> faults) {
    List<String> named = namesFaults() ? faults : List.of("none");
    machines = ExistingMachines.of(spec.commandLine(), system, endpoints, settings, named);
    checkEndpoints(system);
    if (machines.isPresent() && !namesFaults()) {
      throw wrong(
          "existing machines have no default faults; pass --faults with their names, --faults none, or --schedule");
    }
  }

  /** Prints the commands of the run, for {@code --dry-run}. */
  void printCommands() {
    machines
        .orElseThrow(
            () ->
                wrong(
                    "--dry-run needs a descriptor with 'hosts', or with 'faults' and --endpoints"))
        .printCommands(spec.commandLine().getOut(), Optional.ofNullable(driver));
  }

  /**
   * Starts the client processes, if the options call for any.
   *
   * @param testbed the one of {@code --on}; empty for a simulation
   * @return the testbed to run on
   */
  Optional<Testbed> start(
      SystemUnderTest system, Optional<Testbed> testbed, List<String> faults, boolean secured)
      throws InterruptedException {
    boolean hitsClients =
        ClientFault.all().stream().anyMatch(it -> faults.contains(it.faultName()));
    // The simulator has client faults of its own.
    boolean implied =
        driver != null
            || system.needsClientProcesses()
            || isExternal()
            || (hitsClients && testbed.isPresent());
    if (count == null && !implied) {
      return testbed;
    }
    if (testbed.isEmpty()) {
      throw wrong("--client-processes and --driver need real peers, not --on simulation");
    }
    if (secured) {
      // Their relays read the peers' answers, and the certificates are not valid for a relay.
      throw wrong(
          "--secured cannot be combined with client processes, client faults, --driver or --endpoints");
    }
    int wanted = count == null ? ClientProcesses.COUNT_DEFAULT : count;
    if (wanted < 1 || wanted > PROCESSES_MAX) {
      throw wrong("--client-processes must be from 1 to " + PROCESSES_MAX + "; it is " + wanted);
    }
    count = wanted;
    try {
      processes =
          driver == null
              ? ClientProcesses.start(system, wanted, access(system))
              : ClientProcesses.start(system, DriverProcess.shell(driver), wanted, access(system));
    } catch (IOException e) {
      String option =
          driver == null
              ? "the 'driver' of " + system.name()
              : "--driver " + ShellQuotes.word(driver);
      throw wrong(option + ": " + e.getMessage());
    }
    boolean open = caFile == null && tokenFile == null;
    Testbed plain = isExternal() ? new ExistingCluster(system, endpoints, open) : testbed.get();
    return Optional.of(
        processes.withFaults(machines.<Testbed>map(ExistingMachines::testbed).orElse(plain)));
  }

  /** Whether the cluster is somebody else's. */
  private boolean isExternal() {
    return !endpoints.isEmpty() || machines.isPresent();
  }

  private boolean namesFaults() {
    return isGiven("--faults") || isGiven("--schedule");
  }

  private boolean isGiven(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }

  private void checkEndpoints(SystemUnderTest system) {
    boolean hasProgram = driver != null || !system.driverCommand().isEmpty();
    if ((caFile != null || tokenFile != null) && !(isExternal() && hasProgram)) {
      throw wrong(
          "--tls-ca and --auth-token-file need --endpoints or hosts, and a driver that takes them");
    }
    if (caFile != null && !Files.isReadable(caFile)) {
      throw wrong("--tls-ca " + caFile + " cannot be read");
    }
    for (String endpoint : endpoints) {
      Matcher parts = ENDPOINT.matcher(endpoint);
      if (!parts.matches() || Integer.parseInt(parts.group(1)) > PORT_MAX) {
        throw wrong("--endpoints: '" + endpoint + "' is not HOST:PORT");
      }
    }
    if (endpoints.stream().distinct().count() < endpoints.size()) {
      throw wrong("--endpoints lists a peer twice");
    }
    for (String option : OF_OWN_PEERS) {
      // A night passes --on hosts for a descriptor that has only faults.
      Object value = spec.findOption(option).getValue();
      boolean isOnHosts = option.equals("--on") && HostTestbed.ON.equals(value);
      if (!endpoints.isEmpty() && isGiven(option) && !isOnHosts) {
        throw wrong(option + " cannot be combined with --endpoints, which starts no peers");
      }
    }
  }

  private ClientProcesses.Access access(SystemUnderTest system) {
    Map<String, String> fields = new HashMap<>();
    if (tokenFile != null) {
      try {
        fields.put("token", Encoded.read(tokenFile).strip());
      } catch (IOException e) {
        throw wrong("--auth-token-file " + tokenFile + " cannot be read: " + e);
      }
    }
    String prefix = isExternal() ? ExistingCluster.newLockPrefix() : "";
    if (caFile != null) {
      // The peers' certificates are not valid for a relay's address.
      fields.put("caFile", caFile.toAbsolutePath().toString());
      return new ClientProcesses.Access(null, fields, prefix);
    }
    return new ClientProcesses.Access(system.dialect(), fields, prefix);
  }

  LockDriver.Factory driver(SystemUnderTest system) {
    return processes == null ? system.driver() : processes;
  }

  /** Only the driver knows what runs at the endpoints, unless {@code --system} says so. */
  String serviceName(SystemUnderTest system) {
    return processes != null && driver != null && isExternal() && !isGiven("--system")
        ? processes.driverName()
        : system.name();
  }

  int peers(int own) {
    return endpoints.isEmpty() ? own : endpoints.size();
  }

  /** An existing cluster gets none of the default faults. */
  List<String> faults(List<String> asked) {
    return isExternal() && !namesFaults() ? List.of("none") : asked;
  }

  /**
   * Leaves out what would bypass the driver, or the lock prefix of an existing cluster.
   *
   * @param named as in {@code --workload}; leaving one of these out is an error
   */
  List<Workload> usable(List<Workload> workloads, List<String> named) {
    for (Workload workload : workloads) {
      if (!isUsable(workload) && named.contains(workload.name())) {
        throw wrong(
            "--workload %s has clients of its own, so it cannot run with %s"
                .formatted(
                    workload.name(),
                    !endpoints.isEmpty() ? "--endpoints" : isExternal() ? "'hosts'" : "--driver"));
      }
    }
    return workloads.stream().filter(this::isUsable).toList();
  }

  private boolean isUsable(Workload workload) {
    if (isCommon(workload)) {
      return true;
    }
    return !isExternal() && (driver == null || workload instanceof ForcedReleaseWorkload);
  }

  private static boolean isCommon(Workload workload) {
    return Workloads.with(List.of()).named(workload.name()).isPresent();
  }

  /** The arguments that repeat the placement of peers and clients, each with a leading space. */
  String arguments(String on, int peers) {
    return (!endpoints.isEmpty()
            ? " --endpoints " + ShellQuotes.word(String.join(",", endpoints))
            : " --on " + on + " --peers " + peers)
        + (caFile == null ? "" : " --tls-ca " + ShellQuotes.word(caFile.toString()))
        + (tokenFile == null ? "" : " --auth-token-file " + ShellQuotes.word(tokenFile.toString()))
        + (driver == null ? "" : " --driver " + ShellQuotes.word(driver))
        + (count == null ? "" : " --client-processes " + count);
  }

  /** {@link #close} copies the drivers' logs into this run folder. */
  void keepLogsIn(Path folder) {
    runFolder = folder;
  }

  private ParameterException wrong(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  @Override
  public void close() throws IOException {
    try (ClientProcesses started = processes) {
      if (started != null && runFolder != null && Files.isDirectory(runFolder)) {
        started.collect(runFolder.resolve("clients"));
      }
    }
  }
}
