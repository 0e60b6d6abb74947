package io.holdfast.docs;

import static io.holdfast.fixtures.Waits.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.cli.cluster.ChildProcess;
import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.ClusterPlan.PeerPlan;
import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.cli.cluster.Ports;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.client.ClientBuilder;
import io.holdfast.client.ClientListener;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.fixtures.Identity;
import io.holdfast.fixtures.Waits;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the configurations of {@code proxies.md}, with other addresses, paths and bans only. */
@Tag("slow")
@Tag("nightly")
class ProxiesIT {
  private static final String HAPROXY = "/usr/sbin/haproxy";
  private static final String NGINX = "/usr/sbin/nginx";
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int PEERS = 3;

  enum Security {
    PLAIN,
    TLS,
    CLIENT_CERTIFICATES
  }

  private record Holder(HoldfastClient client, Lease lease) {}

  @TempDir private Path folder;

  private final Deque<AutoCloseable> started = new ArrayDeque<>();
  private final Set<String> connected = ConcurrentHashMap.newKeySet();
  private final Set<String> disconnected = ConcurrentHashMap.newKeySet();
  private Optional<SSLContext> tls = Optional.empty();

  @BeforeEach
  void assumeProxies() {
    assumeTrue(
        Files.exists(Path.of(HAPROXY)) && Files.exists(Path.of(NGINX)),
        "HAProxy and nginx (apt install haproxy nginx libnginx-mod-stream)");
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable part : started) {
      part.close();
    }
  }

  @ParameterizedTest
  @EnumSource
  void leasesAndRequestsOutliveAKilledLeader(Security security) throws Exception {
    LocalCluster cluster = startCluster(security);
    List<String> proxies = startProxies(cluster, security, "");
    List<Holder> holders = new ArrayList<>();
    for (String proxy : proxies) {
      for (int i = 0; i < 2 * PEERS; i++) {
        holders.add(hold(proxy, "lock-" + holders.size()));
      }
    }

    int leader =
        Waits.await("a leader")
            .ignoreExceptions()
            .until(() -> peerAt(proxies.get(0), "/leader/peer"), id -> id > 0);
    disconnected.clear();
    cluster.peer(leader).orElseThrow().kill();

    for (String proxy : proxies) {
      try {
        assertThat(peersBehind(proxy)).as(proxy).doesNotContain(leader);
      } catch (IOException closed) {
        // No peer is ready during an election, which may outlast HAProxy's three checks.
        assertThat(proxy).as("%s", closed).isEqualTo(proxies.get(0));
        assertThat(folder.resolve("haproxy.log")).content().contains("no server available");
      }
    }
    Waits.await("each proxy had a stream to the leader")
        .until(() -> disconnected.containsAll(proxies));
    Waits.await("HAProxy's check notices")
        .untilAsserted(
            () ->
                assertThat(folder.resolve("haproxy.log"))
                    .content()
                    .contains("lock-" + leader + " is DOWN"));
    assertLeasesAreKept(holders);
    for (String proxy : proxies) {
      Waits.await(proxy + " leads to the others")
          .until(() -> peersBehind(proxy).size() == PEERS - 1);
    }
    assertThat(connected).containsExactlyInAnyOrderElementsOf(proxies);
  }

  @Test
  void theProxiesServeThroughAQuickRollingRestart() throws Exception {
    LocalCluster cluster = startCluster(Security.PLAIN);
    // nginx bans a peer that refuses a connection. A long ban makes the restart quick on any
    // machine.
    List<String> proxies = startProxies(cluster, Security.PLAIN, " fail_timeout=1h");
    List<Holder> holders = new ArrayList<>();
    for (String proxy : proxies) {
      holders.add(hold(proxy, "lock-" + holders.size()));
    }

    for (int id = 1; id <= PEERS; id++) {
      assertThat(cluster.peer(id).orElseThrow().stop(ChildProcess.STOP_TIMEOUT)).isTrue();
      for (String proxy : proxies) {
        assertThat(peersBehind(proxy)).as(proxy).doesNotContain(id);
      }
      cluster.start(id).awaitReady(TIMEOUT);
    }

    assertLeasesAreKept(holders);
  }

  private List<String> startProxies(LocalCluster cluster, Security security, String nginxOptions)
      throws Exception {
    List<String> proxies =
        List.of(startHaproxy(cluster.plan(), security), startNginx(cluster.plan(), nginxOptions));
    for (String proxy : proxies) {
      Waits.await(proxy + " leads to every peer")
          .ignoreExceptions()
          .until(() -> peersBehind(proxy).size() == PEERS);
    }
    return proxies;
  }

  private static void assertLeasesAreKept(List<Holder> holders) throws InterruptedException {
    for (Holder holder : holders) {
      Lease lease = holder.lease();
      assertThat(holder.client().check(lease.lock(), lease.token())).isTrue();
      lease.requireValid().release();
      try (Lease next = holder.client().lock(lease.lock()).acquire(TIMEOUT)) {
        assertThat(next.token()).isGreaterThan(lease.token());
      }
    }
  }

  private LocalCluster startCluster(Security security) throws Exception {
    ClusterPlan plan = ClusterPlan.onFreePorts("proxied", folder, PEERS);
    if (security != Security.PLAIN) {
      Identity own = Identity.create(folder, "ca");
      tls = Optional.of(own.trustedBy(own));
      plan =
          plan.with(
              List.of(
                  "tls.enabled = true",
                  "tls.certificate-file = " + own.certificateFile(),
                  "tls.key-file = " + own.keyFile()));
      if (security == Security.CLIENT_CERTIFICATES) {
        plan =
            plan.with(
                List.of(
                    "tls.client-certificates = required",
                    "tls.client-ca-file = " + own.certificateFile()));
        Files.writeString(
            folder.resolve("check.pem"),
            Files.readString(own.certificateFile()) + Files.readString(own.keyFile()));
      }
    }
    LocalCluster cluster = new LocalCluster(plan, List.of("-XX:TieredStopAtLevel=1"));
    started.push(cluster);
    cluster.startAll();
    for (var process : cluster.alive()) {
      PeerPlan peer = process.plan();
      AdminClient admin = http(peer.clientAddress());
      process.await("it is ready", TIMEOUT, admin::isReady);
      // Otherwise the clients would leave the proxy for the leader's own address.
      String closed = freeAddress();
      Waits.await("the peer advertises a closed port")
          .ignoreExceptions()
          .untilAsserted(
              () ->
                  admin.moveMember(
                      Integer.toString(peer.id()), "127.0.0.1:" + peer.peerPort(), closed));
    }
    return cluster;
  }

  private String startHaproxy(ClusterPlan plan, Security security) throws Exception {
    List<String> blocks = printed("haproxy", plan);
    String added =
        switch (security) {
          case PLAIN -> "";
          case TLS -> blocks.get(1);
          case CLIENT_CERTIFICATES -> blocks.get(1) + blocks.get(2);
        };
    String address = freeAddress();
    String text = blocks.get(0).replace("  server lock-1", added + "  server lock-1");
    start(
        "haproxy",
        text.replace("bind :7070", "bind " + address),
        address,
        HAPROXY,
        "-db",
        "-f",
        "haproxy.conf");
    return address;
  }

  private String startNginx(ClusterPlan plan, String serverOptions) throws Exception {
    String address = freeAddress();
    String text =
        printed("nginx", plan)
            .get(0)
            .replace("listen 7070", "listen " + address)
            .replaceAll("(server \\S+);", "$1" + serverOptions + ";");
    start(
        "nginx",
        text,
        address,
        NGINX,
        "-p" + folder,
        "-cnginx.conf",
        "-gdaemon off; pid nginx.pid;");
    return address;
  }

  private static List<String> printed(String language, ClusterPlan plan) {
    List<String> blocks = new ArrayList<>();
    for (String block : Page.named("docs/proxies.md").codeBlocks()) {
      if (block.startsWith("```" + language)) {
        String text = block.replaceAll("```.*", "").replace("/etc/haproxy/", "");
        for (PeerPlan peer : plan.peers()) {
          text = text.replace("lock-" + peer.id() + ".example:7070", peer.clientAddress());
        }
        blocks.add(text);
      }
    }
    return blocks;
  }

  private void start(String name, String configuration, String address, String... command)
      throws Exception {
    Files.writeString(folder.resolve(name + ".conf"), configuration);
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    ChildProcess proxy =
        new ChildProcess(name, builder, folder.resolve(name + ".log"), ChildProcess.Logged.ALL);
    started.push(() -> System.out.println(name + proxy.logTail()));
    started.push(() -> proxy.stop(ChildProcess.STOP_TIMEOUT));
    proxy.await("it serves", TIMEOUT, http(address)::isReady);
  }

  private Holder hold(String proxy, String lock) throws InterruptedException {
    ClientListener listener =
        new ClientListener() {
          @Override
          public void connected(String address) {
            connected.add(address);
          }

          @Override
          public void disconnected(String address, String reason) {
            disconnected.add(address);
          }
        };
    ClientBuilder builder =
        HoldfastClient.builder()
            .endpoints(proxy)
            .listener(listener)
            .sessionTtl(TIMEOUT)
            .requestTimeout(TIMEOUT);
    tls.ifPresent(builder::tls);
    HoldfastClient client = builder.build();
    started.push(client);
    return new Holder(client, client.lock(lock).acquire(TIMEOUT));
  }

  /** Each request has a connection of its own, and must succeed. */
  private Set<Integer> peersBehind(String proxy) throws IOException {
    Set<Integer> peers = new HashSet<>();
    for (int i = 0; i < 2 * PEERS; i++) {
      peers.add(peerAt(proxy, "/peer"));
    }
    return peers;
  }

  private int peerAt(String proxy, String field) throws IOException {
    SocketFactory sockets =
        tls.isPresent() ? tls.get().getSocketFactory() : SocketFactory.getDefault();
    try (Socket socket = sockets.createSocket("127.0.0.1", URI.create("//" + proxy).getPort())) {
      socket.getOutputStream().write("GET /v1/cluster HTTP/1.0\r\n\r\n".getBytes(UTF_8));
      String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
      if (!response.startsWith("HTTP/1.0 200")) {
        throw new IOException(proxy + " responded: " + response);
      }
      String name = JSON.readTree(response.substring(response.indexOf('{'))).at(field).asText();
      return Integer.parseInt(name.replace("peer-", ""));
    }
  }

  private AdminClient http(String address) {
    URI endpoint = URI.create((tls.isPresent() ? "https://" : "http://") + address);
    return new AdminClient(new HttpApi(List.of(endpoint), Duration.ofSeconds(30), null, tls));
  }

  private static String freeAddress() throws IOException {
    return "127.0.0.1:" + Ports.reserve();
  }
}
