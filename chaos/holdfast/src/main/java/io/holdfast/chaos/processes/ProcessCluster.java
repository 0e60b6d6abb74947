package io.holdfast.chaos.processes;

import io.holdfast.chaos.cluster.ClusterUnderTest.Condition;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.cluster.Links;
import io.holdfast.chaos.cluster.Links.Link;
import io.holdfast.chaos.cluster.PeerStatus;
import io.holdfast.chaos.cluster.StateDigest;
import io.holdfast.chaos.holdfast.cluster.ClientProgram;
import io.holdfast.chaos.holdfast.cluster.DataDirectories;
import io.holdfast.chaos.holdfast.cluster.HoldfastCluster;
import io.holdfast.chaos.holdfast.cluster.Keychain;
import io.holdfast.chaos.holdfast.cluster.PeerProbe;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.cli.cluster.ChildProcess;
import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.ClusterPlan.PeerPlan;
import io.holdfast.cli.cluster.Folders;
import io.holdfast.cli.cluster.Poll;
import io.holdfast.cli.cluster.Ports;
import io.holdfast.cli.cluster.RunningJava;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Peers as processes of this machine, in a folder that is removed at the end. */
public final class ProcessCluster implements HoldfastCluster {
  /** The priorities are for even latency, as bin/holdfast has them. */
  static final List<String> JVM_OPTIONS =
      RunningJava.withCollector(
          List.of(
              "-XX:-UsePerfData",
              "-XX:+ExitOnOutOfMemoryError",
              "-XX:TieredStopAtLevel=1",
              "-XX:MetaspaceSize=64m",
              "-Xmx256m",
              "-Xms256m",
              "-XX:ThreadPriorityPolicy=1",
              "-XX:CompilerThreadPriority=5",
              "-XX:+UnlockDiagnosticVMOptions",
              "-XX:-BytecodeVerificationRemote", // A run waits for about ten starts.
              "-XX:-PrintWarnings"));

  private volatile ClusterPlan plan;
  private int restores;

  /** The peers that ran at each place, the current one last. */
  private final Map<Integer, List<PeerPlan>> tenants = new ConcurrentHashMap<>();

  /** Classes that stand before the real ones, by place. */
  private final Map<Integer, Path> programs = new ConcurrentHashMap<>();

  private final Map<Integer, Map<String, String>> environments = new ConcurrentHashMap<>();
  private final Map<Integer, LocalPeer> lives = new ConcurrentHashMap<>();
  private final CutLinks links = new CutLinks();

  /** Serializes signals and commands to a peer: a paused or dying process cannot answer. */
  private final Map<Integer, Object> locks = new ConcurrentHashMap<>();

  private final Set<Integer> paused = ConcurrentHashMap.newKeySet();
  private volatile Consumer<Exit> exits = exit -> {};
  private boolean closed;

  private ProcessCluster(ClusterPlan plan, Optional<Path> planted) {
    this.plan = plan;
    for (PeerPlan peer : plan.peers()) {
      tenants.put(peer.id(), List.of(peer));
      install(peer.id(), planted);
    }
    plan.secrets().ifPresent(secrets -> Keychain.add(plan.clientAddresses(), secrets));
  }

  /**
   * A cluster that does not run yet.
   *
   * @param peers 1 or more
   * @param folder for the peers' files; made if missing, removed by {@link #close}
   * @param settings further configuration, as {@code key = value} lines
   * @param planted classes that peers load before the real ones
   */
  public static ProcessCluster plan(
      int peers, Path folder, List<String> settings, Optional<Path> planted) throws IOException {
    Files.createDirectories(folder);
    return new ProcessCluster(
        ClusterPlan.onFreePorts("chaos", folder, peers).with(settings), planted);
  }

  /**
   * As {@link #plan}, with TLS on both ports and principals. Its clients use the {@link Keychain}.
   */
  public static ProcessCluster planSecured(
      int peers, Path folder, List<String> settings, Optional<Path> planted) throws IOException {
    return new ProcessCluster(
        ClusterPlan.onFreePorts("chaos", folder, peers).with(settings).secured(), planted);
  }

