package io.holdfast.bench.rivals.zookeeper;

import io.holdfast.bench.driver.DriverClient;
import io.holdfast.bench.worker.DelayProxy;
import io.holdfast.bench.worker.LockClient;
import io.holdfast.bench.worker.LockSystem;
import io.holdfast.bench.worker.MemberProcesses;
import io.holdfast.bench.worker.Members;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.rivals.zookeeper.CuratorDriver;
import io.holdfast.chaos.rivals.zookeeper.CuratorSession;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.zookeeper.Version;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/**
 * Servers, and Curator's InterProcessMutex.
 *
 * @param ports for each server, one for clients, one for followers and one for elections
 * @param delays between the servers, if they are in zones
 */
public record ZooKeeper(
    Members members, List<Integer> ports, boolean shortTimeouts, Optional<DelayProxy> delays)
    implements MemberProcesses {
  private static final int PORTS_EACH = 3;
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

  /** Starts it with the settings of ZooKeeper's guide. */
  public static final class Factory implements LockSystem.Factory {
    @Override
    public LockSystem start(Path directory) throws IOException, InterruptedException {
      return ZooKeeper.start(directory, MEMBERS, /* shortTimeouts= */ false, Optional.empty());
    }

    @Override
    public LockSystem startInZones(Path directory, int members)
        throws IOException, InterruptedException {
      return ZooKeeper.start(
          directory, members, /* shortTimeouts= */ false, Optional.of(new DelayProxy()));
    }
  }

  /** Starts it with Holdfast's heartbeat interval and shortest election timeout. */
  public static final class ShortTimeouts implements LockSystem.Factory {
    @Override
    public LockSystem start(Path directory) throws IOException, InterruptedException {
      return ZooKeeper.start(directory, MEMBERS, /* shortTimeouts= */ true, Optional.empty());
    }
  }

  private static ZooKeeper start(
      Path directory, int size, boolean shortTimeouts, Optional<DelayProxy> delays)
      throws IOException, InterruptedException {
    List<Integer> ports = Members.freePorts(size * PORTS_EACH);
    ZooKeeper system = new ZooKeeper(new Members(directory), ports, shortTimeouts, delays);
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
    try (Socket socket = new Socket()) {
      socket.connect(Members.address(clientPort(member)), PROBE_MILLIS);
      socket.setSoTimeout(PROBE_MILLIS);
      socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
      String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      return answer
          .lines()
          .filter(line -> line.startsWith("Mode: "))
          .map(line -> line.substring("Mode: ".length()).strip())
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
