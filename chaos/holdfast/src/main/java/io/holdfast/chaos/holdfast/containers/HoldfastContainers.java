package io.holdfast.chaos.holdfast.containers;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.containers.ContainerCluster;
import io.holdfast.chaos.holdfast.cluster.ClientProgram;
import io.holdfast.chaos.holdfast.cluster.DataDirectories;
import io.holdfast.chaos.holdfast.cluster.HoldfastCluster;
import io.holdfast.chaos.holdfast.cluster.Keychain;
import io.holdfast.chaos.system.SystemUnderTest;
import io.holdfast.cli.cluster.ClusterSecrets;
import io.holdfast.cli.cluster.Folders;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.MountableFile;

/** Holdfast in containers, with replaceable members and stores, movable clocks and planted bugs. */
final class HoldfastContainers extends ContainerCluster implements HoldfastCluster {
  private static final String CLASS_PATH = "/opt/holdfast/holdfast-cli.jar:/opt/holdfast/lib/*";
  private static final String PLANTED = "/tmp/planted.jar";
  private static final int USER = 10_001;
  private static final int READABLE = 0644;

  private final Optional<Path> planted;

  /** The folder for the secrets; empty for a cluster without TLS and principals. */
  private final Optional<Path> secretsIn;

  /** Generated with the first container, when the peers' addresses are known. */
  private volatile @Nullable ClusterSecrets secrets;

  /** The hosts that the certificates for clients name. */
  private volatile List<String> certified = List.of();

  /** The numbers of the peers in the cluster, by place. */
  private final Map<Integer, Integer> members = new ConcurrentSkipListMap<>();

  private final Map<Integer, Integer> peerPorts = new ConcurrentSkipListMap<>();

  /** Peers whose container still has their former address. The others keep their outdated list. */
  private final Set<Integer> moved = new ConcurrentSkipListSet<>();

  private String clusterId = ContainerSettings.CLUSTER_ID;
  private int restores;

  HoldfastContainers(
      SystemUnderTest system,
      int size,
      Map<String, String> settings,
      Optional<Path> planted,
      Optional<Path> secretsIn)
      throws IOException {
    super(system, size, settings);
    this.planted = planted;
    this.secretsIn = secretsIn;
    preloadClocks();
    for (int peer = 1; peer <= size; peer++) {
      members.put(peer, peer);
    }
  }

  /** The cluster that Holdfast's own container faults are given. */
  static HoldfastContainers of(ContainerCluster cluster) {
    return (HoldfastContainers) cluster;
  }

  @Override
  protected GenericContainer<?> newNode(int peer) {
    GenericContainer<?> node = super.newNode(peer);
    SystemUnderTest.Peer described = secretsIn.isPresent() ? secure(peer, node) : describe(peer);
    node.withCommand(command(described).toArray(String[]::new))
        .withEnv("HOLDFAST_JAVA_OPTS", ContainerSettings.JVM_OPTIONS);
    planted.ifPresent(
        jar ->
            node.withCopyFileToContainer(MountableFile.forHostPath(jar, READABLE), PLANTED)
                .withCreateContainerCmdModifier(
                    command ->
                        command.withEntrypoint(plantedEntrypoint(ContainerSettings.JVM_OPTIONS))));
    return node;
  }