  /**
   * Changes what runs at a place from the next start on.
   *
   * @param program classes that stand before the real ones; empty for the real ones alone
   */
  void install(int peer, Optional<Path> program) {
    programs.remove(peer);
    program.ifPresent(classes -> programs.put(peer, classes));
  }

  /** Sets further environment variables of a peer, from its next start on. */
  public void setEnvironment(int peer, Map<String, String> variables) {
    environments.put(peer, Map.copyOf(variables));
  }

  /** Whether other classes stand before the real ones. */
  boolean hasOtherProgram(int peer) {
    return programs.containsKey(peer);
  }

  @Override
  public String kind() {
    return "processes";
  }

  @Override
  public List<Integer> peers() {
    return plan.peers().stream().map(PeerPlan::id).toList();
  }

  @Override
  public String clientAddress(int peer) {
    return plan.peer(peer).clientAddress();
  }

  @Override
  public String peerAddress(int peer) {
    return "127.0.0.1:" + plan.peer(peer).peerPort();
  }

  @Override
  public void move(int peer) throws IOException {
    int port = Ports.reserve();
    List<PeerPlan> places = new ArrayList<>(plan.peers());
    places.set(peer - 1, onPort(plan.peer(peer), port));
    List<PeerPlan> all = new ArrayList<>(tenants.getOrDefault(peer, List.of()));
    all.set(all.size() - 1, onPort(tenant(peer), port));
    tenants.put(peer, List.copyOf(all));
    plan =
        new ClusterPlan(
            plan.clusterId(), plan.directory(), places, plan.settings(), plan.secrets());
  }

  private static PeerPlan onPort(PeerPlan peer, int peerPort) {
    return new PeerPlan(peer.id(), peerPort, peer.clientPort(), peer.directory());
  }

  @Override
  public String inDataDirectory(int peer, String script) throws IOException, InterruptedException {
    Process shell =
        new ProcessBuilder("sh", "-ec", script)
            .directory(tenant(peer).dataDirectory().toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (shell.waitFor() != 0) {
      throw new IOException("a script failed in the data of peer " + peer + ": " + output);
    }
    return output;
  }

  @Override
  public int memberId(int peer) {
    return tenant(peer).id();
  }

  private PeerPlan tenant(int peer) {
    List<PeerPlan> all = tenants.getOrDefault(peer, List.of());
    return all.get(all.size() - 1);
  }

  @Override
  public void renew(int peer) {
    int fresh = tenants.values().stream().mapToInt(List::size).sum() + 1;
    PeerPlan place = plan.peer(peer);
    Path folder = plan.directory().resolve("peer-" + fresh);
    List<PeerPlan> all = new ArrayList<>(tenants.getOrDefault(peer, List.of()));
    all.add(new PeerPlan(fresh, place.peerPort(), place.clientPort(), folder));
    tenants.put(peer, List.copyOf(all));
  }

  @Override
  public void loseStore(int peer) throws IOException {
    Folders.delete(tenant(peer).dataDirectory());
  }

  @Override
  public void restore(Path backup) throws IOException {
    for (int peer : peers()) {
      loseStore(peer);
    }
    String clusterId = "chaos-restored-" + ++restores;
    List<PeerPlan> founders = new ArrayList<>();
    for (PeerPlan place : plan.peers()) {
      Path folder = plan.directory().resolve(clusterId + "-peer-" + place.id());
      PeerPlan founder = new PeerPlan(place.id(), place.peerPort(), place.clientPort(), folder);
      List<PeerPlan> all = new ArrayList<>(tenants.getOrDefault(place.id(), List.of()));
      all.add(founder);
      tenants.put(place.id(), List.copyOf(all));
      founders.add(founder);
    }
    plan = new ClusterPlan(clusterId, plan.directory(), founders, plan.settings(), plan.secrets());
    PeerPlan first = founders.get(0);
    plan.writeConfiguration(first);
    DataDirectories.restore(backup, Optional.of(first.configurationFile()), List.of());
  }

  /** A new peer is configured with the current members, and waits until they add it. */
  private void configure(PeerPlan tenant) throws IOException {
    boolean founder = plan.peers().contains(tenant);
    List<PeerPlan> today = peers().stream().map(this::tenant).toList();
    ClusterPlan now =
        new ClusterPlan(plan.clusterId(), plan.directory(), today, plan.settings(), plan.secrets());
    (founder ? plan : now.with(List.of("cluster.join = true"))).writeConfiguration(tenant);
  }

  @Override
  public void startAll(Duration timeout) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    startStopped();
    try {
      for (int peer : peers()) {
        Duration left = Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
        life(peer).await("it is ready", left, () -> isReady(peer));
      }
    } catch (IllegalStateException notReady) {
      throw new IOException(notReady.getMessage(), notReady);
    }
  }

