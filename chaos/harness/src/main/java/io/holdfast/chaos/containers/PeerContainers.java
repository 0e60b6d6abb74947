package io.holdfast.chaos.containers;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.HealthCheck;
import com.github.dockerjava.api.model.PortBinding;
import io.holdfast.chaos.cluster.ClusterUnderTest.Condition;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.startupcheck.StartupCheckStrategy;
import org.testcontainers.containers.wait.strategy.AbstractWaitStrategy;
import org.testcontainers.images.RemoteDockerImage;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.ImageNameSubstitutor;
import org.testcontainers.utility.MountableFile;

/**
 * The containers of one peer: a holder that owns the network address, the packet filter and the
 * published port; the peer itself, which uses the holder's network and can be replaced without
 * changing it; and, if the data lies on a loop device, a disk container with the same file system
 * mounted.
 *
 * <p>Some engines put all containers into one control group, which gets the processor time of one
 * process. Where possible, each container competes for itself.
 */
public final class PeerContainers {
  /** The weight of a process with the nice value 19; a container's default is 1,024. */
  private static final int LOW_CPU_SHARES = 15;

  private final DockerEngine engine;
  private final PeerPlan plan;
  private final GenericContainer<?> holder;
  private final Optional<GenericContainer<?>> disk;
  private final String publishedHost;
  private volatile GenericContainer<?> node;
  private volatile String formerLog = "";
  private final ServerWatch watch;

  /** The engine can hang if a container is frozen while a command starts in it. */
  private final ReadWriteLock freezing = new ReentrantReadWriteLock(true);

  private volatile boolean frozen;

  /** Whether the disk has not been seen to work since it was unmounted. */
  private volatile boolean wasUnmounted;

  private PeerContainers(
      DockerEngine engine,
      PeerPlan plan,
      GenericContainer<?> holder,
      Optional<GenericContainer<?>> disk,
      GenericContainer<?> node)
      throws IOException {
    this.publishedHost = DockerEngine.remoteHost().orElse(DockerEngine.LOOPBACK);
    this.engine = engine;
    this.plan = plan;
    this.holder = holder;
    this.disk = disk;
    this.node = node;
    this.watch = new ServerWatch(plan.peer(), plan.clientPort(), new Watched());
  }

  /**
   * A container of a local image, started without waiting for it. A mirror's prefix does not apply.
   */
  static GenericContainer<?> idle(String image) {
    return new GenericContainer<>(
            new RemoteDockerImage(DockerImageName.parse(image))
                .withImageNameSubstitutor(ImageNameSubstitutor.noop()))
        .withImagePullPolicy(name -> false)
        .waitingFor(
            new AbstractWaitStrategy() {
              @Override
              protected void waitUntilReady() {
                // Other code asks the peer whether it is ready.
              }
            });
  }

  /**
   * Makes volumes and containers, and starts the holder and the disk container; the peer is made
   * when it is first started.
   *
   * @param node the peer's container, with its image and command
   */
  static PeerContainers make(DockerEngine engine, PeerPlan plan, GenericContainer<?> node)
      throws IOException, InterruptedException {
    makeVolumes(engine.client(), plan);
    PortBinding published =
        new PortBinding(
            DockerEngine.narrowestBinding(DockerEngine.remoteHost()),
            ExposedPort.tcp(plan.clientPort()));
    GenericContainer<?> holder =
        idle(Images.tools())
            .withCommand("sleep", "infinity")
            .withExposedPorts(plan.clientPort())
            .withLabels(plan.labels())
            .withNetworkMode(plan.run())
            .withCreateContainerCmdModifier(
                command -> {
                  command.withHostName("peer-" + plan.peer()).withIpv4Address(plan.address());
                  command
                      .getHostConfig()
                      .withInit(true)
                      .withCapAdd(Capability.NET_ADMIN, Capability.NET_RAW)
                      .withPortBindings(published)
                      .withMounts(List.of(plan.skew(false)));
                });
    holder.start();
    engine.must(holder, "sh", "-ec", PeerClocks.INSTALL);
    Optional<GenericContainer<?>> disk = Optional.empty();
    if (plan.onLoopDevice()) {
      GenericContainer<?> made =
          idle(Images.tools())
              .withCommand("sleep", "infinity")
              .withNetworkMode("none")
              .withLabels(plan.labels())
              .withCreateContainerCmdModifier(
                  command ->
                      command
                          .getHostConfig()
                          .withInit(true)
                          .withCapAdd(Capability.SYS_ADMIN)
                          // Docker's default profile denies every mount.
                          .withSecurityOpts(List.of("apparmor=unconfined"))
                          .withMounts(List.of(plan.data())));
      made.start();
      requireLoopDevice(engine, made);
      PowerFaults.mark(engine, made);
      disk = Optional.of(made);
    }
    place(node, plan, holder);
    return new PeerContainers(engine, plan, holder, disk, node);
  }

