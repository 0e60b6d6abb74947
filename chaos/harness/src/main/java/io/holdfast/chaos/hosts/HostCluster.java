package io.holdfast.chaos.hosts;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.Links;
import io.holdfast.chaos.cluster.PeerStatus;
import io.holdfast.chaos.cluster.StateDigest;
import io.holdfast.chaos.hosts.Inventory.Host;
import io.holdfast.chaos.hosts.Inventory.Logs;
import io.holdfast.chaos.nemesis.Readiness;
import io.holdfast.chaos.system.SystemUnderTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A cluster on existing machines. It deletes no data, and leaves each server as it found it. */
final class HostCluster implements ClusterUnderTest {
  private static final Duration DIGESTS_TIMEOUT = Duration.ofSeconds(2);

  private final String kind;
  private final SystemUnderTest system;
  private final Inventory inventory;
  private final List<String> faults;
  private final Guards guards;
  private final HostLinks links;
  private final Map<Integer, HostService> services = new TreeMap<>();

  /** The peers that were down before the run. */
  private final Set<Integer> started = new HashSet<>();

  /** Whether the named faults hit processes, and the hosts have passed the check for that. */
  private volatile boolean controlsProcesses;

  private volatile boolean hasDigests;

  /**
   * @param faults those that the user has named
   */
  HostCluster(
      String kind,
      SystemUnderTest system,
      Inventory inventory,
      List<String> faults,
      Guards guards) {
    this.kind = kind;
    this.system = system;
    this.inventory = inventory;
    this.faults = faults;
    this.guards = guards;
    this.links = new HostLinks(inventory, peer -> shell(peer, true), guards);
    AtomicBoolean startWorks = new AtomicBoolean();
    ConcurrentMap<String, Integer> owners = new ConcurrentHashMap<>();
    for (int peer : peers()) {
      ServerSockets sockets = new ServerSockets(peer, allPorts(system, inventory, peer), owners);
      inventory
          .host(peer)
          .service()
          .map(
              it ->
                  new HostService(
                      shell(peer, true), it, guards, () -> isReady(peer), sockets, startWorks))
          .ifPresent(service -> services.put(peer, service));
    }
  }

  /** The shell on a peer's host, or that on this machine. */
  Shell shell(int peer, boolean onHost) {
    Host host = inventory.host(peer);
    return onHost
        ? new Shell(
            host.name(), host.shell().orElseThrow(), inventory.directory(), inventory.timeout())
        : Shell.local(inventory);
  }

  Guards guards() {
    return guards;
  }

  @Override
  public String kind() {
    return kind;
  }

  @Override
  public List<Integer> peers() {
    return IntStream.rangeClosed(1, inventory.hosts().size()).boxed().toList();
  }

  @Override
  public String clientAddress(int peer) {
    return inventory.host(peer).endpoint();
  }

  /** Checks all that the named faults need, and starts the servers that are down. */
  @Override
  public void startAll(Duration patience) throws IOException, InterruptedException {
    for (int peer : peers()) {
      if (inventory.host(peer).shell().isPresent()) {
        Shell shell = shell(peer, true);
        shell.run("a first script", ":");
        if (!faults.isEmpty()) {
          guards.begin(shell, Guards.newId(), "a trial fault", Scripts.NOTHING).end();
        }
      }
    }
    if (Need.FIREWALL.isIn(faults)) {
      links.check(peers());
    }
    for (Map.Entry<Integer, HostService> at : services.entrySet()) {
      if (!isReady(at.getKey()) && at.getValue().look().isEmpty()) {
        try {
          at.getValue().start();
        } catch (IOException e) {
          throw withLog(at.getKey(), String.valueOf(e.getMessage()));
        }
        started.add(at.getKey());
      }
    }
    for (int peer : peers()) {
      if (!Readiness.await(this, peer, inventory.timeout().toMillis())) {
        throw withLog(
            peer,
            "peer %d did not pass the probe 'ready' at %s within %d s"
                .formatted(peer, clientAddress(peer), inventory.timeout().toSeconds()));
      }
    }
    if (Need.processes(faults)) {
      for (HostService service : services.values()) {
        service.check();
      }
      controlsProcesses = true;
    }
    hasDigests =
        system.hasDigests()
            && Readiness.catchMoment(DIGESTS_TIMEOUT, this::commonIndex).isPresent();
  }

  private IOException withLog(int peer, String problem) throws InterruptedException {
    return new IOException(
        problem + log(peer).map(it -> "; the end of its log" + Shell.excerpt(it)).orElse(""));
  }

  /** Credentials can hide the digests, and other clients can keep the peers' indexes apart. */
  private Optional<Long> commonIndex() {
    Set<Optional<Long>> indexes =
        peers().stream()
            .map(peer -> digest(peer).map(StateDigest::appliedIndex))
            .collect(Collectors.toSet());
    return indexes.size() == 1 ? indexes.iterator().next() : Optional.empty();
  }

  private HostService service(int peer) throws IOException {
    HostService service = services.get(peer);
    if (service == null || !controlsProcesses) {
      throw new IOException("no fault of processes was named for this run");
    }
    return service;
  }

  @Override
  public void start(int peer) throws IOException, InterruptedException {
    service(peer).start();
  }

  @Override
  public void kill(int peer) throws IOException, InterruptedException {
    service(peer).kill();
  }

  @Override
  public void pause(int peer) throws IOException, InterruptedException {
    service(peer).pause(system.readyNeedsResponse());
  }

  @Override
  public void resume(int peer) throws IOException, InterruptedException {
    service(peer).resume();
  }

  @Override
  public void stop(int peer) throws IOException, InterruptedException {
    service(peer).stop();
  }

