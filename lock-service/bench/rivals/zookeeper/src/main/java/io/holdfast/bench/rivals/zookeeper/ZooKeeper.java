package io.holdfast.bench.rivals.zookeeper;

import io.holdfast.bench.driver.DriverClient;
import io.holdfast.bench.worker.DelayProxy;
import io.holdfast.bench.worker.LockClient;
import io.holdfast.bench.worker.LockSystem;
import io.holdfast.bench.worker.MemberProcesses;
import io.holdfast.bench.worker.Members;
import io.holdfast.bench.worker.Setup;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.rivals.zookeeper.CuratorDriver;
import io.holdfast.chaos.rivals.zookeeper.CuratorSession;
import io.holdfast.cli.cluster.ServerCertificate;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.ClientCnxnSocketNetty;
import org.apache.zookeeper.Version;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/**
 * Servers, and Curator's InterProcessMutex.
 *
 * @param ports for each server, one for clients, one for followers, one for elections, and one for
 *     clients with TLS
 * @param delays between the servers, if they are in zones
 * @param tls for the hosts of a burst
 */
public record ZooKeeper(
    Members members,
    List<Integer> ports,
    boolean shortTimeouts,
    Optional<DelayProxy> delays,
    Optional<ServerCertificate> tls)
    implements MemberProcesses {
  private static final int PORTS_EACH = 4;
  private static final int PROBE_MILLIS = 2_000;
  private static final ClientOptions CLIENT =
      new ClientOptions("bench", Duration.ofSeconds(15), Duration.ofSeconds(60));

  /** A follower may connect before its new leader listens, and then retries only a refusal. */
  private static final Duration LEADER_LISTENS = Duration.ofSeconds(5);

  private static final List<String> GUIDE_TIMEOUTS =
      List.of("tickTime=2000", "initLimit=10", "syncLimit=5");

  /**
   * The leader pings twice per tick, and followers give it up after syncLimit ticks: 50 and 300 ms.
   * Sessions are then limited to 20 ticks, which also shortens the clients' connection timeouts.
   */
  private static final List<String> SHORT_TIMEOUTS =
      List.of("tickTime=100", "initLimit=20", "syncLimit=3");

  /** Starts it with the settings of ZooKeeper's guide, and no limit on connections. */
  public static final class Factory implements LockSystem.Factory {
    @Override
    public LockSystem start(Path directory, Setup setup) throws Exception {
      return ZooKeeper.start(directory, setup);
    }
  }

  private static ZooKeeper start(Path directory, Setup setup) throws Exception {
    int size = setup.members();
    boolean shortTimeouts = setup.has(Setup.Trait.SHORT_TIMEOUTS);
    Optional<DelayProxy> delays = setup.newProxy();
    Optional<ServerCertificate> tls = setup.newCertificate(directory);
    List<Integer> ports = Members.freePorts(size * PORTS_EACH);
    ZooKeeper system = new ZooKeeper(new Members(directory), ports, shortTimeouts, delays, tls);
    for (int member = 0; member < size; member++) {
      if (delays.isPresent()) {
        delays.get().forward(member, ports.get(member * PORTS_EACH + 1), LEADER_LISTENS);
        delays.get().forward(member, ports.get(member * PORTS_EACH + 2), Duration.ZERO);
      }
      system.configure(member);
      system.launch(member);
    }
    for (int member = 0; member < size; member++) {
      system.awaitServing(member);
    }
    return system;
  }

  private int size() {
    return ports.size() / PORTS_EACH;
  }

  private void configure(int member) throws IOException {
    Path data = Files.createDirectories(members.folder(member).resolve("data"));
    Files.writeString(data.resolve("myid"), String.valueOf(member + 1), StandardCharsets.UTF_8);
    List<String> lines = new ArrayList<>(shortTimeouts ? SHORT_TIMEOUTS : GUIDE_TIMEOUTS);
    lines.add("dataDir=" + data);
    lines.add("clientPort=" + clientPort(member));
    lines.add("clientPortAddress=" + Members.HOST);
    lines.add("maxClientCnxns=0");
    lines.add("admin.enableServer=false");
    if (tls.isPresent()) {
      lines.add("secureClientPort=" + hostPort(member));
      lines.add("secureClientPortAddress=" + Members.HOST);
      lines.add("serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory");
      lines.add("ssl.keyStore.location=" + tls.get().store());
      lines.add("ssl.keyStore.password=" + ServerCertificate.PASSWORD);
      lines.add("ssl.clientAuth=none");
    }
    for (int other = 0; other < size(); other++) {
      lines.add(
          "server.%d=%s:%d:%d"
              .formatted(
                  other + 1,
                  other == member && delays.isPresent() ? DelayProxy.BEHIND : Members.HOST,
                  ports.get(other * PORTS_EACH + 1),
                  ports.get(other * PORTS_EACH + 2)));
    }
    Files.write(configuration(member), lines, StandardCharsets.UTF_8);
  }

  private Path configuration(int member) throws IOException {
    return members.folder(member).resolve("zoo.cfg");
  }

  private int clientPort(int member) {
    return ports.get(member * PORTS_EACH);
  }

  /** The port that the hosts of a burst use. */
  private int hostPort(int member) {
    return tls.isPresent() ? ports.get(member * PORTS_EACH + 3) : clientPort(member);
  }

  private void launch(int member) throws IOException {
    members.start(
        member,
        Members.java(List.of(), QuorumPeerMain.class.getName(), configuration(member).toString()));
  }

  private void awaitServing(int member) throws InterruptedException {
    Members.await("ZooKeeper member " + (member + 1), () -> !modeOf(member).isEmpty());
  }

  /** {@code leader} or {@code follower}; empty while the server has found no quorum. */
  private String modeOf(int member) throws IOException {
    return reported(member, "Mode: ");
  }

  private String reported(int member, String label) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(Members.address(clientPort(member)), PROBE_MILLIS);
      socket.setSoTimeout(PROBE_MILLIS);
      socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
      String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      return answer
          .lines()
          .filter(line -> line.startsWith(label))
          .map(line -> line.substring(label.length()).strip())
          .findFirst()
          .orElse("");
    }
  }

  @Override
  public String version() {
    return "ZooKeeper "
        + Version.getVersion()
        + (shortTimeouts ? ", Holdfast's timeouts" : ", Curator InterProcessMutex");
  }

  @Override
  public Clients open(int count) throws IOException, InterruptedException {
    IntStream used = delays.isPresent() ? IntStream.of(leader()) : IntStream.range(0, size());
    List<String> servers =
        used.mapToObj(member -> Members.HOST + ":" + clientPort(member)).toList();
    List<CuratorSession> sessions = new ArrayList<>();
    for (int i = 0; i < Math.min(count, CONNECTIONS_MAX); i++) {
      sessions.add(CuratorSession.open(servers, CLIENT));
    }
    return new CuratorClients(sessions);
  }

  /** Curator has no default for retries, so a host uses the policy of its manual. */
  @Override
  public void runOnNewClient(String lock, Duration wait, Job job) throws Exception {
    ZKClientConfig config = new ZKClientConfig();
    if (tls.isPresent()) {
      config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
      config.setProperty(
          ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, ClientCnxnSocketNetty.class.getName());
      config.setProperty("zookeeper.ssl.trustStore.location", tls.get().certificate().toString());
    }
    String servers =
        IntStream.range(0, size())
            .mapToObj(member -> Members.HOST + ":" + hostPort(member))
            .collect(Collectors.joining(","));
    try (CuratorFramework curator =
        CuratorFrameworkFactory.builder()
            .connectString(servers)
            .retryPolicy(new ExponentialBackoffRetry(1_000, 3))
            .zkClientConfig(config)
            .ensembleTracker(tls.isEmpty()) // It would move the client to the ports without TLS.
            .build()) {
      curator.start();
      InterProcessMutex mutex = new InterProcessMutex(curator, "/" + lock);
      if (!mutex.acquire(wait.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new TimeoutException("no grant within " + wait.toSeconds() + " s");
      }
      long session = curator.getZookeeperClient().getZooKeeper().getSessionId();
      job.run();
      mutex.release();
      if (curator.getZookeeperClient().getZooKeeper().getSessionId() != session) {
        throw new IOException("the session was lost while the lock was held");
      }
    }
  }

  /** The upper half of a transaction's id is the epoch. */
  @Override
  public long term() throws IOException, InterruptedException {
    Members.await("a leader", () -> leader() >= 0);
    return Long.decode(reported(leader(), "Zxid: ")) >>> Integer.SIZE;
  }

  @Override
  public int leader() throws IOException {
    for (int member : members.alive()) {
      if (modeOf(member).equals("leader")) {
        return member;
      }
    }
    throw new IllegalStateException("ZooKeeper has no leader");
  }

  @Override
  public DelayProxy proxy() {
    return delays.orElseGet(MemberProcesses.super::proxy);
  }

  @Override
  public void close() {
    members.close();
    delays.ifPresent(DelayProxy::close);
  }

  @Override
  public void kill(int member) throws InterruptedException {
    members.kill(member);
  }

  @Override
  public void restart(int member) throws IOException, InterruptedException {
    launch(member);
    awaitServing(member);
  }

  private record CuratorClients(List<CuratorSession> sessions) implements Clients {
    @Override
    public LockClient client(int number, String lock) {
      return DriverClient.reentrant(CuratorDriver.in(sessions.get(number % sessions.size())), lock);
    }

    @Override
    public void close() {
      sessions.forEach(CuratorSession::close);
    }
  }
}