  @Override
  public void start(int peer) throws IOException, InterruptedException {
    synchronized (this) {
      if (closed) {
        throw new IOException("the cluster is closed");
      }
      if (condition(peer) != Condition.DOWN) {
        return;
      }
      PeerPlan place = tenant(peer);
      Optional<Path> program = Optional.ofNullable(programs.get(peer));
      paused.remove(peer);
      configure(place);
      lives.put(
          peer,
          LocalPeer.start(
              peer,
              place,
              program,
              environments.getOrDefault(peer, Map.of()),
              exit -> exits.accept(exit)));
    }
    links.restore(peer);
  }

  @Override
  public void kill(int peer) throws InterruptedException {
    LocalPeer life = lives.get(peer);
    if (life != null) {
      synchronized (lock(peer)) {
        life.expectEnd();
        life.kill();
      }
    }
  }

  @Override
  public void pause(int peer) throws IOException, InterruptedException {
    synchronized (lock(peer)) {
      paused.add(peer);
      signal(peer, "STOP");
    }
  }

  @Override
  public void resume(int peer) throws IOException, InterruptedException {
    synchronized (lock(peer)) {
      signal(peer, "CONT");
      paused.remove(peer);
      links.apply(peer);
    }
  }

  /** Returns once a running peer has read its principals and certificates again. */
  public void reload(int peer) throws IOException, InterruptedException {
    command(peer, "reload");
  }

  /**
   * Makes a running peer refuse requests as it does when its disk is nearly full.
   *
   * @param shortage one line for the refusals; empty to serve again
   */
  public void refuseGrowth(int peer, Optional<String> shortage)
      throws IOException, InterruptedException {
    command(peer, "short " + shortage.orElse(""));
  }

  private void command(int peer, String command) throws IOException, InterruptedException {
    synchronized (lock(peer)) {
      life(peer).command(command);
    }
  }

  private LocalPeer life(int peer) throws IOException {
    LocalPeer life = lives.get(peer);
    if (life == null) {
      throw new IOException("peer " + peer + " was never started");
    }
    return life;
  }

  private Object lock(int peer) {
    return locks.computeIfAbsent(peer, any -> new Object());
  }

  private void signal(int peer, String name) throws IOException, InterruptedException {
    LocalPeer life = lives.get(peer);
    if (life != null) {
      life.signal(name);
    }
  }

  @Override
  public void stop(int peer) throws InterruptedException {
    LocalPeer life = lives.get(peer);
    synchronized (lock(peer)) {
      if (life != null) {
        life.expectEnd();
        life.stop(ChildProcess.STOP_TIMEOUT);
      }
    }
  }

  @Override
  public Condition condition(int peer) {
    LocalPeer life = lives.get(peer);
    return life == null ? Condition.DOWN : life.condition();
  }

  @Override
  public Optional<String> followExits(Consumer<Exit> listener) {
    exits = listener;
    return Optional.empty();
  }

  @Override
  public boolean isReady(int peer) {
    return PeerProbe.isReady(clientAddress(peer));
  }

  @Override
  public Optional<PeerStatus> status(int peer) {
    return PeerProbe.status(peer, clientAddress(peer));
  }

  @Override
  public Optional<String> metrics(int peer) {
    return PeerProbe.metrics(clientAddress(peer));
  }

  @Override
  public boolean hasDigests() {
    return true;
  }

  @Override
  public Optional<StateDigest> digest(int peer) {
    return PeerProbe.digest(clientAddress(peer));
  }

  @Override
  public ClientProgram startClient(Class<?> main, long seed) throws IOException {
    return ProcessClient.start(main, seed, clientAddresses());
  }

