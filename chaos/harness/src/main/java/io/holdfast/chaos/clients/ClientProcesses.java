package io.holdfast.chaos.clients;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.driver.CallKind;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.Dialect;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.system.SystemUnderTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs the clients of workloads in driver processes, which take new clients in turn. The faults of
 * {@link #withFaults} kill, pause and partition one process at a time. They aim at the holders of
 * contended holds, which therefore share a process, apart from their rivals.
 */
public final class ClientProcesses implements LockDriver.Factory, AutoCloseable {
  /** How many processes a run has by default. */
  public static final int COUNT_DEFAULT = 3;

  private static final int FAILOVER_PROTOCOL = 3;

  /** The feature of a driver that can hold many locks, and leaves the choice to the harness. */
  private static final String SHARED_THREAD = "sharedThread";

  /** The feature of the protocol that each capability needs, if any. */
  static final Map<Capability, String> FEATURES =
      Map.of(
          Capability.SHARED, "shared",
          Capability.SEMAPHORES, "semaphore",
          Capability.CACHING, "cached",
          Capability.READS, "read",
          Capability.FAIRNESS, "read");

  /**
   * How clients reach the service.
   *
   * @param dialect for the relay in front of each client; null to connect directly, which rules out
   *     partitions and the workloads that pause or kill single clients
   * @param openFields further fields of {@code open}, such as {@code token}
   * @param lockPrefix put before every lock name; the history does not show it
   */
  public record Access(
      @Nullable Dialect dialect, Map<String, String> openFields, String lockPrefix) {}

  private final Access access;
  private final Path logs;
  private final List<ClientHost> hosts = new ArrayList<>();
  private final Set<Capability> capabilities = EnumSet.noneOf(Capability.class);
  private final AtomicInteger opened = new AtomicInteger();
  private final CompletableFuture<String> broken = new CompletableFuture<>();
  private final GrantFields grants = new GrantFields(capabilities);
  private final AtomicInteger moves = new AtomicInteger();
  private volatile @Nullable ClientHost holders;
  private volatile Set<CallKind> callKinds = Set.of();

  private ClientProcesses(Access access, Path logs) {
    this.access = access;
    this.logs = logs;
  }

  /**
   * Starts the processes.
   *
   * @param command of a driver
   * @param offered what the service offers; the driver's features may narrow it
   * @throws IOException if the command does not speak the protocol
   */
  public static ClientProcesses start(
      List<String> command, int count, Set<Capability> offered, Access access)
      throws IOException, InterruptedException {
    ClientProcesses all = new ClientProcesses(access, Files.createTempDirectory("chaos-clients"));
    try {
      for (int number = 1; number <= count; number++) {
        ClientHost host = new ClientHost(number, command, all.log(number), all.broken::complete);
        all.hosts.add(host);
        host.start();
      }
    } catch (IOException | InterruptedException e) {
      all.close();
      throw e;
    }
    Set<String> features = all.hosts.get(0).process().features();
    offered.stream()
        .filter(it -> it != Capability.CLIENT_FAULTS)
        .filter(it -> !FEATURES.containsKey(it) || features.contains(FEATURES.get(it)))
        .forEach(all.capabilities::add);
    if (access.dialect() != null) {
      all.capabilities.add(Capability.CLIENT_FAULTS);
    }
    return all;
  }

  /** Starts processes of a system's own driver. */
  public static ClientProcesses start(SystemUnderTest system, int count, Access access)
      throws IOException, InterruptedException {
    List<String> own = system.driverCommand();
    return start(system, own.isEmpty() ? SystemDriver.command(system) : own, count, access);
  }

  /**
   * Starts processes of any driver for a system, and warns of promises that it cannot test.
   *
   * @throws IOException instead of that warning if the system has no other clients
   */
  public static ClientProcesses start(
      SystemUnderTest system, List<String> command, int count, Access access)
      throws IOException, InterruptedException {
    Set<Capability> promised = system.driver().capabilities();
    ClientProcesses all = start(command, count, promised, access);
    List<String> untested = new ArrayList<>();
    for (Capability promise : Capability.values()) {
      if (FEATURES.containsKey(promise)
          && promised.contains(promise)
          && !all.capabilities.contains(promise)) {
        String name = promise.name().toLowerCase(Locale.ROOT);
        if (system.needsClientProcesses()) {
          all.close();
          throw new IOException(
              "the system promises '%s', but the driver's response to 'hello' lacks the feature '%s'"
                  .formatted(name, FEATURES.get(promise)));
        }
        untested.add(name);
      }
    }
    if (!untested.isEmpty()) {
      System.err.println(
          "chaos: the driver lacks the features to test " + String.join(", ", untested));
    }
    return all;
  }

  /** What the driver calls itself. */
  public String driverName() {
    return hosts.get(0).process().name();
  }

  /** Whether the driver declares that its library keeps the rule for failover. */
  public boolean failsOver() {
    return hosts.get(0).process().protocol() >= FAILOVER_PROTOCOL;
  }

  /** Enables the kinds of call to which the driver opts in, and those that these faults allow. */
  public void selectCallKinds(List<String> faults) {
    Set<String> features = new HashSet<>(hosts.get(0).process().features());
    // A connection for each of many holds could exceed the server's limit.
    if (features.contains(SHARED_THREAD) && !Capability.tiesToConnections(capabilities)) {
      features.add(CallKind.MANY_LOCKS.enabledBy());
    }
    boolean mayCutOff = freesLocks() && access.dialect() != null;
    callKinds =
        Arrays.stream(CallKind.values())
            .filter(
                it ->
                    CallKind.OF_DRIVER.contains(it)
                        ? features.contains(it.enabledBy())
                        : mayCutOff && faults.contains(it.enabledBy()))
            .collect(Collectors.toUnmodifiableSet());
  }

  /** Those that were selected. */
  public Set<CallKind> callKinds() {
    return callKinds;
  }

  private boolean freesLocks() {
    return capabilities.contains(Capability.LEASES)
        || capabilities.contains(Capability.CONNECTIONS);
  }

  private Path log(int number) {
    return logs.resolve("client-" + number + ".log");
  }

  @Override
  public Set<Capability> capabilities() {
    return Set.copyOf(capabilities);
  }

  @Override
  public LockDriver open(List<String> endpoints, ClientOptions options, Executor loop) {
    return open(hosts, endpoints, peer -> true, options, loop);
  }

  /**
   * Chooses the process of the next holders. Those with clients of workloads take turns, so that
   * faults hit all of these, and a partition has traffic to block.
   */
  public void moveHolders() {
    List<ClientHost> used = used();
    List<ClientHost> candidates = used.isEmpty() ? hosts : used;
    holders = candidates.get(moves.getAndIncrement() % candidates.size());
  }

  /** Opens a client in the process that the next client fault hits. */
  public LockDriver openHolder(List<String> endpoints, ClientOptions options, Executor loop) {
    ClientHost aimed = holders;
    return open(aimed == null ? hosts : List.of(aimed), endpoints, peer -> true, options, loop);
  }

  /** Opens a client in another process than the holders', if there is one. */
  public LockDriver openRival(List<String> endpoints, ClientOptions options, Executor loop) {
    return open(spared(), endpoints, peer -> true, options, loop);
  }

  private List<ClientHost> spared() {
    return hosts.size() == 1 ? hosts : hosts.stream().filter(it -> it != holders).toList();
  }

  private List<ClientHost> used() {
    return hosts.stream().filter(it -> !it.clients().isEmpty()).toList();
  }

  /** The processes of which a client fault hits one. */
  List<ClientHost> targets() {
    ClientHost aimed = holders;
    return aimed == null || aimed.clients().isEmpty() ? used() : List.of(aimed);
  }

  @Override
  public boolean staysAtOnePeer() {
    return access.dialect() != null;
  }

  /** It is given all endpoints, and its relay refuses all but one. */
  @Override
  public LockDriver openPinned(
      String endpoint, List<String> endpoints, ClientOptions options, Executor loop) {
    return open(spared(), endpoints, endpoint::equals, options, loop);
  }

  private LockDriver open(
      List<ClientHost> among,
      List<String> endpoints,
      Predicate<String> reachable,
      ClientOptions options,
      Executor loop) {
    int number = opened.getAndIncrement();
    ProcessLocks.Setup setup =
        new ProcessLocks.Setup(
            options.name() + "-" + number,
            options,
            access,
            capabilities.contains(Capability.LEASES),
            grants);
    return ProcessLocks.open(among.get(number % among.size()), endpoints, reachable, setup, loop);
  }

  /** Completes with the first breach of the protocol, after which a run proves nothing. */
  public CompletionStage<String> breach() {
    return broken.minimalCompletionStage();
  }

  /** The same testbed with the faults that hit these processes. */
  public Testbed withFaults(Testbed testbed) {
    List<Nemesis> nemeses = new ArrayList<>(testbed.nemeses());
    ClientFault.all().forEach(fault -> nemeses.add(fault.on(this::targets, access, freesLocks())));
    return new Extended(testbed, List.copyOf(nemeses));
  }

  private record Extended(Testbed plain, List<Nemesis> nemeses) implements Testbed {
    @Override
    public String name() {
      return plain.name();
    }

    @Override
    public Optional<String> unavailableWhy() {
      return plain.unavailableWhy();
    }

    @Override
    public ClusterUnderTest create(int peers, Path work, List<String> settings)
        throws IOException, InterruptedException {
      return plain.create(peers, work, settings);
    }
  }

  /** Copies what the drivers wrote to standard error into a folder. */
  public void collect(Path folder) throws IOException {
    Files.createDirectories(folder);
    for (int number = 1; number <= hosts.size(); number++) {
      Files.copy(
          log(number),
          folder.resolve(log(number).getFileName()),
          StandardCopyOption.REPLACE_EXISTING);
    }
  }

  @Override
  public void close() throws IOException {
    hosts.forEach(ClientHost::close);
    for (int number = 1; number <= hosts.size(); number++) {
      Files.deleteIfExists(log(number));
    }
    Files.deleteIfExists(logs);
  }
}
