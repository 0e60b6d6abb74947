package io.holdfast.chaos.hosts;

import io.holdfast.chaos.cluster.ClusterUnderTest.Condition;
import io.holdfast.chaos.cluster.Listeners;
import io.holdfast.chaos.hosts.Guards.Guard;
import io.holdfast.chaos.hosts.Inventory.Service;
import io.holdfast.chaos.hosts.ProcessTable.Server;
import io.holdfast.chaos.nemesis.Readiness;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The server on one host. Each action returns once the kernel shows its effect. One fault at a time
 * may use it; any thread may call {@link #condition}.
 *
 * <p>A fault counts only if it hits the peer's server, so the probe {@code ready} must fail under
 * it. Processes that {@linkplain ServerSockets listen on the peer's port} are excused only from a
 * probe that cannot notice a pause: their host may not be the one that the clients reach.
 */
final class HostService {
  /** Each look costs a connection, so the interval is a multiple of its duration, within limits. */
  private static final int LOOK_FACTOR = 20;

  private static final long LOOK_EVERY_NANOS_MIN = Duration.ofSeconds(1).toNanos();
  private static final long LOOK_EVERY_NANOS_MAX = Duration.ofSeconds(5).toNanos();

  private static final long POLL_MILLIS = 250;

  /** A large process needs time to die, and a proxy to notice. */
  private static final Duration READY_FAILS_WITHIN = Duration.ofSeconds(5);

  /** Receives the ends of the server that the harness did not cause. */
  interface Exits {
    void ended(ServerLife.Ended ended) throws InterruptedException;
  }

  /**
   * @param ports one of which is the server's client port
   */
  private record Following(List<Integer> ports, Exits exits) {}

  /** A start of the server that a {@link StartSampler} records. */
  private record Sampled(String id, long beganNanos) {}

  private final Shell shell;
  private final Service service;
  private final Guards guards;
  private final BooleanSupplier isReady;
  private final ServerSockets sockets;

  /** Two {@code pgrep -f} at once would find each other. */
  private final ReentrantLock looking = new ReentrantLock();

  private volatile Condition seen = Condition.RUNNING;
  private volatile long dueNanos = System.nanoTime() + LOOK_EVERY_NANOS_MAX;
  private volatile String warnings = "";

  /** The server's program before the first fault; null until {@link #check}. */
  private volatile @Nullable String program;

  private volatile @Nullable Guard down;
  private volatile @Nullable Guard paused;

  /** Guarded by {@link #looking}. */
  private final ServerLife life = new ServerLife();

  /** The last start, until its record is read. */
  private volatile @Nullable Sampled sampled;

  /** Whether an end since that start is the harness's own, or has been reported. */
  private volatile boolean isEndKnown;

  private volatile boolean missedStart;

  /** An interrupted clean-up is repeated, and {@code stop} may fail for a server that is down. */
  private volatile boolean isStopping;

  private volatile @Nullable Following following;

  /** Whether the peer has been ready since the harness last started it. */
  private volatile boolean wasReady;

  /** Whether the processes of {@code find} have been seen to listen on the peer's port. */
  private volatile boolean listens;

  /** Whether a fault has made the ready peer fail its probe. */
  private volatile boolean wasSilenced;

  private final AtomicBoolean startWorks;

  /**
   * @param startWorks whether the command {@code start} has started a server of this cluster
   */
  HostService(
      Shell shell,
      Service service,
      Guards guards,
      BooleanSupplier isReady,
      ServerSockets sockets,
      AtomicBoolean startWorks) {
    this.startWorks = startWorks;
    this.shell = shell;
    this.service = service;
    this.guards = guards;
    this.isReady = isReady;
    this.sockets = sockets;
  }

  /** Checks that the running server can be found and signalled. */
  void check() throws IOException, InterruptedException {
    Server server = server();
    shell.run(
        "the check that the user of 'shell' may signal " + server.main(),
        Scripts.maySignal(server.identities()));
    program = server.main().program();
    listens = sockets.belongTo(server, shell);
  }

  /** Reports the ends of the running server and its successors from now on. */
  void follow(List<Integer> ports, Exits exits) throws IOException, InterruptedException {
    program = server().main().program();
    following = new Following(ports, exits);
    look();
  }

  /** Whether the server has TCP sockets on these local ports, and no other socket. */
  boolean usesOnly(List<Integer> ports) throws IOException, InterruptedException {
    String script = Listeners.localPorts(server().identities());
    return Listeners.hasOnlyTcp(shell.run("listing the server's sockets", script), ports);
  }

  boolean isFollowed() {
    return following != null;
  }

  /** The next look comes at once, because it ends the time in which the server may daemonize. */
  void sawReady() {
    if (!wasReady) {
      wasReady = true;
      dueNanos = System.nanoTime();
    }
  }

  /** What the last look showed, which is at most a few seconds old while the host responds. */
  Condition condition() {
    if (System.nanoTime() - dueNanos > 0 && looking.tryLock()) {
      try {
        look();
      } catch (IOException unknown) {
        // The next action reports it.
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } finally {
        looking.unlock();
      }
    }
    return seen;
  }

  /** The server, if it runs. */
  Optional<Server> look() throws IOException, InterruptedException {
    long askedNanos = System.nanoTime();
    boolean ready = wasReady;
    looking.lockInterruptibly();
    try {
      String output = shell.run("the command 'find'", Scripts.find(service));
      warnings = ProcessTable.warnings(output);
      Optional<Server> server = Optional.empty();
      try {
        server = serverIn(output);
        seen = server.map(it -> it.main().condition()).orElse(Condition.DOWN);
        return server;
      } finally {
        compare(ProcessTable.processes(output), server, askedNanos, ready);
      }
    } finally {
      long nowNanos = System.nanoTime();
      long everyNanos = Math.max(LOOK_EVERY_NANOS_MIN, LOOK_FACTOR * (nowNanos - askedNanos));
      dueNanos = nowNanos + Math.min(LOOK_EVERY_NANOS_MAX, everyNanos);
      looking.unlock();
    }
  }

  private Optional<Server> serverIn(String output) throws IOException {
    Optional<Server> server;
    try {
      server = ProcessTable.server(output);
    } catch (IOException e) {
      throw wrongFind(String.valueOf(e.getMessage()));
    }
    if (server.isPresent() && program != null && !server.get().main().program().equals(program)) {
      throw wrongFind("matches %s, but the server was %s".formatted(server.get().main(), program));
    }
    return server;
  }

  private void compare(
      List<ProcessTable.Entry> live, Optional<Server> server, long askedNanos, boolean ready)
      throws InterruptedException {
    Following follows = following;
    if (follows == null || live.isEmpty()) {
      return;
    }
    Optional<ServerLife.Ended> ended = life.compare(live, server, askedNanos, ready);
    if (ended.isPresent()) {
      if (!ended.get().mayHaveDaemonized()) {
        isEndKnown = true;
      }
      follows.exits().ended(ended.get());
    }
    if (server.isPresent() && life.needsListener(server.get())) {
      try {
        String script = Scripts.identify(follows.ports(), server.get().identities());
        life.identify(shell.run("finding the listener", script));
      } catch (IOException notNow) {
        // The next look tries again.
      }
    }
    if (server.isPresent() && ready) {
      readSampler(follows, server.get());
    }
  }

  /** Lines that begin a sampler for the start that follows them. */
  private String beginSampler(long beganNanos) {
    if (following == null) {
      return "";
    }
    Sampled former = sampled;
    if (former != null) {
      missedStart = true;
    }
    String id = Guards.newId();
    sampled = new Sampled(id, beganNanos);
    isEndKnown = false;
    return StartSampler.begin(id, former == null ? Guards.newId() : former.id()) + "\n";
  }

  private void readSampler(Following follows, Server server) throws InterruptedException {
    Sampled start = sampled;
    if (start == null) {
      return;
    }
    String output;
    try {
      String script = StartSampler.read(start.id(), follows.ports(), server.identities());
      output = shell.run("reading the record of the start", script);
    } catch (IOException notNow) {
      // The next look tries again.
      return;
    }
    sampled = null;
    if (!StartSampler.isComplete(output)) {
      missedStart = true;
    }
    Optional<String> how = StartSampler.exitIn(output);
    if (how.isPresent() && !isEndKnown) {
      follows.exits().ended(new ServerLife.Ended(start.beganNanos(), how.get(), false));
    }
  }

  /** Whether the record of some start was missing, incomplete or never read. */
  boolean missedStart() {
    return missedStart;
  }

  /** Leaves nothing of the last start on the host. */
  void endSampler() throws InterruptedException {
    Sampled start = sampled;
    sampled = null;
    try {
      if (start != null) {
        shell.run("removing the record of the start", StartSampler.end(start.id()));
      }
    } catch (IOException unreachable) {
      // The sampler removes it later.
    }
  }

  private Server server() throws IOException, InterruptedException {
    return look().orElseThrow(() -> wrongFind("matches " + nothing()));
  }

  private String nothing() {
    return "no running process" + Shell.excerpt(warnings);
  }

  private IOException wrongFind(String how) {
    return new IOException(
        "on %s, the command 'find' (%s) %s".formatted(shell.where(), service.find(), how));
  }

  void kill() throws IOException, InterruptedException {
    Server server = server();
    Scripts.Fault kill = Scripts.kill(service, server.identities());
    String what = "the kill";
    if (!needsProbe(server, false)) {
      Step check =
          output -> {
            await(EnumSet.of(Condition.DOWN), what, output);
            demandNotReady(server, what);
          };
      down = end(what, kill, check);
      return;
    }
    down =
        end(
            what,
            Scripts.killAlone(service, server.identities()),
            output -> {
              demandNotReady(server, what);
              wasSilenced = true;
              shell.run(what, kill.make());
            });
  }

  void stop() throws IOException, InterruptedException {
    String what = "the command 'stop'";
    Optional<Server> server = look();
    Step proof =
        server.isPresent() && needsProbe(server.get(), true)
            ? proof(server.get(), Condition.DOWN, what)
            : output -> {};
    down = end(what, Scripts.stop(service), proof);
  }

  /**
   * One proof is enough, because the probe's timeout lengthens a fault. A peer that is not ready
   * before a fault shows nothing by it, so a later one is probed.
   */
  private boolean needsProbe(Server server, boolean evenIfItListens)
      throws IOException, InterruptedException {
    if (wasSilenced) {
      return false;
    }
    listens = listens || sockets.belongTo(server, shell);
    return (evenIfItListens || !listens) && isReady.getAsBoolean();
  }

  private Step proof(Server server, Condition leaves, String what) {
    return output -> {
      await(EnumSet.of(leaves), what, output);
      demandNotReady(server, what);
      wasSilenced = true;
    };
  }

  private void demandNotReady(Server server, String what) throws IOException, InterruptedException {
    if (Readiness.catchMoment(
            READY_FAILS_WITHIN, () -> Optional.of(isReady.getAsBoolean()).filter(ready -> !ready))
        .isPresent()) {
      return;
    }
    throw wrongFind(
        ("matched %s, which %s one of the ports %s, but the peer stayed ready after %s. %s;"
                + " if that is the server, give 'ready' a request that only the server answers")
            .formatted(
                server.main(),
                listens ? "listens on" : "is not seen to listen on",
                sockets.ports(),
                what,
                listens
                    ? "Make 'shell', 'address' and 'endpoint' lead to the same server"
                    : "Correct 'find'"));
  }

  private Guard end(String what, Scripts.Fault fault, Step then)
      throws IOException, InterruptedException {
    isEndKnown = true;
    changeLife(life::suspend);
    try {
      return strike(what, fault, then, Condition.DOWN);
    } catch (IOException e) {
      changeLife(life::resume);
      throw e;
    }
  }

  private void changeLife(Runnable change) throws InterruptedException {
    looking.lockInterruptibly();
    try {
      change.run();
    } finally {
      looking.unlock();
    }
  }

  /** Stops a server that the run has started, and leaves it stopped. */
  void stopForGood() throws IOException, InterruptedException {
    isEndKnown = true;
    changeLife(life::suspend);
    if (!isStopping) {
      shell.run("the command 'stop'", Scripts.command(service.stop()));
      isStopping = true;
    }
    await(EnumSet.of(Condition.DOWN), "the command 'stop'", "");
  }

  void pause(boolean readyNeedsResponse) throws IOException, InterruptedException {
    Server server = server();
    Step proof =
        needsProbe(server, readyNeedsResponse)
            ? proof(server, Condition.PAUSED, "the pause")
            : output -> {};
    paused = strike("the pause", Scripts.pause(server.identities()), proof, Condition.PAUSED);
  }

  /** What follows a fault, given the output of its script. */
  private interface Step {
    void run(String output) throws IOException, InterruptedException;
  }

  private Guard strike(String what, Scripts.Fault fault, Step then, Condition leaves)
      throws IOException, InterruptedException {
    Guard guard;
    looking.lockInterruptibly();
    try {
      guard = guards.begin(shell, Guards.newId(), what, fault);
    } finally {
      looking.unlock();
    }
    try {
      then.run(guard.output());
      await(EnumSet.of(leaves), what, guard.output());
      return guard;
    } catch (IOException e) {
      guard.abandon(e);
      dueNanos = System.nanoTime();
      throw e;
    }
  }

  /** Continues only what {@link #pause} has stopped. */
  void resume() throws IOException, InterruptedException {
    Guard guard = paused;
    paused = null;
    if (guard != null) {
      String output = undo(guard::end);
      // A server that exits as it resumes has resumed.
      await(EnumSet.of(Condition.RUNNING, Condition.DOWN), "SIGCONT", output);
    }
  }

  /** Starts the server unless it runs. */
  void start() throws IOException, InterruptedException {
    Guard guard = down;
    down = null;
    if (guard == null && look().isPresent()) {
      return;
    }
    String what = "the command 'start'";
    long beganNanos = System.nanoTime();
    wasReady = false;
    try {
      String output =
          undo(
              () -> {
                life.resume();
                String first = beginSampler(beganNanos);
                return guard == null
                    ? shell.run(what, first + Scripts.start(service))
                    : guard.end(first);
              });
      await(EnumSet.of(Condition.RUNNING), what, output);
      startWorks.set(true);
    } catch (Shell.Failed e) {
      // A command that has never worked may simply be wrong.
      Following follows = following;
      boolean isServers = e.isBySignal() || startWorks.get();
      if (follows != null && isServers && look().isEmpty() && !isReady.getAsBoolean()) {
        isEndKnown = true;
        follows
            .exits()
            .ended(
                new ServerLife.Ended(
                    beganNanos, "it ended as it started: " + e.getMessage(), false));
      }
      throw e;
    }
  }

  private interface Undo {
    String run() throws IOException, InterruptedException;
  }

  private String undo(Undo undo) throws IOException, InterruptedException {
    looking.lockInterruptibly();
    try {
      return undo.run();
    } finally {
      // After a failure, the next look shows what has become of the server.
      dueNanos = System.nanoTime();
      looking.unlock();
    }
  }

  /** While a server starts, {@code find} may see a missing file or a start script. */
  private void await(EnumSet<Condition> wanted, String after, String output)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + shell.timeout().toNanos();
    String last;
    do {
      try {
        Optional<Server> server = look();
        if (wanted.contains(server.map(it -> it.main().condition()).orElse(Condition.DOWN))) {
          return;
        }
        last = "'find' matches " + server.map(it -> it.main().toString()).orElseGet(this::nothing);
      } catch (IOException e) {
        last = String.valueOf(e.getMessage());
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    } while (System.nanoTime() - deadline < 0);
    throw new Shell.Failed(
        "on %s, the server is not %s %d s after %s; %s%s"
            .formatted(
                shell.where(),
                wanted.iterator().next(),
                shell.timeout().toSeconds(),
                after,
                last,
                output.isBlank() ? "" : "; the output was" + Shell.excerpt(output)),
        0);
  }
}
