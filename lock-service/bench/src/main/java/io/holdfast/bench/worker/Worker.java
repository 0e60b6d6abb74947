package io.holdfast.bench.worker;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The process that runs one system. Reads a {@link Setup} from its standard input, then answers
 * each {@link Order}, and ends, with everything it started, when its input does.
 */
public final class Worker {
  private static final int FAIL_OVER_CLIENTS = 4;

  private static final Duration BURST_IDLE = Duration.ofSeconds(2);
  private static final Duration BURST_WORK = Duration.ofSeconds(1);

  /** How long the clients run before the leader fails. */
  private static final long FAIL_OVER_LEAD_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  /** How long a restarted member runs before the next trial. Other systems' turns count. */
  private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final LockSystem system;
  private final Zones zones;
  private long settledNanos = System.nanoTime();

  private Worker(LockSystem system) {
    this.system = system;
    this.zones = new Zones(system);
  }

  /**
   * @param arguments class name of the system's factory, and its directory
   */
  public static void main(String[] arguments) throws Exception {
    Orders orders = new Orders();
    LockSystem.Factory factory =
        Class.forName(arguments[0])
            .asSubclass(LockSystem.Factory.class)
            .getDeclaredConstructor()
            .newInstance();
    Setup setup = (Setup) Orders.read(System.in).orElseThrow();
    try (LockSystem system = factory.start(Path.of(arguments[1]), setup)) {
      orders.answer(system.version());
      orders.serve(new Worker(system));
    } catch (Exception failure) {
      orders.failed(failure);
    }
    // Libraries leave threads behind that are no daemons.
    System.exit(0);
  }

  public LockSystem system() {
    return system;
  }

  public Zones zones() {
    return zones;
  }

  /** Starts this many new clients at one instant. */
  public Burst burst(int hosts) throws Exception {
    try (BurstLoad load = new BurstLoad(system)) {
      return load.measure(hosts, BURST_IDLE, BURST_WORK);
    }
  }

  /** Restarts all members gracefully, one at a time, under load. */
  public RollingRestart rollingRestart(String prefix) throws Exception {
    try (ArrivalLoad load = new ArrivalLoad(system, Workload.Arrivals.CLIENTS, prefix)) {
      TimeUnit.NANOSECONDS.sleep(settledNanos - System.nanoTime());
      RollingRestart restart = RollingRestart.measure(system, load);
      settledNanos = System.nanoTime() + SETTLE_NANOS;
      return restart;
    }
  }

  /** Signals the leader under load, and returns the milliseconds until the next grant. */
  public double failOver(String signal, String prefix) throws Exception {
    FailOver outage = new FailOver();
    try (LockSystem.Clients clients = system.open(FAIL_OVER_CLIENTS)) {
      RetryingClients load = new RetryingClients(clients, FAIL_OVER_CLIENTS, prefix, outage);
      int leader;
      double millis;
      try (load) {
        outage.awaitFirstGrant();
        TimeUnit.NANOSECONDS.sleep(
            Math.max(FAIL_OVER_LEAD_NANOS, settledNanos - System.nanoTime()));
        leader = system.leader();
        List<Long> pids = system.memberPids();
        if (pids.size() != LockSystem.MEMBERS) {
          throw new IOException("only " + pids.size() + " members are running");
        }
        send(signal, pids.get(leader), outage);
        millis = outage.awaitOutageMillis();
      }
      system.kill(leader);
      system.restart(leader);
      settledNanos = System.nanoTime() + SETTLE_NANOS;
      return millis;
    }
  }

  /** The shell is started beforehand, so that its start does not count as outage. */
  private static void send(String signal, long pid, FailOver outage) throws IOException {
    String script = "echo ready; read -r _; kill -s \"$0\" \"$1\" && echo sent";
    Process shell = new ProcessBuilder("sh", "-c", script, signal, String.valueOf(pid)).start();
    try (BufferedReader lines = shell.inputReader(StandardCharsets.UTF_8)) {
      boolean ready = "ready".equals(lines.readLine());
      long before = System.nanoTime();
      shell.getOutputStream().close();
      if (!ready || !"sent".equals(lines.readLine())) {
        throw new IOException("SIG" + signal + " could not be sent to the leader");
      }
      outage.leaderFailed(before, System.nanoTime());
    }
  }
}
