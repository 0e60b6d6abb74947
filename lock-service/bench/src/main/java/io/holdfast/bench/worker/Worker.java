package io.holdfast.bench.worker;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The process that runs one system. Does what the lines on its standard input say, answers each
 * with a line, and ends, with everything it started, when its input does.
 */
public final class Worker {
  private static final int FAIL_OVER_CLIENTS = 4;
  private static final int ARRIVAL_CLIENTS = 64;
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
   * @param arguments class name of the system's factory, its directory, and the number of members
   *     if they are in zones
   */
  public static void main(String[] arguments) throws Exception {
    Orders orders = new Orders();
    LockSystem.Factory factory =
        Class.forName(arguments[0])
            .asSubclass(LockSystem.Factory.class)
            .getDeclaredConstructor()
            .newInstance();
    Path directory = Path.of(arguments[1]);
    try (LockSystem system =
        arguments.length > 2
            ? factory.startInZones(directory, Integer.parseInt(arguments[2]))
            : factory.start(directory)) {
      orders.answer(Line.of("ready").with("version", system.version()));
      orders.serve(new Worker(system)::answer);
    } catch (Exception failure) {
      orders.failed(failure);
    }
    // Libraries leave threads behind that are no daemons.
    System.exit(0);
  }

  private Line answer(Line order) throws Exception {
    return switch (order.word()) {
      case "load" -> load(order);
      case "arrivals" -> arrivals(order);
      case "restart" -> rollingRestart(order.text("lock"));
      case "handover" -> HandOvers.measure(system, order).toLine();
      case "failover" -> failOver(order.text("signal"), order.text("lock"));
      case "burst" -> burst(order.integer("hosts"));
      case "hold" -> {
        system.hold(order.integer("locks"));
        yield Line.of("held");
      }
      case "network" -> zones.arrange(order);
      case "delay" -> zones.takeDelays(order);
      case "record" -> {
        Recording.write(system, order.text("lock"), Path.of(order.text("file")));
        yield Line.of("recorded");
      }
      default -> throw new IllegalArgumentException("unknown order " + order.word());
    };
  }

  private Line load(Line order) throws Exception {
    try (LockLoad load =
        new LockLoad(
            system,
            order.integer("clients"),
            order.integer("locks"),
            order.text("lock"),
            order.values().containsKey("cached"))) {
      return load.measure(order.integer("warmUp"), order.integer("seconds"), order.integer("extra"))
          .toLine();
    }
  }

  private Line arrivals(Line order) throws Exception {
    int perSecond = order.integer("perSecond");
    int warmUp = order.integer("warmUp");
    int seconds = order.integer("seconds");
    int clients =
        order.values().containsKey("clients") ? order.integer("clients") : ARRIVAL_CLIENTS;
    try (ArrivalLoad load = new ArrivalLoad(system, clients, order.text("lock"))) {
      if (warmUp > 0) {
        load.measure(perSecond, () -> TimeUnit.SECONDS.sleep(warmUp));
      }
      if (Boolean.parseBoolean(order.values().get("nearFails"))) {
        return zones.whileTheNearFollowerFails(load, perSecond, seconds).toLine();
      }
      return load.measure(perSecond, () -> TimeUnit.SECONDS.sleep(seconds)).measured().toLine();
    }
  }

  private Line burst(int hosts) throws Exception {
    try (BurstLoad load = new BurstLoad(system)) {
      return load.measure(hosts, BURST_IDLE, BURST_WORK).toLine();
    }
  }

  private Line rollingRestart(String prefix) throws Exception {
    try (ArrivalLoad load = new ArrivalLoad(system, ARRIVAL_CLIENTS, prefix)) {
      TimeUnit.NANOSECONDS.sleep(settledNanos - System.nanoTime());
      RollingRestart restart = RollingRestart.measure(system, load);
      settledNanos = System.nanoTime() + SETTLE_NANOS;
      return restart.toLine();
    }
  }

  private Line failOver(String signal, String prefix) throws Exception {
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
      return Line.of("outage").with("millis", millis);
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
