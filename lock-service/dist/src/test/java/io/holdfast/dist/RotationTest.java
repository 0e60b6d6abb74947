package io.holdfast.dist;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.client.internal.files.TlsFiles;
import io.holdfast.fixtures.Identity;
import io.holdfast.server.HoldfastServer;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigSources;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Renews the secrets of a running cluster of two peers, by the commands of the security page. */
@Tag("slow")
class RotationTest {
  private static final Path PAGE = Path.of("../../docs/security.md");
  private static final List<String> FILES =
      List.of("peer.p12", "peers-ca.p12", "server.pem", "server.key", "principals.json");

  @TempDir private Path folder;

  private final List<String> hosts = new ArrayList<>();
  private final Map<Integer, HoldfastServer> peers = new TreeMap<>();

  @BeforeEach
  void startCluster() throws Exception {
    Process lookup = new ProcessBuilder("sh", "-c", "command -v openssl").start();
    assumeTrue(lookup.waitFor() == 0, "OpenSSL (apt install openssl)");
    ClusterPlan ports = ClusterPlan.onFreePorts("ports", folder, 3);
    for (int id = 1; id <= 3; id++) {
      hosts.add("127.0.0.1:" + ports.peer(id).peerPort() + ":" + ports.peer(id).clientPort());
    }
    run("holdfast-cluster orders " + String.join(" ", hosts.subList(0, 2)));
    for (int id = 1; id <= 2; id++) {
      install(id);
      start(id);
    }
    awaitReady();
  }

  @AfterEach
  void stopCluster() {
    peers.values().forEach(HoldfastServer::close);
  }

  @Test
  void everyStepOfThePageLeavesAClusterThatCanReconnect() throws Exception {
    String page = Files.readString(PAGE);
    List<String> blocks =
        Pattern.compile("(?s)```sh\n(.*?)```")
            .matcher(page.substring(page.indexOf("## Rotating secrets")))
            .results()
            .map(it -> it.group(1).replaceAll("(?: lock-\\d\\.example)+", " 127.0.0.1"))
            .map(it -> it.replace("/opt/holdfast/runtime", System.getProperty("java.home")))
            .toList();
    assertThat(blocks).hasSize(6);
    String renew = blocks.get(0);
    X509Certificate first = shownBy(1);
    String formerCa = Files.readString(folder.resolve("orders/client/ca.pem"));

    String formerToken = token();

    step(renew);
    assertThat(shownBy(1)).isNotEqualTo(first);
    step(blocks.get(1));
    step(blocks.get(2) + renew);
    step(blocks.get(3));

    assertThat(shownBy(1).getIssuerX500Principal()).isNotEqualTo(first.getIssuerX500Principal());
    assertThat(folder.resolve("orders/client/ca.pem")).content().doesNotContain(formerCa);

    step(blocks.get(4));
    String nextToken = Files.readString(folder.resolve("orders/client/application.next")).strip();
    assertThat(status(1, nextToken)).isEqualTo(200);
    run(blocks.get(4)); // A repetition must not leave a valid token that no file holds.
    step(blocks.get(5));
    assertThat(token()).isEqualTo(nextToken);
    run("holdfast-cluster --add orders " + hosts.get(2));
    install(3);
    start(3);

    for (int id : peers.keySet()) {
      assertThat(status(id, token())).as("peer %s", id).isEqualTo(200);
      assertThat(status(id, formerToken)).as("peer %s", id).isEqualTo(401);
    }
  }

  @Test
  void aCertificateThatIsNotYetValidWaitsUntilItIs() throws Exception {
    X509Certificate former = shownBy(1);
    Identity early = Identity.create(folder, "early", 30, "+12S");
    Path authorities = folder.resolve("orders/client/ca.pem");
    Files.writeString(
        authorities, Files.readString(authorities) + Files.readString(early.certificateFile()));
    copy(early.certificateFile(), etc(1).resolve("server.pem"));
    copy(early.keyFile(), etc(1).resolve("server.key"));
    peers.get(1).reload();

    // A handshake fails if the peer shows the certificate too early.
    await("the peer takes the certificate").until(() -> !shownBy(1).equals(former));
    await("the metric clears").until(() -> failing(1).isEmpty());

    Identity expired = Identity.create(folder, "expired", 1, "-3d");
    copy(expired.certificateFile(), etc(1).resolve("server.pem"));
    copy(expired.keyFile(), etc(1).resolve("server.key"));
    peers.get(1).reload();
    assertThat(shownBy(1).getSubjectX500Principal().getName()).contains("early");
    assertThat(failing(1)).singleElement().asString().contains("keys=\"tls\"");
  }