  @Override
  public Condition condition(int peer) {
    HostService service = services.get(peer);
    return service != null && (controlsProcesses || service.isFollowed())
        ? service.condition()
        : Condition.RUNNING;
  }

  /** Without a fault of processes, a wrong {@code find} does not stop the run. */
  @Override
  public Optional<String> followExits(Consumer<Exit> listener) throws InterruptedException {
    if (services.isEmpty()) {
      return Optional.of("the descriptor has no field 'find'");
    }
    Optional<String> failure = Optional.empty();
    for (Map.Entry<Integer, HostService> at : services.entrySet()) {
      int peer = at.getKey();
      try {
        at.getValue()
            .follow(
                ports(system, inventory.host(peer)),
                ended ->
                    listener.accept(
                        new Exit(
                            peer,
                            ended.aliveNanos(),
                            System.nanoTime(),
                            ended.how(),
                            log(peer).orElse(""),
                            ended.mayHaveDaemonized())));
      } catch (IOException e) {
        failure = Optional.of(String.valueOf(e.getMessage()));
      }
    }
    return failure;
  }

  /** An endpoint may be a forwarded port, or the peer's own. */
  static List<Integer> ports(SystemUnderTest system, Host host) {
    String endpoint = host.endpoint();
    return List.of(
        system.clientPort(), Integer.valueOf(endpoint.substring(endpoint.lastIndexOf(':') + 1)));
  }

  /** Those, and the ports for other peers. */
  static List<Integer> allPorts(SystemUnderTest system, Inventory inventory, int peer) {
    return Stream.concat(
            ports(system, inventory.host(peer)).stream(), inventory.peerPorts().stream())
        .distinct()
        .toList();
  }

  @Override
  public void lookForExits() throws InterruptedException {
    for (HostService service : services.values()) {
      try {
        if (service.isFollowed()) {
          service.look();
        }
      } catch (IOException e) {
        System.err.println("chaos: a server's exit may go unnoticed: " + e.getMessage());
      }
    }
  }

  @Override
  public Optional<String> unseenExits() {
    return services.values().stream().anyMatch(HostService::missedStart)
        ? Optional.of(
            "a crash during a restart, because its record of new processes was incomplete")
        : Optional.empty();
  }

  @Override
  public Links links() {
    return links;
  }

  /** Packets are not counted here, because that would change the hosts' firewalls. */
  @Override
  public boolean hasIndependentPeers() throws IOException, InterruptedException {
    if (!Need.PAUSE.isIn(faults) || !inventory.peerPorts().isEmpty() || system.reportsRoles()) {
      return false;
    }
    for (int peer : peers()) {
      if (!service(peer).usesOnly(ports(system, inventory.host(peer)))) {
        return false;
      }
    }
    return true;
  }

  @Override
  public boolean isReady(int peer) {
    boolean ready = system.isReady(peer, clientAddress(peer));
    HostService service = services.get(peer);
    if (ready && service != null) {
      service.sawReady();
    }
    return ready;
  }

  @Override
  public Optional<PeerStatus> status(int peer) {
    return system.status(peer, clientAddress(peer));
  }

  @Override
  public Optional<String> metrics(int peer) {
    return system.metrics(clientAddress(peer));
  }

  @Override
  public boolean hasDigests() {
    return hasDigests;
  }

  @Override
  public Optional<StateDigest> digest(int peer) {
    return system.digest(clientAddress(peer));
  }

  @Override
  public void collect(Path folder) throws IOException, InterruptedException {
    for (int peer : peers()) {
      Optional<String> log = log(peer);
      if (log.isPresent()) {
        Path own = Files.createDirectories(folder.resolve("peer-" + peer));
        Files.writeString(own.resolve("peer.log"), log.get());
      }
    }
  }

  /** A log that cannot be read does not cost the run its report. */
  private Optional<String> log(int peer) throws InterruptedException {
    Logs logs = inventory.host(peer).logs().orElse(null);
    if (logs == null) {
      return Optional.empty();
    }
    try {
      String script = Scripts.logs(logs.command());
      return Optional.of(shell(peer, logs.onHost()).run("the command 'logs'", script));
    } catch (IOException e) {
      String text = "the log was not collected: " + e.getMessage();
      System.err.println("chaos: " + text);
      return Optional.of(text);
    }
  }

  @Override
  public List<Fact> facts() {
    List<Fact> facts = new ArrayList<>(system.facts());
    facts.add(new Fact("endpoints", String.join(", ", clientAddresses())));
    return facts;
  }

  @Override
  public void close() {
    boolean interrupted = Thread.interrupted();
    List<String> errors = new ArrayList<>();
    Set<Integer> cleaned = new HashSet<>();
    // Ctrl-C may come while a run that has failed cleans up. It interrupts only once.
    if (!cleanUp(cleaned, errors)) {
      interrupted = true;
      if (!cleanUp(cleaned, errors)) {
        errors.add("the clean-up was interrupted");
      }
    }
    started.clear();
    controlsProcesses = false;
    errors.forEach(error -> System.err.println("chaos: check the hosts: " + error));
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** False if it was interrupted. Another call does the rest. */
  private boolean cleanUp(Set<Integer> cleaned, List<String> errors) {
    try {
      errors.addAll(guards.endAll());
      for (Map.Entry<Integer, HostService> at : services.entrySet()) {
        if (cleaned.contains(at.getKey())) {
          continue;
        }
        try {
          if (started.contains(at.getKey())) {
            at.getValue().stopForGood();
          } else if (controlsProcesses) {
            at.getValue().start();
          }
        } catch (IOException e) {
          errors.add(String.valueOf(e.getMessage()));
        }
        at.getValue().endSampler();
        cleaned.add(at.getKey());
      }
      return true;
    } catch (InterruptedException e) {
      return false;
    }
  }
}