  /** Copies a member's secrets into its container, and returns it with their settings. */
  private synchronized SystemUnderTest.Peer secure(int place, GenericContainer<?> node) {
    SystemUnderTest.Peer peer = describe(place);
    int member = memberId(place);
    try {
      ClusterSecrets issued = secrets;
      if (issued == null) {
        certified = clientHosts();
        issued = ClusterSecrets.generate(secretsIn.orElseThrow(), certified);
        secrets = issued;
      }
      issued.certify(member, clientHost(peer.host()));
      Map<String, String> keys = issued.settings(member, ClusterSecrets.INSTALLED);
      for (String key : keys.keySet()) {
        if (key.endsWith("-file")) {
          Path target = Path.of(keys.get(key));
          // The certificate for clients names the place's address, and after a restore a member's
          // number may recur at another place.
          Path folder = issued.folderOf(key.startsWith("tls.") ? place : member);
          byte[] content = Files.readAllBytes(folder.resolve(target.getFileName()));
          node.withCopyToContainer(Transferable.of(content, READABLE), target.toString());
        }
      }
      keys.putAll(peer.settings());
      return new SystemUnderTest.Peer(place, peer.hosts(), keys);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "peer " + place + " got no certificates: " + e.getMessage(), e);
    }
  }

  private List<String> clientHosts() throws IOException {
    List<String> dialed = new ArrayList<>();
    for (String host : describe(1).hosts()) {
      dialed.add(clientHost(host));
    }
    return dialed;
  }

  private List<String> command(SystemUnderTest.Peer peer) {
    return ContainerSettings.command(
        peer, clusterId, List.copyOf(members.values()), this::peerPort);
  }

  private int peerPort(int peer) {
    return peerPorts.getOrDefault(peer, ContainerSettings.PEER_PORT);
  }

  /** Like the image's own entry point, with the faulty classes before the real ones. */
  private static List<String> plantedEntrypoint(String jvmOptions) {
    List<String> command = new ArrayList<>(List.of("java", "-XX:+UseSerialGC"));
    command.addAll(List.of(jvmOptions.split(" ")));
    command.addAll(
        List.of("-Xshare:auto", "-cp", PLANTED + ":" + CLASS_PATH, "io.holdfast.cli.Main"));
    return command;
  }

  @Override
  public void startAll(Duration timeout) throws IOException, InterruptedException {
    if (secrets != null && !certified.equals(clientHosts())) { // The ports had to be published.
      Folders.delete(secretsIn.orElseThrow());
      secrets = null;
      replaceNodes();
    }
    Optional.ofNullable(secrets).ifPresent(it -> Keychain.add(clientAddresses(), it));
    super.startAll(timeout);
    prepareClocks();
  }

  @Override
  protected boolean mustExitOnSigterm() {
    return true;
  }

  /** Whether a JVM's waits take their time depends on libfaketime and the C library. */
  @Override
  protected Optional<String> checkTimedWaits(String offset)
      throws IOException, InterruptedException {
    String name = ClockCheck.class.getName();
    String file = name.replace('.', '/') + ".class";
    containers(1).copyToPeer(MountableFile.forClasspathResource(file), "/tmp/" + file);
    String check = "env " + offset + " java -XX:TieredStopAtLevel=1 -cp /tmp " + name;
    String said = containers(1).inPeer(USER, "sh", "-c", check + " || echo exit code $?");
    return said.isEmpty() ? Optional.empty() : Optional.of("in a JVM: " + said);
  }

  @Override
  public List<Fact> facts() {
    List<Fact> facts = new ArrayList<>(super.facts());
    facts.add(new Fact("Peers' JVM options", ContainerSettings.JVM_OPTIONS));
    planted.ifPresent(
        jar -> facts.add(new Fact("Planted fault", String.valueOf(jar.getFileName()))));
    return facts;
  }

  @Override
  public String peerAddress(int peer) {
    return describe(peer).host() + ":" + peerPort(peer);
  }

  @Override
  public void move(int peer) {
    peerPorts.put(peer, peerPort(peer) + 1);
    moved.add(peer);
  }

  @Override
  public void start(int peer) throws IOException {
    if (condition(peer) == Condition.DOWN && moved.remove(peer)) {
      try {
        containers(peer).replace(newNode(peer));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("peer " + peer + " was not started at its new address");
      }
    }
    super.start(peer);
  }

  @Override
  public String inDataDirectory(int peer, String script) throws IOException, InterruptedException {
    containers(peer).mountDisk();
    return containers(peer).atDisk("cd /data/peer-" + memberId(peer) + "; " + script);
  }

  @Override
  public int memberId(int peer) {
    return members.getOrDefault(peer, peer);
  }

  @Override
  public void renew(int peer) throws IOException, InterruptedException {
    members.put(peer, Collections.max(members.values()) + 1);
    replace(peer);
  }

  private void replace(int peer) throws IOException, InterruptedException {
    containers(peer).replace(newNode(peer));
    if (storesStayWhy().isEmpty()) {
      loseStore(peer);
    }
  }

  @Override
  public Optional<String> storesStayWhy() {
    return noLoopDisksWhy();
  }

  @Override
  public void loseStore(int peer) throws IOException, InterruptedException {
    containers(peer).mountDisk();
    containers(peer).atDisk("rm -rf /data/peer-*");
  }

  /** The backup is restored on this machine, and the result is copied to the first peer. */
  @Override
  public void restore(Path backup) throws IOException, InterruptedException {
    clusterId = "chaos-restored-" + ++restores;
    members.replaceAll((place, member) -> place);
    for (int peer : peers()) {
      replace(peer);
    }
    Path work = Files.createTempDirectory("holdfast-chaos");
    Path data = work.resolve("peer-1");
    List<String> keys = new ArrayList<>(command(describe(1)));
    keys.removeIf(word -> !word.contains("=") || word.startsWith("data.dir="));
    keys.add("data.dir=" + data);
    try {
      DataDirectories.restore(backup, Optional.empty(), keys);
      containers(1).copyToDisk(MountableFile.forHostPath(data), "/data/peer-1");
      containers(1).atDisk("chown -R 10001:10001 /data/peer-*; sync -f /data");
    } finally {
      Folders.delete(work);
    }
  }

  @Override
  public ClientProgram startClient(Class<?> main, long seed) throws IOException {
    List<String> addresses =
        peers().stream()
            .map(peer -> describe(peer).host() + ":" + ContainerSettings.CLIENT_PORT)
            .toList();
    return ContainerClient.start(newClientMachine(), main, seed, addresses);
  }

  @Override
  public Optional<String> configured(String key) {
    return Optional.ofNullable(ContainerSettings.configuration(describe(1).settings()).get(key));
  }

  @Override
  public List<String> snapshotDrafts(int peer, Duration timeout)
      throws IOException, InterruptedException {
    String script =
        "cd /data/peer-%d; for _ in $(seq 0 %d); do set -- snap-*.tmp; [ ! -e \"$1\" ] || exec printf '%%s\\n' \"$@\"; sleep 0.01; done";
    return containers(peer)
        .atDisk(script.formatted(memberId(peer), timeout.toMillis() / 10))
        .lines()
        .toList();
  }

  @Override
  public synchronized void close() {
    Optional.ofNullable(secrets).ifPresent(Keychain::remove);
    super.close();
    try {
      if (secretsIn.isPresent()) {
        Folders.delete(secretsIn.get());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
