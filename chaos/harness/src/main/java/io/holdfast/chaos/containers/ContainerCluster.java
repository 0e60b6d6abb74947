package io.holdfast.chaos.containers;

import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Info;
import com.github.dockerjava.api.model.Network.Ipam;
import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Condition;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.cluster.Links;
import io.holdfast.chaos.cluster.PeerStatus;
import io.holdfast.chaos.cluster.StateDigest;
import io.holdfast.chaos.system.SystemUnderTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.utility.MountableFile;

/**
 * A cluster in Docker containers. Addresses are fixed and belong to containers that no fault ends,
 * so that a peer comes back at the same address and behind the same packet filter.
 */
public class ContainerCluster implements ClusterUnderTest {
  private static final int SUBNET_TRIES = 20;
  private static final int FIRST_HOST = 10;
  private static final int PEERS_MAX = 9;

  private final DockerEngine engine;
  private final SystemUnderTest system;
  private final int size;
  private final Map<String, String> settings;
  private final List<String> hosts = new ArrayList<>();
  private final String run;
  private final Map<Integer, PeerContainers> containers = new TreeMap<>();

  private final List<Fact> facts = new ArrayList<>();
  private final Set<Integer> lingering = new ConcurrentSkipListSet<>();
  private final PeerClocks clocks;
  private Duration startDuration = Duration.ZERO;
  private String image = "";
  private Optional<LoopDisks> disks = Optional.empty();
  private String noLoopDisksWhy = "";
  private Capabilities capabilities = Capabilities.NONE;

  /** Assumed until the first containers exist. */
  private boolean exposesAddresses = true;

  private boolean closed;

  /** A cluster that has nothing in Docker until {@link #create}. */
  @SuppressWarnings("this-escape") // The constructor of PeerClocks only stores the reference.
  protected ContainerCluster(SystemUnderTest system, int size, Map<String, String> settings)
      throws IOException {
    if (size < 1 || size > PEERS_MAX) {
      throw new IllegalArgumentException(
          "peers = " + size + " is not from 1 to " + PEERS_MAX + "; 3 or 5 are usual");
    }
    this.engine = DockerEngine.connect();
    this.system = system;
    this.size = size;
    this.settings = Map.copyOf(settings);
    this.run =
        "holdfast-chaos-" + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
    this.clocks = new PeerClocks(this);
  }

  /** Makes everything but the peers themselves. If anything fails, removes all of it again. */
  public final ContainerCluster create() throws IOException, InterruptedException {
    Labels.sweepOrphans(engine);
    // The reaper belongs to the whole JVM, so only its owner can turn it off.
    if (System.getenv("TESTCONTAINERS_RYUK_DISABLED") == null) {
      System.err.println(
          "chaos: Testcontainers' reaper listens on all interfaces, without authentication; the"
              + " harness does not need it: set TESTCONTAINERS_RYUK_DISABLED=true");
    }
    boolean made = false;
    try {
      assemble();
      made = true;
      return this;
    } finally {
      if (!made) {
        close();
      }
    }
  }

  private void assemble() throws IOException, InterruptedException {
    String name = Images.of(system);
    image = Images.resolve(name);
    Map<String, String> labels = Labels.of(run);
    String prefix = makeNetwork(labels);
    LoopDisks.Attempt attempt = LoopDisks.make(engine, run, labels, size);
    disks = attempt.disks();
    noLoopDisksWhy = attempt.whyNot();
    Info info = engine.client().infoCmd().exec();
    // Only an engine that makes control groups itself accepts the root as a parent.
    boolean rootCgroup =
        "cgroupfs".equals(info.getRawValues().get("CgroupDriver"))
            && !DockerEngine.isRootless(info);
    for (int peer = 1; peer <= size; peer++) {
      hosts.add(prefix + (FIRST_HOST + peer));
    }
    for (int peer = 1; peer <= size; peer++) {
      String device = disks.isPresent() ? disks.get().device(peer) : "";
      PeerPlan plan =
          new PeerPlan(
              peer, run, hosts.get(peer - 1), labels, device, rootCgroup, system.clientPort());
      PeerContainers made = PeerContainers.make(engine, plan, newNode(peer));
      containers.put(peer, made);
      ContainerLinks.prepare(made::inNetwork, hosts);
    }
    exposesAddresses = Reachability.reaches(hosts.get(0), system.clientPort());
    if (!exposesAddresses && system.needsOtherPorts()) {
      throw new IOException(
          system.name()
              + " uses several ports of a peer, but this process cannot reach the containers' own"
              + " addresses; run it on the Linux host of a Docker Engine that is not rootless");
    }
    facts.add(
        new Fact("Clients connect", exposesAddresses ? "to the containers" : "to published ports"));
    facts.add(new Fact("Docker Engine", info.getServerVersion() + ", " + info.getKernelVersion()));
    facts.add(new Fact("Image", name + " " + image));
    facts.add(
        new Fact(
            "Peers' data",
            disks.isPresent() ? "ext4 on loop devices" : "plain volumes: " + noLoopDisksWhy));
  }