  @Override
  public Optional<String> configured(String key) {
    return Optional.ofNullable(Testbed.keys(plan.settings()).get(key));
  }

  @Override
  public List<String> snapshotDrafts(int peer, Duration timeout) throws InterruptedException {
    return Poll.firstOrLast(
        timeout, Duration.ofMillis(1), () -> snapshotDrafts(peer), names -> !names.isEmpty());
  }

  private List<String> snapshotDrafts(int peer) {
    String[] names =
        tenant(peer)
            .dataDirectory()
            .toFile()
            .list((folder, name) -> name.startsWith("snap-") && name.endsWith(".tmp"));
    return names == null ? List.of() : List.of(names);
  }

  @Override
  public Links links() {
    return links;
  }

  @Override
  public void collect(Path folder) throws IOException {
    for (int peer : peers()) {
      Path target = Files.createDirectories(folder.resolve("peer-" + peer));
      try (OutputStream log = Files.newOutputStream(target.resolve("peer.log"))) {
        for (PeerPlan tenant : tenants.getOrDefault(peer, List.of())) {
          if (Files.exists(tenant.logFile())) {
            Files.copy(tenant.logFile(), log);
          }
        }
      }
      Path configuration = tenant(peer).configurationFile();
      if (Files.exists(configuration)) {
        Path copy = target.resolve(configuration.getFileName());
        Files.writeString(
            copy, Files.readString(configuration).replaceAll("(?m)(-password = ).*", "$1hidden"));
      }
    }
  }

  @Override
  public List<Fact> facts() {
    return List.of(
        new Fact("peer JVM", System.getProperty("java.vm.version")),
        new Fact("peer JVM options", String.join(" ", JVM_OPTIONS)));
  }

  /** Ends the processes in any state and removes their files. Safe to call twice. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    plan.secrets().ifPresent(Keychain::remove);
    List<LocalPeer> alive = lives.values().stream().filter(LocalPeer::isAlive).toList();
    try {
      for (LocalPeer life : alive) {
        life.expectEnd();
        // A paused process handles SIGTERM only after SIGCONT.
        life.signal("CONT");
      }
      ChildProcess.stopAll(alive);
      Folders.delete(plan.directory());
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Both ends of a link drop its messages, so that none slips through a buffer. */
  private final class CutLinks implements Links {
    private final Set<Link> cuts = ConcurrentHashMap.newKeySet();

    @Override
    public Optional<String> unsupportedWhy() {
      return Optional.empty();
    }

    @Override
    public void cut(Set<Link> oneWay) throws IOException, InterruptedException {
      cuts.addAll(oneWay);
      applyToAll();
    }

    @Override
    public void heal() throws IOException, InterruptedException {
      cuts.clear();
      applyToAll();
    }

    private void applyToAll() throws IOException, InterruptedException {
      List<IOException> failures = new ArrayList<>();
      for (int peer : peers()) {
        try {
          apply(peer);
        } catch (IOException e) {
          failures.add(e);
        }
      }
      if (!failures.isEmpty()) {
        throw failures.get(0);
      }
    }

    /** A paused peer gets its cuts when it resumes. */
    private void apply(int peer) throws IOException, InterruptedException {
      synchronized (lock(peer)) {
        if (!paused.contains(peer)) {
          send(peer);
        }
      }
    }

    private void send(int peer) throws IOException, InterruptedException {
      Set<Integer> in = new HashSet<>();
      Set<Integer> out = new HashSet<>();
      cuts.stream().filter(it -> it.to() == peer).forEach(it -> in.add(memberId(it.from())));
      cuts.stream().filter(it -> it.from() == peer).forEach(it -> out.add(memberId(it.to())));
      LocalPeer life = lives.get(peer);
      if (life != null && life.isAlive()) {
        life.cut(in, out);
      }
    }

    /** A peer that starts during a partition is a part of it. */
    private void restore(int peer) throws IOException, InterruptedException {
      if (!cuts.isEmpty()) {
        apply(peer);
      }
    }

    @Override
    public long lost(int peer) throws IOException, InterruptedException {
      synchronized (lock(peer)) {
        LocalPeer life = lives.get(peer);
        return life != null && life.isAlive() && !paused.contains(peer) ? life.lost() : -1;
      }
    }
  }
}