  /** Freezing or shutting down the wrong file system would break the machine. */
  private static void requireLoopDevice(DockerEngine engine, GenericContainer<?> disk)
      throws IOException, InterruptedException {
    String source = engine.must(disk, "findmnt", "-no", "SOURCE", "/data");
    if (!source.startsWith("/dev/loop")) {
      throw new IOException(
          "the data of a peer is on " + source + " and not on a loop device; nothing was changed");
    }
  }

  private static void makeVolumes(DockerClient client, PeerPlan plan) throws IOException {
    try {
      Map<String, String> options =
          plan.onLoopDevice()
              ? Map.of("type", "ext4", "device", plan.device(), "o", "errors=remount-ro")
              : Map.of();
      client
          .createVolumeCmd()
          .withName(plan.dataVolume())
          .withDriver("local")
          .withDriverOpts(options)
          .withLabels(Labels.reaped(plan.labels()))
          .exec();
      client
          .createVolumeCmd()
          .withName(plan.skewVolume())
          .withLabels(Labels.reaped(plan.labels()))
          .exec();
    } catch (DockerException e) {
      throw DockerEngine.refused("a volume", e);
    }
  }

  /** Connects a peer's container to the network and the volumes of its place. */
  private static void place(GenericContainer<?> node, PeerPlan plan, GenericContainer<?> holder) {
    ofRun(node, plan)
        .withStartupCheckStrategy(
            new StartupCheckStrategy() {
              @Override
              public StartupStatus checkStartupState(DockerClient client, String id) {
                // Testcontainers would remove a peer that exits at once, and its log with it.
                return StartupStatus.SUCCESSFUL;
              }
            })
        .withNetworkMode("container:" + holder.getContainerId())
        .withCreateContainerCmdModifier(
            command -> command.getHostConfig().withMounts(List.of(plan.data(), plan.skew(true))));
  }

  /** A container in the peer's network, at another address and with a low priority. */
  static GenericContainer<?> apart(PeerPlan plan, String image) {
    return ofRun(idle(image), plan)
        .withNetworkMode(plan.run())
        .withCreateContainerCmdModifier(
            command -> command.getHostConfig().withCpuShares(LOW_CPU_SHARES));
  }

  private static GenericContainer<?> ofRun(GenericContainer<?> container, PeerPlan plan) {
    return container
        .withLabels(plan.labels())
        .withCreateContainerCmdModifier(
            command -> {
              // The run asks for readiness itself; health checks would only load a busy machine.
              command.withHealthcheck(new HealthCheck().withTest(List.of("NONE")));
              if (plan.rootCgroup()) {
                command.getHostConfig().withCgroupParent("/");
              }
            });
  }

  /** Replaces the peer's container, and keeps the log output of the old one. */
  public void replace(GenericContainer<?> next) throws IOException, InterruptedException {
    kill();
    formerLog = log();
    if (isMade()) {
      engine.remove(node());
    }
    place(next, plan, holder());
    node = next;
  }

  ServerWatch watch() {
    return watch;
  }

  /** Waits for the running {@linkplain #exec commands}. No other starts until {@link #thaw}. */
  void freeze() throws IOException {
    freezing.writeLock().lock();
    try {
      engine.freeze(node());
      frozen = true;
    } finally {
      freezing.writeLock().unlock();
    }
  }

