package io.holdfast.chaos.rivals.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.etcd.jetcd.Client;
import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.cluster.PeerStatus;
import io.holdfast.chaos.containers.Images;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.system.SystemUnderTest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;

/** Debian's etcd with its default settings. {@code --peer-set KEY=VALUE} adds a flag. */
public final class Etcd implements SystemUnderTest {
  private static final int CLIENT_PORT = 2379;
  private static final int PEER_PORT = 2380;
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);
  private static final Pattern LEADS =
      Pattern.compile(".*\"ts\":\"([^\"]+)\".* became leader at term (\\d+)\".*");
  private static final ObjectMapper JSON = new ObjectMapper();

  /** gRPC logs through the JDK, which keeps a level only while the logger is referenced. */
  private static final Logger GRPC_LOG = Logger.getLogger("io.grpc");

  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(PROBE_TIMEOUT)
          .build();
  private volatile String version = "(unknown version)";

  @Override
  public String name() {
    return "etcd";
  }

  @Override
  public String image() throws IOException, InterruptedException {
    return Images.debian("etcd", List.of("etcd-server"));
  }

  @Override
  public int clientPort() {
    return CLIENT_PORT;
  }

  /** A follower campaigns after one to two election timeouts. */
  @Override
  public Optional<Duration> failureTimeout(ClusterUnderTest cluster, Map<String, String> settings) {
    long millis = Long.parseLong(settings.getOrDefault("election-timeout", "1000"));
    return Optional.of(Duration.ofMillis(2 * millis));
  }

  @Override
  public List<String> command(Peer peer) {
    StringJoiner members = new StringJoiner(",");
    for (int i = 0; i < peer.hosts().size(); i++) {
      members.add("peer-" + (i + 1) + "=" + url(peer.hosts().get(i), PEER_PORT));
    }
    List<String> command =
        new ArrayList<>(
            List.of(
                "etcd",
                "--name=peer-" + peer.number(),
                "--data-dir=/data/etcd",
                "--listen-client-urls=" + url(peer.host(), CLIENT_PORT),
                "--advertise-client-urls=" + url(peer.host(), CLIENT_PORT),
                "--listen-peer-urls=" + url(peer.host(), PEER_PORT),
                "--initial-advertise-peer-urls=" + url(peer.host(), PEER_PORT),
                "--initial-cluster=" + members,
                "--logger=zap"));
    peer.settings().forEach((key, value) -> command.add("--" + key + "=" + value));
    return command;
  }

  private static String url(String host, int port) {
    return "http://" + host + ":" + port;
  }

  @Override
  public boolean isReady(String endpoint) {
    return ask(request(endpoint, "/health")).path("health").asText().equals("true");
  }

  @Override
  public Optional<PeerStatus> status(int peer, String endpoint) {
    JsonNode status =
        ask(
            request(endpoint, "/v3/maintenance/status")
                .POST(HttpRequest.BodyPublishers.ofString("{}")));
    if (!status.has("header")) {
      return Optional.empty();
    }
    version = status.path("version").asText();
    String leader = status.path("leader").textValue();
    boolean leads = status.path("header").path("member_id").asText().equals(leader);
    return Optional.of(
        new PeerStatus(
            peer,
            leads ? "leader" : leader == null ? "candidate" : "follower",
            status.path("raftTerm").asLong(),
            leader,
            status.path("raftIndex").asLong(),
            status.path("raftAppliedIndex").asLong(),
            null));
  }

  /** The status pairs the current leader with the term of the last applied entry. */
  @Override
  public Optional<Pattern> leaderLogLine() {
    return Optional.of(LEADS);
  }

  private static HttpRequest.Builder request(String endpoint, String path) {
    return HttpRequest.newBuilder(URI.create("http://" + endpoint + path)).timeout(PROBE_TIMEOUT);
  }

  /** The response, or a missing node if the member gives none. */
  private JsonNode ask(HttpRequest.Builder request) {
    try {
      return JSON.readTree(http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body());
    } catch (IOException e) {
      return MissingNode.getInstance();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return MissingNode.getInstance();
    }
  }

  @Override
  public LockDriver.Factory driver() {
    GRPC_LOG.setLevel(Level.OFF);
    return new EtcdDriver.Fenced();
  }

  @Override
  public Optional<String> version(String endpoint) {
    return Optional.of(ask(request(endpoint, "/version")).path("etcdserver").asText("unknown"));
  }

  @Override
  public List<Fact> facts() {
    return List.of(
        new Fact("Server", "etcd " + version),
        new Fact("Server settings", "defaults: heartbeat 100 ms, election timeout 1 s"),
        new Fact(
            "Client",
            "jetcd "
                + clientVersion()
                + ", lock service, round-robin; token: create revision of the key"));
  }

  /** The manifest of jetcd has no version, but the name of its jar does. */
  private static String clientVersion() {
    String jar = Client.class.getProtectionDomain().getCodeSource().getLocation().getPath();
    return jar.replaceAll(".*jetcd-core-|\\.jar$", "");
  }
}
