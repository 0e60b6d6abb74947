package io.holdfast.chaos.rivals.redis;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.cluster.PeerStatus;
import io.holdfast.chaos.containers.Images;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.system.SystemUnderTest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.redisson.Redisson;

/**
 * Debian's Redis as in the basic setup of Sentinel's manual: each peer runs a server and a
 * Sentinel, and a master accepts writes only while it has a replica. Peer 1 starts as the master.
 * {@code --peer-set KEY=VALUE} sets a directive of {@code redis.conf}.
 */
public class Redis implements SystemUnderTest {
  private static final int SERVER_PORT = 6379;
  private static final int SENTINEL_PORT = 26379;
  private static final long DOWN_AFTER_MILLIS = 1_000;
  private static final int PROBE_MILLIS = 500;

  /** Both programs keep their role in their configuration file, so a restart must not reset it. */
  private static final String START =
      """
      mkdir -p /data/redis && cd /data/redis || exit
      [ -f sentinel.conf ] || { echo "$1" >redis.conf && echo "$2" >sentinel.conf && sync -f .; }
      trap 'kill $(jobs -p); wait' EXIT
      trap exit TERM
      redis-server /data/redis/redis.conf &
      redis-server /data/redis/sentinel.conf --sentinel &
      wait -n
      """;

  private final boolean needsReplica;
  private volatile String version = "(unknown version)";

  /** Redis with the safeguards that its manual and Redisson's recommend. */
  public Redis() {
    this(true);
  }

  private Redis(boolean needsReplica) {
    this.needsReplica = needsReplica;
  }

  /** Redis without those safeguards: a lock is granted even if no replica has it. */
  public static final class Async extends Redis {
    public Async() {
      super(false);
    }
  }

  @Override
  public String name() {
    return needsReplica ? "redis" : "redis-async";
  }

  @Override
  public String image() throws IOException, InterruptedException {
    return Images.debian("redis", List.of("redis-server"));
  }

  /** Clients ask the Sentinels for the master. */
  @Override
  public int clientPort() {
    return SENTINEL_PORT;
  }

  /** A Sentinel pings once a second, and gives up a server that long after a ping. */
  @Override
  public Optional<Duration> failureTimeout(ClusterUnderTest cluster, Map<String, String> settings) {
    return Optional.of(Duration.ofMillis(2 * DOWN_AFTER_MILLIS));
  }

  /** The Sentinels name the servers by their own addresses. */
  @Override
  public boolean needsOtherPorts() {
    return true;
  }

  @Override
  public List<String> command(Peer peer) {
    return List.of("bash", "-c", START, "bash", server(peer), sentinel(peer));
  }

  private String server(Peer peer) {
    List<String> lines = new ArrayList<>();
    lines.add("protected-mode no");
    lines.add("appendonly yes");
    lines.add("appendfsync always");
    lines.add("repl-diskless-sync-delay 0");
    lines.add("min-replicas-to-write " + (needsReplica ? 1 : 0));
    if (peer.number() > 1) {
      lines.add("replicaof " + peer.hosts().get(0) + " " + SERVER_PORT);
    }
    peer.settings().forEach((key, value) -> lines.add(key + " " + value));
    return String.join("\n", lines);
  }

  private static String sentinel(Peer peer) {
    List<String> hosts = peer.hosts();
    List<String> lines = new ArrayList<>();
    lines.add("monitor %s " + hosts.get(0) + " " + SERVER_PORT + " " + (hosts.size() / 2 + 1));
    lines.add("down-after-milliseconds %s " + DOWN_AFTER_MILLIS);
    lines.add("failover-timeout %s 3000");
    // A Sentinel would otherwise take up to 10 s to discover the replicas.
    hosts.stream().skip(1).forEach(it -> lines.add("known-replica %s " + it + " " + SERVER_PORT));
    lines.replaceAll(line -> "sentinel " + line.replace("%s", RedissonDriver.MASTER));
    return String.join("\n", lines);
  }

  /**
   * The Sentinel knows a master and all other Sentinels, and the server takes part in replication.
   */
  @Override
  public boolean isReady(String endpoint) {
    Map<String, String> sentinel = info(endpoint, SENTINEL_PORT);
    Map<String, String> server = info(endpoint, SERVER_PORT);
    int replicas = Integer.parseInt(sentinel.getOrDefault("master0.slaves", "0"));
    return "ok".equals(sentinel.get("master0.status"))
        && Integer.toString(replicas + 1).equals(sentinel.get("master0.sentinels"))
        && ("up".equals(server.get("master_link_status"))
            || "online".equals(server.get("slave0.state")));
  }

  /** A former master keeps its role until it is demoted, so the leader also needs its Sentinel. */
  @Override
  public Optional<PeerStatus> status(int peer, String endpoint) {
    Map<String, String> server = info(endpoint, SERVER_PORT);
    if (!server.containsKey("role")) {
      return Optional.empty();
    }
    version = server.getOrDefault("redis_version", version);
    String master = info(endpoint, SENTINEL_PORT).get("master0.address");
    boolean leads =
        "master".equals(server.get("role")) && (host(endpoint) + ":" + SERVER_PORT).equals(master);
    long offset = Long.parseLong(server.getOrDefault("master_repl_offset", "0"));
    return Optional.of(
        new PeerStatus(peer, leads ? "leader" : "follower", 0, master, offset, offset, null));
  }

  private static String host(String endpoint) {
    return URI.create("//" + endpoint).getHost();
  }

  /**
   * The fields of {@code INFO}, with {@code a:b=1,c=2} as {@code a.b} and {@code a.c}; none if
   * there is no complete response.
   */
  private static Map<String, String> info(String endpoint, int port) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(host(endpoint), port), PROBE_MILLIS);
      socket.setSoTimeout(PROBE_MILLIS);
      socket.getOutputStream().write("INFO\r\nPING\r\n".getBytes(US_ASCII));
      var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
      Map<String, String> fields = new HashMap<>();
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (line.equals("+PONG")) {
          return fields;
        }
        String[] field = line.split(":", 2);
        if (field.length == 2) {
          for (String part : field[1].split(",", -1)) {
            String[] pair = part.split("=", 2);
            fields.put(field[0] + (pair.length == 2 ? "." + pair[0] : ""), pair[pair.length - 1]);
          }
        }
      }
      return Map.of();
    } catch (IOException e) {
      return Map.of();
    }
  }

  @Override
  public LockDriver.Factory driver() {
    return new RedissonDriver.Fenced(needsReplica);
  }

  @Override
  public Optional<String> version(String endpoint) {
    return Optional.of(info(endpoint, SERVER_PORT).getOrDefault("redis_version", "unknown"));
  }

  @Override
  public List<Fact> facts() {
    return List.of(
        new Fact("Server", "Redis " + version + " with Sentinel"),
        new Fact(
            "Server settings",
            "appendfsync always, min-replicas-to-write "
                + (needsReplica ? 1 : 0)
                + ", down-after 1 s, failover-timeout 3 s"),
        new Fact(
            "Client",
            "Redisson "
                + Redisson.class.getPackage().getImplementationVersion()
                + ", RFencedLock with a lease time, checkLockSyncedSlaves "
                + needsReplica));
  }
}