  void thaw() throws IOException {
    engine.thaw(node());
    frozen = false;
  }

  /** Runs a command in the peer's own container, unless that is paused. */
  DockerEngine.Output exec(String user, String... command)
      throws IOException, InterruptedException {
    return unlessFrozen(() -> engine.runAs(user, node(), command));
  }

  private interface Command<T> {
    T run() throws IOException, InterruptedException;
  }

  /** Every command in the peer's own container must go through here, so that none meets a pause. */
  private <T> T unlessFrozen(Command<T> command) throws IOException, InterruptedException {
    freezing.readLock().lockInterruptibly();
    try {
      if (frozen) {
        throw new IOException("the container of peer " + plan.peer() + " is paused");
      }
      return command.run();
    } finally {
      freezing.readLock().unlock();
    }
  }

  PeerPlan plan() {
    return plan;
  }

  /** The container that owns the network. */
  GenericContainer<?> holder() {
    return holder;
  }

  /** The peer's container; it exists once the peer was started. */
  GenericContainer<?> node() {
    return node;
  }

  /**
   * Whether the kernel has applied a CPU limit to the peer. Docker has no statistics on some hosts,
   * and the peer's image may have no tools, so another container reads its control group.
   */
  boolean hasHadCpuLimit() throws IOException, InterruptedException {
    String processes = "container:" + node().getContainerId();
    try (GenericContainer<?> reader =
        ofRun(idle(Images.tools()), plan)
            .withCommand("sleep", "infinity")
            .withNetworkMode("container:" + holder().getContainerId())
            .withCreateContainerCmdModifier(
                command ->
                    command
                        .getHostConfig()
                        .withPidMode(processes)
                        .withCapAdd(Capability.SYS_PTRACE))) {
      reader.start();
      String script =
          "cd /proc/1/root/sys/fs/cgroup && grep -qs '^nr_periods [1-9]' cpu.stat cpu/cpu.stat";
      return engine.run(reader, "sh", "-c", script).succeeded();
    }
  }

  /** The container at the peer's disk. */
  GenericContainer<?> disk() {
    return disk.orElseThrow();
  }

  /** Runs a script in the peer's network, as root. If it fails, that is an error. */
  public String inNetwork(String script) throws IOException, InterruptedException {
    return engine.must(holder(), "sh", "-ec", script);
  }

  /** The same at the peer's disk. */
  public String atDisk(String script) throws IOException, InterruptedException {
    return engine.must(disk(), "sh", "-ec", script);
  }

  /** Starts a script in the peer's network, as root, and does not wait for it. */
  public void launchInNetwork(String script) throws IOException, InterruptedException {
    engine.launch(holder(), script);
  }

  /** Runs a command in the peer's own container, as the user with this number. It must succeed. */
  public String inPeer(int user, String... command) throws IOException, InterruptedException {
    DockerEngine.Output said = exec(Integer.toString(user), command);
    if (!said.succeeded()) {
      throw new IOException(String.join(" ", command) + " failed: " + said.output());
    }
    return said.output();
  }

  /** Copies a file or folder into the peer's own container. */
  public void copyToPeer(MountableFile source, String target) throws IOException {
    DockerEngine.ask("a copy to " + target, () -> node().copyFileToContainer(source, target));
  }

  /** Copies a file or folder to a path under {@code /data}; the peer need not run. */
  public void copyToDisk(MountableFile source, String target) throws IOException {
    DockerEngine.ask("a copy to " + target, () -> disk().copyFileToContainer(source, target));
  }

  /** Mounts the disk again after a power cut, for {@link #atDisk}. */
  public void mountDisk() throws IOException {
    engine.start(disk());
    if (wasUnmounted) {
      requireWritableDisk();
      wasUnmounted = false;
    }
  }