  /** The host that clients dial for a peer: its own address, or that of its published port. */
  protected String clientHost(String peerHost) throws IOException {
    return exposesAddresses ? peerHost : DockerEngine.remoteHost().orElse(DockerEngine.LOOPBACK);
  }

  /** The container of a peer, not yet started. */
  protected GenericContainer<?> newNode(int peer) {
    GenericContainer<?> node =
        PeerContainers.idle(image)
            .withCommand(system.command(describe(peer)).toArray(String[]::new))
            .withEnv(clocks.environment(system.environment(describe(peer))));
    system
        .files()
        .forEach(
            (target, file) ->
                node.withCopyFileToContainer(MountableFile.forHostPath(file), target));
    return node;
  }

  /**
   * A container of the system's image, not yet started, with an address of its own in the peers'
   * network. The peers see all programs outside that network at one address. It has the lowest CPU
   * weight, which counts only among sibling control groups.
   */
  protected final GenericContainer<?> newClientMachine() {
    return PeerContainers.apart(containers(1).plan(), image);
  }

  /** What the system is told about a peer. */
  protected final SystemUnderTest.Peer describe(int peer) {
    return new SystemUnderTest.Peer(peer, List.copyOf(hosts), settings);
  }

  /** Fixed addresses need a network with a chosen range, and another network may use that range. */
  private String makeNetwork(Map<String, String> labels) throws IOException {
    DockerException last = null;
    for (int tries = 0; tries < SUBNET_TRIES; tries++) {
      String prefix =
          String.format(Locale.ROOT, "10.213.%d.", ThreadLocalRandom.current().nextInt(256));
      try {
        engine
            .client()
            .createNetworkCmd()
            .withName(run)
            .withDriver("bridge")
            .withLabels(Labels.reaped(labels))
            .withIpam(new Ipam().withConfig(new Ipam.Config().withSubnet(prefix + "0/24")))
            .exec();
        return prefix;
      } catch (DockerException taken) {
        last = taken;
      }
    }
    throw new IOException("no network could be created in 10.213.0.0/16", last);
  }

  /**
   * Starts the peers with libfaketime from the beginning, for a system that is known to run under
   * it. Call it before {@link #create}.
   */
  protected final void preloadClocks() {
    clocks.preload();
  }

  /** Checks now whether the clocks of the ready peers can be moved, unless that is known. */
  protected final void prepareClocks() throws IOException, InterruptedException {
    clocks.prepare();
  }

  /**
   * Checks that a moved wall clock leaves the timed waits of the system's runtime alone.
   *
   * @param offset a {@code NAME=VALUE} for {@code env} that moves the clock of one command
   * @return what is wrong; empty if nothing is
   */
  protected Optional<String> checkTimedWaits(String offset)
      throws IOException, InterruptedException {
    return Optional.empty();
  }

  PeerClocks clocks() {
    return clocks;
  }

  /** How long the last {@link #startAll} took. */
  Duration startDuration() {
    return startDuration;
  }

  /** Gives every peer a new container with the same data, and waits until all are ready. */
  void replaceAll(Duration timeout) throws IOException, InterruptedException {
    replaceNodes();
    startAll(timeout);
  }

  /** Gives every peer a {@link #newNode}, not yet started. */
  protected final void replaceNodes() throws IOException, InterruptedException {
    for (int peer : peers()) {
      containers(peer).replace(newNode(peer));
    }
  }

  SystemUnderTest system() {
    return system;
  }

  DockerEngine engine() {
    return engine;
  }

  /** The containers of a peer, for faults that work in them. */
  public PeerContainers containers(int peer) {
    PeerContainers found = containers.get(peer);
    if (found == null) {
      throw new IllegalArgumentException("there is no peer " + peer);
    }
    return found;
  }

  /** Why nothing can be done to the disks; empty when it can. */
  public Optional<String> noLoopDisksWhy() {
    return disks.isPresent() ? Optional.empty() : Optional.of(noLoopDisksWhy);
  }

  /** What this machine's kernel allows; probed once. */
  Capabilities capabilities() {
    return capabilities;
  }

  @Override
  public String kind() {
    return "containers";
  }

  @Override
  public List<Integer> peers() {
    return List.copyOf(containers.keySet());
  }

