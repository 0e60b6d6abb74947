package io.holdfast.chaos.rivals.zookeeper;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.cluster.PeerStatus;
import io.holdfast.chaos.containers.Images;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.system.SystemUnderTest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.Version;

/**
 * ZooKeeper from Maven Central on Debian's Java. {@code --peer-set KEY=VALUE} sets a key of {@code
 * zoo.cfg}.
 */
public final class ZooKeeperEnsemble implements SystemUnderTest {
  private static final String TICK_MILLIS = "200";
  private static final String SYNC_TICKS = "5";
  private static final int CLIENT_PORT = 2181;
  private static final int PROBE_MILLIS = 1_000;
  private static final Pattern STATUS = Pattern.compile("Zxid: 0x(\\p{XDigit}+)\\s+Mode: (\\w+)");

  /** Debian's SLF4J comes first: it has a binding, and the jars of the client have none. */
  private static final String START =
      """
      mkdir -p /data/zookeeper
      echo "$1" >/data/zookeeper/myid
      echo "$2" >/tmp/zoo.cfg
      exec java -Xmx192m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
        -Dorg.slf4j.simpleLogger.showDateTime=true -Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS \
        -cp '/usr/share/java/slf4j-api.jar:/usr/share/java/slf4j-simple.jar:/opt/zookeeper/*' \
        org.apache.zookeeper.server.quorum.QuorumPeerMain /tmp/zoo.cfg
      """;

  @Override
  public String name() {
    return "zookeeper";
  }

  @Override
  public String image() throws IOException, InterruptedException {
    return Images.debian("zookeeper", List.of("openjdk-17-jre-headless", "libslf4j-java"));
  }

  /** The server is in the same jars as the client. */
  @Override
  public Map<String, Path> files() {
    String jar = Version.class.getProtectionDomain().getCodeSource().getLocation().toString();
    return Map.of("/opt/zookeeper", Objects.requireNonNull(Path.of(URI.create(jar)).getParent()));
  }

  @Override
  public int clientPort() {
    return CLIENT_PORT;
  }

  @Override
  public Optional<Duration> failureTimeout(ClusterUnderTest cluster, Map<String, String> settings) {
    long tickMillis = Long.parseLong(settings.getOrDefault("tickTime", TICK_MILLIS));
    long ticks = Long.parseLong(settings.getOrDefault("syncLimit", SYNC_TICKS));
    return Optional.of(Duration.ofMillis(tickMillis * ticks));
  }

  @Override
  public List<String> command(Peer peer) {
    Map<String, String> keys = new LinkedHashMap<>();
    // The sample tick of 2 s would allow no session under 4 s, and detect a failure after 10 s.
    keys.put("tickTime", TICK_MILLIS);
    keys.put("syncLimit", SYNC_TICKS);
    keys.put("initLimit", "50");
    keys.put("maxSessionTimeout", "600000");
    keys.put("dataDir", "/data/zookeeper");
    keys.put("preAllocSize", "4096"); // KiB; the default of 64 MiB is too much for a small disk
    keys.put("clientPort", Integer.toString(CLIENT_PORT));
    keys.put("maxClientCnxns", "0");
    keys.put("admin.enableServer", "false");
    for (int i = 0; i < peer.hosts().size(); i++) {
      keys.put("server." + (i + 1), peer.hosts().get(i) + ":2888:3888");
    }
    keys.putAll(peer.settings());
    String configuration =
        keys.entrySet().stream()
            .map(key -> key.getKey() + "=" + key.getValue())
            .collect(Collectors.joining("\n"));
    return List.of("sh", "-ec", START, "sh", Integer.toString(peer.number()), configuration);
  }

  /** A server without a quorum reports no mode. */
  @Override
  public boolean isReady(String endpoint) {
    return status(0, endpoint).isPresent();
  }

  /** The term is the epoch, the upper half of a zxid. */
  @Override
  public Optional<PeerStatus> status(int peer, String endpoint) {
    URI address = URI.create("//" + endpoint);
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(address.getHost(), address.getPort()), PROBE_MILLIS);
      socket.setSoTimeout(PROBE_MILLIS);
      socket.getOutputStream().write("srvr".getBytes(US_ASCII));
      Matcher status = STATUS.matcher(new String(socket.getInputStream().readAllBytes(), US_ASCII));
      if (!status.find()) {
        return Optional.empty();
      }
      long zxid = Long.parseLong(status.group(1), 16);
      long counter = zxid & 0xffff_ffffL;
      return Optional.of(
          new PeerStatus(peer, status.group(2), zxid >>> 32, null, counter, counter, null));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  @Override
  public LockDriver.Factory driver() {
    return new CuratorDriver.Fenced();
  }

  @Override
  public Optional<String> version(String endpoint) {
    return Optional.of(Version.getVersion());
  }

  @Override
  public List<Fact> facts() {
    return List.of(
        new Fact("Server", "ZooKeeper " + Version.getVersion()),
        new Fact("Server settings", "tickTime 200 ms, syncLimit 5, initLimit 50"),
        new Fact(
            "Client",
            "Curator "
                + CuratorFramework.class.getPackage().getImplementationVersion()
                + ", InterProcessMutex with a connection listener; token: czxid of the node"));
  }
}