  /** Peer 1 reloads first, so that peer 2 reconnects to it with its former files. */
  private void step(String commands) throws Exception {
    run(commands);
    install(1);
    peers.get(1).reload();
    restart(2);
    install(2);
    peers.get(2).reload();
    assertThat(failing(1)).isEmpty();
    assertThat(failing(2)).isEmpty();
  }

  private void restart(int id) throws Exception {
    peers.remove(id).close();
    start(id);
    awaitReady();
  }

  private void awaitReady() {
    await("both peers are ready")
        .until(() -> peers.values().stream().allMatch(it -> it.state().ready()));
  }

  private void start(int id) throws Exception {
    Path made = folder.resolve("orders/peer-" + id);
    String settings =
        Files.readString(made.resolve("holdfast.properties"))
            .replace("/etc/holdfast", etc(id).toString())
            .replace("/var/lib/holdfast", etc(id).resolve("data").toString());
    String[] password = Files.readString(made.resolve("environment")).strip().split("=", 2);
    Path file = Files.writeString(etc(id).resolve("holdfast.properties"), settings);
    List<String> flags = id <= 2 ? List.of("cluster.auto-init=true") : List.of();
    ConfigSources sources =
        new ConfigSources(Optional.of(file), Map.of(password[0], password[1]), flags);
    peers.put(id, HoldfastServer.start(Config.load(sources)));
  }

  private Path etc(int id) {
    return folder.resolve("etc-" + id);
  }

  private void install(int id) throws Exception {
    Files.createDirectories(etc(id));
    for (String file : FILES) {
      copy(folder.resolve("orders/peer-" + id).resolve(file), etc(id).resolve(file));
    }
  }

  private static void copy(Path from, Path to) throws Exception {
    Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
  }

  private List<String> failing(int id) throws Exception {
    try (InputStream page = scrape(id).getInputStream()) {
      List<String> series =
          new String(page.readAllBytes(), StandardCharsets.UTF_8)
              .lines()
              .filter(it -> it.startsWith("holdfast_secrets_failing{"))
              .toList();
      assertThat(series).hasSize(3);
      return series.stream().filter(it -> it.endsWith(" 1.0")).toList();
    }
  }

  private X509Certificate shownBy(int id) throws Exception {
    HttpsURLConnection connection = scrape(id);
    try {
      connection.connect();
      return (X509Certificate) connection.getServerCertificates()[0];
    } finally {
      connection.disconnect();
    }
  }

  private int status(int id, String token) throws Exception {
    HttpsURLConnection connection = scrape(id);
    try {
      connection.setRequestProperty("Authorization", "Bearer " + token);
      return connection.getResponseCode();
    } finally {
      connection.disconnect();
    }
  }

  private String token() throws Exception {
    return Files.readString(folder.resolve("orders/client/application.token")).strip();
  }

  private HttpsURLConnection scrape(int id) throws Exception {
    URI page = URI.create("https://127.0.0.1:" + peers.get(id).clientPort() + "/metrics");
    HttpsURLConnection connection = (HttpsURLConnection) page.toURL().openConnection();
    connection.setSSLSocketFactory(
        TlsFiles.context(folder.resolve("orders/client/ca.pem"), null).getSocketFactory());
    connection.setRequestProperty("Authorization", "Bearer " + token());
    return connection;
  }

  private void run(String commands) throws Exception {
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-ec", commands)
            .directory(folder.toFile())
            .redirectErrorStream(true);
    Path java = Path.of(System.getProperty("java.home"));
    String tools = Path.of("bin").toAbsolutePath() + ":";
    shell.environment().merge("PATH", tools, (old, added) -> added + old);
    shell.environment().put("JAVA_HOME", java.toString());
    Process process = shell.start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
  }
}