  @Override
  public String clientAddress(int peer) {
    PeerContainers of = containers(peer);
    return exposesAddresses
        ? of.plan().address() + ":" + system.clientPort()
        : of.publishedAddress();
  }

  @Override
  public void startAll(Duration patience) throws IOException, InterruptedException {
    long began = System.nanoTime();
    long deadline = began + patience.toNanos();
    for (PeerContainers peer : containers.values()) {
      peer.start();
    }
    for (int peer : peers()) {
      while (!isReady(peer)) {
        boolean exited = condition(peer) == Condition.DOWN;
        if (exited || System.nanoTime() - deadline > 0) {
          String what =
              exited
                  ? "exited before it was ready"
                  : "is not ready " + patience.toSeconds() + " s after it started";
          throw new IOException(
              "peer %s %s; the end of its log:\n%s"
                  .formatted(peer, what, tail(containers(peer).log())));
        }
        DockerEngine.rest();
      }
    }
    startDuration = Duration.ofNanos(System.nanoTime() - began);
    if (capabilities.equals(Capabilities.NONE)) {
      capabilities = Capabilities.probe(engine, containers(1), noLoopDisksWhy());
      facts.add(new Fact("Kernel", capabilities.describe()));
    }
  }

  private static String tail(String log) {
    List<String> lines = log.lines().toList();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - 15), lines.size()));
  }

  @Override
  public void start(int peer) throws IOException {
    containers(peer).start();
  }

  @Override
  public void kill(int peer) throws IOException, InterruptedException {
    containers(peer).kill();
  }

  @Override
  public void pause(int peer) throws IOException {
    containers(peer).freeze();
  }

  @Override
  public void resume(int peer) throws IOException {
    containers(peer).thaw();
  }

  @Override
  public void stop(int peer) throws IOException, InterruptedException {
    if (containers(peer).stop()) {
      return;
    }
    if (mustExitOnSigterm()) {
      throw new IOException(DockerEngine.stillRuns("TERM"));
    }
    lingering.add(peer);
    kill(peer);
  }

  /**
   * Whether it is an error if a peer outlasts SIGTERM. Otherwise it is then killed, as by Docker
   * and Kubernetes: PostgreSQL, for one, waits for its clients to disconnect.
   */
  protected boolean mustExitOnSigterm() {
    return false;
  }

  @Override
  public Condition condition(int peer) {
    return containers(peer).condition();
  }

  @Override
  public Optional<String> followExits(Consumer<Exit> listener) {
    containers.values().forEach(peer -> peer.watch().follow(listener));
    return Optional.empty();
  }

  @Override
  public void lookForExits() throws InterruptedException {
    for (PeerContainers peer : containers.values()) {
      peer.watch().look();
    }
  }

  @Override
  public Optional<String> unseenExits() {
    return containers.values().stream().anyMatch(peer -> peer.watch().isSupervised())
        ? Optional.of("a server that is not process 1 of its container and lives only for a moment")
        : Optional.empty();
  }

  @Override
  public boolean isReady(int peer) {
    return system.isReady(peer, clientAddress(peer));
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
    return system.hasDigests();
  }

  @Override
  public Optional<StateDigest> digest(int peer) {
    return system.digest(clientAddress(peer));
  }

  @Override
  public Links links() {
    return new ContainerLinks(engine, containers);
  }

  @Override
  public void collect(Path folder) throws IOException, InterruptedException {
    for (PeerContainers peer : containers.values()) {
      Path own = Files.createDirectories(folder.resolve("peer-" + peer.plan().peer()));
      Files.writeString(own.resolve("peer.log"), peer.log());
      Files.writeString(
          own.resolve("network.txt"),
          engine.run(peer.holder(), "sh", "-c", "iptables -nvxL; tc -s qdisc").output() + "\n");
    }
  }

  @Override
  public List<Fact> facts() {
    List<Fact> all = new ArrayList<>(system.facts());
    all.addAll(facts);
    clocks.describe().ifPresent(result -> all.add(new Fact("Clock faults", result)));
    if (!lingering.isEmpty()) {
      all.add(new Fact("Killed because SIGTERM did not stop them", "peers " + lingering));
    }
    return List.copyOf(all);
  }

  /** The clean-up finds everything by its label, even after an interrupted start. */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    Thread.interrupted();
    for (PeerContainers peer : containers.values()) {
      peer.watch().close();
      try {
        if (disks.isPresent()) {
          engine.run(peer.disk(), "fsfreeze", "-u", "/data");
        }
      } catch (IOException | InterruptedException gone) {
        // A file system that is not frozen or not there needs no thawing.
      }
    }
    Labels.sweep(engine, run);
  }
}