  /**
   * While another mount namespace has a copy of a mount, the kernel keeps the file system as it was
   * shut down, and reuses it. A touch shows that, and needs no free space.
   */
  private void requireWritableDisk() throws IOException {
    try {
      DockerEngine.Output said = engine.run(disk(), "touch", "/data");
      if (!said.succeeded()) {
        engine.kill(disk());
        throw new IOException(
            "a peer's disk is not writable after its remount (%s); end any process that holds a copy of its mount, as 'unshare --mount' does"
                .formatted(said.output().strip()));
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while a peer's disk was being mounted");
    }
  }

  /** Undoes {@code fsfreeze}, if the disk is frozen. */
  public void thawDisk() throws IOException, InterruptedException {
    DockerEngine.Output thawed = engine.run(disk(), "fsfreeze", "-u", "/data");
    if (!thawed.succeeded() && !thawed.output().contains("Invalid argument")) {
      throw new IOException("the disk could not be thawed: " + thawed.output());
    }
  }

  /** The published {@code host:port} that leads to the peer. */
  String publishedAddress() {
    return publishedHost + ":" + holder.getMappedPort(plan.clientPort());
  }

  /** Starts the disk first: a peer cannot run on a file system that was shut down. */
  void start() throws IOException {
    watch.lookAtContainer();
    if (disk.isPresent()) {
      mountDisk();
    }
    if (isMade()) {
      engine.start(node());
    } else {
      node.start();
    }
    frozen = frozen && condition() == Condition.PAUSED;
    watch.started();
  }

  private boolean isMade() {
    return node.getContainerId() != null;
  }

  void kill() throws IOException, InterruptedException {
    if (isMade()) {
      watch.expectEnd();
      engine.kill(node());
    }
  }

  /** Sends SIGTERM, and returns whether the peer exited in time. */
  boolean stop() throws IOException, InterruptedException {
    if (!isMade()) {
      return true;
    }
    watch.expectEnd();
    engine.signal(node(), "TERM");
    return engine.endsInTime(node());
  }

  /** Ends peer and disk container, so that the engine unmounts the file system. */
  void unmount() throws IOException, InterruptedException {
    kill();
    if (disk.isPresent()) {
      wasUnmounted = true;
      engine.kill(disk());
    }
  }

  Condition condition() {
    if (!isMade()) {
      return Condition.DOWN;
    }
    try {
      var state = engine.state(node());
      if (!DockerEngine.isUp(state)) {
        watch.lookAtContainer();
        return Condition.DOWN;
      }
      watch.sawRunning();
      return Boolean.TRUE.equals(state.getPaused()) ? Condition.PAUSED : Condition.RUNNING;
    } catch (IOException gone) {
      return Condition.DOWN;
    }
  }

  /** The output of all peers at this place, oldest first. */
  String log() throws IOException {
    try {
      return formerLog + (isMade() ? node.getLogs() : "");
    } catch (DockerException e) {
      throw DockerEngine.refused("logs", e);
    }
  }

  private final class Watched implements ServerWatch.Container {
    /** The exit codes of a command that cannot be executed or found. */
    private static final Set<Integer> NO_SHELL = Set.of(126, 127);

    @Override
    public Optional<String> endedHow() throws IOException {
      var state = engine.state(node());
      String memory = Boolean.TRUE.equals(state.getOOMKilled()) ? ", out of memory" : "";
      return DockerEngine.isUp(state)
          ? Optional.empty()
          : Optional.of("its container exited with code " + state.getExitCodeLong() + memory);
    }

    @Override
    public Optional<String> run(String user, String script)
        throws IOException, InterruptedException {
      DockerEngine.Output said = exec(user, "sh", "-c", script);
      if (said.succeeded()) {
        return Optional.of(said.output());
      }
      if (NO_SHELL.contains(said.exitCode()) && condition() == Condition.RUNNING) {
        return Optional.empty();
      }
      throw new IOException(said.output());
    }

    @Override
    public void launch(String user, String script) throws IOException, InterruptedException {
      boolean unused = unlessFrozen(() -> engine.detach(user, node(), script));
    }

    @Override
    public String log() throws IOException {
      return PeerContainers.this.log();
    }
  }
}
